// The network, clocks, disks and clients of the live cluster, whose faults the reader causes.
// It speaks raftcheck's protocol to the nodes, and records what happens as the events of a trace.

const KEY = 1; // the clients of the live cluster use a single key
/** A message takes this share of the first election timeout. */
const FLIGHT_SHARE = 1 / 20;
const DEFAULT_TIMEOUT = 200; // milliseconds, for nodes without a timer

export class Network {
  #events = [];
  #flights = []; // {id, at, src, dest, body}, the earliest first
  #cut = new Set();
  #counts = { messages: 0, clients: 0, writes: 0 };

  /** Each of `nodes` is a ReaderNode. `seed()` returns a seed for one start of a node. */
  constructor(nodes, seed) {
    this.seed = seed;
    this.now = 0;
    this.members = new Map(nodes.map((node, i) => [`n${i}`, { node, records: {}, isUp: false }]));
    this.flight = 1;
    for (const id of this.members.keys()) this.#start(id, "start");
    this.timeout = Math.max(DEFAULT_TIMEOUT, ...this.#timers().map(({ at }) => at));
    this.flight = Math.ceil(this.timeout * FLIGHT_SHARE);
  }

  /** Returns the events since the last call. */
  take() {
    return this.#events.splice(0);
  }

  /** Lets time pass until the next input of a node or a client, but not beyond `until`. */
  advance(until) {
    const [timer] = this.#timers().sort((one, other) => one.at - other.at);
    const [flight] = this.#flights;
    const next = timer?.at < (flight?.at ?? Infinity) ? timer : flight;
    this.now = Math.max(this.now, Math.min(until, next?.at ?? until));
    if (!next || next.at > until) return;
    if (next === flight) return this.#deliver(this.#flights.shift());
    this.#record("timeout", next.id);
    this.#step(next.id, "tester", { type: "tick" });
  }

  /** Every request has a client of its own, so that the reader need not wait for a result. */
  request(type, id) {
    const fields = type === "write" ? { value: (this.#counts.writes += 1) } : {};
    this.#send(`c${(this.#counts.clients += 1)}`, id, { type, msg_id: 1, key: KEY, ...fields });
  }

  /** Crashes a running node, or restarts a crashed one. */
  power(id) {
    if (this.members.get(id).isUp) this.#crash(id);
    else this.#start(id, "restart");
  }

  /** Cuts a node off from its peers, or reconnects it. Clients still reach the node. */
  cable(id) {
    if (!this.#cut.delete(id)) this.#cut.add(id);
    this.#record("partition", undefined, { groups: [...this.#cut].map((each) => [each]) });
  }

  #timers() {
    return [...this.members]
      .filter(([, { isUp, wake }]) => isUp && wake !== undefined)
      .map(([id, { wake }]) => ({ id, at: wake }));
  }

  #record(kind, lane, fields = {}) {
    this.#events.push({ kind, lane, time: this.now, ...fields });
  }

  #start(id, kind) {
    const member = this.members.get(id);
    Object.assign(member, { isUp: true, unsynced: {}, wake: undefined });
    member.node.restart();
    this.#record(kind, id);
    const names = { node_id: id, node_ids: [...this.members.keys()] };
    const { records } = member;
    this.#step(id, "tester", { type: "init", msg_id: 1, ...names, seed: this.seed(), records });
  }

  #crash(id, text) {
    this.members.get(id).isUp = false;
    this.#record("crash", id, { text });
  }

  #send(src, dest, body) {
    const id = String((this.#counts.messages += 1));
    this.#flights.push({ id, at: this.now + this.flight, src, dest, body });
    this.#record("send", src, { to: dest, id, text: body.type, body: JSON.stringify(body) });
  }

  #deliver({ id, src, dest, body }) {
    const receiver = this.members.get(dest);
    const isCut = receiver && this.members.has(src) && (this.#cut.has(src) || this.#cut.has(dest));
    if (isCut || receiver?.isUp === false) return this.#record("drop", src, { id });
    this.#record("arrive", dest, { id });
    if (receiver) this.#step(dest, src, body);
  }

  #step(id, src, body) {
    const { node } = this.members.get(id);
    const line = JSON.stringify({ src, dest: id, now: Math.floor(this.now), body });
    const output = new TextDecoder().decode(node.step(new TextEncoder().encode(line)));
    if (node.printed) this.#record("print", id, { text: node.printed });
    if (node.accident) return this.#crash(id, node.accident);
    for (const text of output.split("\n").filter(Boolean)) {
      const message = JSON.parse(text);
      if (message.dest === "tester") this.#handle(id, message.body);
      else this.#send(id, message.dest, message.body);
    }
  }

  #handle(id, { type, key, value, wake, state }) {
    const member = this.members.get(id);
    if (type === "store") {
      member.unsynced[key] = value;
      this.#record("store", id, { key, body: JSON.stringify(value) });
    } else if (type === "sync") {
      const all = Object.entries({ ...member.records, ...member.unsynced });
      member.records = Object.fromEntries(all.filter(([, each]) => each !== null));
      member.unsynced = {};
      this.#record("sync", id);
    } else if (type === "done") {
      if (wake !== member.wake) this.#record("timer", id, { wake: wake ?? null });
      member.wake = wake;
      if (!state) return;
      this.#record("state", id, { state: state.role, term: state.term });
      this.#record("log", id, { log: state.log, commit: state.commit });
    }
  }
}
