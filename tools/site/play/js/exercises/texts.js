// Decodes and validates the text files that a reader opens.

import { _ } from "../../../../drawing/language.js";

const LARGEST = 1_000_000; // bytes; the same limit as in ./book grade

/** Decodes a file's bytes and normalizes its line endings. Throws if it is not valid text. */
export function textOf(name, bytes) {
  refuseLarge(name, bytes.length);
  let text = "\0";
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    /* Reported below. */
  }
  if (text.includes("\0")) throw new Error(_("{name} is not text in UTF-8", { name }));
  return text.replace(/\r\n?/g, "\n");
}

export function refuseLarge(name, size) {
  if (size > LARGEST)
    throw new Error(_("{name} is larger than {size} MB", { name, size: LARGEST / 1e6 }));
}

/** Tells the reader how to check an exercise in the terminal instead. */
export const inTheTerminal = ({ id }) => _("In the terminal: ./book check {id}", { id });

/** Whether two sets of files have the same paths and contents. */
export const same = (files, others) =>
  Object.entries(files).every(([path, text]) => others[path] === text);
