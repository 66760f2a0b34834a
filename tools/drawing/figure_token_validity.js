// Draws the lives of a simple token and a JWT, from the login until after one event.
// diagrams/figures/token_validity.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const EVENT = 0.24; // its position on the time axis, from 0 to 1

const changes = () => [
  _("nothing changes"),
  _("an unrelated role is added"),
  _("ann’s password is changed"),
  _("ann loses the role root"),
  _("ann is deleted"),
  _("the member restarts"),
];

export const controls = ({ at }) => ({
  change: buttons(_("After the login"), at.change, changes()),
});

/** A recorded error without etcd's prefix; an empty error means that the call is allowed. */
const resultOf = (error) => error.replace("etcdserver: ", "") || _("allowed");

export function draw({ at, state, shared }, width) {
  const labels = [_("Auth store"), _("Simple token"), "", "", _("JWT"), "", ""];
  const t = tracks(width, 1, labels, { top: 26 });
  const revisionBar = (row, from, to, revision) =>
    t.bar(row, from, to, revision === shared.loginRevision ? "f-blue" : "f-amber", [
      _("auth revision {revision}", { revision }),
      _("rev. {revision}", { revision }),
    ]);
  const revisions = (row, now) =>
    now === shared.loginRevision
      ? revisionBar(row, 0, 1, now)
      : [
          revisionBar(row, 0, EVENT, shared.loginRevision),
          now ? revisionBar(row, EVENT, 1, now) : ended(row, _("forgotten")),
        ];
  const ended = (row, words) => [
    draws.cross(t.x(EVENT) + 11, t.middle(row)),
    draws.small(t.x(EVENT) + 21, t.middle(row) + 4, words, "", "start"),
  ];
  const calls = (row, label, error) => [
    draws.small(8, t.middle(row) + 4, label, "f-muted", "start"),
    t.bar(row, 0, error ? EVENT : 1, "f-green", error ? [] : resultOf(error)),
    error ? ended(row, resultOf(error)) : "",
  ];
  const parts = [
    revisions(0, state.revision),
    state.tokens.map((token, i) => [
      revisions(1 + 3 * i, token.revision),
      calls(2 + 3 * i, _("reads"), token.read),
      calls(3 + 3 * i, _("admin calls"), token.admin),
    ]),
    t.marker(EVENT, changes()[at.change]),
    t.axis([
      [0, _("login")],
      [1, _("time")],
    ]),
  ];
  return t.finish(parts, [
    ["f-blue", _("revision at the login")],
    ["f-amber", _("newer revision")],
    ["f-green", _("allowed")],
  ]);
}

export function sentence({ at, state }) {
  const [simple, jwt] = state.tokens.map(({ read, admin }) => ({
    read: resultOf(read),
    admin: resultOf(admin),
  }));
  return joinSentences(
    _("After the login, {change}.", { change: changes()[at.change] }),
    _(
      "With the simple token, a read gets “{read}”, and an administrator’s call “{admin}”.",
      simple,
    ),
    _("With the JWT, a read gets “{read}”, and an administrator’s call “{admin}”.", jwt),
  );
}
