// The note of a row of cells: named values, of which the changed ones are highlighted.

import { small } from "./figure_parts.js";
import { block } from "./rows_labels.js";
import { el } from "./shapes.js";

export const NOTE_LEADING = 18;
const GAP = 13; // between two facts

/** The background of a changed value, whose text has this left edge, top and size. */
export const highlight = (x, y, width, height) =>
  el("rect", "", { x: x - 3, y, width: width + 6, height: height + 1, rx: 3, class: "f-changed" });

/**
 * Sets facts like the words of a paragraph that is `room` wide, and whose first line starts at
 * `indent`. Returns the height, and a function that draws the paragraph at a top left corner.
 */
export function paragraph(facts, room, indent = 0) {
  let [x, y] = [indent, 0];
  const pieces = facts.flatMap(({ text, was }) =>
    block({ text }, room).lines.map((words, line) => {
      const { width } = block({ text: words }, 9999);
      if (line || (x && x + width > room)) [x, y] = [0, y + NOTE_LEADING];
      const piece = { words, was, width, x, y };
      x += width + GAP;
      return piece;
    }),
  );
  const draw = (left, top) =>
    pieces.map(({ words, was, width, x, y }) => [
      was ? highlight(left + x, top + y + 1, width, NOTE_LEADING - 3) : "",
      small(left + x, top + y + 13, words, was ? "f-title" : "f-halo", "start"),
    ]);
  return { height: y + NOTE_LEADING, draw };
}
