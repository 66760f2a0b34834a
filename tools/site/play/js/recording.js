// A recording: what a program's trace tells, as the player wants it from a run. Nothing in it can
// be changed, and nothing is known but what the trace says.
//
// The words for each event are those of the page, where it has told the same trace as text.

import { _ } from "../../../drawing/language.js";
import { partitionIn, translateText } from "../../../drawing/texts.js";
import { sentence } from "../../../drawing/words.js";
import { withEntries } from "./moment.js";

const toldAnew = (trace) => (trace.events ?? []).map((event) => sentence(trace, event));

export class Recording {
  /** `words`: a sentence for each event, if the page has them. */
  constructor(trace, words = toldAnew(trace)) {
    const { title, lanes, events } = trace;
    if (!Array.isArray(lanes) || !Array.isArray(events))
      throw new Error("its trace has no lanes or no events");
    if (events.length !== words.length)
      throw new Error(`its trace has ${events.length} events, its picture ${words.length}`);
    this.trace = trace;
    this.title = title;
    this.lanes = new Map(lanes.map((lane) => [lane.id, lane]));
    this.events = events;
    this.sentences = words;
    this.messages = new Map(); // number -> every message that was ever on its way
    this.#pair();
    this.#follow();
  }

  get length() {
    return this.events.length;
  }

  words(position) {
    return position ? this.sentences[position - 1] : _("The beginning.");
  }

  /** The trace up to a position, for a picture that is drawn anew. */
  traceAt(position) {
    return { ...this.trace, events: this.events.slice(0, position) };
  }

  /** What a reader who points at a row wants to read: the row. */
  subject(row) {
    return this.events[row - 1] ? { row } : null;
  }

  /** The name and the note on a node's card; see animation/view.js. */
  card({ label, commit }) {
    return { name: label, note: _("commit {commit}", { commit }) };
  }

  /** The lanes of a message's sender and receiver. */
  route({ sent, lane }) {
    return [this.events[sent - 1].lane, lane];
  }

  /** The numbers of the messages that are lost between two positions. */
  lostBetween(from, to) {
    const numbers = this.numbers.slice(from, to);
    return new Set(numbers.filter((number, at) => this.events[from + at].kind === "drop"));
  }

  /** Every arrival and loss gets the number of its message; a trace need not name them. */
  #pair() {
    const under = new Map();
    this.numbers = this.events.map((event, i) => {
      if (event.kind === "send") {
        const from = translateText(this.lanes.get(event.lane).label);
        this.messages.set(i + 1, {
          number: i + 1,
          from,
          to: translateText(this.lanes.get(event.to).label),
          label: translateText(event.text ?? ""),
          lane: event.to,
          id: event.id,
          sent: i + 1,
        });
        under.set(i + 1, this.messages.get(i + 1));
        return i + 1;
      }
      if (event.kind !== "arrive" && event.kind !== "drop") return 0;
      const mine = [...under.values()].find((m) =>
        event.id ? m.id === event.id : m.lane === event.lane,
      );
      if (mine) under.delete(mine.number);
      return mine?.number ?? 0;
    });
  }

  /** How things stand after each event. Moments share what did not change. */
  #follow() {
    const cuts = (this.trace.cuts ?? []).map((side) => new Set(side));
    let moment = this.#withCards({ cuts, nodes: new Map(), flight: new Map() }, 0);
    this.moments = [moment];
    this.events.forEach((event, i) => {
      moment = this.#withCards(moment, i + 1);
      const side = partitionIn(event);
      if (side) moment = { ...moment, cuts: side.length ? [...moment.cuts, new Set(side)] : [] };
      const number = this.numbers[i];
      if (number) {
        const flight = new Map(moment.flight);
        if (event.kind === "send") flight.set(number, this.messages.get(number));
        else flight.delete(number);
        moment = { ...moment, flight };
      }
      this.moments.push(moment);
    });
  }

  /** Applies the cards that change in a line; see diagrams/scenes/cards.hpp. */
  #withCards(moment, line) {
    const changed = (this.trace.cards ?? []).filter((card) => card.line === line);
    if (!changed.length) return moment;
    const nodes = new Map(moment.nodes);
    for (const { id, label } of this.lanes.values()) {
      const card = changed.find(({ lane }) => lane === id);
      if (card) nodes.set(id, { id, label: translateText(label), ...withEntries(card) });
    }
    return { ...moment, nodes };
  }
}
