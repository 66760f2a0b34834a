// The verdict on a Predict: the reader's lines against those that a program prints, or a cluster
// says. Nothing is played for it: the right lines are committed, and checked with the exercise.

import { N_, _, listed, ngettext, translated } from "../drawing/language.js";
import { FILE, linesOf, part, verdict } from "./verdict.js";

/** Whose lines they can be. */
export const WHOSE = [N_("the cluster"), N_("the program")];

/** A remark runs to the end of its line. The slashes of a URL do not begin one. */
const REMARK = /(?:[#＃]|(?<!:)\/\/).*/;

/** The lines that count, with their places: no blank ones, no remarks, spaces evened out. */
const numbered = (text) =>
  linesOf(text)
    .map((line, at) => ({ at, line: line.replace(REMARK, "").trim().split(/\s+/).join(" ") }))
    .filter(({ line }) => line);
/** Punctuation from input methods and word processors that NFKC does not turn into ASCII. */
const TYPED = { ",": "、", '"': "“”„「」", "'": "‘’", "-": "–—−", "[": "【", "]": "】", ">": "》" };
const ascii = (sign) => Object.keys(TYPED).find((plain) => TYPED[plain].includes(sign)) ?? sign;

/** A line as it is compared. Letter case, character width and spaces next to punctuation vanish. */
const comparable = (line) =>
  line
    .normalize("NFKC")
    .toLowerCase()
    .replace(/ ?\p{Cf}+$|\p{Cf}/gu, "")
    .replace(/ ?([^\p{L}\p{N} ]) ?/gu, (all, sign) => ascii(sign));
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

/** Lists line numbers, with consecutive numbers as a range: "2–4, 7". */
function asRanges(numbers) {
  const firsts = numbers.filter((number) => !numbers.includes(number - 1));
  const lasts = numbers.filter((number) => !numbers.includes(number + 1));
  const ranges = firsts.map((first, i) => (first < lasts[i] ? `${first}–${lasts[i]}` : `${first}`));
  return { lines: listed(ranges) };
}

/** Names the wrong lines among those after the first mistake, or says that all are right. */
function laterLines(later) {
  const numbers = (test) => later.filter(test).map(({ at }) => at + 1);
  const blank = numbers(({ isRight, line }) => !isRight && line.includes("__"));
  const wrong = numbers(({ isRight, line }) => !isRight && !line.includes("__"));
  const right = blank.length || wrong.length ? [] : numbers(() => true);
  return [
    wrong.length &&
      ngettext(
        "line {lines} is also wrong",
        "lines {lines} are also wrong",
        wrong.length,
        asRanges(wrong),
      ),
    blank.length &&
      ngettext(
        "line {lines} still has a blank",
        "lines {lines} still have blanks",
        blank.length,
        asRanges(blank),
      ),
    right.length &&
      ngettext("line {lines} is right", "lines {lines} are right", right.length, asRanges(right)),
  ].filter(Boolean);
}

/**
 * {passed, lines, at, parts}: `at` is the first wrong line, counted from 0 in the whole of the
 * answer. The report numbers lines as an editor does. `hide` is what `says` was hidden with.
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
  const message = [
    right
      ? _("right up to and including line {line}", { line: places[right - 1].at + 1 })
      : _("not right yet"),
  ];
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
  const checked = places.map((place, index) => ({ ...place, isRight: matched.includes(index) }));
  message.push(...laterLines(checked.slice(right + 1)));
  return {
    ...verdict([part(_("your prediction"), false, message)]),
    at: places[right]?.at,
    parts,
  };
}
