// Draws the leader's heartbeats, and whom member 2 follows, while one entry is applied slowly.
// diagrams/figures/slow_apply.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { runsOf, tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const seconds = (ms) => _("{seconds} s", { seconds: ms / 1000 });

export const controls = ({ at }) => ({
  applyThread: buttons(_("Entries are applied on"), at.applyThread, [
    _("Raft’s thread"),
    _("a separate thread"),
  ]),
  ms: { label: _("The entry takes"), value: seconds(at.ms) },
});

export function draw({ state: { ticks }, shared }, width) {
  const t = tracks(width, ticks.length, [_("Applying"), _("Heartbeats"), _("Leader")]);
  const beat = (x, y) => draws.vertical(x, y - 8, y + 8, "f-ink");
  const parts = [
    runsOf(ticks, (tick) => tick.isApplying).map(({ from, to, item }) =>
      item.isApplying ? t.bar(0, from, to, "f-amber", _("one entry")) : "",
    ),
    draws.horizontal(t.x(0), t.x(ticks.length), t.middle(1)),
    ticks.map((tick, i) => (tick.heartbeat ? beat(t.x(i + 0.5), t.middle(1)) : "")),
    runsOf(ticks, (tick) => tick.leader).map(({ from, to, item: { leader: member } }) =>
      member
        ? t.bar(2, from, to, member === 1 ? "f-blue" : "f-red", [
            _("member {member}", { member }),
            member,
          ])
        : t.bar(2, from, to, "f-absent", _("none")),
    ),
    t.axis(draws.fromTo(0, 4).map((s) => [(s * 1000) / shared.tickMs, seconds(s * 1000)])),
  ];
  return t.finish(parts, [
    ["f-amber", _("member 1 applies")],
    [beat, _("heartbeat of member 1")],
  ]);
}

export function sentence({ at, state: { ticks }, shared }) {
  const since = ticks.filter((tick) => tick.isApplying);
  const lost = since.findIndex((tick) => tick.leader > 1);
  const time = seconds(at.ms);
  return joinSentences(
    since.some((tick) => tick.heartbeat)
      ? _("Member 1 keeps sending heartbeats while it applies for {time}.", { time })
      : _("Member 1 sends no heartbeat while it applies for {time}.", { time }),
    lost < 0
      ? _("Member 1 remains the leader.")
      : _("After {time} of silence, the followers elect member {leader}.", {
          time: seconds((lost + 1) * shared.tickMs),
          leader: since[lost].leader,
        }),
  );
}
