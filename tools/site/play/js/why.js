// The status line below the player: what the cluster is waiting for, or why it cannot make
// progress.

import { _, joinSentences, ngettext } from "../../../drawing/language.js";
import { patience, reach } from "./moment.js";

// Translators: how many nodes; a digit will do.
const COUNTS = [
  _("None"),
  _("One"),
  _("Two"),
  _("Three"),
  _("Four"),
  _("Five"),
  _("Six"),
  _("Seven"),
];
const all = (ids) => ids.reduce((one, other) => _("{one} and {other}", { one, other }));

/** Returns the status line. `isPassing` is true while time advances automatically. */
export function why(run, isPassing) {
  const { now } = run;
  const nodes = [...now.nodes.values()];
  const up = nodes.filter(({ state }) => state !== "down");
  if (!up.length) return _("All nodes are down. Restart one.");
  const alone = isSimple(run, nodes) && withoutMajority(now, nodes.length, up);
  if (alone) return alone;
  const busy = pendingWork(now, up);
  if (busy) return isPassing ? busy : joinSentences(busy, _("Let time pass, or step."));
  const leads = up.filter(({ state }) => state === "leader").sort((a, b) => b.term - a.term);
  const [leader, old] = leads;
  const timeoutNote = waiting(now, up, leader);
  if (timeoutNote) return timeoutNote;
  if (old)
    return _("Node {id} still leads term {term}: it has not yet learned of term {newer}.", {
      ...old,
      newer: leader.term,
    });
  if (!isPassing || !leader) return _("Nothing moves until time passes.");
  return _("Node {id} leads. The cluster is idle, apart from heartbeats.", leader);
}

/** Whether all nodes are voters and the membership never changes, so that the quorum is known. */
const isSimple = (run, nodes) =>
  nodes.every(({ state }) => state !== "learner") &&
  run.directives.every(({ cmd }) => cmd !== "propose-conf-change");

function withoutMajority(now, count, up) {
  const needs = Math.floor(count / 2) + 1;
  const off = count - up.length;
  if (up.length < needs)
    return _("{some} of {all} are down: no node can get a majority.", {
      some: COUNTS[off],
      all: COUNTS[count].toLowerCase(),
    });
  const sizes = up.map(({ id }) => up.filter((other) => reach(now, id, other.id)).length);
  if (Math.max(...sizes) >= needs) return "";
  return _("No {some} nodes reach each other: no node can get a majority.", {
    some: COUNTS[needs].toLowerCase(),
  });
}

/** Describes the pending work and the messages in flight, apart from heartbeats. */
function pendingWork({ flight }, up) {
  const ready = up.filter((node) => node.ready || node.appends || node.applies);
  if (ready.length)
    return ngettext(
      "Node {ids} has something to save or send.",
      "Nodes {ids} have something to save or send.",
      ready.length,
      { ids: all(ready.map(({ id }) => id)) },
    );
  const { length } = [...flight.values()].filter(({ type }) => !/^MsgHeartbeat/.test(type));
  if (!length) return "";
  return ngettext("A message is in flight.", "{count} messages are in flight.", length);
}

/** Describes the next election timeout among the nodes that cannot reach a leader. */
function waiting(now, up, leader) {
  const next = up
    .filter(({ state }) => state !== "learner" && state !== "leader")
    .filter(({ id }) => !leader || !reach(now, leader.id, id))
    .map(({ id }) => [id, ...patience(now, id)])
    .sort(([, , a], [, , b]) => a - b)[0];
  if (!next) return "";
  const [id, least, most] = next;
  const ticks =
    least === most
      ? ngettext("{count} tick", "{count} ticks", most)
      : _("{least} to {most} ticks", { least, most });
  return leader
    ? _("Node {id} receives no heartbeats, and waits for its election timeout: {ticks} more.", {
        id,
        ticks,
      })
    : _("There is no leader. Node {id} waits for its election timeout: {ticks} more.", {
        id,
        ticks,
      });
}
