// Follows a proposal to the leader, and its entry to every log, disk and store.

const isSend = (step, type) => step.name === "send" && step.message.type === type;

/** One entry, from the step in which a leader appends it. */
export class Entry {
  /** The members that have the entry in memory, and those that have it on disk. */
  logs = new Set();
  disks = new Set();
  /** The members that have begun a write that adds or removes the entry, and not finished it. */
  writing = new Set();
  /** The step "quorum" that committed the entry. */
  quorum = null;
  /** The first step that applied the entry. */
  applied = null;
  /** Whether the entry can never be committed. */
  isLost;
  wasOverwritten = false;

  #reached = new Set(); // the members at which a message with the entry has arrived
  #acknowledgements = [];
  #informed = new Set(); // the members that know that the entry is committed
  #appliers = new Set();
  #revisions = new Map(); // of each member, before the entry that it is applying

  constructor(story, step, { index, term }, row = "append") {
    Object.assign(this, { story, index, term, voters: step.voters });
    this.values = { index, entry: `${index}/t${term}` };
    this.#note(row, step, { quorum: this.quorumSize, voters: this.voters.length });
    // A leader that is cut off may append an entry after it has been replaced.
    this.isLost = step.committed.term > term;
    if (this.isLost) this.#note("supersede", step, {}, { who: step.committed.member });
  }

  get quorumSize() {
    return Math.floor(this.voters.length / 2) + 1;
  }

  get isSettled() {
    return Boolean(this.quorum) || this.isLost;
  }

  /** Returns whether the step of this note was needed before `member` could apply the entry. */
  needs({ row, who, to }, member) {
    const isCounted = (name) => this.quorum?.copies.includes(name);
    if (row === "sendEntry") return isCounted(to) || to === member;
    if (row === "write") return isCounted(who) || who === member;
    if (row === "acknowledge") return isCounted(who);
    if (row === "commit") return to === member;
    return !row.startsWith("apply") || who === member;
  }

  follow(step) {
    this.#followCopies(step);
    if (step.message) this.#followMessage(step);
    else if (step.name === "quorum") this.#followQuorum(step);
    else if (step.name === "commit") this.#followCommit(step);
    else if (step.name === "beginApply") this.#revisions.set(step.member, step.revision);
    else if (step.name === "apply" || step.name === "applyChange") this.#followApply(step);
  }

  #note(row, step, values, more) {
    this.story.note(row, step, { ...this.values, ...values }, more);
  }

  #isIn(entries) {
    return entries.some(({ index, term }) => index === this.index && term === this.term);
  }

  /** Appending entries, in memory or on disk, first removes all from their first index on. */
  #followCopies(step) {
    const { name, member, entries } = step;
    const set = (members, has) => (has ? members.add(member) : members.delete(member));
    if (name === "exit") this.logs.delete(member);
    if (name === "erase") this.disks.delete(member);
    if (name === "restore") {
      if (step.index >= this.index && this.quorum) this.#note(name, step, { index: step.index });
      this.logs.delete(member);
    }
    if (!["store", "beginWrite", "write", "load"].includes(name)) return;
    if (name !== "load" && entries[0].index > this.index) return;
    const has = this.#isIn(entries);
    this.story.version += 1;
    if (name === "store" && !has && this.logs.has(member)) {
      this.wasOverwritten = true;
      this.#note(name, step);
    }
    if (name === "write" && has) this.#note(name, step);
    if (name !== "store")
      set(this.writing, name === "beginWrite" && has !== this.disks.has(member));
    if (name === "store" || name === "load") set(this.logs, has);
    if (name === "write" || name === "load") set(this.disks, has);
  }

  #followMessage(step) {
    const { name, member, message } = step;
    const send = (row) => this.story.noteMessage(row, step, this.values);
    if (message.type === "MsgApp" && this.#isIn(message.entries)) {
      if (name === "send") send("sendEntry");
      else this.#reached.add(member);
    }
    if (!isSend(step, "MsgAppResp")) return;
    if (message.isRejection) {
      if (this.#reached.delete(member) && !this.logs.has(member)) send("rejectEntry");
    } else if (
      message.index >= this.index &&
      this.logs.has(member) &&
      !this.#informed.has(member)
    ) {
      const isRepeated = this.#acknowledgements.some(
        (each) => each.member === member && each.arrival && each.message.term === message.term,
      );
      if (isRepeated) return;
      this.#acknowledgements = [...this.#acknowledgements.filter((each) => each.arrival), step];
      send("acknowledge");
    }
  }

  #followQuorum(step) {
    const { member, index, term, copies, voters } = step;
    if (this.quorum || index < this.index || !this.logs.has(member)) return;
    this.quorum = step;
    if (term !== this.term) this.#note("quorumOfLaterEntry", step, { later: index });
    else this.#note("quorum", step, { copies, count: copies.length, voters: voters.length });
  }

  /** Terms never decrease along a log, so a committed entry of a later term also excludes ours. */
  #followCommit(step) {
    const { member, index, term } = step;
    if (!this.isSettled && (index >= this.index || term > this.term)) {
      this.isLost = true;
      this.#note("supersede", step);
    }
    if (!this.quorum || index < this.index || this.#informed.has(member)) return;
    const lead = step.members[member]?.lead;
    if (lead && lead !== member) this.#note("commit", step, {}, { who: lead, to: member });
    this.#informed.add(member);
  }

  #followApply(step) {
    if (!this.#isIn(step.entries) || this.#appliers.has(step.member)) return;
    this.#appliers.add(step.member);
    this.applied ??= { ...step, changesKeys: step.revision > this.#revisions.get(step.member) };
    this.#note(step.name, step, { revision: step.revision });
  }
}

/** A proposal, which `id` identifies. A member proposes a membership change again and again. */
export class Proposal {
  /** "new", "offered", "taken", "dropped", or "forwarded" after a follower has sent it on. */
  state = "new";
  /** The step that has led to the state. */
  last = null;
  /** Whether any event loop has taken the proposal. */
  wasTaken = false;
  entries = [];

  #taker = null; // the thread whose next verdict is about this proposal

  constructor(story, id, offerRow = "offer") {
    Object.assign(this, { story, id, offerRow });
  }

  /** The entry that decides the outcome, if the proposal has reached a log. */
  get entry() {
    return this.entries.find(({ quorum }) => quorum) ?? this.entries.at(-1);
  }

  follow(step) {
    const { name, member, thread } = step;
    const own = (step.entries ?? step.message?.entries)?.find(({ id }) => id === this.id);
    if (own && name === "append") this.entries.push(new Entry(this.story, step, own));
    for (const entry of this.entries) entry.follow(step);
    if (own && name === "offer") this.#followOffer(step);
    else if (own && name === "claim") {
      [this.wasTaken, this.#taker] = [true, thread];
      this.story.note("take", this.#enter("taken", step));
    } else if (name === "verdict" && thread === this.#taker) {
      this.#taker = null;
      if (step.error) this.story.note("drop", this.#enter("dropped", step));
      else if (step.isAwaited && this.offerRow === "offer") this.story.note(name, step);
    } else if (own && isSend(step, "MsgProp")) {
      this.story.noteMessage("forward", this.#enter("forwarded", step));
    } else if (name === "exit" && member === this.last?.member) this.story.version += 1;
  }

  #enter(state, step) {
    this.state = state;
    return (this.last = step);
  }

  /** A member without a leader renews its offer several times a second, which is one wait. */
  #followOffer(step) {
    if (this.state === "offered" && this.last.member === step.member) return;
    const isFirst = this.state === "new";
    this.#enter("offered", step);
    if (!step.members[step.member].lead) this.story.note("offerWithoutLeader", step);
    else if (isFirst) this.story.note(this.offerRow, step);
  }
}
