// Names the function of the reader or of the book in which a program crashed.

import { N_, _, translated } from "../drawing/language.js";

export const TOO_DEEP = N_("stack overflow");
// A function that appears this often in the backtrace indicates a stack overflow.
const OVERFLOW_FRAMES = 16;
// Frames to skip: library functions, the test body, and the crash handler.
const SKIPPED_FRAMES =
  /^(\?\?|_|operator new|(\S+ )?(std|__gnu_cxx|testing)::|(main|onSignal)$)|::TestBody$/;

/** The standard libraries' words for the usual slips. */
export const REASONS = [
  [/index out of bounds|out.of.range/, N_("an index is out of range")],
  [/length_error|(in)?valid range/, N_("a size is negative, or a range ends before it begins")],
  [/empty (vector|container)/, N_("an element was taken from an empty container")],
  [/bad_alloc/, N_("the memory is used up, perhaps by an endless loop")],
];

/** Returns the functions of the reader and of the book in a backtrace. */
export const functionsIn = (calls) =>
  calls
    .map((call) => call.replaceAll("(anonymous namespace)::", "").split("(")[0])
    .filter((name) => !SKIPPED_FRAMES.test(name));

/** Describes the crash `crash` and its function. `calls` is the backtrace, innermost call first. */
export function describeCrash(crash, calls) {
  const names = functionsIn(calls);
  const [place] = names;
  if (!place) return translated(crash);
  const often = names.filter((name) => name === place).length;
  return _("{what}, in {place}", {
    what: translated(often >= OVERFLOW_FRAMES ? TOO_DEEP : crash),
    place,
  });
}
