// What the live cluster shows, computed from the events that its Network reports. The caption
// follows the steps that change something; between them, it says who leads.

import { _ } from "../../../../drawing/language.js";
import { caption, isNotable } from "../animation/captions.js";
import { addMessage, stillFrame } from "../animation/frames.js";
import { Run, areConnected } from "../animation/run.js";

/** The entries that a card shows, by the size of the cluster. */
const SLOTS = { 1: 4, 3: 8, 5: 4 };
/** A caption stays for so many flights of a message, unless another one replaces it. */
const CAPTION_FLIGHTS = 4;

export class LiveRun {
  #flights = [];
  #notable; // the latest step that had a caption
  #target; // the node that got the previous request

  /** `update` is the worker's answer to "begin". */
  constructor(size, update) {
    const nodes = Array.from({ length: size }, (none, i) => ({ id: `n${i}`, kind: "node" }));
    this.run = new Run({ lanes: [...nodes, { id: "clients", kind: "client" }] });
    this.add(update);
  }

  get isMoving() {
    return this.#flights.length > 0;
  }

  /** Takes an answer of the worker. Returns whether the caption is a new one. */
  add({ events, now, flight, timeout }) {
    const { run } = this;
    Object.assign(this, { now, flight, timeout });
    const known = run.steps.length;
    run.append(events);
    const sent = events.filter(({ kind }) => kind === "send").map(({ id }) => run.messages.get(id));
    this.#flights = [...this.#flights, ...sent].filter(
      ({ arrivals, dropped }) => !arrivals.length && dropped === undefined,
    );
    const notable = run.steps.slice(known).findLast((step) => isNotable(run, step));
    this.#notable = notable ?? this.#notable;
    return Boolean(notable);
  }

  /** The clients cannot see a partition, so they stay with their node while it claims to lead. */
  nextTarget() {
    const stays = this.#leaders().some(({ id }) => id === this.#target);
    const running = this.run.last.nodes.find(({ isDown }) => !isDown);
    if (!stays) this.#target = (this.#leaders()[0] ?? running)?.id ?? this.run.ids[0];
    return this.#target;
  }

  frame() {
    const { run, now } = this;
    const frame = { ...stillFrame(run, run.last, now, SLOTS[run.ids.length]), hasButtons: true };
    // With many nodes cut off, the remaining ones are no majority, but their cables are intact.
    frame.nodes.forEach((node, at) => (node.isCut = run.last.groups.flat().includes(run.ids[at])));
    for (const message of this.#flights) {
      const progress = (now - message.time) / this.flight;
      const isBetweenNodes = run.isNode(message.from) && run.isNode(message.to);
      if (!isBetweenNodes) addMessage(frame, run, message, progress);
      else if (progress > 0.5 && this.#willBeLost(message))
        addMessage(frame, run, message, 0.5, "lost");
      else addMessage(frame, run, message, 0.2 + 0.6 * progress);
    }
    const isRecent = this.#notable && now < this.#notable.time + CAPTION_FLIGHTS * this.flight;
    frame.caption = isRecent ? caption(run, this.#notable) : this.#summary();
    return frame;
  }

  #willBeLost({ from, to }) {
    const { last } = this.run;
    return this.run.nodeAt(last, to).isDown || !areConnected(last, from, to);
  }

  /** The running nodes that claim to lead, the highest term first. */
  #leaders() {
    return this.run.last.nodes
      .filter(({ state, isDown }) => state === "leader" && !isDown)
      .sort((one, other) => other.term - one.term);
  }

  #summary() {
    const { nodes, groups } = this.run.last;
    const [leader, stale] = this.#leaders();
    if (nodes.length === 1)
      return nodes[0].isDown ? _("The only node is down.") : _("Your node waits for a request.");
    const connected = nodes.filter(({ id, isDown }) => !isDown && !groups.flat().includes(id));
    if (2 * connected.length <= nodes.length) return _("No majority of the nodes is connected.");
    if (!leader) return _("There is no leader. The first timer that fires starts an election.");
    const facts = { node: leader.name, term: leader.term, other: stale?.name };
    if (stale) return _("{node} leads term {term}, but {other} has not learned that yet.", facts);
    return connected.includes(leader)
      ? _("{node} is the leader of term {term}.", facts)
      : _("{node} still acts as leader, but its messages are lost.", facts);
  }
}
