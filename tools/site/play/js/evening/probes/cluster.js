// A cluster of the reader's nodes in which nothing happens by itself, and every call is judged.

import { N_ } from "../../../../../drawing/language.js";
import { Requests } from "../../animation/requests.js";
import { Hosts } from "../hosts.js";
import { entryIn } from "../names.js";
import { Broken, Call } from "./call.js";
import { checkClients } from "./clients.js";
import { checkDisk } from "./disk.js";
import { checkElections } from "./elections.js";
import { checkLogs } from "./logs.js";

const ROLES = { follower: "Follower", candidate: "Candidate", leader: "Leader" };
/** A node may count short ticks instead of setting one long timer. */
const MAX_TICKS = 400;

export class JudgedCluster extends Hosts {
  requests = new Requests();
  /** The messages between nodes, in the order of sending. */
  messages = [];
  /** The latest Call. */
  latest;
  #starts = 0;

  /** `timing` is shared by all clusters of one check: see Call. */
  constructor(nodes, step, timing) {
    super(nodes);
    Object.assign(this, { step, timing });
  }

  stateOf(id) {
    return this.members.get(id).state;
  }

  async start(id, kind) {
    Object.assign(this.members.get(id), { memory: {}, state: this.#state(id, {}) });
    const body = { ...this.boot(id, kind, (this.#starts += 1)), probed: true };
    await this.#judge(await this.#run(id, "tester", body, { handler: "onStart" }));
  }

  /** Fires a node's timer until the node acts. If it never does, the first call is judged. */
  async timeout(id) {
    const isIdle = ({ before, after, leads, sent, replies, timer }) =>
      timer !== undefined &&
      ["role", "currentTerm"].every((name) => before[name] === after[name]) &&
      !(leads && sent.length + replies.length);
    const first = await this.#tick(id);
    const { length } = this.events;
    let call = first;
    for (let ticks = 1; isIdle(call) && ticks < MAX_TICKS; ticks += 1) call = await this.#tick(id);
    if (isIdle(call)) {
      this.events.length = length;
      call = first;
    }
    this.timing.countsTicks ||= call !== first;
    await this.#judge(call);
  }

  #tick(id) {
    this.now = Math.max(this.now, this.members.get(id).wake ?? 0);
    this.record("timeout", id);
    return this.#run(id, "tester", { type: "tick" }, { handler: "onTimeout" });
  }

  async deliver(message) {
    const { id, src, dest, body, answered } = message;
    message.isDelivered = true;
    if (this.step < 3 && body.type === "AppendEntriesReply") return; // it has no handler yet
    this.now += 1;
    this.record("arrive", dest, { id });
    const facts = { handler: `on${body.type}`, from: src, m: this.#fields(body), answered };
    await this.#judge(await this.#run(dest, src, body, facts));
  }

  async request(client, to, body) {
    const { id } = this.send(client, to, body);
    const request = this.requests.sent(this.events.at(-1));
    this.record("arrive", to, { id });
    const call = await this.#run(to, client, body, { handler: "onRequest", request });
    // A leader may leave the sending to its next heartbeat.
    if (this.step >= 3 && call.leads && call.peers.length && !call.sent.length) call.mayWait();
    await this.#judge(call);
  }

  async #judge(call) {
    this.latest = call;
    if (call.replies.some(({ request }) => !request))
      call.fail(
        this.step < 4 ? "answer" : "apply",
        N_("{node} called host.reply with a request whose client or number is wrong."),
      );
    if (this.step >= 2) checkElections(call);
    if (this.step >= 3) checkLogs(call);
    checkClients(call);
    if (this.step >= 5) checkDisk(call);
    if (call.isWaiting) await this.timeout(call.node);
  }

  /** Calls the reader's code, and returns the Call. */
  async #run(node, src, body, facts) {
    const { step, timing } = this;
    const member = this.members.get(node);
    const { memory, state: before } = member;
    const peers = [...this.members.keys()].filter((id) => id !== node);
    const call = new Call({
      step,
      timing,
      node,
      peers,
      memory,
      before,
      sent: [],
      replies: [],
      ...facts,
    });
    this.latest = call;
    const { sent, done } = this.carryOut(node, await this.call(node, src, body));
    if (member.node.accident) throw new Broken(member.node.accident.kind);
    call.after = member.state = this.#state(node, done);
    if (done.hasSetTimer) call.timer = done.wake - this.now;
    for (const message of sent) this.#note(call, message);
    return call;
  }

  #note(call, message) {
    const { id, dest: to, body } = message;
    const disk = this.#disk(message.disk);
    if (this.members.has(to)) {
      this.messages.push({ ...message, answered: call.m });
      call.sent.push({ to, m: this.#fields(body), disk });
      return;
    }
    const { request } = this.requests.answered({
      to,
      id,
      body: JSON.stringify(body),
      text: body.type,
    });
    call.replies.push({ request, body, disk });
    this.record("arrive", to, { id });
  }

  #state(id, { state = {}, entries = [], matchIndex = [] }) {
    const { records, unsynced = {} } = this.members.get(id);
    return {
      role: ROLES[state.role],
      currentTerm: state.term ?? 0,
      log: this.#log(entries),
      commitIndex: state.commit ?? 0,
      matchIndex,
      disk: this.#disk(records),
      hasUnsynced: Object.keys(unsynced).length > 0,
    };
  }

  #disk({ currentTerm = 0, votedFor = -1, ...entries }) {
    const log = this.#log(Object.keys(entries).map((key, at) => entries[`log[${at + 1}]`]));
    return { currentTerm, votedFor: votedFor < 0 ? undefined : `n${votedFor}`, log };
  }

  #fields(body) {
    return { ...body, entries: body.entries && this.#log(body.entries) };
  }

  #log(texts) {
    return texts.map((text) => entryIn(text, this.requests.all));
  }
}
