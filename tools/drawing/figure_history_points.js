// Draws a history with the linearization points that the reader has chosen.
// diagrams/figures/history_points.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, joinSentences, listed } from "./language.js";
import { el } from "./shapes.js";

const { small } = draws;
const LANE = 46;
const BAR = 20;
const LAST_TIME = 58;
const NEVER = 44; // the width of the column for a write that never takes effect
const TICK = 10;

export const nameOf = (index) => "ABCDE"[index];

/** The classes that fill a shape with the colour that a value names. */
export const colourOf = (value) => (value ? `f-${value}` : "");

export const lateControl = (at) => ({
  label: _("Read E starts"),
  flags: [{ label: _("after D’s response"), checked: at.late === 1 }],
});

/** The operations, each with its name and its chosen point, if it has one. */
const operationsOf = ({ at, shared }) =>
  shared.histories[at.late].map((operation, i) => ({
    ...operation,
    name: nameOf(i),
    point: operation.points[at[nameOf(i)]],
  }));

const labelOf = (operation) =>
  operation.isWrite ? _("{name}: put {value}", operation) : _("{name}: get → {value}", operation);

export const controls = (view) => ({
  ...Object.fromEntries(
    operationsOf(view).map(({ point, ...operation }) => [
      operation.name,
      { label: labelOf(operation), value: point ? _("at time {point}", { point }) : _("never") },
    ]),
  ),
  late: lateControl(view.at),
});

const circle = (cx, cy, r, classes) => el("circle", "", { cx, cy, r, class: classes });
const dot = (cx, cy) => circle(cx, cy, 6.5, "f-dot");
const stop = (cx, cy) => circle(cx, cy, 3, "f-box f-blank");

function lane(operation, top, isWrong, x, width) {
  const { name, call, end, isAnswered, points, point } = operation;
  const [left, right, never] = [x(call), x(isAnswered ? end : LAST_TIME), width - NEVER / 2];
  const stops = isAnswered ? points.map(x) : [...points.map(x), never];
  const [middle, chosen] = [top + BAR / 2, point ? x(point) : never];
  const edges = [left, ...stops.slice(1).map((at, i) => (at + stops[i]) / 2)];
  edges.push(isAnswered ? right : width);
  const look = `${colourOf(operation.value)} ${isAnswered ? "" : "f-dashed"} ${isWrong ? "f-lit" : ""}`;
  return [
    small(left, top - 5, labelOf(operation), isWrong ? "f-accent" : "f-title", "start"),
    draws.box(left, top, right - left, BAR, look),
    isAnswered ? "" : small(never, top - 5, _("never"), "f-muted"),
    isAnswered ? "" : small(right - 12, top - 5, _("no response"), "f-muted", "end"),
    stops.map((at) => stop(at, middle)),
    dot(chosen, middle),
    stops.map((at, i) => draws.handle(name, i, edges[i], top - 14, edges[i + 1] - edges[i], LANE)),
  ];
}

export function draw(view, width) {
  const { order, wrong } = view.state;
  const operations = operationsOf(view);
  const x = (time) => 6 + (time / LAST_TIME) * (width - NEVER - 6);
  const topOf = (i) => 20 + i * LANE;
  const axis = topOf(operations.length) - 6;
  const row = axis + 50;
  const cell = (width - 2) / operations.length;
  const key = draws.legend(row + 44, width, [
    [draws.swatch(""), _("call to response")],
    [dot, _("linearization point")],
    [stop, _("other choice")],
  ]);
  const parts = [
    order.map((i) => draws.vertical(x(operations[i].point), topOf(i) + BAR, axis, "f-hatch")),
    operations.map((operation, i) => lane(operation, topOf(i), i === wrong, x, width)),
    draws.horizontal(x(0), x(LAST_TIME), axis),
    draws
      .fromTo(0, Math.floor(LAST_TIME / TICK))
      .map((i) => [
        draws.vertical(x(i * TICK), axis, axis + 5),
        small(x(i * TICK), axis + 18, i * TICK, "f-muted"),
      ]),
    small(width - NEVER / 2, axis + 18, _("time"), "f-muted"),
    draws.title(1, row - 8, wrong < 0 ? _("Your order is legal") : _("Your order is not legal")),
    order.map((i, position) => {
      const { name, isWrite, value } = operations[i];
      const [left, look] = [
        1 + position * cell,
        `${colourOf(value)} ${i === wrong ? "f-lit" : ""}`,
      ];
      const words = isWrite ? _("put {value}", { value }) : _("get {value}", { value });
      return [
        draws.box(left, row, cell - 5, 38, look),
        small(left + cell / 2 - 2.5, row + 15, name, "f-title"),
        small(left + cell / 2 - 2.5, row + 31, words),
        i === wrong ? draws.cross(left + cell - 16, row + 11) : "",
      ];
    }),
    key.parts,
  ];
  return { height: key.height, parts };
}

export function sentence(view) {
  const { order, wrong, held } = view.state;
  const operations = operationsOf(view);
  const points = listed(order.map((i) => _("{name} at {point}", operations[i])));
  return joinSentences(
    _("The points are {points}.", { points }),
    ...operations.map((it) => (it.point ? "" : _("{name} never takes effect.", it))),
    wrong < 0
      ? _("Every read returns the latest value, so this order is a linearization.")
      : _(
          "This order is not legal: {name} returned {value}, but the key is {held} at that point.",
          {
            ...operations[wrong],
            held,
          },
        ),
  );
}
