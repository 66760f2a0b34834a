// What the front page says, twice: in plain words, and in Raft's.
//
// In Raft's words, [leader] is a link to the glossary, and so is [leads|leader].

import { _, inTurn, ngettext } from "../../../../drawing/language.js";

const timed = (facts) => ({ ...facts, seconds: (facts.silence / 1000).toFixed(1) });

/** Each takes facts of the run, and gives the sentence in both languages. */
export const SENTENCES = {
  start: (facts) => [
    _("Machine {leader} leads. The others copy its list.", facts),
    // Translators: [word|term] is a link to the glossary; the term stays English.
    _(
      "Node {leader} is the [leader] of [term] {term}. Its [followers|follower] copy its [log].",
      facts,
    ),
  ],
  asked: (facts) => [
    _("A client asks machine {node} to write {number}.", facts),
    _("A client sends node {node} a [proposal]: {number}.", facts),
  ],
  saved: (facts) => [
    _("{copies} of 3 machines have {number}. The client is told: saved.", facts),
    _("{copies} of 3 [logs|log] hold {number}, a majority: the [entry] is [committed].", facts),
  ],
  invite: (facts) => [
    _("What if machine {leader} fails? Switch it off.", facts),
    _("What if the [leader] fails? Switch node {leader} off.", facts),
  ],
  leaderOff: (facts) => [
    _("Machine {node} is off. The others don’t know yet.", facts),
    _("The [leader] is down. Its [followers|follower] still wait for its heartbeats."),
  ],
  leaderCut: (facts) => [
    _("Machine {node} is cut off from the others. It still believes that it leads.", facts),
    _("Node {node} is partitioned. It is still [leader] of its [term].", facts),
  ],
  asks: (facts) => [
    _("Machine {node} has heard no leader for {seconds} seconds. It asks for votes.", timed(facts)),
    _(
      "Node {node} heard no [leader] for its [election timeout], {seconds} seconds: it is a [candidate].",
      timed(facts),
    ),
  ],
  elected: (facts) => [
    _("{votes} of 3 vote for machine {leader}. Now it leads.", facts),
    _("{votes} of 3 vote for node {leader}: it is the [leader] of [term] {term}.", facts),
  ],
  rival: (facts) => [
    _(
      "Machine {node} believes that it leads, too. It does no harm: alone, it can save nothing.",
      facts,
    ),
    _(
      "Node {node} still leads an older [term]. Without a majority it [commits|committed] nothing.",
      facts,
    ),
  ],
  kept: (facts) => [
    inTurn(
      _("Nothing is lost: machine {leader} has every number that was saved.", facts),
      facts.isOff
        ? _("Switch machine {node} on again.", facts)
        : _("Reconnect machine {node}.", facts),
    ),
    inTurn(
      _("The new [leader], node {leader}, has every [entry] that was [committed].", facts),
      facts.isOff ? _("Restart node {node}.", facts) : _("Reconnect node {node}.", facts),
    ),
  ],
  gone: (facts) => [
    _("{number} was saved, and machine {leader} does not have it.", facts),
    _("{number} was [committed], and the [leader], node {leader}, lacks it.", facts),
  ],
  followerAway: (facts) => [
    inTurn(
      facts.isOff ? _("Machine {node} is off.", facts) : _("Machine {node} is cut off.", facts),
      _("The other two go on: 2 of 3 are enough."),
    ),
    inTurn(
      facts.isOff ? _("A [follower] is down.") : _("A [follower] is partitioned."),
      _("2 of 3 are a majority: [entries|entry] are still [committed]."),
    ),
  ],
  alone: () => [
    _("No two machines reach each other. Nothing can be saved until two do."),
    _("No majority is left: nothing is [committed] until two nodes reach each other."),
  ],
  back: ({ node, lacked }) => [
    lacked
      ? ngettext(
          "Machine {node} is back. It lacked {count} number, and now it has them.",
          "Machine {node} is back. It lacked {count} numbers, and now it has them.",
          lacked,
          { node },
        )
      : _("Machine {node} is back, and lacked nothing.", { node }),
    lacked
      ? ngettext(
          "Node {node} is a [follower] again. It lacked {count} [entry]; the [leader] sent them.",
          "Node {node} is a [follower] again. It lacked {count} [entries|entry]; the [leader] sent them.",
          lacked,
          { node },
        )
      : _("Node {node} is a [follower] again, and lacked nothing.", { node }),
  ],
  overwritten: (facts) => [
    _(
      "Machine {node}’s {number} is gone. It was never saved, and no client was told that it was.",
      facts,
    ),
    _(
      "Node {node}’s [entry] {number} was never [committed]: the [leader]’s stands in its place.",
      facts,
    ),
  ],
  stopped: () => [
    _("Nobody has touched this for five minutes, so it stands still. Go on?"),
    _("Nobody has touched this for five minutes, so no clock ticks. Go on?"),
  ],
};

/** How a node stands. */
export const STATES = {
  leader: [_("leads"), _("leader")],
  follower: [_("follows"), _("follower")],
  "pre-candidate": [_("asks for votes"), _("pre-candidate")],
  candidate: [_("asks for votes"), _("candidate")],
  down: [_("off"), _("down")],
};

/** The same thing on cards and beside them. */
export const LABELS = {
  machine: (id) => [_("Machine {id}", { id }), _("Node {id}", { id })],
  saved: (value) => [_("{value} saved", { value }), _("{value} committed", { value })],
  says: (facts) => [
    _("{value}, says machine {node}", facts),
    _("{value}, says node {node}", facts),
  ],
  right: (facts) => [
    _("All {count} answers were right: <a>one order</a> explains them.", facts),
    _("All {count} answers are linearizable: <a>one order</a> explains them.", facts),
  ],
};

const glossary = (term) => `docs/glossary.html#term-${term.replace(/ /g, "-")}`;

/** A sentence as HTML: what stands in brackets becomes a link. */
export const linked = (words) =>
  words.replace(
    /\[([^\]|]+)(?:\|([^\]]+))?\]/g,
    (_, shown, term) => `<a href="${glossary(term ?? shown)}">${shown}</a>`,
  );

/** A sentence as it is read aloud. */
export const spoken = (words) => words.replace(/\[([^\]|]+)(?:\|[^\]]+)?\]/g, "$1");
