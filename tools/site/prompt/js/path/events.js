// The stories of what happens without a request: an election, a lease's expiry and a watch's event.
// An election or an event is recognized at its end, so its story looks back at the latest steps.
import { _ } from "../../../../drawing/language.js";
import { Entry, Proposal } from "./entry.js";
import { Call } from "./request.js";
import { sentenceOfElection, sentenceOfExpiry, sentenceOfWatch } from "./sentences.js";
import { Story } from "./story.js";

const MAX_CAUSE_MS = 5000; // an earlier fault is not shown as part of an election

const VOTING = {
  MsgTimeoutNow: "handOver",
  MsgPreVote: "askPreVote",
  MsgPreVoteResp: "grantPreVote",
  MsgVote: "askVote",
  MsgVoteResp: "grantVote",
};

/** From the last fault or hand-over to the commit of the winner's empty entry. */
export class Election extends Story {
  entry = null;

  /** `won` is the step "leader". */
  constructor(recorder, won) {
    super(recorder, { won, label: _("Election") });
    const recent = recorder.steps.filter(({ at }) => won.at - at < MAX_CAUSE_MS);
    const began = recent.findLastIndex(
      ({ name, member, message }) =>
        (name === "preCandidate" && member === won.member) ||
        (name === "send" && message.type === "MsgTimeoutNow" && message.to === won.member),
    );
    const faults = ["exit", "cut", "heal", "load", "stepDown"];
    const fault = recent.slice(0, began + 1).findLast(({ name }) => faults.includes(name));
    const steps = [fault ?? [], recent.slice(Math.max(began, 0))].flat();
    this.members = steps[0].members;
    for (const step of steps) this.take(step);
  }

  get isOpen() {
    const { member, term } = this.won;
    const now = this.recorder.members[member];
    return !this.entry?.isSettled && now.role === "leader" && now.term === term;
  }

  get sentence() {
    return sentenceOfElection(this.won);
  }

  needs({ row, who, step }) {
    if (row === "grantVote") return this.won.votes.includes(who);
    return !(step.order > this.entry?.quorum?.order);
  }

  follow(step) {
    const { name, member, message } = step;
    const { won } = this;
    if (name === "append" && member === won.member && step.entries[0].term === won.term)
      this.entry ??= new Entry(this, step, step.entries[0], "appendEmpty");
    if (this.isOpen) this.entry?.follow(step);
    if (name !== "send" || !VOTING[message.type] || !this.isOpen) return;
    const isRequest = message.type.endsWith("Vote");
    if ((isRequest ? member : message.to) !== won.member) return;
    this.noteMessage(message.isRejection ? "rejectVote" : VOTING[message.type], step);
  }
}

export class Expiry extends Story {
  /** Returns a story for each lease that the step "expire" revokes. */
  static allIn(recorder, step) {
    return step.words.split("\n").flatMap((words, at) => {
      const [, lease] = /^lease revoke (\w+)$/.exec(words) ?? [];
      return lease ? new Expiry(recorder, step, lease.padStart(16, "0"), step.entries[at].id) : [];
    });
  }

  constructor(recorder, step, lease, id) {
    super(recorder, { member: step.member, lease, label: _("Lease {lease}", { lease }) });
    this.proposal = new Proposal(this, id, "offerExpiry");
    this.note("expire", step);
  }

  get isOpen() {
    return this.proposal.state !== "dropped" && !this.proposal.entry?.isSettled;
  }

  get sentence() {
    return sentenceOfExpiry(this);
  }

  /** A later attempt may have the same bytes, and has a story of its own. */
  follow(step) {
    const { proposal } = this;
    if (proposal.state !== "dropped") (proposal.entry ?? proposal).follow(step);
  }
}

/** A watch up to its first event. Each later response with events gets a story of its own. */
export class Watch extends Call {
  /** The store's revision when the member created the watcher. */
  createdAt = null;
  /** The revision of the last event in the response. */
  revision = null;
  /** The proposal of the entry that made that revision, if the latest steps include it. */
  proposal = null;
  wasCanceled = false;
  /** The revision of the compaction for which the member canceled the watch, or 0. */
  compacted = 0;

  get isOpen() {
    return !this.end;
  }

  get isRepeatable() {
    return !this.revision;
  }

  /** Whether the client watches the key that is ahead of its own in the queue of a lock. */
  get isInQueue() {
    const [command, ...args] = this.process.command;
    return command === "lock" || (command === "elect" && args.length === 2);
  }

  get sentence() {
    return sentenceOfWatch(this);
  }

  needs(note) {
    return this.proposal?.entry?.needs(note, this.member) ?? true;
  }

  opened(call, member, request) {
    super.opened(call, member, request);
    this.recorder.watches.set(call, this);
  }

  /** Adds the story of a later response, if the response has events. */
  continueWith(step) {
    const response = JSON.parse(step.text);
    // This story may have left the list, and then has taken no step since.
    if (response.created) this.createdAt ??= Number(response.header.revision);
    if (step === this.end || !response.events) return;
    const { recorder, process, path, label, call, addressee: member, createdAt } = this;
    const next = new Watch(recorder, { process, path, label });
    recorder.add(Object.assign(next, { call, member, createdAt })).respond(step, response);
    // The chart would otherwise begin with another client's write, and not say why.
    const [{ step: first }] = next.notes.toSorted((a, b) => a.step.order - b.step.order);
    next.note("keepWatch", { ...first, order: first.order - 0.5 }, {}, { who: member });
  }

  respond(step, { header, created, canceled, events, compact_revision: compacted = 0 }) {
    if (created) this.createdAt ??= Number(header.revision);
    if (canceled) {
      this.wasCanceled = true;
      this.compacted = Number(compacted);
      this.close("cancelWatch", step);
    } else if (created) this.note("watch", step, {}, { who: this.member });
    if (!events) return;
    this.revision = Number(events.at(-1).kv.mod_revision);
    this.end = step;
    if (this.revision > this.createdAt) this.#lookBack();
    this.close("sendEvent", step, { revision: this.revision });
  }

  #lookBack() {
    const steps = this.recorder.steps.filter(({ member }) => member === this.member);
    const applied = steps.find(
      ({ name, revision }, at) =>
        name === "apply" &&
        revision === this.revision &&
        steps.findLast((each, i) => i < at && each.name === "beginApply")?.revision < revision,
    );
    if (!applied) return;
    this.proposal = new Proposal(this, applied.entries[0].id, "offerOther");
    const earlier = this.notes.length;
    for (const step of this.recorder.steps) this.proposal.follow(step);
    if (!earlier) this.members = this.notes[0]?.step.members ?? this.members;
  }
}
