// The shapes that interactive figures, cells and lanes share. Their classes are in picture.css.

import { _, listed } from "./language.js";
import { el, escape, num, text, widthOf } from "./shapes.js";

const LETTER = 5.7; // the average width of a letter in small text
const HATCH = 7; // the horizontal distance between the lines of a hatched area
const SWATCH = 16;
const LEGEND_ROW = 21;

export const WIDTHS = { wide: 600, narrow: 358 };

/** The SVG element of one layout, "wide" or "narrow". */
export const figureSvg = (layout, width, { height, parts }, description) =>
  el("svg", el("desc", escape(description)) + parts.flat(Infinity).join(""), {
    xmlns: "http://www.w3.org/2000/svg",
    class: `fig fig-${layout}`,
    viewBox: `0 0 ${width} ${height}`,
    width,
    height,
    role: "img",
    "aria-label": description,
  });

export const hasBit = (bits, index) => ((bits >> index) & 1) === 1;

/** The numbers from `first` to `last`, inclusive. */
export const fromTo = (first, last) =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Items for a sentence: "2, 3 and 4". */
export const enumerated = (items) =>
  items.length > 1
    ? _("{others} and {last}", {
        others: listed(items.slice(0, -1).map(String)),
        last: items.at(-1),
      })
    : items.join("");

/** A measured value, rounded to three significant digits: "12,300" or "1.05". */
export const rounded = (value) => value.toLocaleString("en", { maximumSignificantDigits: 3 });

export const box = (x, y, width, height, classes = "", rx = 3) =>
  el("rect", "", { x, y, width, height, rx, class: `f-box ${classes}`.trim() });

/** A path through points, each of which is [x, y]. */
export const through = (points) => `M${points.map((point) => point.map(num).join(" ")).join("L")}`;

export const line = (points, classes = "") =>
  el("path", "", { d: through(points), class: `f-line ${classes}`.trim() });

export const vertical = (x, top, bottom, classes = "") =>
  line(
    [top, bottom].map((y) => [x, y]),
    classes,
  );

export const horizontal = (left, right, y, classes = "") =>
  line(
    [left, right].map((x) => [x, y]),
    classes,
  );

export const title = (x, y, words) => text(x, y, words, "f-title", "start");

export const small = (x, y, words, classes = "", anchor = "middle") =>
  text(x, y, words, `f-small ${classes}`.trim(), anchor);

/** The estimated width of small text. */
export const smallWidth = (words) => widthOf(String(words)) * LETTER;

/** Small text that is centred on `x`, unless it would then leave a picture of this width. */
export function smallWithin(width, x, y, words, classes = "") {
  const half = smallWidth(words) / 2 + 4;
  return small(Math.min(Math.max(x, half), width - half), y, words, classes);
}

export function cross(x, y, classes = "f-lit", r = 4.5) {
  const d = `M${num(x - r)} ${num(y - r)}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`;
  return el("path", "", { d, class: `f-line ${classes}` });
}

/** An invisible area that sets a slider to `value` when the reader drags to it or taps it. */
export const handle = (control, value, x, y, width, height) =>
  el("rect", "", {
    x,
    y,
    width,
    height,
    class: "f-handle",
    "data-control": control,
    "data-value": value,
  });

/** Wraps shapes that set a control to `value` when the reader clicks or taps them. */
export const choice = (control, value, shapes) =>
  el("g", shapes, { class: "f-choice", "data-choice": control, "data-value": value });

/** Diagonal lines that fill a rectangle. An SVG pattern would need an ID that is unique. */
export function hatched(x, y, width, height) {
  if (width <= 0) return "";
  let d = "";
  for (let sum = HATCH; sum < width + height; sum += HATCH) {
    const ends = [Math.max(0, sum - height), Math.min(width, sum)];
    d += through(ends.map((dx) => [x + dx, y + sum - dx]));
  }
  return el("path", "", { d, class: "f-hatch" });
}

/** Draws a box of these classes in a legend. */
export const swatch = (classes) => (x, y) => box(x - SWATCH / 2, y - 6, SWATCH, 12, classes, 2);

export const hatchedSwatch = (x, y) => hatched(x - SWATCH / 2, y - 6, SWATCH, 12);

/**
 * A legend that starts at `top` and wraps. Each item is [a function that draws a mark around
 * (x, y), its words]. Returns the parts and the picture's height, since the legend comes last.
 */
export function legend(top, width, items) {
  let [x, y] = [1, top + LEGEND_ROW / 2];
  const parts = items.map(([mark, words]) => {
    const needed = SWATCH + 6 + smallWidth(words);
    if (x + needed > width) [x, y] = [1, y + LEGEND_ROW];
    const left = x;
    x += needed + 14;
    return [mark(left + SWATCH / 2, y), small(left + SWATCH + 6, y + 4, words, "f-muted", "start")];
  });
  return { parts, height: y + LEGEND_ROW / 2 };
}
