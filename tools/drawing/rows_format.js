// Validates the description of a picture of cells or lanes, and converts both kinds to rows of bars
// on one axis. docs/contributing/pictures.rst describes the format.

import { fromTo } from "./figure_parts.js";
import { STATES } from "./texts.js";

export class FormatError extends Error {}

const NUMBER = "number";
const TEXT = "string";
const oneOf = (...values) => new Set(values);
const MARK = { text: TEXT, look: oneOf("focus", "good", "bad", "filled", "absent", "waiting") };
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
  above: [pointOrRange()],
  below: [pointOrRange()],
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
  [NUMBER, TEXT].find((type) => typeof cell === type) ?? { ...MARK, term: NUMBER, span: NUMBER };
const KINDS = {
  cells: { ...PICTURE, "row!": [{ ...ROW, from: NUMBER, "cells!": [CELL], commit: NUMBER }] },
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
function barsOfCells({ cells, from = 1 }) {
  let next = from;
  return cells.flatMap((given) => {
    const cell = { number: { term: given }, string: { text: given } }[typeof given] ?? given;
    const first = next;
    next += cell.span ?? 1;
    if (given === "") return [];
    return { text: String(cell.term ?? ""), ...cell, from: first, to: next - 1 };
  });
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
  const rows = picture.row.map((row) => ({
    ...row,
    bars: placed(isCells ? barsOfCells(row) : row.bars),
    events: placed(row.events),
    above: placed(row.above),
    below: placed(row.below),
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
  expect(start < end, "the picture", "needs marks at two different positions");
  if (isCells && axis && !picture.ticks)
    ticks = placed(fromTo(Math.ceil(start), Math.floor(end)).map(numbered));
  return { isCells, axis, ticks, rows, guides, arrows, legend, start, end };
}
