// The story of a client's call: from its arrival, through a read or a proposal, to its response.
import { _ } from "../../../../drawing/language.js";
import { Proposal } from "./entry.js";
import { Read } from "./read.js";
import { sentenceOfRequest } from "./sentences.js";
import { Story } from "./story.js";

const RECEIVING = { "/kv/put": "receivePut", "/kv/range": "receiveRead", "/watch": "receiveWatch" };

/** A call that has no path, such as that of `endpoint status`. */
export class Untraced extends Story {
  isTraced = false;

  get sentence() {
    return _("The page records no path for this command.");
  }
}

/** The story of any call that has a path. */
export class Call extends Story {
  /** The member that has received the call, or "". */
  member = "";
  /** The step that ended the client's wait: "message", "end", "exit" or "leave". */
  end = null;

  opened(call, member, request) {
    Object.assign(this, { call, addressee: member, request });
    if (this.notes.length === 0) this.members = this.recorder.members;
  }

  leave(step, reason) {
    if (this.end) return;
    this.end = Object.assign(step, { name: "leave" });
    const row = reason.message === "context deadline exceeded" ? "timeOut" : "leave";
    this.note(this.path === "/watch" ? "leaveWatch" : row, step, {}, { who: "" });
  }

  close(row, step, values) {
    this.end = step;
    this.note(row, step, values, { who: this.member });
  }

  follow(step) {
    const { name, member } = step;
    if (name === "exit" && member === this.addressee) {
      this.end ??= step;
      this.version += 1;
    }
    if (!this.call || step.call !== this.call) return;
    if (name === "receive") {
      this.member = member;
      this.note(RECEIVING[this.path] ?? name, step);
    } else if (name === "refused") this.end ??= step;
    else if (this.end) return;
    else if (name === "message") this.respond(step, JSON.parse(step.text));
    else if (name === "end") this.fail(step);
  }

  fail(step) {
    const row = step.text.endsWith("previous leader failure") ? "failLost" : "fail";
    this.close(row, step, { error: step.text });
  }
}

export class Request extends Call {
  read = null;
  proposal = null;
  response = null;
  /** Whether the member has begun to read its store. */
  hasRead = false;
  /** Whether the member has finished with the call, and can therefore no longer propose it. */
  isReleased = false;

  #thread = null; // while it serves this call

  get isChange() {
    return this.path.startsWith("/cluster/");
  }

  get isRepeatable() {
    return !this.response && !this.proposal?.wasTaken;
  }

  get isOpen() {
    const { proposal, end } = this;
    if (!end || !proposal) return !end;
    if (proposal.entry) return !proposal.entry.isSettled;
    return proposal.wasTaken ? proposal.state !== "dropped" : !this.isReleased;
  }

  get sentence() {
    return sentenceOfRequest(this);
  }

  /** Whether the client got the result of applying the entry, which may be an error. */
  get hasResult() {
    const error = this.proposal?.entry?.applied?.error;
    return Boolean(this.response || (error && this.end?.text?.endsWith(error)));
  }

  needs(note) {
    if (!this.hasResult) return true;
    if (note.step.order > this.end.order) return false;
    const { read, proposal, member } = this;
    return (read?.needs(note) ?? true) && (proposal?.entry?.needs(note, member) ?? true);
  }

  follow(step) {
    super.follow(step);
    const { name, member, thread } = step;
    const isOwn = this.call && (step.call === this.call || step.calls?.includes(this.call));
    if (name === "serve" || name === "serveReads") {
      if (isOwn) this.#thread = thread;
      else if (thread === this.#thread) this.#thread = null;
    }
    if (isOwn && name === "read") this.hasRead = true;
    if (isOwn && name === "admit") this.proposal = new Proposal(this, step.entries[0].id);
    if ((isOwn && name === "released") || (name === "exit" && member === this.member))
      this.#release(step);
    if (!this.end || this.response) this.read?.follow(step);
    if (thread === this.#thread) this.#followThread(step);
    this.proposal?.follow(step);
  }

  #followThread(step) {
    if (step.name === "hold" && !this.end)
      this.read ??= new Read(this, step, this.isChange ? "holdChange" : "hold");
    if (step.name === "offer" && this.isChange && step.entries[0].isChange)
      this.proposal ??= new Proposal(this, step.entries[0].id, "offerChange");
  }

  #release(step) {
    if (this.isReleased) return;
    [this.isReleased, this.#thread] = [true, null];
    this.version += 1;
    const { proposal, member } = this;
    if (step.name === "released" && proposal?.state === "offered" && !proposal.wasTaken)
      this.note("withdraw", step, {}, { who: member });
  }

  respond(step, response) {
    this.response = response;
    if (this.hasRead) {
      const row = this.path === "/kv/txn" ? "readTxn" : "read";
      this.note(row, step, { revision: response.header.revision }, { who: this.member });
    }
    this.close(this.proposal && !this.isChange ? "wake" : "respond", step);
  }
}
