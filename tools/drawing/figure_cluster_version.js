// Draws the members during a migration from etcd, and the cluster version under two rules.
// diagrams/figures/cluster_version.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, inTurn } from "./language.js";

const { small } = draws;
const GAP = 6;
const CELL = 32;
const MEMBERS_TOP = 26;
const RULES_TOP = 112;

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
  minor: { label: _("Original etcd"), value: versionOf(at.minor) },
});

function wayBack({ canReturn }, at) {
  const version = versionOf(at.minor);
  return canReturn
    ? _("etcd {version} can join", { version })
    : _("etcd {version} is locked out", { version });
}

/** Returns a function that draws a cell in one of `count` columns. */
function cellsIn(count, width) {
  const column = (width - 2 - (count - 1) * GAP) / count;
  return (i, top, words, classes) => {
    const left = 1 + i * (column + GAP);
    return [
      classes === null ? "" : draws.box(left, top, column, CELL, classes),
      small(left + column / 2, top + CELL / 2 + 4, words),
    ];
  };
}

export function draw({ at, state }, width) {
  const memberCell = cellsIn(state.members.length, width);
  const members = state.members.map(({ isEtcd, minor }, i) =>
    memberCell(i, MEMBERS_TOP, isEtcd ? `etcd ${versionOf(minor)}` : "raftetcd", ""),
  );
  const ruleCell = cellsIn(2, width);
  const rules = [
    [_("raftetcd counts as 3.6"), state.naive],
    [_("Only etcds count"), state.ours],
  ].map(([name, outcome], i) => [
    ruleCell(i, RULES_TOP - CELL + 4, name, null),
    ruleCell(i, RULES_TOP, versionOf(outcome.minor), ""),
    ruleCell(
      i,
      RULES_TOP + CELL + GAP,
      wayBack(outcome, at),
      outcome.canReturn ? "f-green" : "f-absent",
    ),
  ]);
  const parts = [
    draws.title(1, 16, _("Members")),
    members,
    draws.title(1, RULES_TOP - CELL + 2, _("Cluster version")),
    rules,
  ];
  return { height: RULES_TOP + 2 * CELL + GAP + 2, parts };
}

export function sentence({ at, state }) {
  const [naive, ours] = [state.naive, state.ours].map((outcome) => ({
    version: versionOf(outcome.minor),
    result: wayBack(outcome, at),
  }));
  return inTurn(
    _("At this point, {step}.", { step: stepAt(at) }),
    _("If raftetcd counts as 3.6, the cluster version is {version}, and {result}.", naive),
    _("If only etcds count, the cluster version is {version}, and {result}.", ours),
  );
}
