// Draws the auth revisions of three members as staircases along the log, and a put that carries
// an auth revision of its own.
// diagrams/figures/revoked_role.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { _, joinSentences } from "./language.js";
import { el } from "./shapes.js";

const { small } = draws;
const LOG = 40; // the height of an entry
const LANE = 68;
const STAIR = 17; // the height of one auth revision
const FLOOR = 6; // the auth revision before the first entry

const putOf = (state) => state.rows.find((row) => row.kind === "put");

export const controls = ({ at }) => ({
  arrival: buttons(_("Member 2 receives the put"), at.arrival, [
    _("before the revocation"),
    _("with the revocation not yet applied"),
    _("with the revocation applied"),
  ]),
  atApply: {
    label: _("Permissions"),
    flags: [{ label: _("every member checks at apply"), checked: at.atApply === 1 }],
  },
  replay: {
    label: _("Restart bug"),
    flags: [{ label: _("member 3 applies the grant twice"), checked: at.replay === 1 }],
  },
});

const labelOf = (row) =>
  ({
    grant: () => [_("root grants"), _("write on a to c")],
    revoke: () => [_("root revokes"), _("Ada’s role")],
    put: () => [_("Ada puts a"), _("auth revision {revision}", row)],
  })[row.kind]();

const wordOf = (result) =>
  ({
    applied: _("applied"),
    twice: _("replayed"),
    old: _("too old"),
    denied: _("denied"),
  })[result];

const dot = (cx, cy) => el("circle", "", { cx, cy, r: 5, class: "f-dot" });
const putAt = (x, y, revision) => [dot(x, y), small(x + 9, y + 13, revision, "f-title", "start")];

export function draw({ state }, width) {
  const left = 68;
  const column = (width - left - 1) / state.rows.length;
  const x = (n) => left + n * column;
  const log = state.rows.map((row, n) => {
    const [first, second] = row.cells.length
      ? labelOf(row)
      : [_("Ada puts a"), _("never proposed")];
    return [
      draws.box(x(n), 1, column, LOG, row.cells.length ? "" : "f-absent"),
      small(x(n + 0.5), 18, first, "f-title"),
      small(x(n + 0.5), 34, second, "f-muted"),
    ];
  });
  const lanes = state.hasKey.map((hasKey, member) => {
    const floor = LOG + (member + 1) * LANE;
    const y = (revision) => floor - (revision - FLOOR) * STAIR;
    const stairs = state.rows.map((row, n) => {
      const { revision, result } = row.cells[member] ?? state.rows[n - 1].cells[member];
      const isPut = row.kind === "put" && row.cells.length > 0;
      let look = result === "twice" ? "f-amber" : "f-grey";
      if (isPut) look = result === "applied" ? "f-green" : "f-red";
      return [
        draws.box(x(n), y(revision), column, floor - y(revision), look, 0),
        small(x(n) + 5, y(revision) + 13, revision, "", "start"),
        isPut ? putAt(x(n + 0.5), y(row.revision), row.revision) : "",
        isPut || result === "twice"
          ? small(x(n + 0.5), y(revision) - 7, wordOf(result), "f-title")
          : "",
      ];
    });
    return [
      small(1, floor - 19, _("member {member}", { member: member + 1 }), "f-title", "start"),
      small(1, floor - 3, hasKey ? "a = 1" : _("no key"), hasKey ? "f-accent" : "f-muted", "start"),
      stairs,
    ];
  });
  const key = draws.legend(LOG + state.hasKey.length * LANE + 8, width, [
    [draws.swatch("f-grey"), _("the member’s auth revision")],
    [dot, _("the put’s auth revision")],
  ]);
  return {
    height: key.height,
    parts: [small(1, 26, _("Log"), "f-title", "start"), log, lanes, key.parts],
  };
}

function outcomeOf(state) {
  const put = putOf(state);
  if (!put.cells.length) return _("Member 2 denies the put and proposes nothing.");
  if (new Set(state.hasKey).size > 1)
    return _(
      "The put carries auth revision {revision}, which only member 3 rejects as old, so the members diverge.",
      put,
    );
  if (state.hasKey[0])
    return state.rows.at(-1) === put
      ? _("The put follows the revocation in the log, yet every member applies the put.")
      : _("The put precedes the revocation in the log, and every member applies the put.");
  return put.cells[0].result === "old"
    ? _("The put carries auth revision {revision}, which every member rejects as old.", put)
    : _("The put carries auth revision {revision}, but Ada has no role, so the put fails.", put);
}

export const sentence = ({ at, state }) =>
  joinSentences(
    at.atApply
      ? _("Every member checks the permissions when it applies an entry.")
      : _("Only member 2 checks the permissions, before it proposes the put."),
    at.replay ? _("Member 3 has applied the grant twice.") : "",
    outcomeOf(state),
  );
