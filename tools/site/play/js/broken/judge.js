// Finds the first violation of Raft's four guarantees in a run.
//
// This code does not know which bug is active. After every event, it checks the applied entries and
// the leaders. The book's linearizability checker, findContradiction, checks the clients'
// responses.

import { _ } from "../../../../drawing/language.js";
import { baseOf, dataIn, entryAt, historyOf } from "../history.js";
import { STOPS } from "./node.js";

/** The guarantees, in display order. */
export const GUARANTEES = {
  answers: _("A read returns the latest completed write."),
  kept: _("A committed entry is never lost or changed."),
  leader: _("A term has at most one leader."),
  stops: _("No node aborts on a failed internal check."),
};

/** A history in the text format of the linearizability checker. */
export const asLines = (history) =>
  history
    .map(({ what, value, call, end }) =>
      [
        `${what} latest`,
        value === undefined ? "" : ` value=${value}`,
        ` call=${Math.round(call)}`,
        end === undefined ? "" : ` end=${Math.round(end)}`,
      ].join(""),
    )
    .join("\n");

const called = (entry) => {
  const data = dataIn(entry);
  return data ? `“${data}”` : _("the empty entry of term {term}", entry);
};

/** Returns {promise, words, position} for the first violated guarantee, or null. */
export function findViolation(run, judge) {
  // The leader of each term, and for each index the first entry applied, its node and that node's
  // term. An entry can be committed in a later term than its own.
  const seen = { leaders: new Map(), applied: new Map(), base: baseOf(run) };
  for (let position = 0; position <= run.length; position += 1) {
    const before = run.moments[position - 1]?.nodes;
    const found =
      stopped(run.events[position - 1]) ??
      [...run.moments[position].nodes.values()]
        .map((node) => changed(node, before?.get(node.id), seen))
        .find(Boolean);
    if (found) return earlier(run, judge, { ...found, position });
  }
  return findBadResponse(run, judge);
}

/** Returns the violation that a node's change causes. `was` is the node's previous state. */
function changed(node, was, { leaders, applied, base }) {
  if (node === was) return undefined;
  const led = was?.state === "leader" && was.term === node.term;
  const wins = node.state === "leader" && !led;
  const broken = wins ? (secondLeader(node, leaders) ?? lacks(node, applied, base)) : undefined;
  return broken ?? differs(node, was?.applied ?? 0, applied, base);
}

/** Returns an earlier non-linearizable response instead of `found`, if there is one. */
const earlier = (run, judge, found) => {
  const badResponse = findBadResponse(run, judge);
  return badResponse?.position < found.position ? badResponse : found;
};

function stopped(event) {
  if (event?.kind !== "note" || !event.text.startsWith(STOPS)) return undefined;
  // Remove the C++ condition from the end of the node's message.
  const why = event.text.slice(STOPS.length + 2).replace(/ \((?:[^()]|\([^()]*\))*\)$/, "");
  const facts = { id: event.lane, why: /[.?]$/.test(why) ? why : `${why}.` };
  return {
    promise: "stops",
    words: _("Node {id} aborted because this check failed: {why}", facts),
  };
}

function secondLeader({ id, term }, leaders) {
  const other = leaders.get(term) ?? id;
  leaders.set(term, other);
  if (other === id) return undefined;
  return {
    promise: "leader",
    words: _("Nodes {other} and {id} both lead term {term}.", { other, id, term }),
  };
}

/** Checks that a new leader has every entry that was committed before its term. */
function lacks(node, applied, base) {
  const missing = [...applied].filter(
    ([index, { term, appliedIn }]) =>
      index >= node.first && appliedIn < node.term && entryAt(node, index)?.term !== term,
  );
  if (!missing.length) return undefined;
  const [index, entry] = missing.find(([, each]) => dataIn(each)) ?? missing[0];
  return {
    promise: "kept",
    words: _(
      "Entry {index}, {entry}, was committed on node {other}. Node {id} leads term {term} without it.",
      { index: index - base, entry: called(entry), other: entry.id, id: node.id, term: node.term },
    ),
  };
}

/** Checks that a node's newly applied entries match those that other nodes applied. */
function differs(node, before, applied, base) {
  for (let index = Math.max(node.first, before + 1); index <= node.applied; index += 1) {
    const ownEntry = entryAt(node, index);
    const first = applied.get(index);
    if (!first && ownEntry) applied.set(index, { ...ownEntry, id: node.id, appliedIn: node.term });
    if (first && ownEntry && first.term !== ownEntry.term)
      return {
        promise: "kept",
        words: _(
          "Nodes {other} and {id} have both committed entry {index}. On node {other} it is {theirs}, on node {id} {mine}.",
          {
            other: first.id,
            id: node.id,
            index: index - base,
            theirs: called(first),
            mine: called(ownEntry),
          },
        ),
      };
  }
  return undefined;
}

/** Finds the first response that makes the history non-linearizable. */
function findBadResponse(run, judge) {
  const history = historyOf(run);
  const isWrong = (some) => judge(asLines(some)) !== "";
  if (!isWrong(history)) return null;
  const ends = history.map(({ end }) => end).filter((end) => end !== undefined);
  const until = (end) =>
    history.map((each) =>
      each.end > end ? { ...each, end: undefined, value: writtenValue(each) } : each,
    );
  const end = ends.sort((a, b) => a - b).find((each) => isWrong(until(each)));
  const { what, node, value, call } = history.find((each) => each.end === end);
  const saved = history
    .filter((each) => each.what === "put" && each.end < call)
    .sort((a, b) => a.end - b.end)
    .at(-1);
  const words =
    what === "get" && saved
      ? stale({ node, value, saved: saved.value })
      : _("The reply of node {node} contradicts the replies to other requests.", { node });
  return { promise: "answers", words, position: end / 2 };
}

const stale = (facts) =>
  facts.value
    ? _("Node {node} returned “{value}” after the write of “{saved}” had completed.", facts)
    : _("Node {node} returned no value after the write of “{saved}” had completed.", facts);

const writtenValue = ({ what, value }) => (what === "put" ? value : undefined);
