// The verdict on a Predict: the reader's lines against those that a program prints, or a cluster
// says. Nothing is played for it: the right lines are committed, and checked with the exercise.

import { N_, _, listed, ngettext, translated } from "../drawing/language.js";
import { FILE, linesOf, part, verdict } from "./verdict.js";

/** Whose lines they can be. */
export const WHOSE = [N_("the cluster"), N_("the program")];

/** The lines that count, with their places: no blank ones, no remarks, spaces evened out. */
const numbered = (text) =>
  linesOf(text)
    .map((line, at) => ({ at, line: line.trim().split(/\s+/).join(" ") }))
    .filter(({ line }) => line && !line.startsWith("#"));
/** A line as it is compared: spaces next to a comma do not count. */
const comparable = (line) => line.replace(/ ?, ?/g, ",");
const answers = (text) => numbered(text).map(({ line }) => comparable(line));

/** A text that `predict` can compare with, and nobody can read. */
export const hidden = (says, hide) => answers(says).map(hide).join("\n");

/**
 * For each wanted line, the index of the given line that matches it, or -1. If the answer has too
 * few or too many lines, the lines after the gap are counted from the end.
 */
function matches(wanted, given) {
  const more = given.length - wanted.length;
  const partedAt = (gap) =>
    wanted.map((line, at) => {
      const index = at < gap ? at : at + more;
      return (at < gap || index >= gap) && line === given[index] ? index : -1;
    });
  const count = (found) => found.filter((index) => index >= 0).length;
  const ways = Array.from({ length: wanted.length + 1 }, (_, gap) => partedAt(gap));
  return ways.reduce((one, other) => (count(other) > count(one) ? other : one));
}

/** Says which of the later lines are right, with consecutive numbers as a range: "2–4, 7". */
function laterLines(numbers) {
  const firsts = numbers.filter((number) => !numbers.includes(number - 1));
  const lasts = numbers.filter((number) => !numbers.includes(number + 1));
  const ranges = firsts.map((first, i) => (first < lasts[i] ? `${first}–${lasts[i]}` : `${first}`));
  return ngettext("line {lines} is right", "lines {lines} are right", numbers.length, {
    lines: listed(ranges),
  });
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
  const compared = given.map((line) => hide(comparable(line)));
  const matched = matches(wanted, compared);
  const parts = Object.fromEntries(matched.map((index, at) => [`line ${at + 1}`, index >= 0]));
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
  const later = matched.filter((index) => index > right).map((index) => places[index].at + 1);
  if (later.length) message.push(laterLines(later));
  return {
    ...verdict([part(_("your prediction"), false, message)]),
    at: places[right]?.at,
    parts,
  };
}
