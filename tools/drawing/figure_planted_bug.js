// Draws the search for a planted bug: the seeds, the shrinking run, and the events that remain.
// diagrams/figures/planted_bug.cpp records the searches.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, translated } from "./language.js";

const { box, fromTo, small, swatch } = draws;
const SEEDS = 26; // the top of the row of seeds
const RUNS = 88; // the top of the first run
const CELL = 22;
const RUN_ROW = 22;
const LINE = 18;
const COUNT = 30; // the width of the column that holds the length of each run
const BUGS = [
  N_("none"),
  N_("send before fsync"),
  N_("no fsync for a vote"),
  N_("apply before commit"),
  N_("drop rejections"),
];
const VIOLATIONS = {
  CD: N_("An entry is committed, but is not on a majority of the disks."),
  LI: N_("The faults have ended, but a node commits no new entry."),
  SM: N_("Two different entries are applied at one index."),
  VO: N_("A node restarts without its vote."),
};
const COLOURS = { m: "f-blue", w: "f-grey", f: "f-amber f-ink" };

export const controls = ({ at, shared }) => ({
  bug: buttons(
    _("Planted bug"),
    at.bug,
    BUGS.map((bug) => translated(bug)),
  ),
  step: { label: _("Shrinking"), value: _("step {step} of {lastStep}", { ...at, ...shared }) },
});

function seedRow(failing, seeds, width) {
  const each = width / seeds;
  return fromTo(1, seeds).map((seed) => {
    const [left, middle] = [(seed - 1) * each + 1, (seed - 0.5) * each];
    if (seed === failing)
      return [box(left, SEEDS, each - 2, CELL, "f-blank f-lit"), draws.cross(middle, SEEDS + 11)];
    const passes = failing === 0 || seed < failing;
    return [
      box(left, SEEDS, each - 2, CELL, passes ? "f-green" : "f-absent"),
      small(middle, SEEDS + 15.5, seed, passes ? "" : "f-muted"),
    ];
  });
}

function runRows(runs, lastShown, width) {
  const each = Math.min(CELL, (width - COUNT - 1) / runs[0].length);
  return runs.slice(0, lastShown + 1).map((letters, row) => {
    const top = RUNS + row * RUN_ROW;
    return [
      small(COUNT - 6, top + 12, letters.length, row === lastShown ? "f-title" : "f-muted", "end"),
      [...letters].map((letter, index) => {
        const inset = letter === "f" ? 0 : 3; // a fault is taller, for readers who see no colours
        return box(COUNT + index * each, top + inset, each, 16 - 2 * inset, COLOURS[letter], 0);
      }),
    ];
  });
}

export function draw({ at, state, shared }, width) {
  const { seed, runs = [""], shortest = [] } = shared.searches[state.search];
  const key = draws.legend(RUNS + (shared.lastStep + 1) * RUN_ROW, width, [
    [swatch(COLOURS.m), _("message arrives")],
    [swatch(COLOURS.w), _("other work")],
    [swatch(COLOURS.f), _("fault")],
  ]);
  const list = key.height + 22;
  const lines = Math.max(...shared.searches.map((search) => search.shortest?.length ?? 0));
  const events = shortest.map((words, index) =>
    small(COUNT, list + (index + 1) * LINE + 2, words, "", "start"),
  );
  const parts = [
    draws.title(1, SEEDS - 11, _("Seeds")),
    seedRow(seed, shared.seeds, width),
    seed
      ? [
          draws.title(1, RUNS - 11, _("The events of seed {seed}", { seed })),
          runRows(runs, at.step, width),
          key.parts,
          at.step === shared.lastStep ? [draws.title(1, list, _("The shrunk run")), events] : "",
        ]
      : "",
  ];
  return { height: list + lines * LINE + 10, parts };
}

export function sentence({ at, state, shared }) {
  const { seed, invariant, replays, runs } = shared.searches[state.search];
  if (!seed) return _("All {seeds} seeds pass, so there is nothing to shrink.", shared);
  const found = joinSentences(
    _("Seed {seed} fails after {events} events.", { seed, events: runs[0].length }),
    translated(VIOLATIONS[invariant]),
  );
  if (at.step === 0) return found;
  const numbers = { replays, events: runs[at.step].length };
  return joinSentences(
    found,
    at.step === shared.lastStep
      ? _("After {replays} replays, only {events} events remain.", numbers)
      : _("A run of {events} events fails in the same way.", numbers),
  );
}
