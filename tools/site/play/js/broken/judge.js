// Which promise does a run betray? Raft makes four to whoever uses it.
//
// Nothing here knows which bug there is. What nodes have applied, who leads, and what clients were
// told is looked at after every event; whether one order explains all answers, the book's judge
// says, findContradiction.

import { _ } from "../../../../drawing/language.js";
import { STOPS } from "./node.js";

/** In the order in which they are shown. */
export const PROMISES = {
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

const dataIn = ({ text }) => /"([^"]+)"/.exec(text)?.[1];
const entryAt = ({ entries, first }, index) => entries[index - first];

const called = (entry) => {
  const data = dataIn(entry);
  return data ? `“${data}”` : _("the empty entry of term {term}", entry);
};

/** {promise, words, position} of the first promise that is broken, or null. */
export function betrayal(run, judge) {
  // By term, who leads; by index, what was applied, and where first.
  const seen = { leaders: new Map(), applied: new Map() };
  for (let position = 0; position <= run.length; position += 1) {
    const before = run.moments[position - 1]?.nodes;
    const found =
      stopped(run.events[position - 1]) ??
      [...run.moments[position].nodes.values()]
        .map((node) => changed(node, before?.get(node.id), seen))
        .find(Boolean);
    if (found) return earlier(run, judge, { ...found, position });
  }
  return wrongAnswer(run, judge);
}

/** What a node's change breaks; `was` is the node before. */
function changed(node, was, { leaders, applied }) {
  if (node === was) return undefined;
  const led = was?.state === "leader" && was.term === node.term;
  const wins = node.state === "leader" && !led;
  const broken = wins ? (rivals(node, leaders) ?? lacks(node, applied)) : undefined;
  return broken ?? differs(node, was?.applied ?? 0, applied);
}

/** A wrong answer may have come before. */
const earlier = (run, judge, found) => {
  const wrong = wrongAnswer(run, judge);
  return wrong?.position < found.position ? wrong : found;
};

function stopped(event) {
  if (event?.kind !== "note" || !event.text.startsWith(STOPS)) return undefined;
  // The condition itself, in C++, ends what the node says.
  const why = event.text.slice(STOPS.length + 2).replace(/ \((?:[^()]|\([^()]*\))*\)$/, "");
  const facts = { id: event.lane, why: /[.?]$/.test(why) ? why : `${why}.` };
  return {
    promise: "stops",
    words: _("Node {id} aborted because this check failed: {why}", facts),
  };
}

function rivals({ id, term }, leaders) {
  const other = leaders.get(term) ?? id;
  leaders.set(term, other);
  if (other === id) return undefined;
  return {
    promise: "leader",
    words: _("Nodes {other} and {id} both lead term {term}.", { other, id, term }),
  };
}

/** Does a new leader have all that was committed before its term? */
function lacks(node, applied) {
  const gone = [...applied].filter(
    ([index, { term }]) =>
      index >= node.first && term < node.term && entryAt(node, index)?.term !== term,
  );
  if (!gone.length) return undefined;
  const [index, entry] = gone.find(([, each]) => dataIn(each)) ?? gone[0];
  return {
    promise: "kept",
    words: _(
      "Entry {index}, {entry}, was committed on node {other}. Node {id} leads term {term} without it.",
      { index, entry: called(entry), other: entry.id, id: node.id, term: node.term },
    ),
  };
}

/** Do all apply the same? This node has applied something more. */
function differs(node, before, applied) {
  for (let index = Math.max(node.first, before + 1); index <= node.applied; index += 1) {
    const mine = entryAt(node, index);
    const first = applied.get(index);
    if (!first && mine) applied.set(index, { ...mine, id: node.id });
    if (first && mine && first.term !== mine.term)
      return {
        promise: "kept",
        words: _(
          "Nodes {other} and {id} have both committed entry {index}. On node {other} it is {theirs}, on node {id} {mine}.",
          { other: first.id, id: node.id, index, theirs: called(first), mine: called(mine) },
        ),
      };
  }
  return undefined;
}

/** The first answer that no order of all requests explains. */
function wrongAnswer(run, judge) {
  const history = historyOf(run);
  const isWrong = (some) => judge(asLines(some)) !== "";
  if (!isWrong(history)) return null;
  const ends = history.map(({ end }) => end).filter((end) => end !== undefined);
  const until = (end) =>
    history.map((each) =>
      each.end > end ? { ...each, end: undefined, value: asked(each) } : each,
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

const asked = ({ what, value }) => (what === "put" ? value : undefined);

/**
 * Requests as their clients saw them. Times are positions, doubled: an answer comes with its event,
 * the next request after it.
 */
export function historyOf(run) {
  const history = [];
  const taken = new Set(); // entries that answered somebody
  for (const { source, said, from } of run.directives) {
    const [, verb, node, word] = /^(propose|read-index) (\d+) (\S+)$/m.exec(source) ?? [];
    if (!verb || said.includes("dropped")) continue;
    const request = { node: Number(node), call: 2 * from + 1 };
    history.push(
      verb === "propose"
        ? { ...request, what: "put", value: word, ...saved(run, request, word, taken) }
        : { ...request, what: "get", ...read(run, request, from, word) },
    );
  }
  return history;
}

/** A write is answered when its node has applied it. */
function saved(run, { node, call }, word, taken) {
  const from = (call - 1) / 2;
  let seen = run.moments[from].nodes.get(node).applied;
  for (let position = from; position <= run.length; position += 1) {
    const now = run.moments[position].nodes.get(node);
    for (let index = Math.max(seen + 1, now.first); index <= now.applied; index += 1) {
      seen = index;
      if (taken.has(index) || dataIn(entryAt(now, index) ?? { text: "" }) !== word) continue;
      taken.add(index);
      return { end: Math.max(2 * position, call + 1) };
    }
  }
  return {};
}

/** A read is answered when its node may, and has applied as much as it has to. */
function read(run, { node, call }, from, word) {
  const note = `may read ${word} at `;
  for (let position = from + 1; position <= run.length; position += 1) {
    const { lane, text = "" } = run.events[position - 1];
    if (lane !== String(node) || !text.startsWith(note)) continue;
    const index = Number(text.slice(note.length));
    for (let later = position; later <= run.length; later += 1) {
      const now = run.moments[later].nodes.get(node);
      if (now.applied >= index) return { value: latest(now), end: Math.max(2 * later, call + 1) };
    }
  }
  return {};
}

/** The latest that a node has applied. */
function latest(node) {
  for (let index = node.applied; index >= node.first; index -= 1) {
    const data = dataIn(entryAt(node, index));
    if (data) return data;
  }
  return undefined;
}
