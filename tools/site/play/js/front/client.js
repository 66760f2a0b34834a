// The front page's client. It sends one write at a time, so that a caption can follow each write
// from the request to the reply.

import { PACE } from "./cluster.js";

/** Milliseconds: the pause after a reply, and how long the client waits for a reply. */
const REST = 1000;
const TIMEOUT = 1400;

/** The number of the write that a log entry holds; undefined for a new leader's empty entry. */
export const writeIn = ({ text }) => Number(/"(\d+)"/.exec(text)?.[1]) || undefined;

/** The index of a write in a node's log; undefined if the log does not contain the write. */
export function indexOf({ entries, first }, number) {
  const at = entries.findLastIndex((entry) => writeIn(entry) === number);
  return at < 0 ? undefined : first + at;
}

export class Client {
  #cluster;

  constructor(cluster) {
    this.#cluster = cluster;
    /**
     * {number, node, status, since, index}. The status goes from "sent" through "received" and
     * "replied" to "acknowledged", or ends as "unanswered". `since` is when it last changed.
     */
    this.writes = [];
    cluster.listen(({ node }) => node && this.#replyIfApplied(node));
  }

  /** The write that is in progress or has just been acknowledged, if there is one. */
  get current() {
    const write = this.writes.at(-1);
    const hasRested = write?.status === "acknowledged" && this.#cluster.now >= write.since + REST;
    return hasRested || write?.status === "unanswered" ? undefined : write;
  }

  /** Sends the next write, unless one is in progress or no node would accept it. */
  writeIfIdle() {
    const node = this.current ? undefined : this.#target();
    if (!node) return;
    const cluster = this.#cluster;
    const write = { number: this.writes.length + 1, node };
    this.writes.push(write);
    this.#set(write, "sent");
    cluster.at(PACE.flight, () => {
      if (cluster.nodes.get(node).state !== "leader") return this.#set(write, "unanswered");
      this.#set(write, "received");
      cluster.do(`propose ${node} ${write.number}`);
    });
    cluster.at(TIMEOUT, () => write.status === "received" && this.#set(write, "unanswered"));
  }

  // The client cannot see a partition, so it stays with its leader until a write times out.
  #target() {
    const last = this.writes.at(-1);
    const stays =
      last?.status === "acknowledged" && this.#cluster.nodes.get(last.node).state === "leader";
    return stays ? last.node : this.#cluster.leader?.id;
  }

  #replyIfApplied(node) {
    const write = this.writes.at(-1);
    if (write?.status !== "received" || write.node !== node.id) return;
    const index = indexOf(node, write.number);
    if (index === undefined || index > node.applied) return;
    write.index = index;
    this.#set(write, "replied");
    this.#cluster.at(PACE.flight, () => this.#set(write, "acknowledged"));
  }

  #set(write, status) {
    Object.assign(write, { status, since: this.#cluster.now });
  }
}
