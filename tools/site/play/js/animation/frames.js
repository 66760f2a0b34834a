// From the steps of a run (run.js) to the frames that view.js draws.
//
// A step is animated in two halves. First its message or request travels to the node, while the
// nodes still have their old state. Then the node changes, and what it sent travels halfway. A
// message that is delivered later waits as a dot near its receiver.

import { _ } from "../../../../drawing/language.js";
import { caption, sentIn, shortened } from "./captions.js";
import { replyAt } from "./requests.js";
import { areConnected, recordsOf } from "./run.js";
import { snapshotSlots } from "./view.js";

const MOST_SLOTS = 12;
const MOST_OUTCOMES = 5;
const MOST_WAITING = 3; // on one link, in one direction
const HALFWAY = 0.5;
const DEPARTURE = 0.2; // nearer to their sender, messages would overlap

const between = (from, to, share) => from + (to - from) * share;
const waitingPlace = (rank) => 0.82 - 0.09 * rank;

/** Whether a node is connected to no majority. */
const isCut = (run, step, id) =>
  2 * run.ids.filter((other) => areConnected(step, id, other)).length <= run.ids.length;

function timerShare({ wake, woundAt }, time) {
  if (wake === undefined) return undefined;
  return Math.max(0, Math.min(1, (wake - time) / Math.max(1, wake - woundAt)));
}

/** What is known about a node without reports: its disk, or else the results that it has sent. */
function evidence(node) {
  const records = [...recordsOf(node)];
  if (!records.length)
    return node.answered.map(({ letter, words }) => ({
      key: letter,
      value: words,
      isSynced: true,
    }));
  return records.map(([key, value]) => ({ key, value, isSynced: !node.unsynced.has(key) }));
}

function card(node, time, slots) {
  const { name, term, first, commit, compacted } = node;
  return {
    name,
    term,
    slots,
    compacted,
    state: node.isDown ? "down" : node.state,
    timer: timerShare(node, time),
    log: node.log.map((entry, at) => ({ ...entry, isCommitted: first + at <= commit })),
    disk: node.state ? undefined : evidence(node),
  };
}

function outcomes(run, { number }) {
  const started = run.requests.all.filter(({ step }) => step <= number);
  return started.slice(-MOST_OUTCOMES).map((request) => {
    const reply = replyAt(request, number);
    const status = reply?.isResult ? "acknowledged" : "sent";
    return { letter: request.letter, status, words: reply?.words ?? _("waiting") };
  });
}

/** The cluster after a step, without messages. Each card has room for `slots` entries. */
export function stillFrame(run, step, time, slots) {
  const hasClients = run.lanes.some(({ kind }) => kind === "client");
  return {
    nodes: step.nodes.map((node, at) => ({
      ...card(node, time, slots),
      isCut: isCut(run, step, node.id),
      hasWall: at > 0 && !areConnected(step, run.ids[at - 1], node.id),
    })),
    link(a, b) {
      const [one, other] = [step.nodes[a], step.nodes[b]];
      return one.isDown || other.isDown || !areConnected(step, one.id, other.id) ? "broken" : "";
    },
    messages: [],
    requests: [],
    clients: { name: hasClients ? _("Clients") : "", outcomes: outcomes(run, step) },
  };
}

/** Adds a message to a frame. `look` is "labelled", "waiting" or "lost". */
export function addMessage(frame, run, message, progress, look = "labelled") {
  const [from, to] = [message.from, message.to].map((id) => run.ids.indexOf(id));
  const letter = message.request?.letter ?? "";
  if (from < 0) {
    const kind = look === "lost" ? "lost" : "entries";
    frame.requests.push({ node: to, progress, kind, label: look === "lost" ? "✕" : letter });
  } else if (to < 0) {
    const label = shortened(`${look === "lost" ? "✕" : ""} ${letter} ${message.answer}`.trim());
    const kind = look === "lost" ? "lost" : "ack";
    frame.requests.push({ node: from, progress, kind, label, isReply: true });
  } else if (from !== to) {
    const name = shortened(message.text);
    const label = { labelled: name, waiting: "", lost: `✕ ${name}` }[look];
    frame.messages.push({ from, to, progress, kind: look === "labelled" ? "ack" : look, label });
  }
}

/** The frames of a run that has ended. */
export class Frames {
  /** `blamed` lists the nodes that are highlighted in the last step. */
  constructor(run, blamed = []) {
    Object.assign(this, { run, blamed });
    const size = (node) =>
      node.state ? node.log.length + snapshotSlots(node) : evidence(node).length;
    const largest = run.steps.reduce((most, { nodes }) => Math.max(most, ...nodes.map(size)), 1);
    this.slots = Math.min(MOST_SLOTS, largest);
  }

  /** The marks that occur in this run, for view.js. */
  get legend() {
    const nodes = this.run.steps.flatMap((step) => step.nodes);
    const entries = nodes.flatMap(({ log }) => log);
    const silent = nodes.filter(({ state }) => !state);
    const hasPeers = this.run.ids.length > 1;
    const marks = {
      entry: entries.some(({ letter }) => letter),
      term: entries.some(({ letter }) => !letter),
      committed: entries.length,
      snapshot: nodes.some(({ compacted }) => compacted),
      record: silent.some(({ durable }) => durable.size),
      unsynced: silent.some(({ unsynced }) => unsynced.size),
      waiting: hasPeers,
      lost: hasPeers,
      timer: nodes.some(({ wake }) => wake !== undefined),
    };
    return Object.keys(marks).filter((name) => marks[name]);
  }

  /** Whether a message is drawn as lost when it is sent, because the run goes on without it. */
  isLost({ sent, arrivals, dropped, to }) {
    if (!this.run.isNode(to)) return dropped !== undefined;
    if (arrivals.length) return false;
    return dropped === undefined ? sent < this.run.last.number : dropped === sent;
  }

  /** The frame of a step. `phase` goes from 0, the end of the previous step, to 1. */
  at(number, phase = 1) {
    const { run } = this;
    const step = run.steps[number];
    const previous = run.steps[Math.max(0, number - 1)];
    const isArriving = phase < HALFWAY;
    const share = isArriving ? phase / HALFWAY : (phase - HALFWAY) / (1 - HALFWAY);
    const time = isArriving ? between(previous.time, step.time, share) : step.time;
    const frame = stillFrame(run, isArriving ? previous : step, time, this.slots);
    frame.caption = caption(run, step);
    const start = this.#addWaiting(frame, step);
    if (step.cause?.kind === "drop" && step.message)
      addMessage(frame, run, step.message, start, "lost");
    else if (isArriving && step.message)
      addMessage(frame, run, step.message, between(start, 1, share));
    if (!isArriving) this.#addSent(frame, step, share);
    this.#highlight(frame, step, isArriving);
    return frame;
  }

  /** Adds the messages of earlier steps, and returns where the step's own message was waiting. */
  #addWaiting(frame, { number, message: own }) {
    const counts = new Map(); // link -> messages that wait on it
    for (const message of this.run.messages.values()) {
      const { from, to, sent, arrivals, dropped } = message;
      if (sent >= number) break;
      if (message === own || !((arrivals.at(-1) ?? dropped) > number)) continue;
      const rank = counts.get(`${from} ${to}`) ?? 0;
      counts.set(`${from} ${to}`, rank + 1);
      if (rank < MOST_WAITING) addMessage(frame, this.run, message, waitingPlace(rank), "waiting");
    }
    if (!own || own.sent === number) return 0;
    return own.sent === number - 1 ? HALFWAY : waitingPlace(0);
  }

  /** Of several messages to one receiver, only the last has a label. */
  #addSent(frame, step, share) {
    const sent = sentIn(this.run, step);
    const receiver = ({ to }) => (this.run.isNode(to) ? to : "");
    const labelled = new Map(sent.map((message) => [receiver(message), message]));
    for (const message of labelled.values()) {
      const look = share === 1 && this.isLost(message) ? "lost" : "labelled";
      addMessage(frame, this.run, message, between(DEPARTURE, HALFWAY, share), look);
    }
  }

  #highlight(frame, { number, cause, lane, message }, isArriving) {
    const { ids, last } = this.run;
    const active = number > 0 && cause.kind !== "drop" && frame.nodes[ids.indexOf(lane)];
    if (active) active.isActive = true;
    const tags = { timeout: _("timer fires"), crash: _("crashes"), restart: _("restarts") };
    if (active && !isArriving && cause.kind in tags) active.tag = tags[cause.kind];
    if (number === last.number && !isArriving)
      frame.nodes.forEach((node, at) => (node.isBlamed = this.blamed.includes(ids[at])));
    if (!message || cause.kind === "drop") return;
    const { link } = frame;
    const ends = [message.from, message.to].map((id) => ids.indexOf(id));
    frame.link = (a, b) => (ends.includes(a) && ends.includes(b) ? "used" : link(a, b));
  }
}
