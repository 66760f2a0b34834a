// How an exercise's entry (see marks.js) changes when another text takes the place of the reader's.
// The mark "passed" leaves and returns with its text, whereas the mark "shown" stays.

import { checksumOf, joinedChecksums } from "./checksums.js";
import { same } from "./texts.js";

const ORDER = ["", "started", "shown", "passed"];
const NUMBERS = ["hints", "tries"];
const LISTS = ["compiled", "passed"];

export const isAnswer = (files) =>
  files?.constructor === Object && Object.values(files).every((text) => typeof text === "string");

export const othersOf = (entry) =>
  Array.isArray(entry?.others) ? entry.others.filter(isAnswer) : [];

const areEqual = (one, other) => same(one, other) && same(other, one);

/** Whether both entries have a text, and the texts differ. */
export const differ = (one, other) =>
  Boolean(one?.files && other?.files) && !areEqual(one.files, other.files);

/** The valid marks of one entry, or the most advanced marks of several. */
export function plainMarks(...entries) {
  const all = (name) => entries.map((entry) => entry?.[name]);
  const largest = (name) => Math.max(0, ...all(name).map((each) => Math.trunc(each) || 0));
  const lists = LISTS.map((name) => [name, joinedChecksums(...all(name))]);
  return {
    state: ORDER.findLast((state) => all("state").includes(state)) ?? "",
    ...Object.fromEntries(NUMBERS.map((name) => [name, largest(name)])),
    ...Object.fromEntries(lists.filter(([, list]) => list.length)),
  };
}

/** Whether the entry lists `files` among the texts that have passed. */
export const hasPassed = ({ passed }, files) => joinedChecksums(passed).includes(checksumOf(files));

const listsPassed = (entry) => joinedChecksums(entry?.passed).length > 0;

/**
 * Whether the exercise has passed with another text than `files`. An entry of an earlier release
 * may list no texts, and then its text is assumed to be the one that passed.
 */
export const isEdited = (entry, files = entry?.files) =>
  listsPassed(entry) && !(files && hasPassed(entry, files));

const isSolved = (entry) => entry.state === "passed" && !isEdited(entry);

/** The entry's state once `files` have replaced its text. Without `files`, the starter has. */
export function stateWith(entry, files) {
  if (entry.state === "shown") return "shown";
  return files && hasPassed(entry, files) ? "passed" : "started";
}

/** The entry's list `passed`. A solved entry without a list gets one with the entry's `texts`. */
export const passedWith = (entry, texts = entry.files ? [entry.files] : []) =>
  entry.state === "passed" && texts.length && !listsPassed(entry)
    ? joinedChecksums(texts.map(checksumOf))
    : entry.passed;

/** The entry after "Start again". */
export const setAside = (entry) => ({
  ...entry,
  state: stateWith(entry),
  passed: passedWith(entry),
  files: undefined,
  base: undefined,
  others: [...othersOf(entry), entry.files],
});

/** Whether `joined` keeps the local text although the imported entry has another one. */
export const keepsSolved = (local, imported) =>
  differ(local, imported) && isSolved(local) && !isSolved(imported);

/**
 * Merges an imported entry into the local one. The imported text replaces the local text, unless
 * only the local text has passed, and the other text goes behind "Restore my text".
 * tools/book/work/archive.py has the same rule.
 */
export function joined(local, imported) {
  const stays = local.files && (!differ(local, imported) || keepsSolved(local, imported));
  const [kept, other] = stays || !imported.files ? [local, imported] : [imported, local];
  const { files } = kept;
  const isOtherText = files && !(other.files && areEqual(files, other.files));
  // A mark "passed" must not move to a text that has not earned it.
  const state = isOtherText && other.state === "passed" ? "started" : other.state;
  const replaced = differ(kept, other) ? [other.files] : [];
  const marks = plainMarks(kept, { ...other, state, passed: passedWith(other, replaced) });
  // Once there is a list, a solved text that is missing from the list would count as edited.
  if (marks.passed)
    marks.passed = joinedChecksums(passedWith(kept), passedWith(other), marks.passed);
  const others = [...othersOf(imported), ...othersOf(local), ...replaced].filter(
    (one, at, all) =>
      !(files && areEqual(one, files)) && all.findLastIndex((each) => areEqual(each, one)) === at,
  );
  const both = { ...local, ...marks, ...(files && { files }), ...(others.length && { others }) };
  if (!others.length) delete both.others;
  if (files !== local.files) delete both.base; // it describes the local text
  return both;
}
