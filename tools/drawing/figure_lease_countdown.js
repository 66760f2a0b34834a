// Draws the remaining time of a lease on each of three members while the leader changes.
// diagrams/figures/lease_countdown.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, joinSentences } from "./language.js";
import { badge, el } from "./shapes.js";

const { small } = draws;
const TOP = 24;
const LANE = 80;
const FULL = 54; // the height of the whole TTL
const LEFT = 68;
const TICK = 4; // minutes between the labels of the time axis

const minutesOf = (seconds) => Math.round(seconds / 60);

export const controls = ({ at }) => ({
  interval: {
    label: _("The leader changes"),
    value: at.interval ? _("every {interval} minutes", at) : _("never"),
  },
  checkpoints: {
    label: _("Lease checkpoints"),
    flags: [{ label: _("enabled"), checked: at.checkpoints === 1 }],
  },
});

/** The countdown of one leader. `y` maps seconds to a height in the leader's lane. */
function countdown({ from, to, seconds: [first, last] }, x, y, width) {
  const corners = [
    [x(from), y(0)],
    [x(from), y(first)],
    [x(to), y(last)],
    [x(to), y(0)],
  ];
  const words = _("{minutes} min", { minutes: minutesOf(first) });
  const fits = x(from) + 8 + draws.smallWidth(words) < width;
  return [
    el("path", "", { d: `${draws.through(corners)}z`, class: "f-amber f-leader" }),
    badge("leader", x(from), y(first), 4.5),
    small(x(from) + (fits ? 7 : -7), y(first) - 6, words, "f-title", fits ? "start" : "end"),
  ];
}

/** The replicated time: a step for each checkpoint. */
function stored(steps, end, x, y) {
  const points = steps.flatMap(({ from, seconds }, i) =>
    [from, steps[i + 1]?.from ?? end].map((minute) => [x(minute), y(seconds)]),
  );
  return draws.line(points, "f-follower f-dashed");
}

const dot = (cx, cy) => el("circle", "", { cx, cy, r: 3.5, class: "f-dot" });

function lane({ state, shared }, member, x, width) {
  const base = TOP + member * LANE;
  const y = (seconds) => base - (FULL * seconds) / shared.ttlSeconds;
  const steps = state.stored[member - 1];
  const terms = state.terms.filter((term) => term.leader === member);
  const last = state.terms.at(-1);
  const isOwn = ({ from }) =>
    state.checkpoints.includes(from) && terms.some((term) => term.from < from && from <= term.to);
  return [
    small(1, base - FULL / 2 + 4, _("member {member}", { member }), "f-title", "start"),
    draws.horizontal(x(0), x(shared.minutes), base),
    stored(steps, last.to, x, y),
    terms.map((term) => countdown(term, x, y, width)),
    steps.filter(isOwn).map((step) => dot(x(step.from), y(step.seconds))),
    state.isRevoked && last.leader === member ? draws.cross(x(last.to), base, "f-lit", 5.5) : "",
  ];
}

export function draw(view, width) {
  const { state, shared } = view;
  const x = (minute) => LEFT + (minute / shared.minutes) * (width - LEFT - 9);
  const bottom = TOP + state.stored.length * LANE;
  const [ttl, end] = [minutesOf(shared.ttlSeconds), state.terms.at(-1).to];
  const outcome = state.isRevoked
    ? _("revoked at minute {end}", { end })
    : _("not revoked by minute {end}", { end });
  const key = draws.legend(bottom + 30, width, [
    [draws.swatch("f-amber f-leader"), _("leader’s countdown")],
    [dot, _("checkpoint")],
    [draws.swatch("f-band"), _("overdue")],
    [
      (left, y) => draws.horizontal(left - 9, left + 9, y, "f-follower f-dashed"),
      _("replicated time, where a new leader starts"),
    ],
  ]);
  const parts = [
    el("rect", "", {
      x: x(ttl),
      y: TOP,
      width: x(end) - x(ttl),
      height: bottom - TOP,
      class: "f-band",
    }),
    draws.vertical(x(end), TOP - 4, bottom, state.isRevoked ? "f-lit" : "f-dashed"),
    draws.smallWithin(width, x(end), TOP - 10, outcome, "f-accent"),
    state.stored.map((steps, i) => lane(view, i + 1, x, width)),
    draws.title(1, TOP - 10, _("Remaining time")),
    small(1, bottom + 20, _("minute"), "f-muted", "start"),
    draws
      .fromTo(0, shared.minutes / TICK)
      .map((i) => [
        draws.vertical(x(i * TICK), bottom, bottom + 5),
        small(x(i * TICK), bottom + 20, i * TICK, "f-muted"),
      ]),
    key.parts,
  ];
  return { height: key.height, parts };
}

function restarts({ at, state, shared }) {
  const [, ...later] = state.terms;
  const facts = { ...at, ttl: minutesOf(shared.ttlSeconds) };
  if (!later.length) return _("Member 1 stays the leader and counts down {ttl} minutes.", facts);
  if (!at.checkpoints)
    return _("Without checkpoints, each new leader starts again at {ttl} minutes.", facts);
  if (!state.checkpoints.length)
    return _(
      "No leader lasts long enough to write a checkpoint, so each starts again at {ttl} minutes.",
      facts,
    );
  return _("Each new leader starts from the last checkpoint, with {minutes} minutes left.", {
    minutes: draws.enumerated(later.map((term) => minutesOf(term.seconds[0]))),
  });
}

function outcomeOf({ state, shared }) {
  const { leader, to: end } = state.terms.at(-1);
  const facts = { leader, end, ttl: minutesOf(shared.ttlSeconds) };
  if (!state.isRevoked) return _("After {end} minutes, the lease still exists.", facts);
  return end === facts.ttl
    ? _("Member {leader} revokes the lease on time, at minute {end}.", facts)
    : _("Member {leader} revokes the lease at minute {end} instead of minute {ttl}.", facts);
}

export const sentence = (view) =>
  joinSentences(
    view.at.interval ? _("The leader changes every {interval} minutes.", view.at) : "",
    restarts(view),
    outcomeOf(view),
  );
