// Reads all of the reader's work from the browser, and adds the work of a zip to it. Each change is
// stored completely or not at all. work.js describes `work`.
// tests/exercises/stored_work.test.mjs fails if the site stores work that this module omits.

import { _ } from "../../../../drawing/language.js";
import { allWins, itemsOfWins } from "../broken/wins.js";
import { allEdits, forgetUnsaved, itemsOfEdits } from "../listings/edits.js";
import { allRepaired, itemsOfRepaired } from "../listings/repair_marks.js";
import { differ, joined, keepsSolved, setAside } from "./entries.js";
import { keepAllOrNothing, kept } from "./marks.js";
import { isKnown } from "./work.js";

export const storedWork = () => ({
  entries: kept(),
  edits: allEdits(),
  repaired: allRepaired(),
  wins: allWins(),
});

const byKey = (keys, valueOf) => Object.fromEntries(keys.map((key) => [key, valueOf(key)]));

function store({ entries = {}, edits = {}, repaired = [], wins = [] }) {
  const items = [...itemsOfEdits(edits), ...itemsOfRepaired(repaired), ...itemsOfWins(wins)];
  if (!keepAllOrNothing(entries, items))
    throw new Error(_("This browser's local storage is full or unavailable"));
  forgetUnsaved(Object.keys(edits));
}

/**
 * Adds `work` without discarding any text. `known` are the IDs of this book's exercises. Returns
 * the work that was `added`, and these lists:
 *
 *   unknown    the exercises that were left out
 *   replaced   the exercises in which the imported text has replaced another one
 *   solved     the exercises that keep their solved text
 *   extra      the exercises for which only the browser has an answer
 *   edited     the edits that stay, although `work` has another text for them
 */
export function addWork(work, known) {
  const local = storedWork();
  const [mine, theirs] = [local.entries, work.entries];
  const ids = Object.keys(theirs).filter((id) => isKnown(id, known));
  const names = Object.keys(work.edits);
  const edited = names.filter(
    (name) => ![undefined, work.edits[name].text].includes(local.edits[name]?.text),
  );
  const edits = byKey(
    names.filter((name) => !edited.includes(name)),
    (name) => work.edits[name],
  );
  store({ ...work, entries: byKey(ids, (id) => joined(mine[id] ?? {}, theirs[id])), edits });
  const solved = ids.filter((id) => keepsSolved(mine[id], theirs[id]));
  return {
    added: { ...work, entries: byKey(ids, (id) => theirs[id]), edits },
    unknown: Object.keys(theirs).filter((id) => !ids.includes(id) && theirs[id].files),
    replaced: ids.filter((id) => differ(mine[id], theirs[id]) && !solved.includes(id)),
    solved,
    extra: Object.keys(mine).filter(
      (id) => isKnown(id, known) && mine[id]?.files && !theirs[id]?.files,
    ),
    edited,
  };
}

const withoutAnswer = (entry) => (entry?.files ? setAside(entry) : (entry ?? {}));

/** Puts the answers of `work` into these exercises, even if the browser's answers are solved. */
export const takeAnswers = (work, ids) =>
  store({ entries: byKey(ids, (id) => joined(withoutAnswer(kept()[id]), work.entries[id])) });

/** Moves the answers of these exercises behind "Restore my text". */
export const startAgain = (ids) =>
  store({ entries: byKey(ids, (id) => withoutAnswer(kept()[id])) });

/** Overwrites these edits with those of `work`. */
export const takeEdits = (work, names) =>
  store({ edits: byKey(names, (name) => work.edits[name]) });
