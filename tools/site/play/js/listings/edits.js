// The reader's edits of a chapter's files, kept in the browser apart from the exercises' answers.
//
// Each edited file is one item of localStorage, so tabs that edit different files do not interfere.
// The key is raft-step-by-step.listings/CHAPTER/VARIANT/PATH, and the value is the JSON {format,
// base, text}. VARIANT is "own", or the test of the deliberate bug on top of which the edit was
// made, with "#2" for the test's second bug, or "attempt:NAME". `base` is a hash of the text that
// the reader started from.

import { withStorage } from "../animation/views.js";
import { askToPersist } from "../save.js";

const FORMAT = 1;
const PREFIX = "raft-step-by-step.listings/";
export const OWN = "own";

const unsaved = new Map(); // by key: the values that the browser refused to store

function hash(text) {
  let sum = 0;
  for (const letter of text) sum = (Math.imul(sum, 31) + letter.codePointAt(0)) | 0;
  return sum;
}

export const isEdit = (value) => value?.format === FORMAT && typeof value.text === "string";

/** Ignores a value that is damaged or has another format. */
function read(key) {
  try {
    const value = JSON.parse(unsaved.has(key) ? unsaved.get(key) : localStorage.getItem(key));
    return isEdit(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** The values of all chapters' edits, by their names, CHAPTER/VARIANT/PATH. */
export function allEdits() {
  const keys = [...(withStorage(Object.keys) ?? []), ...unsaved.keys()];
  const edited = keys.filter((key) => key.startsWith(PREFIX) && read(key));
  return Object.fromEntries(edited.map((key) => [key.slice(PREFIX.length), read(key)]));
}

/** The items of localStorage for edits like those of `allEdits`, as [key, value]. */
export const itemsOfEdits = (edits) =>
  Object.entries(edits).map(([name, value]) => [PREFIX + name, JSON.stringify(value)]);

/** Lets the stored edits of these names replace the values that the browser had refused. */
export function forgetUnsaved(names) {
  for (const name of names) unsaved.delete(PREFIX + name);
}

export class Edits {
  /** `originals` are the unedited texts, by path. */
  constructor(chapter, variant, originals) {
    this.prefix = `${PREFIX}${chapter}/${variant}/`;
    this.originals = originals;
  }

  /** The edited texts, by path. */
  get changed() {
    const entries = Object.keys(this.originals).map((path) => [path, this.#read(path)?.text]);
    return Object.fromEntries(entries.filter(([, text]) => text !== undefined));
  }

  /** The edited files that the book has changed since the reader began to edit them. */
  get outdated() {
    return Object.keys(this.changed).filter(
      (path) => this.#read(path).base !== hash(this.originals[path]),
    );
  }

  /** Whether an edit is kept only until the page is closed. */
  get isUnsaved() {
    return Object.keys(this.originals).some((path) => unsaved.get(this.prefix + path));
  }

  save(path, text) {
    const [key, original] = [this.prefix + path, this.originals[path]];
    const base = this.#read(path)?.base ?? hash(original);
    const value = text === original ? null : JSON.stringify({ format: FORMAT, base, text });
    try {
      if (value) localStorage.setItem(key, value);
      else localStorage.removeItem(key);
      unsaved.delete(key);
      askToPersist();
    } catch {
      unsaved.set(key, value);
    }
  }

  #read(path) {
    return read(this.prefix + path);
  }
}
