// What all stories share. A story picks the steps that concern one request or event, and keeps a
// note of each. A note names a row of path.toml, and has the values for that row's sentence.

export const MAX_NOTES = 400;

/** A message that takes longer has been held back. */
export const MAX_DELAY_MS = 50;

/** The steps that undo each other. */
const SWITCHES = { cut: "cable", heal: "cable", exit: "power", load: "power" };

export class Story {
  /** In the order of their steps, unless the story has looked back. */
  notes = [];
  /** Grows with each step that may have changed the chart or the sentence. */
  version = 0;
  isTraced = true;

  #sent = new Map(); // the note of each message, by the step that sent the message
  #unnoted = new Map(); // the faults and repairs after the outcome; only a later note needs them

  constructor(recorder, details) {
    Object.assign(this, { recorder, members: recorder.members }, details);
  }

  /** The label, after the number that the shell has printed for a client in the background. */
  get title() {
    const number = this.process?.scope.job.number;
    return number ? `[${number}] ${this.label}` : this.label;
  }

  /** Whether the outcome may still change. Until then, faults and new roles are part of it. */
  get isOpen() {
    return false;
  }

  /** Returns the sentence, in the reader's language. */
  get sentence() {
    return "";
  }

  /** Returns false if the response would have been the same without the note's step. */
  needs() {
    return true;
  }

  /** Is called with the ID, the member and the request of the story's call. */
  opened() {}

  /** Is called when the client stops waiting, whether or not it has a response. */
  leave() {}

  /** Takes every step of every member. */
  take(step) {
    if (this.isOpen) this.#noteCircumstance(step);
    else if (SWITCHES[step.name]) {
      const key = `${step.member} ${SWITCHES[step.name]}`;
      if (!this.#unnoted.delete(key)) this.#unnoted.set(key, step);
    }
    const sent = step.departure && this.#sent.get(step.departure);
    if (sent) this.version += 1;
    if (sent && step.at - step.departure.at > MAX_DELAY_MS) {
      const { member: who, message } = step.departure;
      const isStale = message.term > 0 && message.term < step.members[step.member].term;
      this.note(
        isStale ? "arriveStale" : "arrive",
        step,
        { type: message.type },
        { who, to: step.member },
      );
    }
    this.follow(step);
  }

  follow() {}

  note(row, step, values = {}, more = {}) {
    const faults = [...this.#unnoted.values()];
    this.#unnoted.clear();
    for (const fault of faults) this.#noteCircumstance(fault);
    this.version += 1;
    const note = { row, step, values, who: step.member, ...more };
    if (this.notes.length < MAX_NOTES) this.notes.push(note);
    return note;
  }

  /** Notes a step "send". */
  noteMessage(row, step, values) {
    const { to } = step.message;
    if (to === "?" || this.notes.length >= MAX_NOTES) return;
    this.#sent.set(step, this.note(row, step, values, { to, isMessage: true }));
  }

  /** Notes a fault, or a change of a member's role or leader. */
  #noteCircumstance(step) {
    const { name, member, term, lead } = step;
    const before = step.members[member] ?? {};
    const note = (row, values, role) =>
      this.note(row, step, values, { role, isCircumstance: true });
    const isSteppingDown = this.notes.at(-1)?.row === "stepDown";
    if (name === "cut" || name === "heal") note(name);
    else if (name === "exit") note(name, {}, "down");
    else if (name === "load" || name === "stepDown") note(name, {}, "follower");
    else if (name === "leader") note(name, { term, votes: step.votes }, name);
    else if (name === "candidate") note(name, { term }, name);
    else if (name === "preCandidate" && before.role !== name) note(name, {}, "pre-candidate");
    else if (name === "follow" || (name === "follower" && lead))
      note(name === "follow" ? name : "giveWay", { term, leader: lead }, "follower");
    else if (name === "follower" && before.role === "leader" && !isSteppingDown)
      note(name, { term }, name);
  }
}
