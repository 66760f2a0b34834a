// Draws a kill matrix: a row for each mutant, and a column for each test that the reader selects.
// diagrams/figures/kill_matrix.cpp records the outcomes and the scores.

import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, translated } from "./language.js";
import { el } from "./shapes.js";

const { enumerated, hasBit, small } = draws;
const TOP = 24;
const ROW = 38;
const CELL = 30; // the height of a cell

const dots = (count) => (x, y) =>
  draws
    .fromTo(1, count)
    .map((n) => el("circle", "", { cx: x + 6 * n - 3 * count - 3, cy: y, r: 2.2, class: "f-dot" }));

// By recorded outcome: its mark, its name in the legend, and why a mutant survives with it.
const OUTCOMES = {
  "-": {
    mark: (x, y) => draws.horizontal(x - 4, x + 4, y, "f-ink"),
    name: N_("not executed"),
    why: N_("Survivors that no test executes: {mutants}."),
  },
  reached: {
    mark: dots(1),
    name: N_("executed"),
    why: N_("Survivors that never compute a wrong value: {mutants}."),
  },
  infected: {
    mark: dots(2),
    name: N_("wrong value"),
    why: N_("Survivors with a wrong value but the right result: {mutants}."),
  },
  propagated: {
    mark: dots(3),
    name: N_("wrong result"),
    why: N_("Survivors whose wrong result a test accepts: {mutants}."),
  },
  killed: { mark: (x, y) => draws.cross(x, y, "f-ink"), name: N_("test fails") },
  timeout: { mark: (x, y) => small(x, y + 4, "∞", "f-title"), name: N_("test hangs") },
};

const isDetected = (outcome) => !OUTCOMES[outcome].why;

export const controls = ({ at, shared }) => ({
  suite: {
    label: _("Tests in the suite"),
    flags: shared.tests.map((test, i) => ({
      label: test,
      name: _("test {test}", { test }),
      checked: hasBit(at.suite, i),
    })),
  },
});

export function draw({ at, state, shared }, width) {
  const left = Math.max(140, width * 0.3);
  const pitch = (width - left - Math.max(58, width * 0.14)) / shared.tests.length;
  const middle = (column) => left + (column + 0.5) * pitch;
  const right = left + shared.tests.length * pitch + 5;

  function cell(outcome, column, y) {
    const box = (look) => draws.box(left + column * pitch + 1.5, y, pitch - 3, CELL, look);
    if (!hasBit(at.suite, column)) return box("f-absent");
    const mark = OUTCOMES[outcome].mark(middle(column), y + CELL / 2);
    return [box(isDetected(outcome) ? "f-green" : ""), mark];
  }

  function row(mutant, i) {
    const y = TOP + i * ROW;
    const [result, look] = isDetected(state.best[i])
      ? [_("killed"), "f-muted"]
      : [_("survives"), "f-accent"];
    return [
      small(1, y + 19, String(mutant.number), "f-title", "start"),
      small(14, y + 11, mutant.original, "f-muted", "start"),
      small(14, y + 26, mutant.mutated, "", "start"),
      mutant.outcomes.map((outcome, column) => cell(outcome, column, y)),
      small(right, y + 19, result, look, "start"),
    ];
  }

  const heads = shared.tests.map((test, i) =>
    small(middle(i), TOP - 8, test, hasBit(at.suite, i) ? "f-title" : "f-muted"),
  );
  const key = draws.legend(
    TOP + shared.mutants.length * ROW,
    width,
    Object.values(OUTCOMES).map(({ mark, name }) => [mark, translated(name)]),
  );
  const heading = small(1, TOP - 8, _("Original and mutant"), "f-title", "start");
  return { height: key.height, parts: [heading, heads, shared.mutants.map(row), key.parts] };
}

export function sentence({ at, state, shared }) {
  const numbers = (wanted) => enumerated(shared.mutants.filter(wanted).map(({ number }) => number));
  const reasons = Object.entries(OUTCOMES).map(([outcome, { why }]) => {
    const mutants = numbers((mutant, i) => state.best[i] === outcome);
    return why && mutants ? translated(why, { mutants }) : "";
  });
  const facts = { ...state, all: shared.mutants.length, rest: numbers((it) => it.isEquivalent) };
  const isDone = state.detected === state.counted;
  const tests = enumerated(shared.tests.filter((test, i) => hasBit(at.suite, i)));
  return joinSentences(
    tests ? _("The suite consists of {tests}.", { tests }) : _("The suite is empty."),
    _("The suite kills {detected} of the {all} mutants.", facts),
    ...(isDone ? [_("No test can kill mutant {rest}, which is not a bug.", facts)] : reasons),
  );
}
