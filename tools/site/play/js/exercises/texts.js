// A reader's text in a file: what comes in is plain text, or a reason in words.

import { _ } from "../../../../drawing/language.js";

export const LARGEST = 1_000_000; // bytes; ./book grade reads no more either

/** Of a file's bytes its text, with plain line ends. */
export function textOf(name, bytes) {
  refuseLarge(name, bytes.length);
  let text = "\0";
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    /* is said below */
  }
  if (text.includes("\0")) throw new Error(_("{name} is not text in UTF-8", { name }));
  return text.replace(/\r\n?/g, "\n");
}

export function refuseLarge(name, size) {
  if (size > LARGEST)
    throw new Error(_("{name} is larger than {size} MB", { name, size: LARGEST / 1e6 }));
}

/** Where a text is judged that the page can't judge. */
export const inTheTerminal = ({ id }) => _("In the terminal: ./book check {id}", { id });

/** The same files with the same texts? */
export const same = (files, others) =>
  Object.entries(files).every(([path, text]) => others[path] === text);
