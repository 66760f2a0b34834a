// Draws what a simple token and a JWT still allow after one event that follows the login.
// diagrams/figures/token_validity.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, inTurn } from "./language.js";

const { small } = draws;
const TOP = 62;
const ROW = 62;
const CELL = 32;
const GAP = 6;

const changeAt = ({ change }) =>
  [
    _("nothing changes"),
    _("an unrelated role is added"),
    _("ann’s password is changed"),
    _("ann loses the role root"),
    _("ann is deleted"),
    _("the member restarts"),
  ][change];

export const controls = ({ at }) => ({
  change: { label: _("After the login"), value: changeAt(at) },
});

/** A recorded error without etcd's prefix; an empty error means that the call is allowed. */
const resultOf = (error) => error.replace("etcdserver: ", "") || _("allowed");

/** A token's cells from top to bottom, each of which is [its words, whether it is a success]. */
const cellsOf = (token) => [
  [token.user ? _("{user}, auth revision {revision}", token) : _("no user"), token.user !== ""],
  [resultOf(token.read), !token.read],
  [resultOf(token.admin), !token.admin],
];

export function draw({ state, shared }, width) {
  const column = (width - 2 - GAP) / 2;
  const kinds = [_("Simple token"), _("JWT")];
  const questions = [_("Who sent the request?"), _("Read a key"), _("Call for administrators")];
  const revisions = { before: shared.loginRevision, now: state.revision };
  const columns = state.tokens.map((token, i) => {
    const left = 1 + i * (column + GAP);
    const cells = cellsOf(token).map(([words, isSuccess], row) => {
      const top = TOP + row * ROW + 10;
      return [
        draws.box(left, top, column, CELL, isSuccess ? "f-green" : "f-absent"),
        small(left + column / 2, top + CELL / 2 + 4, words),
      ];
    });
    return [small(left + column / 2, TOP - 20, kinds[i], "f-title"), cells];
  });
  const parts = [
    draws.title(1, 16, _("Auth revision: {before} at the login, {now} now", revisions)),
    questions.map((words, row) => small(1, TOP + row * ROW + 3, words, "f-muted", "start")),
    columns,
  ];
  return { height: TOP + questions.length * ROW - 14, parts };
}

export function sentence({ at, state }) {
  const [simple, jwt] = state.tokens.map(({ read, admin }) => ({
    read: resultOf(read),
    admin: resultOf(admin),
  }));
  return inTurn(
    _("After the login, {change}.", { change: changeAt(at) }),
    _(
      "With the simple token, a read gets “{read}”, and an administrator’s call “{admin}”.",
      simple,
    ),
    _("With the JWT, a read gets “{read}”, and an administrator’s call “{admin}”.", jwt),
  );
}
