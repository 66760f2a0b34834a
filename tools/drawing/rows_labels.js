// The texts of a picture of cells or lanes: wraps them, and places neighbours without overlap.

import { cross, line, small } from "./figure_parts.js";
import { widthOf, wrap } from "./shapes.js";

export const LEADING = 15;
const SIGN = 13; // the width of the check mark or cross before a text
const LETTER = 6; // the average width of a letter, which may be bold
const GAP = 9; // between neighbouring labels
const WIDTHS = [300, 220, 170, 130, 105, 85, 70, 55, 40]; // tried in turn for a crowded row
const CLASSES = { bad: "f-accent", good: "f-title", focus: "f-title", absent: "f-muted" };

// The widths of the letters that differ most from the average.
const LETTERS = [
  [/[ ijl.,:;'!I]/, 3.1],
  [/[frt()/-]/, 4.2],
  [/[mwMW…→]/, 10],
  [/[A-Z]/, 7.5],
  [/[!-~]/, 6.5],
];
const letterWidth = (letter) =>
  LETTERS.find(([kind]) => kind.test(letter))?.[1] ?? widthOf(letter) * LETTER;
const pixels = (words) => [...words].reduce((sum, letter) => sum + letterWidth(letter), 0);

export const hasSign = (look) => look === "good" || look === "bad";

/** The check mark or the cross, which tells right from wrong without colour. */
export function sign(x, y, look) {
  if (look === "bad") return cross(x, y, "f-lit", 3.3);
  const check = [-4, -1.5, 4].map((dx, i) => [x + dx, y + [0, 3, -4][i]]);
  return look === "good" ? line(check, "f-ink") : "";
}

// Chinese has no spaces, so a line can end inside a word, which then counts as two words.
const SEGMENTER = new Intl.Segmenter("zh", { granularity: "word" });
const countWords = (lines) =>
  [...SEGMENTER.segment(lines.join("\n"))].filter((part) => part.isWordLike).length;

/** Wraps a mark's text to `room` pixels, or to its longest word if that is wider. */
export function block({ text = "", look }, room, isSigned = hasSign(look)) {
  const indent = isSigned ? SIGN : 0;
  const longest = Math.max(5, ...text.split(/[^!-~]/).map((word) => word.length));
  let limit = Math.max(longest, Math.floor((room - indent) / LETTER));
  // The narrowest block with the same number of lines has no short last line.
  let lines = wrap(text, limit);
  while (lines.length > 1 && limit > longest) {
    const narrower = wrap(text, (limit -= 1));
    if (narrower.length !== lines.length) break;
    if (!/\p{sc=Han}/u.test(text) || countWords(narrower) <= countWords(lines)) lines = narrower;
  }
  const width = indent + Math.max(0, ...lines.map(pixels));
  return { lines, look, indent, width, height: lines.length * LEADING };
}

/** Draws a block whose top edge is centred on (x, top). */
export function drawBlock({ lines, look, indent }, x, top, classes = "f-halo") {
  const middle = x + indent / 2;
  const left = middle - pixels(lines[0] ?? "") / 2;
  return [
    lines.map((words, i) =>
      small(middle, top + 11.5 + i * LEADING, words, `${classes} ${CLASSES[look] ?? ""}`),
    ),
    indent ? sign(left - SIGN / 2 - 2, top + LEADING / 2, look) : "",
  ];
}

/** Sets each block's `x` near its `target`. Blocks that would overlap move apart as a group. */
function spread(blocks, width) {
  const groupOf = (members) => {
    let size = 0;
    const offsets = members.map((one) => (size += one.width + GAP) - (one.width + GAP) / 2);
    const wanted = members.reduce((sum, one, i) => sum + one.target - offsets[i], 0);
    const left = Math.max(0, Math.min(wanted / members.length, width - size));
    members.forEach((one, i) => (one.x = left + offsets[i]));
    return { members, left, right: left + size };
  };
  const groups = [];
  for (const one of blocks) {
    let group = groupOf([one]);
    while (groups.at(-1)?.right > group.left)
      group = groupOf([...groups.pop().members, ...group.members]);
    groups.push(group);
  }
  return blocks;
}

/**
 * Places the texts of `marks` side by side, each near its `target`, on as few lines as keep it
 * there. Returns the blocks, each with its `mark` and `x`, and their height.
 */
export function sideBySide(marks, width) {
  const sorted = marks.filter(({ text }) => text).sort((a, b) => a.target - b.target);
  const attempts = WIDTHS.map((room) => {
    const blockOf = (mark) => ({
      ...block(mark, Math.min(room, mark.room ?? room), mark.isSigned),
      mark,
      target: mark.target,
    });
    const blocks = spread(sorted.map(blockOf), width);
    const worst = (measure) => Math.max(0, ...blocks.map(measure));
    const height = worst((one) => one.height);
    const drift = worst((one) => Math.abs(one.x - one.target) - one.width / 3);
    const overflow = worst((one) => one.x + one.width / 2 - width);
    return { blocks, height, cost: height + 2 * drift + 100 * overflow };
  });
  return attempts.reduce((best, next) => (next.cost < best.cost ? next : best));
}
