// The caption of a step: its cause, and then its most important effects.

import {
  _,
  joinSentences,
  listed,
  ngettext,
  pgettext,
  translated,
} from "../../../../drawing/language.js";
import { sentence } from "../../../../drawing/words.js";

const MOST_EFFECTS = 2;
const LONGEST_NAME = 32;

/** A message's type is the learner's text, and can have any length. */
export const shortened = (text) =>
  text.length > LONGEST_NAME ? `${text.slice(0, LONGEST_NAME - 1)}…` : text;

const nameOf = (run, id) => run.nodeAt(run.last, id)?.name ?? id;

/** "a", "a and b", or "a, b and c". */
const joined = (items) =>
  items.length < 2
    ? items.join("")
    : _("{others} and {last}", { others: listed(items.slice(0, -1)), last: items.at(-1) });

/** The same for what a node does, which other languages join differently from names. */
const inSequence = (actions) =>
  actions.reduce((all, next, at) =>
    at === actions.length - 1
      ? pgettext("actions", "{all} and {next}", { all, next })
      : pgettext("actions", "{all}, {next}", { all, next }),
  );

export function partitionWords(run, { groups }) {
  const rest = run.ids.filter((id) => !groups.flat().includes(id));
  const sides = [...groups, rest].filter((side) => side.length);
  if (sides.length < 2) return _("The network is whole again.");
  const names = sides.map((side) => listed(side.map((id) => nameOf(run, id))));
  return _("The network is partitioned: {sides}.", { sides: names.join(" | ") });
}

function delivery(run, { number, message, lane }) {
  const { request, arrivals, text, from, to } = message;
  const facts = { node: nameOf(run, to), from: nameOf(run, from), type: shortened(text) };
  if (!run.isNode(from)) {
    const requestFacts = { ...facts, letter: request.letter, what: request.words };
    return request.step < number
      ? _("Request {letter} ({what}) reaches {node}.", requestFacts)
      : _("A client sends request {letter} to {node}: {what}.", requestFacts);
  }
  if (arrivals[0] < number && lane === to)
    return _("{node} receives a duplicate of {type} from {from}.", facts);
  return _("{node} receives {type} from {from}.", facts);
}

function cause(run, step) {
  const { cause: event, message } = step;
  const node = nameOf(run, event.lane);
  if (event.kind === "timeout") return _("{node}'s timer fires.", { node });
  if (event.kind === "start") return _("{node} starts.", { node });
  if (event.kind === "restart") return _("{node} restarts.", { node });
  if (event.kind === "partition") return partitionWords(run, step);
  if (event.kind === "crash" && event.text) return _("{node}: {why}", { node, why: event.text });
  if (event.kind === "crash") {
    const keys = [...run.nodeAt(run.steps[step.number - 1], event.lane).unsynced.keys()];
    const lost = { node, keys: shortened(listed(keys)) };
    return keys.length
      ? _("{node} crashes, and loses what it has not synced: {keys}.", lost)
      : _("{node} crashes.", lost);
  }
  if (event.kind === "drop" && message) {
    if (!run.isNode(message.from)) return _("Request {letter} is lost.", message.request);
    const [from, to] = [message.from, message.to].map((id) => nameOf(run, id));
    return _("{type} from {from} to {to} is lost.", { type: shortened(message.text), from, to });
  }
  return message ? delivery(run, step) : "";
}

function roleChange(before, { state, term, isDown }) {
  if (isDown || !state || (state === before.state && term === before.term)) return "";
  const facts = { state: translated(state), term };
  if (!term) return "";
  if (state === before.state && state === "follower") return _("moves to term {term}", facts);
  return _("becomes {state} in term {term}", facts);
}

/** Letters if every entry has one and they are few; otherwise a count. */
const entryNames = (entries) =>
  entries.length <= 3 && entries.every(({ letter }) => letter)
    ? joined(entries.map(({ letter }) => letter))
    : ngettext("{count} entry", "{count} entries", entries.length);

function logChanges(before, after) {
  const lacking = (node, other) =>
    node.log.filter(({ term }, at) => {
      const offset = node.first + at - other.first;
      return offset >= 0 && other.log[offset]?.term !== term;
    });
  const [removed, added] = [lacking(before, after), lacking(after, before)];
  const committed = after.log.filter((entry, at) => {
    const index = after.first + at;
    return index > before.commit && index <= after.commit;
  });
  return [
    after.compacted && after.compacted !== before.compacted
      ? _("now has a snapshot up to index {index}", { index: after.compacted })
      : "",
    removed.length ? _("deletes {entries}", { entries: entryNames(removed) }) : "",
    added.length ? _("appends {entries}", { entries: entryNames(added) }) : "",
    committed.length ? _("commits {entries}", { entries: entryNames(committed) }) : "",
  ];
}

/** The messages that a node sent in a step. */
export const sentIn = (run, { events }) =>
  events
    .filter(({ kind, lane }) => kind === "send" && run.isNode(lane))
    .map(({ id }) => run.messages.get(id));

function answerWords({ request: { letter }, answer, dropped }) {
  const facts = { letter, answer: shortened(answer) };
  return dropped === undefined
    ? _("answers {letter} with “{answer}”", facts)
    : _("answers {letter}, but the reply is lost", facts);
}

function outputs(run, step) {
  const sent = sentIn(run, step);
  const reply = sent.find(({ answer, request }) => answer && request);
  const toPeers = sent.filter(({ to }) => run.isNode(to));
  const type = toPeers[0]?.text;
  const peers = new Set(toPeers.filter(({ text }) => text === type).map(({ to }) => to));
  const to = joined([...peers].map((id) => nameOf(run, id)));
  return [
    reply && answerWords(reply),
    peers.size && _("sends {type} to {to}", { type: shortened(type), to }),
  ];
}

/** Whether a step changed a role, a log or the network, or involved a client. */
export function isNotable(run, step) {
  const { cause: event, lane, number, message } = step;
  if (["crash", "restart", "partition"].includes(event.kind) || message?.request) return true;
  if (event.kind === "drop" || !run.isNode(lane)) return false;
  const [before, after] = [run.steps[number - 1], step].map((each) => run.nodeAt(each, lane));
  const [answer] = outputs(run, step);
  return Boolean(answer || roleChange(before, after) || logChanges(before, after).some(Boolean));
}

export function caption(run, step) {
  const scene = { lanes: run.lanes.map(({ id, label = id }) => ({ id, label })) };
  if (step.number === 0) {
    const note = step.events.find(({ kind }) => kind === "note");
    return note ? sentence(scene, note) : _("The cluster starts.");
  }
  const first = cause(run, step);
  if (!first) return sentence(scene, step.cause);
  const after = run.nodeAt(step, step.lane);
  if (!after || step.cause.kind === "crash") return first;
  const before = run.nodeAt(run.steps[step.number - 1], step.lane);
  const [answer, sending] = outputs(run, step);
  const changes = step.cause.kind === "restart" ? [] : logChanges(before, after);
  const effects = [roleChange(before, after), ...changes].filter(Boolean);
  const kept = [...effects.slice(0, MOST_EFFECTS), answer].filter(Boolean);
  if (kept.length < MOST_EFFECTS && sending) kept.push(sending);
  const done = kept.length && _("{node} {does}.", { node: after.name, does: inSequence(kept) });
  return joinSentences(first, done);
}
