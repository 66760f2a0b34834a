// Draws each member's program during a migration from etcd, and the cluster version under two
// rules. diagrams/figures/cluster_version.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { runsOf, tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const STEPS = 5;
const MINORS = [4, 5, 6];

const versionOf = (minor) => `3.${minor}`;

const stepAt = ({ step }) =>
  [
    _("no etcd is replaced"),
    _("one etcd is replaced"),
    _("two etcds are replaced"),
    _("all etcds are replaced"),
    _("a newer etcd is added"),
  ][step];

export const controls = ({ at }) => ({
  step: { label: _("Migration"), value: stepAt(at) },
  minor: buttons(_("Original etcd"), at.minor, MINORS.map(versionOf), MINORS),
});

function rollback({ canReturn }, at) {
  const version = versionOf(at.minor);
  return canReturn
    ? _("etcd {version} can join", { version })
    : _("etcd {version} is locked out", { version });
}

export function draw({ at, state, stateAt }, width) {
  const seats = state.members.map((member, i) => _("Seat {seat}", { seat: i + 1 }));
  const t = tracks(width, STEPS, [...seats, "", _("Naive rule"), _("Our rule")], { top: 26 });
  const states = draws.fromTo(0, at.step).map((step) => stateAt({ step }));
  const members = seats.map((seat, row) =>
    runsOf(
      states.map((each) => each.members[row]),
      JSON.stringify,
    ).map(({ from, to, item }) =>
      item.isEtcd
        ? t.bar(row, from, to, "f-blue", `etcd ${versionOf(item.minor)}`)
        : t.bar(row, from, to, "f-amber", "raftetcd"),
    ),
  );
  const versions = ["naive", "ours"].map((rule, i) =>
    runsOf(
      states.map((each) => each[rule]),
      JSON.stringify,
    ).map(({ from, to, item }) =>
      t.bar(
        seats.length + 1 + i,
        from,
        to,
        item.canReturn ? "f-green" : "f-red",
        versionOf(item.minor),
      ),
    ),
  );
  const parts = [
    members,
    draws.title(1, t.middle(seats.length) + 12, _("Cluster version")),
    versions,
    t.marker(at.step + 1, stepAt(at)),
    t.axis([[STEPS, _("time")]]),
  ];
  return t.finish(parts, [
    ["f-green", rollback({ canReturn: true }, at)],
    ["f-red", rollback({ canReturn: false }, at)],
  ]);
}

export function sentence({ at, state }) {
  const [naive, ours] = [state.naive, state.ours].map((outcome) => ({
    version: versionOf(outcome.minor),
    result: rollback(outcome, at),
  }));
  return joinSentences(
    _("At this point, {step}.", { step: stepAt(at) }),
    _("If raftetcd counts as 3.6, the cluster version is {version}, and {result}.", naive),
    _("If only etcds count, the cluster version is {version}, and {result}.", ours),
  );
}
