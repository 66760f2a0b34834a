// The network and the clients of the live cluster, whose faults the reader causes.

import { Hosts } from "./hosts.js";

const KEY = 1; // the clients of the live cluster use a single key
/** A message takes this share of the first election timeout. */
const FLIGHT_SHARE = 1 / 20;
const DEFAULT_TIMEOUT = 200; // milliseconds, for nodes without a timer

export class Network extends Hosts {
  #flights = []; // {id, at, src, dest, body}, the earliest first
  #cut = new Set();
  #counts = { clients: 0, writes: 0 };

  /** Each of `nodes` is a ReaderNode. `seed()` returns a seed for one start of a node. */
  constructor(nodes, seed) {
    super(nodes);
    this.seed = seed;
    this.flight = 1;
    for (const id of this.members.keys()) this.#start(id, "start");
    this.timeout = Math.max(DEFAULT_TIMEOUT, ...this.#timers().map(({ at }) => at));
    this.flight = Math.ceil(this.timeout * FLIGHT_SHARE);
  }

  /** Returns the events since the last call. */
  take() {
    return this.events.splice(0);
  }

  /** Lets time pass until the next input of a node or a client, but not beyond `until`. */
  advance(until) {
    const [timer] = this.#timers().sort((one, other) => one.at - other.at);
    const [flight] = this.#flights;
    const next = timer?.at < (flight?.at ?? Infinity) ? timer : flight;
    this.now = Math.max(this.now, Math.min(until, next?.at ?? until));
    if (!next || next.at > until) return;
    if (next === flight) return this.#deliver(this.#flights.shift());
    this.record("timeout", next.id);
    this.#step(next.id, "tester", { type: "tick" });
  }

  /** Every request has a client of its own, so that the reader need not wait for a result. */
  request(type, id) {
    const fields = type === "write" ? { value: (this.#counts.writes += 1) } : {};
    this.send(`c${(this.#counts.clients += 1)}`, id, { type, msg_id: 1, key: KEY, ...fields });
  }

  /** Crashes a running node, or restarts a crashed one. */
  power(id) {
    if (this.members.get(id).isUp) this.#crash(id);
    else this.#start(id, "restart");
  }

  /** Cuts a node off from its peers, or reconnects it. Clients still reach the node. */
  cable(id) {
    if (!this.#cut.delete(id)) this.#cut.add(id);
    this.record("partition", undefined, { groups: [...this.#cut].map((each) => [each]) });
  }

  #timers() {
    return [...this.members]
      .filter(([, { isUp, wake }]) => isUp && wake !== undefined)
      .map(([id, { wake }]) => ({ id, at: wake }));
  }

  #start(id, kind) {
    this.members.get(id).node.restart();
    this.#step(id, "tester", this.boot(id, kind, this.seed()));
  }

  #crash(id, text) {
    this.members.get(id).isUp = false;
    this.record("crash", id, { text });
  }

  send(src, dest, body) {
    const message = super.send(src, dest, body);
    this.#flights.push({ ...message, at: this.now + this.flight });
    return message;
  }

  #deliver({ id, src, dest, body }) {
    const receiver = this.members.get(dest);
    const isCut = receiver && this.members.has(src) && (this.#cut.has(src) || this.#cut.has(dest));
    if (isCut || receiver?.isUp === false) return this.record("drop", src, { id });
    this.record("arrive", dest, { id });
    if (receiver) this.#step(dest, src, body);
  }

  #step(id, src, body) {
    this.carryOut(id, this.call(id, src, body));
    const { accident } = this.members.get(id).node;
    if (accident) this.#crash(id, accident.words);
  }
}
