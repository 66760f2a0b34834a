// The verdict on a Predict: the reader's lines against those that a program prints, or a cluster
// says. Nothing is played for it: the right lines are committed, and checked with the exercise.

import { N_, _, ngettext, translated } from "../drawing/language.js";
import { FILE, linesOf, part, verdict } from "./verdict.js";

/** Whose lines they can be. */
export const WHOSE = [N_("the cluster"), N_("the program")];

/** The lines that count, with their places: no blank ones, no remarks, spaces evened out. */
const numbered = (text) =>
  linesOf(text)
    .map((line, at) => ({ at, line: line.trim().split(/\s+/).join(" ") }))
    .filter(({ line }) => line && !line.startsWith("#"));
const answers = (text) => numbered(text).map(({ line }) => line);

/** A text that `predict` can compare with, and nobody can read. */
export const hidden = (says, hide) => answers(says).map(hide).join("\n");

/**
 * Whether each wanted line is there. Where lines are missing or too many, those behind that place
 * count from the end.
 */
function partsOf(wanted, given) {
  const more = given.length - wanted.length;
  const partedAt = (gap) =>
    wanted.map((line, at) =>
      at < gap ? line === given[at] : at + more >= gap && line === given[at + more],
    );
  const count = (found) => found.filter(Boolean).length;
  const ways = Array.from({ length: wanted.length + 1 }, (_, gap) => partedAt(gap));
  const best = ways.reduce((one, other) => (count(other) > count(one) ? other : one));
  return Object.fromEntries(best.map((passed, at) => [`line ${at + 1}`, passed]));
}

/**
 * {passed, lines, at, parts}: `at` is the first wrong line, counted from 0 in the whole of the
 * answer, as the words count theirs; "of 9 lines" are those that count. `hide` is what `says` was
 * hidden with.
 */
export function predict({ says, whose }, files, hide = (line) => line) {
  const wanted = answers(says);
  const places = numbered(files[FILE]);
  const given = places.map(({ line }) => line);
  const compared = given.map(hide);
  const parts = partsOf(wanted, compared);
  let right = 0;
  while (right < wanted.length && wanted[right] === compared[right]) right += 1;
  if (right === wanted.length && right === given.length)
    return { ...verdict([part(_("all {count} lines", { count: wanted.length }), true)]), parts };
  const message = [_("the first {right} of {all} lines are right", { right, all: wanted.length })];
  const who = translated(whose);
  const here = { who, line: (places[right]?.at ?? 0) + 1, text: given[right] };
  if (right < given.length && right < wanted.length) {
    message.push(
      given[right].includes("__")
        ? _("line {line}: `{text}`: a blank is left", here)
        : _("line {line}: `{text}`: {who} prints something else", here),
    );
  } else if (right < wanted.length) {
    message.push(
      ngettext(
        "after line {line}, {who} prints one more line that you must predict",
        "after line {line}, {who} prints {count} more lines that you must predict",
        wanted.length - right,
        { who, line: (places.at(-1)?.at ?? -1) + 1 },
      ),
    );
  } else {
    message.push(_("line {line}: `{text}`: the output of {who} ends before this line", here));
  }
  return {
    ...verdict([part(_("your prediction"), false, message)]),
    at: places[right]?.at,
    parts,
  };
}
