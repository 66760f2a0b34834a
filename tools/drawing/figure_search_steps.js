// Draws the linearizability checker's search as a tree that grows with each step.
// diagrams/figures/search_steps.cpp records the steps.

import { colourOf, lateControl, nameOf } from "./figure_history_points.js";
import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, listed, translated } from "./language.js";

const { small } = draws;
const TOP = 24;
const ROW = 42;
const NODE = 34; // the height of a state
const OUTCOMES = {
  extended: N_("The checker notes each operation that can legally come next."),
  stuck: N_("No candidate is legal, so the checker backtracks."),
  repeat: N_("An earlier order reached the same state, so the checker skips it."),
  complete: N_("Every operation is ordered."),
};

const tick = (x, y) =>
  draws.line(
    [
      [x - 4, y],
      [x - 1, y + 4],
      [x + 5, y - 5],
    ],
    "f-ink",
  );

const searchOf = ({ at, shared }) => shared.searches[at.late];

export const controls = (view) => ({
  step: {
    label: _("The checker’s step"),
    value: _("{taken} of {all}", { ...view.state, all: searchOf(view).steps.length }),
  },
  late: lateControl(view.at),
});

/** Gives each step a column for its depth, and starts a new row after each backtrack. */
function placed(steps) {
  let row = -1;
  return steps.map((step, i) => {
    const column = step.order.length;
    if (i === 0 || column <= steps[i - 1].order.length) ++row;
    return { ...step, column, row };
  });
}

export function draw(view, width) {
  const trees = view.shared.searches.map(({ steps }) => placed(steps));
  const most = (field) => 1 + Math.max(...trees.flat().map((node) => node[field]));
  const nodes = trees[view.at.late].slice(0, view.state.taken);
  const gap = width / 36;
  const pitch = (width - 2 + gap) / most("column");
  const size = pitch - gap;
  const corner = ({ column, row }) => [1 + column * pitch, TOP + row * ROW];

  function edge(node, i) {
    const parent = nodes.slice(0, i).findLast(({ column }) => column === node.column - 1);
    if (!parent) return "";
    const [[left, top], [x, y]] = [corner(parent), corner(node)];
    const from =
      parent.row === node.row ? [left + size, y + NODE / 2] : [left + size / 2, top + NODE];
    return draws.line([from, [from[0], y + NODE / 2], [x, y + NODE / 2]]);
  }

  function state(node) {
    const [x, y] = corner(node);
    const look = `${colourOf(node.value)} ${node.outcome === "repeat" ? "f-dashed" : ""} ${node === nodes.at(-1) ? "f-lit" : ""}`;
    const isEnd = node.outcome === "stuck";
    return [
      draws.box(x, y, size, NODE, look),
      small(x + size / 2, y + 14, node.order.map(nameOf).join("") || _("start"), "f-title"),
      small(x + size / 2, y + 28, node.value || _("absent")),
      isEnd ? draws.cross(x + size + 9, y + NODE / 2, "f-ink", 3.5) : "",
      node.outcome === "complete" ? tick(x + size / 2, y + NODE + 10) : "",
    ];
  }

  const key = draws.legend(TOP + most("row") * ROW, width, [
    [(x, y) => draws.cross(x, y, "f-ink", 3.5), _("dead end")],
    [draws.swatch("f-dashed"), _("visited before")],
    [tick, _("complete")],
    [draws.swatch("f-lit"), _("current")],
  ]);
  const heading = view.at.late
    ? _("Orders and values if E starts after D’s response")
    : _("Orders and values if E overlaps D");
  const parts = [draws.title(1, TOP - 10, heading), nodes.map(edge), nodes.map(state), key.parts];
  return { height: key.height, parts };
}

export function sentence(view) {
  const { steps, isLinearizable } = searchOf(view);
  const { taken } = view.state;
  const { order, value, outcome } = steps[taken - 1];
  const facts = { taken, value, all: steps.length, order: listed(order.map(nameOf)) };
  const result = isLinearizable
    ? _("The history is linearizable.")
    : _("The stack is empty, so the history is not linearizable.");
  return joinSentences(
    order.length
      ? _("Step {taken} of {all}: after {order}, the key is {value}.", facts)
      : _("Step {taken} of {all}: no operation is ordered, and the key is absent.", facts),
    translated(OUTCOMES[outcome]),
    taken === steps.length ? result : "",
  );
}
