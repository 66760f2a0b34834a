// The frames of a run for a lecture hall. An entry shows its command instead of a letter, and a
// node shows only the state that the slide asks for.

import { _, listed } from "../../../../drawing/language.js";
import { Frames } from "../animation/frames.js";
import { Requests, replyAt } from "../animation/requests.js";
import { Run } from "../animation/run.js";
import { picture } from "../animation/view.js";
import { entryIn } from "../evening/names.js";

/** Names a request by its command. The keys 1, 2 and 3 are x, y and z. */
class NamedRequests extends Requests {
  sent(event, step, time) {
    const fields = JSON.parse(event.body);
    const { type, value, from, to } = fields;
    const key = "xyz"[fields.key - 1] ?? fields.key;
    const request = super.sent({ ...event, body: JSON.stringify({ ...fields, key }) }, step, time);
    const writes = { write: `${key}=${value}`, cas: `${key}:${from}→${to}` };
    request.letter = writes[type] ?? _("read {key}", { key });
    return request;
  }
}

export class LectureFrames {
  /** `show`, `at` and `focus` are the options of the directive `lecture-run`. */
  constructor({ trace: { lanes, events, marks }, show, at, focus = "" }) {
    this.run = new Run({ lanes });
    this.run.requests = new NamedRequests();
    this.run.append(events);
    // Run infers each entry's request from its term, which misleads when a wrong rule is in force.
    const reported = {};
    for (const step of this.run.steps) {
      for (const { lane, entries } of step.events) if (entries) reported[lane] = entries;
      for (const node of step.nodes) node.log = this.#entries(reported[node.id]);
    }
    for (const message of this.run.messages.values()) {
      const { voteGranted, success = voteGranted } = JSON.parse(message.body);
      if (success !== undefined) message.text = success ? _("“yes”") : _("“no”");
    }
    this.frames = new Frames(this.run);
    this.end = marks[at] ?? this.run.last.number;
    this.focus = focus;
    this.shows = (word) => show.includes(word);
  }

  at(number, phase = 1) {
    const frame = this.frames.at(number, phase);
    const step = this.run.steps[phase < 0.5 ? number - 1 : number];
    const nodes = frame.nodes.map((card, at) => ({
      ...card,
      state: this.shows("roles") ? card.state : "",
      term: this.shows("terms") ? card.term : undefined,
      slots: 0,
      log: card.log.map((entry, i) => ({
        index: i + 1,
        letter: `${entry.letter}\n${this.#origin(entry)}`,
        term: entry.term,
        isCommitted: entry.isCommitted && this.shows("commits"),
      })),
      note: this.#note(step.nodes[at], step),
    }));
    return { ...frame, nodes, clients: this.#clients(step) };
  }

  /** The picture before the run is played, and on paper. */
  get still() {
    const frame = this.at(this.end);
    const nodes = frame.nodes.map((card) => ({
      ...card,
      isActive: false,
      isBlamed: this.focus.includes(card.name),
      tag: "",
    }));
    const link = (a, b) => frame.link(a, b).replace("used", "");
    const hasCommits = nodes.some(({ log }) => log.some(({ isCommitted }) => isCommitted));
    const key = _("Underlined: the node knows the entry is committed.");
    const caption = this.shows("message") ? this.#nextMessage() : hasCommits ? key : "";
    return { ...frame, nodes, link, caption, messages: [], requests: [] };
  }

  get html() {
    return picture(this.still, { legend: [] });
  }

  #entries(texts) {
    return texts.map((text) => entryIn(text, this.run.requests.all));
  }

  #origin({ term, request }) {
    if (this.shows("ids")) return `${request.client} #${request.fields.msg_id}`;
    return this.shows("terms") ? _("term {term}", { term }) : "";
  }

  #note(node, step) {
    const lines = [this.#votes(node, step), this.#disk(node), this.#deletions(node, step)];
    const showsLog = !this.shows("votes") && !this.shows("disk");
    return showsLog && !node.log.length ? _("empty log") : lines.filter(Boolean).join("\n");
  }

  #deletions({ id, log }, { number }) {
    const earlier = this.run.steps.slice(0, number).flatMap((s) => this.run.nodeAt(s, id).log);
    const gone = earlier.filter(({ text }) => !log.some((entry) => entry.text === text));
    const entries = listed([...new Set(gone.map(({ letter }) => letter))]);
    return entries && this.shows("deletions") ? _("deleted {entries}", { entries }) : "";
  }

  /** Every vote that a node has cast in its term, even if the node has forgotten it. */
  #votes({ id, term, isDown }, { number }) {
    if (!this.shows("votes")) return "";
    const chosen = [...this.run.messages.values()].flatMap(({ from, to, sent, body }) => {
      const fields = JSON.parse(body);
      if (from !== id || sent > number || fields.term !== term) return [];
      return fields.type === "RequestVote" ? id : fields.voteGranted ? to : [];
    });
    if (!chosen.length) return "";
    const [first, second] = new Set(chosen);
    if (second) return _("voted for {first}, then {second}", { first, second });
    const facts = { nodes: first, term };
    return isDown ? _("voted for {nodes} in term {term}", facts) : _("voted for {nodes}", facts);
  }

  #disk({ durable }) {
    if (!this.shows("disk")) return "";
    const [term, vote] = ["currentTerm", "votedFor"].map((key) => durable.get(key));
    return vote >= 0
      ? _("disk: term {term}, vote for {node}", { term, node: `n${vote}` })
      : _("disk: no vote");
  }

  #clients({ number }) {
    const started = this.run.requests.all.filter(({ step }) => step <= number);
    const outcomes = started.map((request) => {
      const reply = replyAt(request, number);
      const status = reply ? "acknowledged" : "sent";
      return { letter: request.letter, status, words: reply ? `“${reply.words}”` : _("no reply") };
    });
    return { name: this.shows("clients") ? _("Clients") : "", outcomes };
  }

  #nextMessage() {
    const next = this.run.steps.slice(this.end + 1).find(({ message }) => message);
    if (!next) throw new Error("no message follows this step");
    const { from, to, text, body, request } = next.message;
    const fields = JSON.parse(body);
    const entries = listed(this.#entries(fields.entries ?? []).map(({ letter }) => letter));
    const facts = { ...fields, entries };
    const words = {
      RequestVote: _("“Vote for me in term {term}.”", facts),
      AppendEntries: _("“Append {entries} after index {prevLogIndex}.”", facts),
    };
    return `${from} → ${to}  ${words[text] ?? request?.letter ?? text}`;
  }
}
