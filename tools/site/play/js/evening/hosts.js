// The hosts of the reader's nodes: their disks and timers. They speak raftcheck's protocol to the
// nodes, and record what happens as the events of a trace. A subclass delivers the messages.

export class Hosts {
  events = [];
  now = 0;
  #messages = 0;

  /** Each of `nodes` has the interface of a ReaderNode. */
  constructor(nodes) {
    this.members = new Map(nodes.map((node, i) => [`n${i}`, { node, records: {}, isUp: false }]));
  }

  record(kind, lane, fields = {}) {
    this.events.push({ kind, lane, time: this.now, ...fields });
  }

  /** Records a "start" or a "restart", and returns the body of the node's first input. */
  boot(id, kind, seed) {
    const member = this.members.get(id);
    Object.assign(member, { isUp: true, unsynced: {}, wake: undefined });
    this.record(kind, id);
    const names = { node_id: id, node_ids: [...this.members.keys()] };
    return { type: "init", msg_id: 1, ...names, seed, records: member.records };
  }

  /** Records that a message is sent, and returns it with the sender's synced records as `disk`. */
  send(src, dest, body) {
    const id = String((this.#messages += 1));
    this.record("send", src, { to: dest, id, text: body.type, body: JSON.stringify(body) });
    return { id, src, dest, body, disk: this.members.get(src)?.records };
  }

  /** Gives a node one input, and returns the result of its `step`. */
  call(id, src, body) {
    const line = JSON.stringify({ src, dest: id, now: Math.floor(this.now), body });
    return this.members.get(id).node.step(new TextEncoder().encode(line));
  }

  /** Carries out a node's output. Returns the messages that it `sent`, and its line `done`. */
  carryOut(id, output) {
    const { printed } = this.members.get(id).node;
    if (printed) this.record("print", id, { text: printed });
    const lines = new TextDecoder().decode(output).split("\n").filter(Boolean);
    const outputs = lines.map((line) => JSON.parse(line));
    const sent = [];
    for (const { dest, body } of outputs) {
      if (dest === "tester") this.#handle(id, body);
      else sent.push(this.send(id, dest, body));
    }
    return { sent, done: outputs.at(-1)?.body };
  }

  #handle(id, { type, key, value, wake, state }) {
    const member = this.members.get(id);
    if (type === "store") {
      member.unsynced[key] = value;
      this.record("store", id, { key, body: JSON.stringify(value) });
    } else if (type === "sync") {
      const all = Object.entries({ ...member.records, ...member.unsynced });
      member.records = Object.fromEntries(all.filter(([, each]) => each !== null));
      member.unsynced = {};
      this.record("sync", id);
    } else if (type === "done") {
      if (wake !== member.wake) this.record("timer", id, { wake: wake ?? null });
      member.wake = wake;
      if (!state) return;
      this.record("state", id, { state: state.role, term: state.term });
      this.record("log", id, { log: state.log, commit: state.commit });
    }
  }
}
