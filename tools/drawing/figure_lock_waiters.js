// Draws the keys of a lock's three clients over time, and the key that each waiter watches.
// diagrams/figures/lock_waiters.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { runsOf, tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const NAMES = ["Ada", "Bob", "Cyd"];
const STEPS = 5;

function eventAt({ step, crash }) {
  if (step < NAMES.length) return _("{name} asks", { name: NAMES[step] });
  if (crash && step === 3) return _("Bob’s lease expires");
  return _("{name} unlocks", { name: crash || step === 3 ? "Ada" : "Bob" });
}

const nextAt = (at) =>
  at.step + 1 < STEPS ? _("Next, {event}.", { event: eventAt({ ...at, step: at.step + 1 }) }) : "";

export const controls = ({ at }) => ({
  step: { label: _("Time"), value: eventAt(at) },
  crash: buttons("Bob", at.crash, [_("takes his turn"), _("crashes while he waits")]),
});

/** The queue, in which each waiter has the client whose key it watches, as `watches`. */
const queueOf = ({ queue }) =>
  queue.map((each) => ({
    ...each,
    watches: queue.find(({ key }) => key === each.watched)?.client,
  }));

export function draw({ at, stateAt }, width) {
  const t = tracks(width, STEPS, NAMES, { top: 26 });
  const states = draws.fromTo(0, at.step).map((step) => stateAt({ step }));
  const rows = NAMES.map((name, row) => {
    const slots = states.map((state) => queueOf(state).find(({ client }) => client === row));
    return runsOf(slots, (slot) => slot && (slot.watches ?? "holds")).map(({ from, to, item }) => {
      if (!item) return "";
      if (item.holds) return t.bar(row, from, to, "f-green", [_("holds the lock"), _("holds")]);
      const name = NAMES[item.watches];
      return t.bar(row, from, to, "f-amber", [_("watches {name}", { name }), `→ ${name}`]);
    });
  });
  const parts = [
    NAMES.map((name, row) => draws.horizontal(t.x(0), t.x(STEPS), t.middle(row), "f-hatch")),
    rows,
    t.marker(at.step + 1, nextAt(at)),
    t.axis(states.map((state, step) => [step, _("rev. {revision}", state)])),
  ];
  return t.finish(parts, [
    ["f-green", _("oldest key")],
    ["f-amber", _("later key, with a watcher")],
  ]);
}

export const sentence = ({ at, state }) =>
  joinSentences(
    _("At revision {revision}, {event}.", { ...state, event: eventAt(at) }),
    ...queueOf(state).map(({ client, key, holds, watches }) =>
      holds
        ? _("{name} holds the lock with the key {key}.", { name: NAMES[client], key })
        : _("{name} watches {other}’s key.", { name: NAMES[client], other: NAMES[watches] }),
    ),
    nextAt(at),
  );
