// A run: the directives that were played, what happened, and how things stood after each event.
//
// A position is a number of events: 0 is where the picture begins. What the picture does not show
// has no position of its own: it stands with the event before, or, if it opened a directive, with
// that directive's first event.
//
// While time passes by itself, clocks tick and heartbeats come and go all the time. The picture
// shows none of that (quiet.js), so it grows when something happens.

import { _, listed } from "../../../drawing/language.js";
import { partitionIn } from "../../../drawing/texts.js";
import { after, afterDirective, start, timeout } from "./moment.js";
import { sentence } from "../../../drawing/words.js";
import { Quiet } from "./quiet.js";

const ORDER = /^\s*#+\s*picture:/;
const END = /^\s*#+\s*picture:\s*end\s*$/;
const ordersOf = (source) =>
  source
    .split("\n")
    .filter((line) => ORDER.test(line))
    .map((line) => `${line}\n`)
    .join("");
const withoutEnd = (source) =>
  source
    .split("\n")
    .filter((line) => !END.test(line))
    .join("\n");

/** Directives as a scenario file that expects nothing. */
export const asFile = (sources) => sources.map((source) => `${source}----\n\n`).join("");

export class Run {
  /** `core` is an instance of the node, of which this run has the use alone. */
  constructor(core) {
    this.core = core;
    core.begin();
    core.run = this;
    this.quiet = new Quiet();
    // {source, cmd, said, from, to}: `to` is the number of events when it was over
    this.directives = [];
    this.moments = [start()]; // moments[p]: how things stand at position p
    this.events = [];
    this.lanes = new Map(); // id -> state when the picture began
    this.messages = new Map(); // number -> every message that was ever on its way
  }

  /** The first comment of the file. */
  get title() {
    const comments = (this.directives[0]?.source ?? "")
      .split("\n")
      .map((line) => /^\s*#+\s*(.*?)\s*$/.exec(line)?.[1]);
    return comments.find(Boolean) ?? "scene";
  }

  get length() {
    return this.events.length;
  }

  /** Does the node stand where this run ends? Else another run has used it since. */
  get isLive() {
    return this.core.run === this;
  }

  /** How things stand at the end. */
  get now() {
    return this.moments.at(-1);
  }

  set #now(moment) {
    this.moments[this.moments.length - 1] = moment;
  }

  /** What happens at a position. */
  words(position) {
    return position
      ? sentence(this.traceAt(position, 1), this.events[position - 1])
      : _("The beginning.");
  }

  /** What a reader who points at a row wants to see: its message, or its node. */
  subject(row) {
    const event = this.events[row - 1];
    if (event?.id) return { message: Number(event.id) };
    return event?.lane ? { node: Number(event.lane) } : null;
  }

  /** The name, the note and the timer on a node's card; see animation/view.js. */
  card({ id, state, commit, ready }, moment) {
    const waits = state !== "leader" && state !== "learner" && state !== "down";
    const [, most] = timeout(moment, id);
    return {
      name: _("Node {id}", { id }),
      note: listed([_("commit {commit}", { commit }), ready && "Ready"]),
      timer: waits ? Math.max(0, 1 - (moment.waited.get(id) ?? 0) / most) : undefined,
    };
  }

  /** The lanes of a message's sender and receiver. */
  route({ from, to }) {
    return [from, String(to)];
  }

  /** The numbers of the messages that are lost between two positions. */
  lostBetween(from, to) {
    const drops = this.events.slice(from, to).filter(({ kind }) => kind === "drop");
    return new Set(drops.map(({ id }) => Number(id)));
  }

  /** Plays a piece of a scenario file; a complaint, or nothing. `isTime`: time does this. */
  play(text, isTime = false) {
    const { directives, complaint } = this.core.play(text);
    for (const d of directives) if (!(complaint && d === directives.at(-1))) this.#keep(d, isTime);
    return complaint.replace(/^scene:\d+: /, "");
  }

  #keep({ source, cmd, said, items }, isTime) {
    let from = this.length;
    if (items[0]?.clear) {
      items.shift();
      this.events = [];
      this.moments = [this.now];
      for (const d of this.directives) d.from = d.to = 0;
      this.lanes = new Map([...this.moments[0].nodes].map(([id, node]) => [id, node.state]));
      from = 0;
    }
    const first = items.findIndex(({ event }) => event);
    if (first > 0) items.unshift(...items.splice(first, 1));
    if (!items[0]?.event) this.#now = afterDirective(this.now, source);
    // A partition takes effect in its own line, which may follow notes and logs.
    const effective = items.find(({ event }) => event && partitionIn(event)) ?? items[0];
    for (const item of items) {
      if (item.event) {
        for (const event of this.quiet.of(item.event, isTime)) {
          this.events.push({ ...event, seq: this.length + 1 });
          this.moments.push(this.now);
        }
        if (item === effective) this.#now = afterDirective(this.now, source);
      } else {
        this.#now = after(this.now, item);
        if (item.sent) this.messages.set(item.sent.number, item.sent);
        if (item.node && !this.lanes.has(item.node.id))
          this.lanes.set(item.node.id, item.node.state);
      }
    }
    this.directives.push({ source, cmd, said, from, to: this.length, isTime });
  }

  /**
   * The trace up to a position, for a picture. At the end, everybody's log is shown. `most`: of a
   * long run, so many events are enough, and those messages that were under way before.
   */
  traceAt(position, most = Infinity) {
    const from = Math.max(0, position - most);
    const events = this.#unfinished(from).concat(this.events.slice(from, position));
    if (position === this.length) {
      const begin = Math.min(...[...this.now.nodes.values()].map(({ first }) => first));
      for (const [id, node] of this.now.nodes) {
        if (!node.entries.length && node.first === begin) continue;
        events.push({
          seq: (events.at(-1)?.seq ?? 0) + 1,
          kind: "log",
          lane: String(id),
          log: node.entries.map((e) => e.term),
          first: node.first,
          commit: node.commit,
        });
      }
    }
    const word = this.lanes.size > 3 ? "n" : "node ";
    const lanes = [...this.lanes].map(([id, state]) => ({
      id: String(id),
      label: word + id,
      kind: "node",
      state: from ? (this.moments[from].nodes.get(id)?.state ?? state) : state,
    }));
    return { title: this.title, lanes, channels: [], events };
  }

  /** What had been sent before a position, and had not arrived. */
  #unfinished(position) {
    const { flight } = this.moments[position];
    return position
      ? this.events.slice(0, position).filter((e) => e.kind === "send" && flight.has(Number(e.id)))
      : [];
  }

  /**
   * The directives after which things stand as they do at a position, for whoever wants to go on
   * from there; `orders`: comments that the next one needs, so that the picture begins where it
   * did.
   */
  until(position) {
    if (position === this.length)
      return { sources: this.directives.map((d) => withoutEnd(d.source)), orders: "" };
    const sources = [];
    for (const d of this.directives) {
      // What draws nothing belongs to the event before.
      if (position > 0 && d.from >= position && d.to > position) break;
      const begins = d.from === 0 && ordersOf(d.source) !== "";
      if (position === 0 && (begins || d.to > 0)) return { sources, orders: ordersOf(d.source) };
      if (d.to > position && d.cmd === "stabilize" && !d.source.includes("log-level=")) {
        return { sources: [...sources, ...this.#stepsOf(d, sources, position)], orders: "" };
      }
      sources.push(d.source);
      if (position > 0 && d.to > position) break;
    }
    return { sources, orders: "" };
  }

  /**
   * A stabilize, one step after the other, as far as a position: Readies, then messages, and again.
   */
  #stepsOf(d, before, position) {
    const lines = d.source.trimEnd().split("\n");
    const named = lines.pop().trim().split(/\s+/).slice(1).map(Number);
    const comments = lines.map((line) => `${line}\n`).join("");
    const replay = this.fresh();
    replay.play(asFile(before));
    const ids = named.length ? named : [...replay.now.nodes.keys()];
    const steps = [];
    // True: that was the last one, or one too many.
    const takes = (words) => {
      const reached = replay.length >= position;
      const step = `${steps.length ? "" : comments}${words}\n`;
      replay.play(asFile([step]));
      if (reached && replay.length > position) return true;
      steps.push(step);
      return replay.length > position;
    };
    for (let any = true; any;) {
      any = false;
      for (const id of ids) {
        if (!replay.now.nodes.get(id).ready) continue;
        any = true;
        if (takes(`process-ready ${id}`)) return steps;
      }
      for (const id of ids) {
        if (![...replay.now.flight.values()].some((m) => m.to === id)) continue;
        any = true;
        if (takes(`deliver-msgs ${id}`)) return steps;
      }
      for (const thread of ["append", "apply"]) {
        for (const id of ids) {
          while (replay.now.nodes.get(id)[thread === "append" ? "appends" : "applies"]) {
            any = true;
            if (takes(`process-${thread}-thread ${id}`)) return steps;
          }
        }
      }
    }
    return steps;
  }

  /** A run on a cluster without nodes. Ours can't go on after it. */
  fresh() {
    return new Run(this.core);
  }
}
