// Validates the description of a picture of cells or lanes, and converts both kinds to rows of bars
// on one axis. docs/contributing/pictures.rst describes the format.

import { fromTo } from "./figure_parts.js";
import { TINTS } from "./shapes.js";
import { STATES } from "./texts.js";

export class FormatError extends Error {}

const NUMBER = "number";
const TEXT = "string";
const MAX_INDEXES = 12; // what a phone has room for
const oneOf = (...values) => new Set(values);
const MARK = { text: TEXT, look: oneOf("focus", "good", "bad", "filled", "absent", "waiting") };
const VALUE = { value: TEXT, was: TEXT };
// A key that ends in "!" is required.
const POINT = { ...MARK, "at!": NUMBER };
const RANGE = { ...MARK, "from!": NUMBER, "to!": NUMBER };
const pointOrRange = (extra) => (mark) => ({
  ...(mark.at === undefined ? RANGE : POINT),
  ...extra,
});
const ROW = {
  title: TEXT,
  label: TEXT,
  state: oneOf(...STATES),
  above: [pointOrRange(VALUE)],
  below: [pointOrRange(VALUE)],
};
const PICTURE = {
  "kind!": oneOf("cells", "lanes"),
  axis: TEXT,
  ticks: [(tick) => (typeof tick === NUMBER ? NUMBER : POINT)],
  guides: [pointOrRange({ rows: [NUMBER] })],
  arrows: [{ ...RANGE, "rows!": [NUMBER] }],
  legend: [{ ...MARK, term: NUMBER }],
};
const CELL = (cell) =>
  [NUMBER, TEXT].find((type) => typeof cell === type) ?? {
    ...MARK,
    term: NUMBER,
    span: NUMBER,
    changed: "boolean",
  };
const CELLS = { from: NUMBER, cells: [CELL], commit: NUMBER, note: [{ text: TEXT, ...VALUE }] };
const KINDS = {
  cells: { ...PICTURE, indexes: [NUMBER], "row!": [{ ...ROW, ...CELLS }] },
  lanes: { ...PICTURE, "row!": [{ ...ROW, bars: [{ ...RANGE, term: NUMBER }], events: [POINT] }] },
};

function expect(isValid, where, what) {
  if (!isValid) throw new FormatError(`${where} ${what}`);
}

function validate(value, shape, where) {
  if (typeof shape === "function") validate(value, shape(value), where);
  else if (typeof shape === "string") expect(typeof value === shape, where, `must be a ${shape}`);
  else if (shape instanceof Set)
    expect(shape.has(value), where, `must be one of ${[...shape].join(", ")}`);
  else if (Array.isArray(shape)) {
    expect(Array.isArray(value) && value.length, where, "must be a list that is not empty");
    value.forEach((item, i) => validate(item, shape[0], `${where} ${i + 1}`));
  } else {
    expect(typeof value === "object", where, "must be a table");
    for (const [key, item] of Object.entries(value)) {
      const known = [key, `${key}!`].find((name) => Object.hasOwn(shape, name));
      expect(known, where, `has the unknown key ${key}`);
      validate(item, shape[known], `${where}, ${key}`);
    }
    for (const key of Object.keys(shape).filter((name) => name.endsWith("!")))
      expect(key.slice(0, -1) in value, where, `needs the key ${key.slice(0, -1)}`);
  }
}

/** A cell is a bar that is centred on its index. */
function barsOfCells({ cells = [], from = 1 }) {
  let next = from;
  return cells.flatMap((given) => {
    const cell = { number: { term: given }, string: { text: given } }[typeof given] ?? given;
    const first = next;
    next += cell.span ?? 1;
    if (given === "") return [];
    return { text: String(cell.term ?? ""), ...cell, from: first, to: next - 1 };
  });
}

/** Adds a value to the text that names it, as in "next 9 → 6". */
function withValue({ text, ...mark }) {
  const words = [text, mark.was && `${mark.was} →`, mark.value];
  return { ...mark, text: words.filter(Boolean).join(" ") };
}

/** Checks that a picture with fixed `indexes` stays within them, and that its tints differ. */
function checkFixed([first, last], rows, length) {
  const count = last - first + 1;
  expect(count > 0 && count <= MAX_INDEXES, "indexes", `must span 1 to ${MAX_INDEXES} cells`);
  expect(length === count, "the picture", `must stay within the indexes ${first} to ${last}`);
  const terms = new Set(rows.flatMap(({ bars }) => bars.flatMap(({ term }) => term ?? [])));
  const tints = new Set([...terms].map((term) => term % TINTS));
  expect(tints.size === terms.size, "two terms", `share a tint, which repeats after ${TINTS}`);
}

/** Returns the picture with `from` and `to` in every mark, and the axis's `start` and `end`. */
export function readRows(picture) {
  validate(picture.kind, PICTURE["kind!"], "the kind");
  validate(picture, KINDS[picture.kind], "the picture");
  const isCells = picture.kind === "cells";
  const half = isCells ? 0.5 : 0;
  const positions = [];
  const placed = (marks = []) =>
    marks.map((mark) => {
      const [from, to] = "at" in mark ? [mark.at, mark.at] : [mark.from - half, mark.to + half];
      expect("at" in mark || from < to, `the range ${mark.from} to ${mark.to}`, "is empty");
      const margin = Number.isInteger(mark.at) ? half : 0;
      positions.push(from - margin, to + margin);
      return { text: "", ...mark, from, to };
    });
  const { indexes } = picture;
  // A pointer beyond the fixed indexes, such as a match of 0, points to their edge.
  const within = (at) => Math.min(Math.max(at, indexes[0] - half), indexes[1] + half);
  const pointers = (marks = []) =>
    placed(marks.map((m) => withValue(indexes && "at" in m ? { ...m, at: within(m.at) } : m)));
  placed(indexes?.map((at) => ({ at })));
  const rows = picture.row.map((row) => ({
    ...row,
    bars: placed(isCells ? barsOfCells(row) : row.bars),
    events: placed(row.events),
    above: pointers(row.above),
    below: pointers(row.below),
    note: (row.note ?? []).map(withValue),
  }));
  const guides = placed(picture.guides).map((guide) => ({ rows: [1, rows.length], ...guide }));
  const { arrows = [], legend = [], axis = "" } = picture;
  for (const { rows: pair } of [...guides, ...arrows]) {
    const isValid = pair.length === 2 && pair.every((number) => rows[number - 1]);
    expect(isValid, `rows = [${pair}]`, `must name two of the rows 1 to ${rows.length}`);
  }
  placed(arrows.flatMap(({ from, to }) => [{ at: from }, { at: to }]));
  const numbered = (tick) => (typeof tick === NUMBER ? { at: tick, text: String(tick) } : tick);
  let ticks = placed(picture.ticks?.map(numbered));
  const [start, end] = [Math.min(...positions), Math.max(...positions)];
  if (indexes) checkFixed(indexes, rows, end - start);
  else expect(!rows.some(({ note }) => note.length), "a note", "needs the key indexes");
  expect(start < end, "the picture", "needs marks at two different positions");
  if (isCells && axis && !picture.ticks)
    ticks = placed(fromTo(Math.ceil(start), Math.floor(end)).map(numbered));
  return {
    isCells,
    isFixed: Boolean(indexes),
    axis,
    ticks,
    rows,
    guides,
    arrows,
    legend,
    start,
    end,
  };
}
