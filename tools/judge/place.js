// Names the function of the reader or of the book in which a program crashed.

import { N_, _, translated } from "../drawing/language.js";

export const TOO_DEEP = N_("stack overflow");
const DEEP = 16; // a function that appears this often in the backtrace indicates a stack overflow
// Frames to skip: library functions, the test body, and the crash handler.
const OTHERS = /^(\?\?|_|(\S+ )?(std|__gnu_cxx|testing)::|(main|fell)$)|::TestBody$/;

/** Describes the crash `fell` and its function. `calls` is the backtrace, innermost call first. */
export function fellIn(fell, calls) {
  const names = calls
    .map((call) => call.replaceAll("(anonymous namespace)::", "").split("(")[0])
    .filter((name) => !OTHERS.test(name));
  const [place] = names;
  if (!place) return translated(fell);
  const often = names.filter((name) => name === place).length;
  return _("{what}, in {place}", { what: translated(often >= DEEP ? TOO_DEEP : fell), place });
}
