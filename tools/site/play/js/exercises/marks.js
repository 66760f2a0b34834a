// How far the reader is, kept in the browser: {"exercises": {id: {state, hints, tries, files,
// others}}}, as the terminal keeps it in practice/progress.json. `files` are the reader's texts,
// `others` texts that had to make room for them. Where a browser keeps nothing, it lasts as long as
// the page. A step of the tutorial also has a `base`: see tools/judge/carry.js. The optional lists
// `compiled` and `passed` have checksums of texts: see checksums.js and entries.js.

import { _ } from "../../../../drawing/language.js";
import { askToPersist } from "../save.js";
import { checksumOf, checksumOfCode, joinedChecksums } from "./checksums.js";
import { answersIn, isForeign } from "./migration.js";

const KEY = "raft-step-by-step";
const unkept = new Map(); // by storage: entries for which it has no room

/** The event that tells a page of entries that came from elsewhere. */
export const CAME = "raft-work";

/** Whether a `storage` event reports that another tab has changed the entries. */
export const isOfMarks = ({ key }) => key === KEY;

/** What a mark says; the words of ./book list. */
export const WORDS = {
  started: _("started"),
  passed: _("✓ solved"),
  edited: _("edited since it passed"),
  shown: _("solution shown"),
};

export class Marks {
  constructor(id, storage = storageOf(globalThis)) {
    this.id = id;
    this.storage = storage;
  }

  get entry() {
    return { state: "", hints: 0, tries: 0, ...kept(this.storage)[this.id] };
  }

  /** The reader's files, if they are still the exercise's: a text for each, else the starter's. */
  filesLike(starter, moved) {
    return answersIn(this.entry.files, starter, moved)[0] ?? { ...starter };
  }

  /** Texts that made room, the last one last. */
  othersLike(starter, moved) {
    const { files, others } = this.entry;
    return [
      ...(Array.isArray(others) ? others : []).flatMap((each) => answersIn(each, starter, moved)),
      ...answersIn(files, starter, moved).slice(1),
    ];
  }

  /** Whether the browser has refused to store the entry. */
  get isUnsaved() {
    return this.id in (unkept.get(this.storage) ?? {});
  }

  /**
   * Returns `others` with the stored texts that this page cannot show. All copies of the book on
   * one host share the storage, and their files may have different paths.
   */
  withForeign(others, starter, moved) {
    const { files, others: stored } = this.entry;
    const foreign = [stored, files].flat().filter((one) => isForeign(one, starter, moved));
    return [...new Map([...foreign, ...others].map((one) => [JSON.stringify(one), one])).values()];
  }

  note(changes) {
    return keep({ [this.id]: { ...this.entry, ...changes } }, this.storage);
  }

  /** Records that the page has compiled and linked exactly these files. */
  compiled(files) {
    this.note({ compiled: joinedChecksums(this.entry.compiled, checksumOfCode(files)) });
  }

  /** A verdict was given: who has seen the solution has not solved it. */
  tried(passed, files) {
    const { state, tries } = this.entry;
    const now = state === "shown" ? "shown" : passed || state === "passed" ? "passed" : "started";
    const record = passed && { passed: joinedChecksums(this.entry.passed, checksumOf(files)) };
    this.note({ state: now, tries: tries + 1, ...record });
  }
}

/** Every exercise's entry, by id. */
export function kept(storage = storageOf(globalThis)) {
  return { ...stored(storage), ...unkept.get(storage) };
}

/** Nothing, if what is there is not ours, or not whole. */
function stored(storage) {
  try {
    const { exercises } = JSON.parse(storage.getItem(KEY) ?? '{"exercises": {}}');
    return exercises?.constructor === Object ? exercises : undefined;
  } catch {
    return undefined;
  }
}

/** A reader's texts may be in there, so it stays, under the first name that is free. */
function setAside(storage) {
  let number = 1;
  while (storage.getItem(`${KEY}.damaged${number}`)) number += 1;
  storage.setItem(`${KEY}.damaged${number}`, storage.getItem(KEY));
  console.warn(`the marks were damaged; they are kept in localStorage as ${KEY}.damaged${number}`);
}

/** Stores entries, or else keeps them until the page is closed and returns false. */
function keep(entries, storage) {
  if (keepAllOrNothing(entries, [], storage)) return true;
  unkept.set(storage, { ...unkept.get(storage), ...entries });
  return false;
}

/**
 * Stores entries together with other `items` of the storage, each a [key, value]. If the storage
 * is full or forbidden, changes nothing and returns false.
 */
export function keepAllOrNothing(entries, items, storage = storageOf(globalThis)) {
  const exercises = { ...kept(storage), ...entries };
  const overwritten = [];
  try {
    for (const [key, value] of items) {
      const before = storage.getItem(key);
      storage.setItem(key, value);
      overwritten.push([key, before]);
    }
    if (!stored(storage)) setAside(storage);
    storage.setItem(KEY, JSON.stringify({ exercises }));
  } catch {
    // In reverse order, the storage passes only through sizes that it has already accepted.
    for (const [key, before] of overwritten.reverse()) {
      if (before === null) storage.removeItem(key);
      else storage.setItem(key, before);
    }
    return false;
  }
  unkept.delete(storage);
  askToPersist();
  return true;
}

/** Only asking for it may be forbidden. */
function storageOf(world) {
  try {
    return world.localStorage;
  } catch {
    return undefined;
  }
}
