// Puts a failed run of the probes or of raftcheck into the tutorial's words, in the reader's
// language, and with the names that the picture uses. The page and the terminal both show these.

import { _, joinSentences, translated } from "../../../../drawing/language.js";
import { caption } from "../animation/captions.js";
import { Run } from "../animation/run.js";
import { accidentWords, violation } from "./failures.js";
import { entryIn, entryName, logName } from "./names.js";
import { CALLER, HANDLER, RULES } from "./probes/rules.js";

/** Returns the trace with a new `title`, and a `failure` with a detail, a statement and advice. */
export function retold({ lanes, events, failure }) {
  const run = new Run({ lanes, events });
  const { title, detail, statement = "", advice = "" } = explain(run, failure);
  const { rule, cause, nodes, requests, accident } = failure;
  return {
    title: translated(title),
    lanes,
    events: events.map((event, at) => ({ ...event, ...reworded(run, events, at) })),
    failure: {
      rule: cause ?? accident?.kind ?? rule,
      nodes,
      requests,
      accident,
      detail,
      statement: translated(statement),
      advice: translated(advice),
    },
  };
}

function explain(run, failure) {
  const { rule, cause, handler, accident, detail, nodes } = failure;
  const roles = { [HANDLER]: handler, [CALLER]: translated(CALLER) };
  const namesOf = ({ functions }) => functions.map((name) => roles[name] ?? name);
  const likely =
    cause &&
    _("The likely cause is this rule of {name}: {rule}", {
      name: namesOf(RULES[cause])[0],
      rule: translated(RULES[cause].statement),
    });
  if (accident) {
    const words = _("{node} stopped in the last event: {why}.", {
      node: nodes[0],
      why: accident.words,
    });
    const calls = [...accident.calls].reverse().join(" → ");
    const path = accident.calls.length > 1 && _("The calls were {calls}.", { calls });
    return { ...accidentWords(accident), detail: joinSentences(words, path), statement: likely };
  }
  if (!handler) return violation(run, failure);
  const [name, other] = namesOf(RULES[cause ?? rule]);
  return {
    title: other
      ? _("A rule is broken in {name} or {other}", { name, other })
      : _("A rule is broken in {name}", { name }),
    detail,
    statement: _("The rule: {rule}", { rule: translated(RULES[rule].statement) }),
    advice: likely,
  };
}

/** The fields of an event that change. */
function reworded(run, events, at) {
  const { kind, lane, id, body, time } = events[at];
  if (kind === "send") return { words: fieldsOf(run, run.messages.get(id)) };
  if (kind === "store" && body.startsWith('"'))
    return { body: entryName(entryIn(body.slice(1), run.requests.all)) };
  if (kind !== "note" || lane) return {};
  // raftcheck's notes either stand for omitted events, or announce the end of the faults.
  const isSummary =
    time > events[at - 1]?.time || ["state", "log", "timer"].includes(events[at + 1]?.kind);
  return {
    text: isSummary
      ? _("Further events are omitted here.")
      : _("From now on, the connected nodes have no faults."),
  };
}

/** A long body is cut off in a trace, so it cannot be parsed as JSON. */
function fieldsOf(run, { text, body, request, answer }) {
  if (request || answer) return joinSentences(request?.letter, answer ?? request.words);
  const fields = [...body.matchAll(/"(\w+)":([-\w]+)/g)].map(
    ([, name, value]) => `${name}: ${value}`,
  );
  const entries = (body.match(/term -?\d+: [^"]+/g) ?? []).map((one) =>
    entryIn(one, run.requests.all),
  );
  if (text === "AppendEntries") fields.push(`entries: ${logName(entries)}`);
  return `${text} {${fields.join(", ")}}`;
}

/** For each step of a retold Run: its caption, the message that arrived, and the printed text. */
export const eventsOf = (run) =>
  run.steps.map((step) => ({
    text: caption(run, step),
    received: step.message && run.isNode(step.message.from) ? step.message.words : "",
    printed: step.events
      .flatMap(({ kind, text }) => (kind === "print" ? text.trimEnd() : []))
      .join("\n"),
  }));
