// Runs the front page's three nodes in simulated time, with ticking clocks and message delays.
//
// The core has no clock, so its caller decides when a node ticks and when a message arrives. Here
// an event queue decides, on a millisecond clock that advances only in `run`. The same random
// numbers and calls produce the same run.

/** Milliseconds. The nodes' ticks are staggered, so that two nodes rarely campaign at once. */
export const PACE = { tick: 600, apart: 200, flight: 180, compact: 20000 };

/** The number of entries that compaction keeps, because the cards show the newest entries. */
const RETAINED_ENTRIES = 20;
const OPENING = `log-level none
----

add-nodes 3 voters=(1,2,3) index=10 prevote=true
----

campaign 1
----

stabilize
----
`;

export class Cluster {
  #core;
  #due = []; // {at, what}, the earliest first
  #listeners = [];

  /** `core` is an instance of the module, for this cluster's exclusive use. */
  constructor(core) {
    this.#core = core;
    core.begin();
    this.now = 0;
    this.nodes = new Map(); // id -> the node's state; see bridge.cpp
    this.cut = new Set(); // the IDs of the partitioned nodes
    this.#play(OPENING);
    for (const id of this.nodes.keys()) this.at(PACE.apart * id, () => this.#tick(id));
    this.at(PACE.compact, () => this.#compact());
  }

  /** Adds a listener, which receives {sent}, {gone, lost} or {node, before} in order. */
  listen(listener) {
    this.#listeners.push(listener);
  }

  /** The leader that a majority can follow, if there is one. Other nodes may act as leaders too. */
  get leader() {
    const reachable = [...this.nodes.values()].filter(({ id }) => this.isReachable(id));
    if (reachable.length < 2) return undefined;
    const newest = Math.max(...reachable.map(({ term }) => term));
    return reachable.find(({ state, term }) => state === "leader" && term === newest);
  }

  /** Schedules `what` to run after `delay` milliseconds. */
  at(delay, what) {
    const at = this.now + delay;
    const index = this.#due.findIndex((other) => other.at > at);
    this.#due.splice(index < 0 ? this.#due.length : index, 0, { at, what });
  }

  /** Advances the clock to `until`. */
  run(until) {
    while (this.#due[0]?.at <= until) {
      const { at, what } = this.#due.shift();
      this.now = at;
      what();
    }
    this.now = Math.max(this.now, until);
  }

  /** Runs one directive and processes the nodes' resulting work. Returns the directive's output. */
  do(line) {
    const output = this.#play(`${line}\n----\n`);
    for (let id; (id = this.#readyOne());) this.#play(`process-ready ${id}\n----\n`);
    return output;
  }

  /** Randomizes the followers' first election timeouts, from 3 to 5 ticks. */
  shuffle(random) {
    for (const { id, state } of this.nodes.values())
      if (state === "follower")
        this.do(`set-randomized-election-timeout ${id} timeout=${3 + Math.floor(random() * 3)}`);
  }

  isOff(id) {
    return this.nodes.get(id).state === "down";
  }

  isReachable(id) {
    return !this.isOff(id) && !this.cut.has(id);
  }

  switchOff(id) {
    this.do(`crash ${id}`);
  }

  switchOn(id) {
    this.do(`restart ${id}`);
  }

  cutOff(id) {
    this.cut.add(id);
    this.do(`partition ${id}`);
  }

  /** Reconnects one node. `heal` removes all partitions, so the others are then restored. */
  reconnect(id) {
    this.cut.delete(id);
    this.do("heal");
    for (const other of this.cut) this.do(`partition ${other}`);
  }

  #readyOne() {
    return [...this.nodes.values()].find(({ ready }) => ready)?.id;
  }

  #tick(id) {
    this.at(PACE.tick, () => this.#tick(id));
    if (!this.isOff(id)) this.do(`tick-heartbeat ${id}`);
  }

  // Discards the entries that every node has applied. An ever-growing log would make each state
  // report more expensive.
  #compact() {
    this.at(PACE.compact, () => this.#compact());
    const index =
      Math.min(...[...this.nodes.values()].map(({ applied }) => applied)) - RETAINED_ENTRIES;
    for (const { id, first } of this.nodes.values())
      if (index >= first && !this.isOff(id)) this.do(`compact ${id} ${index}`);
  }

  #play(text) {
    const { directives, complaint } = this.#core.play(text);
    if (complaint) throw new Error(complaint);
    for (const { items } of directives) for (const item of items) this.#onItem(item);
    return directives.at(-1).said;
  }

  #onItem(item) {
    if (item.node) {
      const before = this.nodes.get(item.node.id);
      this.nodes.set(item.node.id, item.node);
      this.#notify({ node: item.node, before });
    } else if (item.sent && this.now > 0) {
      const { to, type } = item.sent;
      // All messages have the same delay, so the one that is due is the oldest of its type.
      this.at(PACE.flight, () => this.do(`deliver-msgs ${to} type=${type} nth=1`));
      this.#notify({ sent: item.sent });
    } else if (item.gone) this.#notify({ gone: item.gone, lost: item.lost });
  }

  #notify(event) {
    for (const listener of this.#listeners) listener(event);
  }
}
