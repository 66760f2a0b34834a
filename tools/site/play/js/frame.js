// From the positions of a scene's run (run.js or recording.js) to the frames of the animated
// cluster (animation/view.js).
//
// The move from one position to a later one has two halves. First the messages that arrive travel
// to their nodes. Then the nodes change, and the messages that they sent travel halfway.

import { indexFirst } from "../../../drawing/texts.js";
import { snapshotSlots } from "./animation/view.js";
import { reach } from "./moment.js";

const HALFWAY = 0.5;
const DEPARTURE = 0.15;
const MOST_DOTS = 3; // on one link, in one direction

const between = (from, to, share) => from + (to - from) * share;

/** Shows entries by their terms, and messages by their names in the code. See also beginner.js. */
export class Notation {
  constructor(run) {
    this.run = run;
  }

  get legend() {
    const { run } = this;
    const isLive = "directives" in run; // a recording has no timers
    const marks = {
      term: true,
      committedTerm: true,
      unwritten: isLive || run.trace.cards?.some(({ unwritten }) => unwritten),
      indexAndTerm: isLive || run.events.some(({ text }) => /\d\/t\d/.test(indexFirst(text))),
      waiting: true,
      lost: true,
      timer: isLive,
    };
    return Object.keys(marks).filter((name) => marks[name]);
  }

  /** The position at which the step begins that ends at `position`. */
  before(position) {
    return Math.max(0, position - 1);
  }

  after(position) {
    return position + 1;
  }

  /** The sentences up to a position, as [number, words]; at most `most` of them. */
  story(position, most) {
    const first = Math.max(1, position - most + 1);
    return Array.from({ length: position - first + 1 }, (none, at) => [
      first + at,
      this.run.words(first + at),
    ]);
  }

  card(node, moment) {
    const { run } = this;
    const shown = { ...node, ...moment.cards?.get(node.id) };
    const { state, term, entries, first, commit, unwritten } = shown;
    // As in the chart, the snapshot from which all nodes start is not drawn.
    const begin = Math.min(...[...run.moments[0].nodes.values()].map((each) => each.first));
    const snapshotOf = (each) => ({ compacted: each.first > begin ? each.first - 1 : 0 });
    const widthOf = (each) => each.entries.length + snapshotSlots(snapshotOf(each));
    const longest = Math.max(...[shown, ...run.moments.at(-1).nodes.values()].map(widthOf), 3);
    return {
      ...run.card(shown, moment),
      ...snapshotOf(shown),
      state,
      term: term || undefined,
      slots: Math.min(longest, moment.nodes.size > 3 ? 6 : 9),
      log: entries.map((entry, at) => ({
        term: entry.term,
        index: first + at,
        isCommitted: first + at <= commit,
        isUnwritten: entries.length - at <= unwritten,
      })),
    };
  }

  chip({ label }) {
    return { kind: "ack", label: indexFirst(label) };
  }

  clients() {
    return { name: "", outcomes: [] };
  }

  requests() {
    return [];
  }
}

/** The cluster at a position, without messages. */
export function stillFrame(notation, position) {
  const moment = notation.run.moments[position];
  const nodes = [...moment.nodes.values()];
  const connected = (a, b) => reach(moment, nodes[a].id, nodes[b].id);
  const isDown = (at) => nodes[at].state === "down";
  return {
    caption: "",
    nodes: nodes.map((node, at) => ({
      state: node.state,
      term: node.term || undefined,
      isCut: 2 * nodes.filter((other, b) => connected(at, b)).length <= nodes.length,
      hasWall: at > 0 && !connected(at - 1, at),
      ...notation.card(node, moment),
    })),
    link: (a, b) => (connected(a, b) && !isDown(a) && !isDown(b) ? "" : "broken"),
    messages: [],
    requests: [],
    clients: notation.clients(position),
  };
}

/** A message's two nodes as positions in a frame; nothing if a node sends it to itself. */
export function endsOf(run, moment, message) {
  const ids = [...moment.nodes.keys()].map(String);
  const [from, to] = run.route(message).map((id) => ids.indexOf(id));
  return from < 0 || to < 0 || from === to ? undefined : { from, to };
}

/**
 * Where the messages in flight wait: message -> {from, to, progress, kind, label}. On each link,
 * the newest message has a label, and older ones are dots ahead of it.
 */
function waiting(notation, moment) {
  const positions = new Map();
  const ids = [...moment.nodes.keys()];
  const all = [...moment.flight.values()].reverse();
  const routes = all.map((message) => endsOf(notation.run, moment, message));
  const count = (some, from, to) => some.filter((r) => r?.from === from && r.to === to).length;
  all.forEach((message, at) => {
    if (!routes[at]) return;
    const { from, to } = routes[at];
    const rank = count(routes.slice(0, at), from, to);
    if (rank > MOST_DOTS) return;
    // A message stays near its sender if another one comes towards it, or if a partition stops it.
    const isNear = count(routes, to, from) || !reach(moment, ids[from], ids[to]);
    const position = rank
      ? { progress: 0.74 + 0.06 * rank, kind: "waiting", label: "" }
      : { progress: isNear ? 0.26 : HALFWAY, ...notation.chip(message) };
    positions.set(message, { from, to, ...position });
  });
  return positions;
}

/**
 * The frame on the way from one position to a later one. `phase` goes from 0 to 1. The message that
 * the step is about comes first, because a narrow picture labels only one.
 */
export function frameOf(notation, from, to, phase = 1) {
  const { run } = notation;
  const isArriving = phase < HALFWAY;
  const share = isArriving ? phase / HALFWAY : (phase - HALFWAY) / (1 - HALFWAY);
  const frame = stillFrame(notation, isArriving ? from : to);
  const [before, after] = [from, to].map((position) => waiting(notation, run.moments[position]));
  const lost = run.lostBetween(from, to);
  for (const [message, position] of before) {
    if (lost.has(message.number)) {
      if (position.label)
        frame.messages.unshift({ ...position, kind: "lost", label: `✕ ${position.label}` });
    } else if (!isArriving) continue;
    else if (run.moments[to].flight.has(message.number)) frame.messages.push(position);
    else {
      const progress = between(position.progress, 1, share);
      frame.messages.unshift({ ...position, ...notation.chip(message), progress });
    }
  }
  for (const [message, position] of isArriving ? [] : after) {
    const start = before.get(message)?.progress ?? DEPARTURE;
    frame.messages.push({ ...position, progress: between(start, position.progress, share) });
  }
  frame.requests = notation.requests(from, to, isArriving, share);
  return frame;
}
