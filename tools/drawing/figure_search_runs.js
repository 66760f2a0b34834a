// Draws every run of the explorer's search for three programs, and the steps of one run.
// diagrams/figures/search_runs.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { _, joinSentences } from "./language.js";

const { box, small } = draws;
const LEFT = 58; // the width of the labels of the bounds
const ROW = 19;
const STEP = 24;
const ENDS = { passed: "f-green", pruned: "f-absent", failed: "f-amber" };
const MAX_STEPS = 7;

const titleOf = ({ name }) =>
  ({
    naive: _("naive handler"),
    fixed: _("fixed handler"),
    reelected: _("fixed handler, re-elected member"),
  })[name];

const endOf = ({ state, shared }) =>
  shared.variants[state.variant].bounds[state.bound][state.index];

/** The buttons move the slider, which covers the runs of all programs, to a program's last run. */
export function controls({ state, shared }) {
  const counts = shared.variants.map(({ bounds }) => bounds.flat().length);
  const lasts = counts.map((count, i) => counts.slice(0, i).reduce((a, b) => a + b, count - 1));
  const labels = [_("naive"), _("fixed"), _("fixed, re-elected")];
  return {
    program: { ...buttons(_("Handler"), lasts[state.variant], labels, lasts), sets: "run" },
    run: {
      label: _("Run"),
      value: _("{taken} of {all}", { taken: state.number, all: counts[state.variant] }),
    },
  };
}

const cell = (end, size) => (x, y) => [
  box(x - size / 2, y - 6, size, 12, ENDS[end], 2),
  end === "failed" ? draws.cross(x, y, "f-ink", 3) : "",
];

/** One row of cells for each bound of each program. Returns the parts and their height. */
function searches({ state, shared }, width) {
  const longest = Math.max(...shared.variants.flatMap((v) => v.bounds.map((ends) => ends.length)));
  const pitch = (width - LEFT - 2) / longest;
  const x = (index) => LEFT + (index + 0.5) * pitch;
  let y = -ROW / 2;
  const parts = shared.variants.map((variant, number) => {
    y += ROW + 4;
    const heading = draws.title(1, y + 2, titleOf(variant));
    const rows = variant.bounds.map((ends, bound) => {
      y += ROW;
      const isShown = state.variant === number && state.bound === bound;
      return [
        small(1, y + 4, _("bound {bound}", { bound }), isShown ? "f-accent" : "f-muted", "start"),
        isShown ? box(x(state.index) - pitch / 2 - 1, y - 9, pitch + 2, 18, "f-blank f-lit") : "",
        ends.map((end, index) => cell(end, pitch - 4)(x(index), y)),
      ];
    });
    return [heading, rows];
  });
  return { parts, height: y + ROW / 2 };
}

/** The accesses of the selected run, with one column for each thread. */
function steps({ state }, top, width) {
  const x = (thread) => ((thread + 0.5) * width) / 2;
  const wide = Math.min(width / 2 + 26, 240);
  const left = (thread) => Math.min(Math.max(x(thread) - wide / 2, 1), width - wide - 1);
  return [
    draws.horizontal(1, width - 1, top),
    [_("handler"), _("Ready loop")].map((name, thread) =>
      small(left(thread) + wide / 2, top + 19, name, "f-title"),
    ),
    state.steps.map(([thread, isWrite, assignment], row) => {
      const y = top + 28 + row * STEP;
      const words = isWrite
        ? _("writes {assignment}", { assignment })
        : _("reads {assignment}", { assignment });
      return [
        box(left(thread), y, wide, STEP - 4, thread ? "f-blue" : ""),
        small(left(thread) + wide / 2, y + 14, words),
      ];
    }),
  ];
}

export function draw(view, width) {
  const grid = searches(view, width);
  const key = draws.legend(grid.height + 4, width, [
    [cell("passed", 12), _("passed")],
    [cell("pruned", 12), _("pruned")],
    [cell("failed", 12), _("failed")],
  ]);
  const top = key.height + 6;
  return {
    height: top + 30 + MAX_STEPS * STEP,
    parts: [grid.parts, key.parts, steps(view, top, width)],
  };
}

export const sentence = (view) =>
  joinSentences(
    _("Run {number} has the bound {bound} and the schedule {schedule}.", view.state),
    {
      passed: _("The handler returns the granted TTL or rejects the request."),
      pruned: _("The run reaches a known state, so the search abandons the run."),
      failed: _("The handler returns more than the granted TTL, and the search stops."),
    }[endOf(view)],
  );
