// Draws rows of cells on a common index, and lanes of intervals on a common time axis. Equal
// positions line up in all rows. rows_format.js reads the description.

import { box, cross, hatched, horizontal, legend, line, small } from "./figure_parts.js";
import { title, vertical, WIDTHS, figureSvg } from "./figure_parts.js";
import { _ } from "./language.js";
import { FormatError, readRows } from "./rows_format.js";
import { LEADING, block, drawBlock, hasSign, sideBySide, sign } from "./rows_labels.js";
import { NOTE_LEADING, highlight, paragraph } from "./rows_notes.js";
import { TINTS, badge, el, num } from "./shapes.js";

const CELL = 42; // the width of a cell with a short text, if the picture has room
const BADGE = 18;
const POINTER = 13; // the distance between a row and the text of a pointer
const FIXED = { wide: 740, labels: 140, cells: 384 }; // the widths in a picture with fixed indexes
const BOXES = {
  focus: "f-strong",
  good: "f-strong",
  bad: "f-lit",
  filled: "f-filled",
  absent: "f-absent",
  waiting: "f-blank",
};
const LINES = { focus: "f-ink", good: "f-ink", bad: "f-lit", absent: "f-dashed" };

function shape({ look, term, changed }, x, y, width, height) {
  const classes = `${BOXES[look] ?? ""} ${term === undefined ? "" : `entry t${term % TINTS}`}`;
  const corner = [x + width - 5, y + 1];
  return [
    look === "filled" ? box(x, y, width, height, "f-blank", 2) : "", // the grey is translucent
    box(x, y, width, height, changed && look !== "bad" ? `${classes} f-strong` : classes, 2),
    look === "waiting" ? hatched(x, y, width, height) : "",
    hasSign(look) ? el("circle", "", { cx: corner[0], cy: corner[1], r: 6, class: "f-blank" }) : "",
    sign(...corner, look),
  ];
}

function arrow([x1, y1], [x2, y2], look, size = 7) {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const barb = (turn) => [x2 - size * Math.cos(angle + turn), y2 - size * Math.sin(angle + turn)];
  const [tail, tip] = [
    [x1, y1],
    [x2, y2],
  ];
  const head = line([barb(0.45), tip, barb(-0.45)], LINES[look]);
  return [line([tail, tip], LINES[look]), look === "absent" ? cross(x2, y2, "f-ink") : head];
}

const isUnderlined = (row) => row.commit !== undefined && row.bars.length > 0;
const underline = (left, right, y) =>
  el("path", "", { d: `M${num(left)} ${y}H${num(right)}`, class: "commit" });

/** One layout of a picture, which is drawn from top to bottom. `y` is the height so far. */
class Sheet {
  y = 4;
  edges = []; // for each row that is drawn, its top and bottom
  layers = { guides: [], shapes: [], arrows: [], texts: [] };

  constructor(picture, width) {
    const { rows, axis, isCells, start, end, ticks } = picture;
    Object.assign(this, { picture, width });
    const labels = [...rows, { label: isCells ? axis : "" }];
    const margin = Math.max(...labels.map((row) => this.labelOf(row).outer));
    const available = (width - margin - (isCells ? 6 : 20)) / (end - start);
    const needed = [...rows.flatMap((row) => row.bars), ...ticks].map(
      (bar) => (block(bar, width, false).width + 18) / (bar.to - bar.from || 1),
    );
    this.unit = isCells ? Math.min(available, Math.max(CELL, ...needed)) : available;
    this.indent = ((available - this.unit) * (end - start)) / 2;
    this.left = this.indent + margin + (isCells ? 2 : 8);
  }

  x(position) {
    return this.left + (position - this.picture.start) * this.unit;
  }

  labelOf({ label, state }) {
    const words = block({ text: label }, this.width * 0.19);
    return { ...words, outer: words.width + (label ? 10 : 0) + (state ? BADGE : 0) };
  }

  heightOf(row, cells) {
    return Math.max(cells, this.labelOf(row).height - 4);
  }

  drawLabel(row, middle, classes = "") {
    const { lines, height } = this.labelOf(row);
    const right = this.left - 9 - (row.state ? BADGE : 0);
    const baseline = middle - height / 2 + 11.5;
    this.layers.texts.push(
      lines.map((words, i) => small(right, baseline + i * LEADING, words, classes, "end")),
      row.state ? badge(row.state, right + 12, middle, 5.5) : "",
    );
  }

  /** Draws a strip of texts. They rest on its bottom edge if they describe what follows. */
  drawTexts(marks, isAbove, classes) {
    const targeted = marks.map((mark) => ({ target: this.x((mark.from + mark.to) / 2), ...mark }));
    const { blocks, height } = sideBySide(targeted, this.width);
    for (const one of blocks) {
      const top = this.y + (isAbove ? height - one.height : 0);
      const { was } = one.mark;
      if (was) this.layers.texts.push(highlight(one.x - one.width / 2, top, one.width, one.height));
      this.layers.texts.push(drawBlock(one, one.x, top, was ? "f-title" : classes));
    }
    this.y += height;
    return blocks;
  }

  /** Draws pointers and brackets with their texts, on one side of a row. */
  drawNotes(notes, isAbove) {
    if (!notes.some(({ text }) => text)) return;
    const distance = notes.every((note) => note.isOwnText) ? 6 : POINTER;
    const before = this.y;
    this.y += isAbove ? 0 : distance;
    const blocks = this.drawTexts(notes, isAbove);
    this.y += isAbove ? distance : 2;
    const away = (pixels) => (isAbove ? this.y - pixels : before + pixels);
    for (const { mark, x, width, target } of blocks) {
      const reach = Math.max(0, width / 2 - 6);
      const tail = [Math.min(Math.max(target, x - reach), x + reach), away(distance)];
      const [left, right] = [this.x(mark.from) + 2, this.x(mark.to) - 2];
      const look = mark.look === "absent" ? undefined : mark.look;
      const bracket = [left, left, right, right].map((at, i) => [at, away(i % 3 ? 7 : 3)]);
      if (mark.isOwnText) this.layers.guides.push(line([tail, [target, away(-9)]]));
      else if ("at" in mark) this.layers.arrows.push(arrow(tail, [target, away(2)], look, 5));
      else
        for (const points of [bracket, [tail, [target, away(7)]]])
          this.layers.arrows.push(line(points, LINES[look]));
    }
  }

  /** Draws the texts of the arrows that reach row `number` from above, beside those arrows. */
  drawArrowTexts(number) {
    const arrows = this.picture.arrows.filter(({ rows }) => Math.max(...rows) === number);
    if (!arrows.length) return;
    const beside = arrows.map((one) => {
      const lower = one.rows[0] === number ? one.from : one.to;
      const isShort = Math.abs(one.rows[0] - one.rows[1]) === 1;
      const x = this.x(isShort ? (one.from + one.to) / 2 : lower);
      const clearance = 8 + Math.abs(one.to - one.from) * this.unit * 0.25;
      const [left, right] = [x - clearance, this.width - x - clearance];
      const isRight = right > Math.min(left, block(one, 300).width + 8);
      const room = Math.min(300, (isRight ? right : left) - 8);
      const { width } = block(one, room);
      const target = x + (isRight ? 1 : -1) * (clearance + width / 2);
      return { ...one, room, target };
    });
    const isSlanted = arrows.some(({ from, to }) => from !== to);
    if (!this.drawTexts(beside, true).length && isSlanted) this.y += 12;
    this.y += 10;
  }

  drawRow(row, number) {
    const { isCells, start, end, guides, arrows } = this.picture;
    const { shapes, texts } = this.layers;
    const bars = row.bars.map((bar) => {
      const width = (bar.to - bar.from) * this.unit;
      const words = block(bar, width - 4, false);
      const fits = words.width <= width && words.lines.length <= (isCells ? 3 : 2);
      return { ...bar, width, words: fits ? words : undefined };
    });
    // A text that has no room in its shape goes to the side of the row that no arrow uses.
    const own = [...row.events, ...bars.filter(({ words }) => !words)].map((mark) => ({
      ...mark,
      isOwnText: true,
      isSigned: false,
    }));
    const isOwnBelow = isCells || arrows.some(({ rows }) => Math.max(...rows) === number);
    this.drawArrowTexts(number);
    this.drawNotes([...row.above, ...(isOwnBelow ? [] : own)], true);

    const inner = Math.max(LEADING, ...bars.map(({ words }) => words?.height ?? 0));
    const height = this.heightOf(row, inner + 11);
    const [top, middle] = [this.y, this.y + height / 2];
    this.drawLabel(row, middle);
    if (!isCells) shapes.push(horizontal(this.x(start) - 4, this.x(end) + 4, middle, "f-faint"));
    for (const bar of bars) {
      const x = this.x(bar.from);
      shapes.push(shape(bar, x + 1, top, Math.max(2, bar.width - 2), height));
      if (!bar.words) continue;
      const halo = bar.look === "waiting" ? "f-halo" : "";
      texts.push(drawBlock(bar.words, x + bar.width / 2, middle - bar.words.height / 2, halo));
    }
    for (const { at, look } of row.events) {
      const ring = hasSign(look) || look === "absent";
      const style = ring ? { r: 7.5, class: `f-box f-blank ${LINES[look]}` } : { class: "f-dot" };
      shapes.push(el("circle", "", { cx: this.x(at), cy: middle, r: 4, ...style }));
      shapes.push(sign(this.x(at), middle, look));
    }
    this.y += height;
    if (isUnderlined(row)) {
      this.y += 4;
      shapes.push(underline(this.x(bars[0].from) + 1, this.x(row.commit + 0.5) - 1, this.y));
    }
    this.drawNotes([...row.below, ...(isOwnBelow ? own : [])], false);
    this.edges.push({ top, middle, bottom: top + height });
    const ending = guides.filter(({ rows }) => Math.max(...rows) === number);
    if (ending.length) this.drawGuides(ending);
    this.y += isCells ? 7 : 10;
  }

  drawGuides(guides) {
    this.y += 7;
    for (const { from, to, rows, look } of guides) {
      const [x, y] = [this.x(from), this.edges[Math.min(...rows) - 1].top - 4];
      const area = { x, y, width: this.x(to) - x, height: this.y - y, class: "f-shade" };
      const edge = (at) => vertical(this.x(at), y, this.y, `f-dashed ${LINES[look] ?? ""}`);
      const lines = [...new Set([from, to])].map(edge);
      this.layers.guides.push(from < to ? el("rect", "", area) : "", lines);
      // A fainter copy crosses the bars, and leaves their texts legible.
      this.layers.arrows.push(el("g", lines.join(""), { "stroke-opacity": 0.4 }));
    }
    this.y += 1;
    this.drawTexts(guides, false);
  }

  drawTitle(text) {
    this.y += this.edges.length ? 10 : 0;
    const { lines, width } = block({ text }, this.width * 0.88);
    const left = Math.max(1, Math.min(this.indent, (this.width - width / 0.88) / 2));
    for (const words of lines) this.layers.texts.push(title(left, (this.y += 17) - 4, words));
    this.y += 6;
  }

  drawIndexes() {
    this.drawTexts(this.picture.ticks, true, "f-muted");
    this.drawLabel({ label: this.picture.axis }, this.y - LEADING / 2, "f-muted");
    this.y += 6;
  }

  drawTimeAxis() {
    const { ticks, axis, start, end } = this.picture;
    const right = this.x(end) + 10;
    this.layers.shapes.push(
      arrow([this.x(start) - 4, this.y], [right, this.y]),
      ticks.map(({ at }) => vertical(this.x(at), this.y, this.y + 4)),
    );
    this.y += 5;
    this.drawTexts(ticks, false, "f-muted");
    this.layers.texts.push(small(right, (this.y += LEADING) - 4, axis, "f-muted", "end"));
  }

  /** Where an arrow from or to the row `other` meets the row `number`: at a bar or on the lane. */
  endOf(number, at, other) {
    const { top, middle, bottom } = this.edges[number - 1];
    const { bars } = this.picture.rows[number - 1];
    const isOnBar = bars.some(({ from, to }) => from <= at && at <= to);
    const reach = isOnBar ? (bottom - top) / 2 + 1 : 7;
    return [this.x(at), middle + Math.sign(other - number) * reach];
  }

  draw() {
    const { rows, isCells, ticks, arrows, legend: keys } = this.picture;
    rows.forEach((row, i) => {
      if (row.title) this.drawTitle(row.title);
      if (isCells && ticks.length && (row.title || i === 0)) this.drawIndexes();
      this.drawRow(row, i + 1);
    });
    if (!isCells) this.drawTimeAxis();
    for (const { rows: pair, from, to, look } of arrows) {
      const [a, b] = pair;
      this.layers.arrows.push(arrow(this.endOf(a, from, b), this.endOf(b, to, a), look));
    }
    const parts = Object.values(this.layers);
    const items = keys.map((key) => [(x, y) => shape(key, x - 8, y - 6, 16, 12), key.text ?? ""]);
    if (rows.some(isUnderlined)) items.push([(x, y) => underline(x - 8, x + 8, y), _("committed")]);
    if (!items.length) return { parts, height: this.y };
    const below = legend(this.y + 3, this.width - this.indent, items);
    const transform = `translate(${num(this.indent)})`;
    parts.push(el("g", below.parts.flat(Infinity).join(""), { transform }));
    return { parts, height: below.height };
  }
}

/**
 * A picture with fixed indexes. Its cells are in the same place whatever its texts are, so that a
 * reader can compare a series of pictures. On a phone, a row's label and note are above its cells.
 */
class FixedSheet extends Sheet {
  constructor(picture, width) {
    super(picture, width);
    this.isNarrow = width < FIXED.wide;
    const room = this.isNarrow ? width - 6 : FIXED.cells;
    this.unit = Math.min(room / (picture.end - picture.start), 1.5 * CELL);
    this.indent = 0;
    this.left = this.isNarrow ? 3 : FIXED.labels;
  }

  labelOf({ label, state }) {
    return block({ text: label }, state ? 90 : FIXED.labels - 10);
  }

  heightOf(row, cells) {
    if (row.bars.length) return cells;
    return this.isNarrow ? 0 : NOTE_LEADING;
  }

  noteOf({ bars, note }) {
    const left = bars.length ? this.x(this.picture.end) + 14 : this.left + 4;
    return { left, ...paragraph(note, this.width - left - 4) };
  }

  drawLabel(row, middle, classes) {
    if (this.isNarrow) return;
    super.drawLabel(row, middle, classes);
    if (!row.note) return;
    const { left, height, draw } = this.noteOf(row);
    this.layers.texts.push(draw(left, middle - height / 2));
  }

  drawIndexes() {
    const { axis } = this.picture;
    if (this.isNarrow)
      this.layers.texts.push(small(this.left, (this.y += LEADING) - 4, axis, "f-muted", "start"));
    super.drawIndexes();
  }

  drawArrowTexts(number) {
    super.drawArrowTexts(number);
    if (this.isNarrow) this.drawHeading(this.picture.rows[number - 1]);
  }

  drawHeading({ label = "", state, note }) {
    const x = this.left + (state ? BADGE : 0);
    const { height, draw } = paragraph(
      note,
      this.width - 8,
      x + block({ text: label }, 999).width + 10,
    );
    this.layers.texts.push(
      state ? badge(state, 10, this.y + 9, 5.5) : "",
      small(x, this.y + 13, label, "f-title f-halo", "start"),
      draw(this.left, this.y),
    );
    this.y += height + 2;
  }

  drawRow(row, number) {
    const tallest = Math.max(this.noteOf(row).height, this.labelOf(row).height);
    const overhang = Math.max(0, tallest - this.heightOf(row, LEADING + 11)) / 2;
    if (!this.isNarrow && !row.above.length) this.y += overhang;
    super.drawRow(row, number);
    this.y += this.isNarrow || row.below.length ? 2 : overhang + 2;
  }
}

/** Handles the build's request for a picture; see draw.mjs. */
export function drawRows({ picture, description }) {
  try {
    const read = readRows(picture);
    const Layout = read.isFixed ? FixedSheet : Sheet;
    const widths = read.isFixed ? { ...WIDTHS, wide: FIXED.wide } : WIDTHS;
    const [wide, narrow] = Object.entries(widths).map(([layout, width]) =>
      figureSvg(layout, width, new Layout(read, width).draw(), description),
    );
    return { wide, narrow };
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    return { complaint: error.message };
  }
}
