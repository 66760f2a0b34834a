// The commands of scenarios.js. A command whose message does not exist does nothing, so a scenario
// also runs on a design that sends other messages than the book's.

import { N_, _ } from "../../../../../drawing/language.js";
import { startsWith } from "./call.js";

const MAX_ELECTIONS = 3;
const MAX_ROUND_TRIPS = 16;
/** The heartbeats that a follower may need to catch up, besides two for each entry. */
const SPARE_HEARTBEATS = 3;

export class Commands {
  #cluster;
  #held;
  #clients = 0;
  #previous; // the current client's latest request

  constructor(cluster) {
    this.#cluster = cluster;
  }

  timeout(node) {
    return this.#cluster.timeout(node);
  }

  restart(node) {
    this.#cluster.record("crash", node);
    return this.#cluster.start(node, "restart");
  }

  /** Delivers the newest message of a link, unless it has arrived. Returns whether it did so. */
  async deliver(from, to) {
    const message = this.#newest(from, to);
    if (!message || message.isDelivered) return false;
    await this.#cluster.deliver(message);
    return true;
  }

  /** Remembers the newest message of a link, which each `release` then delivers. */
  hold(from, to) {
    this.#held = this.#newest(from, to);
  }

  async release() {
    if (this.#held) await this.#cluster.deliver(this.#held);
  }

  /** Delivers the newest AppendEntries without its entries. */
  async shorten(from, to) {
    const { body } = this.#newest(from, to) ?? {};
    if (!body?.entries) return;
    const text = _(
      "The check sends this message without its entries, as a leader with a size limit may.",
    );
    this.#cluster.record("note", from, { text });
    await this.#cluster.deliver(this.#cluster.send(from, to, { ...body, entries: [] }));
  }

  /** Delivers a node's newest message to each peer, and that peer's reply. */
  async ask(node, ...peers) {
    for (const peer of peers) if (await this.deliver(node, peer)) await this.deliver(peer, node);
  }

  /** Lets a node campaign among these voters until it leads. */
  async elect(node, ...voters) {
    if (this.#cluster.step === 1) return;
    for (let count = 0; count < MAX_ELECTIONS && !this.#leads(node); count += 1) {
      await this.timeout(node);
      await this.ask(node, ...voters);
    }
  }

  /** Lets a leader exchange messages with each peer until that peer has the leader's log. */
  async copy(leader, ...peers) {
    for (const peer of peers) {
      for (let beats = 0; this.#leads(leader); beats += 1) {
        await this.#exchange(leader, peer);
        const [wanted, found] = [leader, peer].map((id) => this.#cluster.stateOf(id).log);
        if (startsWith(found, wanted) || !this.#leads(leader)) break;
        if (beats === SPARE_HEARTBEATS + 2 * wanted.length)
          this.#cluster.latest.fail(
            "entries",
            N_(
              "After {beats} heartbeats, {peer} has the log {found}, but its leader has {wanted}.",
            ),
            { beats, peer, found, wanted },
          );
        await this.timeout(leader);
      }
    }
  }

  read(node, key) {
    return this.#request(node, { type: "read", key });
  }

  write(node, key, value) {
    return this.#request(node, { type: "write", key, value });
  }

  cas(node, key, from, to) {
    return this.#request(node, { type: "cas", key, from, to });
  }

  /** The next request comes from a new client. So does any request that follows an open one. */
  newClient() {
    this.#previous = undefined;
  }

  retry(node, letter) {
    const { client, fields } = this.#cluster.requests.all.find((one) => one.letter === letter);
    return this.#cluster.request(client, node, fields);
  }

  async #request(node, fields) {
    const goesOn = this.#previous?.replies.some(({ isResult }) => isResult);
    if (goesOn) this.#previous.isSuperseded = true;
    else this.#clients += 1;
    const number = goesOn ? this.#previous.fields.msg_id + 1 : 1;
    await this.#cluster.request(`c${this.#clients}`, node, { ...fields, msg_id: number });
    this.#previous = this.#cluster.requests.all.at(-1);
  }

  async #exchange(leader, peer) {
    for (let trips = 0; await this.deliver(leader, peer); trips += 1) {
      await this.deliver(peer, leader);
      if (trips === MAX_ROUND_TRIPS)
        this.#cluster.latest.fail(
          "quiet",
          N_("{leader} and {peer} keep answering each other without a pause."),
          { leader, peer },
        );
    }
  }

  #leads(node) {
    return this.#cluster.stateOf(node).role === "Leader";
  }

  #newest(from, to) {
    return this.#cluster.messages.findLast(({ src, dest }) => src === from && dest === to);
  }
}
