// A trace as a list of steps. A step is one cause, such as a timer or a delivered message, with
// everything that one node did because of it, and with the state of the cluster afterwards.
//
// It reads the traces of the book's scenes (tools/drawing/trace.js) and those of raftcheck, which
// have more kinds of events (tools/raftcheck/page/README.md). Step 0 is the initial state.

import { partitionIn, translateText } from "../../../../drawing/texts.js";
import { opening } from "../../../../drawing/trace.js";
import { Requests } from "./requests.js";

/** Events that always begin a step. */
const CAUSES = ["start", "restart", "timeout", "crash", "partition", "note", "call"];

const fresh = ({ id, label = id, state = "" }) => ({
  id,
  name: translateText(label),
  state,
  isDown: state === "down",
  log: [], // {letter, term}, from index `first`
  first: 1,
  compacted: 0, // the last index of the snapshot
  commit: 0,
  durable: new Map(), // key -> value
  unsynced: new Map(),
  answered: [], // {letter, words} of the results that it has sent since its start
});

/** The scenes describe a partition in a note. */
function asPartition(event) {
  const side = partitionIn(event);
  return side ? { ...event, kind: "partition", groups: side.length ? [side] : [] } : event;
}

export class Run {
  /** id -> {from, to, text, body, time, request, answer, sent, arrivals, dropped} */
  messages = new Map();
  requests = new Requests();
  #letters = new Map(); // "index/term" -> the letter of the first entry that was seen there

  constructor({ lanes, events = [] }) {
    this.lanes = lanes;
    const nodes = lanes.filter(({ kind }) => kind === "node").map(fresh);
    this.ids = nodes.map(({ id }) => id);
    /** {number, cause, lane, message, events, time, nodes, groups} */
    this.steps = [{ number: 0, events: [], time: 0, nodes, groups: [] }];
    const initial = opening(events);
    events.slice(0, initial).forEach((event) => this.#apply(event));
    this.append(events.slice(initial));
  }

  get last() {
    return this.steps.at(-1);
  }

  isNode(id) {
    return this.ids.includes(id);
  }

  nodeAt(step, id) {
    return step.nodes[this.ids.indexOf(id)];
  }

  append(events) {
    for (const event of events.map(asPartition)) {
      if (this.#beginsStep(event)) this.#begin(event);
      this.#apply(event);
    }
  }

  #beginsStep({ kind, lane, id }) {
    const { last } = this;
    if (kind === "start" && last.number === 0) return false;
    if (CAUSES.includes(kind)) return true;
    if (kind === "drop") {
      const { sent, answer } = this.messages.get(id) ?? {};
      return sent !== last.number && !answer;
    }
    // A note about the whole cluster summarizes the changes that follow it.
    const isSummary = (last.cause?.kind === "note" && !last.lane) || last.cause?.kind === "log";
    if (isSummary && ["state", "log", "timer"].includes(kind)) return false;
    const isRequestArriving = last.cause?.kind === "send" && !this.isNode(last.cause.lane);
    if (kind === "arrive") return this.isNode(lane) && !(isRequestArriving && last.cause.id === id);
    if (kind === "send" && !this.isNode(lane)) return true;
    return lane !== last.lane;
  }

  #begin(cause) {
    const { number, time, nodes, groups } = this.last;
    this.steps.push({
      number: number + 1,
      cause,
      lane: cause.lane,
      events: [],
      time,
      nodes,
      groups,
    });
  }

  #apply(event) {
    const step = this.last;
    step.events.push(event);
    step.time = event.time ?? step.time;
    if (event.kind === "start") step.lane = event.lane;
    if (event.kind === "partition") step.groups = event.groups ?? [];
    else if (event.kind === "send") this.#send(event, step);
    else if (event.kind === "arrive") this.#arrive(event, step);
    else if (event.kind === "drop") this.#drop(event, step);
    else this.#update(step, event.lane, (node) => this.#changes(event, node, step));
  }

  /** Steps share the nodes that have not changed, so a node is replaced and never modified. */
  #update(step, id, changes) {
    step.nodes = step.nodes.map((node) => (node.id === id ? { ...node, ...changes(node) } : node));
  }

  #send(event, step) {
    const { id, lane: from, to, text = "", body, words } = event;
    const { number, time } = step;
    const message = {
      id,
      from,
      to,
      text: translateText(text),
      body,
      words,
      time,
      sent: number,
      arrivals: [],
    };
    if (!this.isNode(from)) {
      message.request = this.requests.sent(event, number, time);
      step.message = message;
    } else if (!this.isNode(to)) {
      const { request, words, summary } = this.requests.answered(event, number, time);
      Object.assign(message, { request, answer: words });
      const result = summary ? [{ letter: request.letter, words: summary }] : [];
      this.#update(step, from, ({ answered }) => ({
        answered: [...answered, ...result].slice(-4),
      }));
    } else message.request = this.requests.forwarded(event);
    message.origin = step;
    this.messages.set(id, message);
  }

  #arrive({ id, lane }, step) {
    const message = this.messages.get(id);
    message?.arrivals.push(step.number);
    if (this.isNode(lane)) Object.assign(step, { lane, message });
  }

  #drop({ id }, step) {
    const message = this.messages.get(id);
    if (!message) return;
    message.dropped = step.number;
    const { request } = message;
    if (request) request.replies = request.replies.filter((reply) => reply.id !== id);
    if (step.cause?.kind === "drop" && step.cause.id === id) step.message = message;
  }

  #changes(event, node, step) {
    switch (event.kind) {
      case "state":
        return { state: event.state ?? "", term: event.term, isDown: event.state === "down" };
      case "log":
        return this.#logChanges(event, node, step);
      case "timer":
        return { wake: event.wake ?? undefined, woundAt: step.time };
      case "store":
        return { unsynced: new Map([...node.unsynced, [event.key, event.body]]) };
      case "sync":
        return { durable: recordsOf(node), unsynced: new Map() };
      case "crash":
        return { isDown: true, wake: undefined, unsynced: new Map(), answered: [] };
      case "restart":
        return { isDown: false, state: node.state && "follower" };
      default:
        return {};
    }
  }

  /**
   * A report has only the terms of the entries. An entry gets its letter from the request in whose
   * step it was appended, and a copy gets it from the log of the node that sent the message.
   */
  #logChanges({ log: terms = [], first = 1, commit = 0, snapshot }, node, { message }) {
    const sender = message && this.nodeAt(message.origin, message.from);
    const log = terms.map((term, at) => {
      const index = first + at;
      const same = (other) => {
        const entry = other?.log[index - other.first];
        return entry?.term === term ? entry : undefined;
      };
      const key = `${index}/${term}`;
      const own = same(node);
      if (own) return own;
      if (message?.request && at === terms.length - 1) {
        if (!this.#letters.has(key)) this.#letters.set(key, message.request.letter);
        return { term, letter: message.request.letter };
      }
      return same(sender) ?? { term, letter: this.#letters.get(key) };
    });
    return { log, first, commit, compacted: snapshot ? first - 1 : 0 };
  }
}

/** What a node's disk will hold after its next sync. */
export const recordsOf = ({ durable, unsynced }) =>
  new Map([...durable, ...unsynced].filter(([, value]) => value !== "null"));

/** Whether the network of a step connects two nodes. Nodes in no group form one more group. */
export function areConnected({ groups }, one, other) {
  const groupOf = (id) => groups.findIndex((group) => group.includes(id));
  return groupOf(one) === groupOf(other);
}
