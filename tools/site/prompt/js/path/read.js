// Follows a linearizable read until its member may read: to the leader, through the leader's
// heartbeats, and through the wait for the applied index.
//
// A read has no ID of its own. It joins a batch, each of whose requests to Raft has a context, and
// a leader's ReadConfirmer gives it a number. A leader may try both ways for one read.

/** Raft's own heartbeats carry a counter, and a ReadConfirmer's carry a longer text. */
const RAFT_CONTEXT_BYTES = 8;

export class Read {
  /** The members that have dealt with the read as its leader. */
  leaders = new Set();
  /** {index, leader}, once the member has a read index. */
  confirmed = null;
  mayRead = false;

  #place = null; // in the member's queue of reads; 0 after the queue, until the read has a batch
  #isInBatch = false;
  #contexts = new Set();
  #asker; // the thread whose next question to a ReadConfirmer is about this read
  #asked; // the context of the request that `#asker` has received
  #checks = new Map(); // what each leader has done to confirm the read
  #confirmations = [];

  /** `step` is the step "hold". */
  constructor(story, step, row) {
    Object.assign(this, { story, member: step.member, thread: step.thread });
    this.#asker = step.thread;
    story.note(row, step);
  }

  /** A heartbeat was needed if its response arrived before the leader had its quorum. */
  needs({ row, step, to }) {
    const counted = (response) => this.#confirmations[0]?.order > response.arrival?.order;
    if (row === "answerHeartbeat") return counted(step);
    if (!row.startsWith("heartbeat")) return true;
    return this.story.notes.some(
      (note) => note.row === "answerHeartbeat" && note.who === to && counted(note.step),
    );
  }

  follow(step) {
    if (step.name === "send" && step.message.type === "MsgHeartbeatResp")
      this.#followResponse(step);
    if (this.mayRead) return;
    if (step.member === this.member) this.#followMember(step);
    if (this.confirmed) return;
    if (this.#contexts.has(step.message?.context)) this.#followRequest(step);
    else if (step.name === "arrive" && step.thread === this.#asker) this.#asker = null;
    this.#followLeader(step);
  }

  #followMember(step) {
    const { name, thread } = step;
    if (name === "queueRead" && thread === this.thread) {
      this.#place = step.members[this.member].queuedReads + 1;
      if (this.#asker === thread) this.#asker = null;
    } else if (name === "addRead" && this.#place > 0) this.#place -= 1;
    else if (name === "batchReads") {
      this.#isInBatch = this.#place === 0;
      if (this.#isInBatch) this.#place = null;
    } else if (name === "requestIndex" && this.#isInBatch) this.#contexts.add(step.context);
    else if (name === "gotIndex" && this.#contexts.has(step.context)) {
      const isAnswer = ({ context }) => context === step.context;
      this.#gotIndex(step, this.#confirmations.find(isAnswer)?.member);
    } else if (name === "applied" && step.index >= this.confirmed?.index) this.#allow(step);
  }

  #gotIndex(step, leader) {
    if (this.confirmed) return;
    const { index } = step;
    this.confirmed = { index, leader };
    if (step.members[this.member].applied >= index) this.#allow(step);
    else this.story.note("awaitApply", step, { index });
  }

  #allow(step) {
    this.mayRead = true;
    this.story.note("mayRead", step, { index: this.confirmed.index });
  }

  /** Follows a step whose message has one of this read's contexts. */
  #followRequest(step) {
    const { name, member, message, index } = step;
    const { story } = this;
    if (name === "send" && message.type === "MsgReadIndex") story.noteMessage("askLeader", step);
    else if (name === "send") {
      const isAside = this.#confirmations.at(-1)?.name === "confirmAside";
      story.noteMessage(isAside ? "sendIndexAside" : "sendIndex", step, { index: message.index });
    } else if (name === "arrive") {
      if (message.type === "MsgReadIndex")
        [this.#asker, this.#asked] = [step.thread, message.context];
    } else if (name === "confirm") {
      this.#confirm(step, message.context);
    } else {
      if (name === "noteIndex" || name === "postponeRead") this.leaders.add(member);
      if (name === "noteIndex") this.#checkOf(member).isInRaft = true;
      story.note(name, step, { index });
    }
  }

  #checkOf(leader) {
    if (!this.#checks.has(leader))
      this.#checks.set(leader, { numbers: new Map(), sent: new Set() });
    return this.#checks.get(leader);
  }

  #confirm(step, context) {
    this.#confirmations.push({ ...step, context });
    this.#checkOf(step.member).isInRaft = false;
    this.story.note(step.name, step);
  }

  #followLeader(step) {
    const { name, member, thread, message } = step;
    if (name === "noteIndexAside" && thread === this.#asker) {
      this.#asker = null;
      this.leaders.add(member);
      const check = this.#checkOf(member);
      check.numbers.set(step.number, thread === this.thread ? null : this.#asked);
      check.context = step.context;
      this.story.note(name, step, { index: step.index });
    }
    const check = this.#checks.get(member);
    if (!check) return;
    if (name === "confirmAside" && check.numbers.has(step.number)) {
      const context = check.numbers.get(step.number);
      this.#confirm(step, context);
      if (context === null) this.#gotIndex(step, member);
    } else if (name === "send" && message.type === "MsgHeartbeat") {
      const isAside = message.context === check.context;
      if (!isAside && !(check.isInRaft && message.context.length <= RAFT_CONTEXT_BYTES)) return;
      check.sent.add(message.context);
      this.story.noteMessage(isAside ? "heartbeatAside" : "heartbeat", step);
    } else if (name === "exit" || name === "follower") this.#checks.delete(member);
  }

  #followResponse(step) {
    const { to, context } = step.message;
    if (this.#checks.get(to)?.sent.has(context)) this.story.noteMessage("answerHeartbeat", step);
  }
}
