// Draws three watchers on the line of revisions, with compaction approaching from behind.
// diagrams/figures/slow_watchers.cpp records the states.

import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, translated } from "./language.js";

const { box, fromTo, small, swatch } = draws;
const FIRST = 2; // the revision of the first put
const STORE = 26; // the top of the store's row
const TOP = 108; // the top of the first watcher's row
const LANE = 62;
const CELL = 24;
const NAMES = ["A", "B", "C"];
const STATUSES = {
  synced: N_("synced"),
  unsynced: N_("unsynced"),
  overtaken: N_("unsynced, too late"),
  canceled: N_("cancelled"),
};
const SENTENCES = {
  synced: N_("Watcher {name} is synced."),
  unsynced: N_("Watcher {name} is unsynced and needs the history from revision {next}."),
  overtaken: N_("Watcher {name} needs the compacted revision {next}; its next read cancels it."),
  canceled: N_("Watcher {name} was cancelled because revision {next} had been compacted."),
};

export const controls = ({ at }) => ({
  revision: { label: _("Current revision"), value: String(at.revision) },
  kept: {
    label: _("Compaction keeps"),
    value: at.kept ? _("the last {kept} revisions", at) : _("all revisions"),
  },
});

function habitOf(client) {
  if (client.pausesTo) return _("pauses from {pausesFrom} to {pausesTo}", client);
  return client.readsEvery > 1
    ? _("reads once in {readsEvery} revisions", client)
    : _("reads after every put");
}

function cell(x, top, revision, classes, label = "") {
  const [left, right] = [x(revision) + 1, x(revision + 1) - 1];
  return [
    box(left, top, right - left, CELL, classes),
    label === null ? "" : small((left + right) / 2, top + 16.5, revision, label),
  ];
}

function lane({ at, state, shared }, index, x, width) {
  const { received, queued, status } = state.watchers[index];
  const top = TOP + index * LANE;
  const isLost = status === "overtaken" || status === "canceled";
  const cells = fromTo(FIRST, at.revision).map((revision) => {
    if (revision <= received) return cell(x, top, revision, "f-green");
    if (revision <= queued) return cell(x, top, revision, "f-amber f-ink", "f-title");
    if (revision === queued + 1 && isLost)
      return [
        cell(x, top, revision, "f-blank f-lit", null),
        draws.cross(x(revision + 0.5), top + CELL / 2),
      ];
    return status === "canceled" ? "" : cell(x, top, revision, "f-absent", "f-muted");
  });
  const limit = x(state.compactRev);
  return [
    draws.title(1, top - 11, NAMES[index]),
    small(17, top - 11, habitOf(shared.clients[index]), "f-muted", "start"),
    small(
      width - 1,
      top - 11,
      translated(STATUSES[status]),
      isLost ? "f-accent" : "f-title",
      "end",
    ),
    status === "canceled"
      ? ""
      : draws.horizontal(x(at.revision + 1), width - 1, top + CELL / 2, "f-hatch"),
    state.compactRev > 0 ? compacted(x(FIRST), limit, top) : "",
    cells,
  ];
}

const compacted = (left, limit, top) => [
  draws.hatched(left, top - 5, limit - left, CELL + 10),
  draws.vertical(limit, top - 5, top + CELL + 5, "f-ink"),
];

export function draw(view, width) {
  const { at, state, shared } = view;
  const x = (revision) => ((revision - FIRST) * width) / (shared.lastRevision - FIRST + 1);
  const limit = x(state.compactRev);
  const key = draws.legend(TOP + state.watchers.length * LANE - 22, width, [
    [swatch("f-green"), _("received")],
    [swatch("f-amber f-ink"), _("in the outbox")],
    [swatch("f-absent"), _("not queued")],
    [draws.hatchedSwatch, _("compacted history")],
    [draws.cross, _("needed, but compacted")],
  ]);
  const parts = [
    draws.title(1, STORE - 11, _("The store’s history")),
    draws.horizontal(x(at.revision + 1), width - 1, STORE + CELL / 2, "f-hatch"),
    state.compactRev > 0
      ? [
          compacted(x(FIRST), limit, STORE),
          draws.smallWithin(width, limit, STORE + CELL + 19, _("compacted at {compactRev}", state)),
        ]
      : "",
    fromTo(Math.max(FIRST, state.compactRev), at.revision).map((revision) =>
      cell(x, STORE, revision, "f-blue"),
    ),
    state.watchers.map((watcher, index) => lane(view, index, x, width)),
    key.parts,
  ];
  return { height: key.height, parts };
}

export const sentence = ({ at, state }) =>
  joinSentences(
    state.compactRev > 0
      ? _("The store is at revision {revision}, compacted at {compactRev}.", { ...at, ...state })
      : _("The store is at revision {revision} and has its whole history.", at),
    ...state.watchers.map(({ status, queued }, index) =>
      translated(SENTENCES[status], { name: NAMES[index], next: queued + 1 }),
    ),
  );
