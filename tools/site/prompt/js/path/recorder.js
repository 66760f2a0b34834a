// Takes the steps that the probes record, and hands them to the stories of the latest requests and
// events. It keeps a bounded number of steps and stories, and uses no DOM.
import { _ } from "../../../../drawing/language.js";
import { shortened } from "../cluster.js";
import { Election, Expiry, Watch } from "./events.js";
import { Request, Untraced } from "./request.js";

export const MAX_STORIES = 12; // the requests of two clients with one lock, and one more
export const MAX_STEPS = 2000;

const TRACED = /^\/(kv\/\w+|lease\/(grant|revoke)|cluster\/member\/(add|remove|update|promote))$/;
const ROLES = ["follower", "preCandidate", "candidate", "leader"];

/** If a command makes several requests, as a lock does, each label has a number and a kind. */
function labelOf({ command, shownFlags }, path, number) {
  const line = [command, shownFlags]
    .map((words) => shortened(words.join(" ")))
    .join(" ")
    .trim();
  if (number === 1 && !["lock", "elect"].includes(command[0])) return line;
  const name = path.split("/").at(-1);
  const kind = { range: "get", deleterange: "del", grant: "lease grant" }[name] ?? name;
  return _("{line} (request {number}: {kind})", { line, number, kind });
}

export class Recorder {
  /** The latest stories, oldest first. */
  stories = [];
  /** The latest steps, in which the story of an event finds its beginning. */
  steps = [];
  /** Each member's state by name. A change replaces the object, so a step can keep it. */
  members = {};
  /** The step "commit" with the highest term so far. */
  committed = { term: 0 };
  /** Whether events get stories. The elections during the cluster's start get none. */
  isStarted = false;
  /** A story that must stay, because the reader has opened its chart. */
  pinned = null;
  /** The first story of each open watch, by its call. */
  watches = new Map();

  #names = new Map(); // by member ID
  #requests = new WeakMap(); // by process: how many of its requests have had a story
  #count = 0;

  constructor(maxStories = MAX_STORIES) {
    this.maxStories = maxStories;
  }

  /** Returns the story of a call that a command is about to make, if the call gets one. */
  begin(process, path, context) {
    const { command, cluster } = process;
    if (!command) return undefined;
    const Kind = path === "/watch" ? Watch : TRACED.test(path) ? Request : Untraced;
    const earlier = this.stories.findLast((story) => story.process === process);
    let number = this.#requests.get(process) ?? 0;
    if (number && Kind === Untraced) return undefined;
    // A retry takes the place of an attempt that has left no trace, and so does a login's request.
    if (earlier instanceof Untraced || (earlier?.path === path && earlier.isRepeatable))
      this.stories.splice(this.stories.indexOf(earlier), 1);
    else this.#requests.set(process, ++number);
    const label = labelOf(process, path, number);
    const story = this.add(new Kind(this, { process, path, label }));
    context
      .wait(new Promise(() => {}))
      .catch((reason) => story.leave(this.#stamped({ at: cluster.now }), reason));
    return story;
  }

  /** Adds a story. One of the older half goes, if possible one whose outcome is final. */
  add(story) {
    if (this.stories.length >= this.maxStories) {
      const others = this.stories.filter((each) => each !== this.pinned);
      const old = others.slice(0, MAX_STORIES / 2).find((each) => !each.isOpen) ?? others[0];
      this.stories.splice(this.stories.indexOf(old), 1);
    }
    this.stories.push(story);
    return story;
  }

  /** Takes an event of the module, or a cut or a heal. */
  take(event) {
    if (event.is === "line" || event.is === "look") return;
    const step = this.#stamped({ name: event.is, ...event });
    this.#nameMembers(step);
    this.#updateMember(step);
    if (step.name === "commit" && step.term > this.committed.term) this.committed = step;
    if (step.name === "append") step.committed = this.committed;
    if (step.name === "arrive") this.#findDeparture(step);
    if (this.steps.push(step) > 2 * MAX_STEPS) this.steps.splice(0, MAX_STEPS);
    for (const story of [...this.stories]) story.take(step);
    this.#addEvents(step);
  }

  #addEvents(step) {
    const { name, call, member } = step;
    if (name === "leader" && this.isStarted) this.add(new Election(this, step));
    if (name === "expire") Expiry.allIn(this, step).forEach((story) => this.add(story));
    if (name === "message") this.watches.get(call)?.continueWith(step);
    if (name === "released" || name === "refused") this.watches.delete(call);
    if (name !== "exit") return;
    for (const [key, { addressee }] of this.watches)
      if (addressee === member) this.watches.delete(key);
  }

  /** Gives a step its place in the order of all steps, and the members' states before it. */
  #stamped(step) {
    return Object.assign(step, { order: ++this.#count, members: this.members });
  }

  /** Replaces member IDs with names. A member that has never run has none. */
  #nameMembers(step) {
    if (step.self) this.#names.set(step.self, step.member);
    const nameOf = (id) => (id ? (this.#names.get(id) ?? "?") : "");
    if ("lead" in step) step.lead = nameOf(step.lead);
    for (const key of ["voters", "learners", "copies", "votes"])
      step[key] &&= step[key].map(nameOf).sort();
    if (step.message)
      for (const key of ["from", "to"]) step.message[key] = nameOf(step.message[key]);
  }

  #updateMember(step) {
    const { name, member, term, lead } = step;
    const state = this.members[member] ?? { role: "down", applied: 0, queuedReads: 0 };
    const { queuedReads } = state;
    const update = (change) =>
      (this.members = { ...this.members, [member]: { ...state, ...change } });
    if (ROLES.includes(name)) update({ role: name, term, lead: name === "leader" ? member : lead });
    else if (name === "follow") update({ lead });
    else if (name === "exit") update({ role: "down", lead: "", applied: 0, queuedReads: 0 });
    else if (name === "queueRead") update({ queuedReads: queuedReads + 1 });
    else if (name === "addRead") update({ queuedReads: queuedReads - 1 });
    else if (name === "applied") update({ applied: step.index });
    else if (name === "applyChange") update({ isLearner: step.learners.includes(member) });
    else if (name === "cut" || name === "heal") update({ isCut: name === "cut" });
  }

  /** Of equal messages, the latest counts as the one that has arrived. */
  #findDeparture(arrival) {
    const text = JSON.stringify(arrival.message);
    const { type, to } = arrival.message;
    arrival.departure = this.steps.findLast(
      ({ name, message, arrival: known }) =>
        name === "send" &&
        !known &&
        message.type === type &&
        message.to === to &&
        JSON.stringify(message) === text,
    );
    if (arrival.departure) arrival.departure.arrival = arrival;
  }
}
