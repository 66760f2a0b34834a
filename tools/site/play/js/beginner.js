// The beginners' notation for the animated cluster: the counterpart of `Notation` in frame.js, with
// values in the logs, the steps of plain.js, and a line for the clients.

import { _ } from "../../../drawing/language.js";
import { Notation } from "./frame.js";
import { historyOf } from "./history.js";
import { labelOf, logOf, stepsOf } from "./plain.js";

const SLOTS = 4;
const MOST_OUTCOMES = 4;

export class Beginner extends Notation {
  /** `isOpen`: the reader decides what happens. `hasTimers`: the cards show the election timers. */
  constructor(run, { isOpen = false, hasTimers = false } = {}) {
    super(run);
    Object.assign(this, { isOpen, hasTimers });
    this.steps = stepsOf(run);
    this.history = historyOf(run).filter(({ isDrawn }) => isDrawn);
  }

  get legend() {
    const { run, isOpen } = this;
    const entries = [...run.now.nodes.values()].flatMap((node) => logOf(run, node));
    const marks = {
      storedValue: true,
      committedValue: true,
      emptyEntry: isOpen || entries.some(({ value }) => !value),
      lost: isOpen || run.events.some(({ kind }) => kind === "drop"),
      timer: this.hasTimers,
    };
    return Object.keys(marks).filter((name) => marks[name]);
  }

  /** The position that a still picture shows: the end, or the last step of a partition. */
  get poster() {
    const { moments, length } = this.run;
    return this.steps.findLast(({ to }) => moments[to].cuts.length)?.to ?? length;
  }

  /** Nothing happens in the first step, so its end counts as position 0. */
  before(position) {
    return this.steps.slice(2).findLast(({ from }) => from < position)?.from ?? 0;
  }

  after(position) {
    return this.steps.find(({ from, to }) => from > 0 && to > position)?.to ?? this.run.length;
  }

  story(position, most) {
    const started = this.steps.filter(({ from }) => from === 0 || from < position);
    return started.map(({ words }, at) => [at + 1, words]).slice(-most);
  }

  card(node, moment) {
    const { name, timer } = this.run.card(node, moment);
    const log = logOf(this.run, node);
    // A story mentions terms only if it has an election.
    const hasTerms = this.isOpen || [...this.run.now.nodes.values()].some(({ term }) => term > 1);
    const term = (hasTerms && node.term) || undefined;
    return { name, term, log, slots: SLOTS, timer: this.hasTimers ? timer : undefined };
  }

  chip(message) {
    const label = labelOf(message);
    return { kind: /"[^"]+"/.test(message.text) ? "entries" : "ack", label };
  }

  /** The history counts time in half positions. */
  clients(position) {
    const started = this.history.filter(({ call }) => call < 2 * position);
    const outcomes = started.slice(-MOST_OUTCOMES).map(({ what, node, value, end }) => {
      const isAnswered = end <= 2 * position;
      const answer = what === "put" ? _("OK") : (value ?? _("no value"));
      return {
        letter: what === "put" ? _("write {value}:", { value }) : _("read at {node}:", { node }),
        status: isAnswered ? "acknowledged" : "sent",
        words: isAnswered ? answer : _("no reply"),
      };
    });
    return { name: _("Clients"), outcomes };
  }

  /** Requests travel up in the first half of a step, and replies travel down in the second. */
  requests(from, to, isArriving, share) {
    const isNow = (time) => 2 * from < time && time <= 2 * to;
    return this.history
      .filter(({ call, end }) => isNow(isArriving ? call : end))
      .map(({ what, node, value }) => {
        const isWrite = what === "put";
        const label = isWrite ? value : _("read");
        const answer = isWrite ? _("OK") : (value ?? _("no value"));
        return isArriving
          ? { node: node - 1, progress: share, kind: "entries", label }
          : { node: node - 1, progress: share / 2, kind: "ack", label: answer, isReply: true };
      });
  }
}
