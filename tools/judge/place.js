// Where a program fell, for the reader: in which function of theirs or of the book's.

import { N_, _, translated } from "../drawing/language.js";

export const TOO_DEEP = N_("stack overflow");
const DEEP = 16; // so often among the last calls is no accident
// The libraries' functions, the test itself, and what tells of the fall.
const OTHERS = /^(\?\?|_|(\S+ )?(std|__gnu_cxx|testing)::|(main|fell)$)|::TestBody$/;

/** What befell it, and in which of its `calls`, whose names come with the last one first. */
export function fellIn(fell, calls) {
  const names = calls
    .map((call) => call.replaceAll("(anonymous namespace)::", "").split("(")[0])
    .filter((name) => !OTHERS.test(name));
  const [place] = names;
  if (!place) return translated(fell);
  const often = names.filter((name) => name === place).length;
  return _("{what}, in {place}", { what: translated(often >= DEEP ? TOO_DEEP : fell), place });
}
