// Shows the details that do not fit into the picture: everything that a node received, sent, stored
// and printed in a step, and the table of client requests. All of it is inserted as text, never as
// HTML.

import { _, listed } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";
import { replyAt } from "./requests.js";
import { recordsOf } from "./run.js";

const TOKEN = /"(?:[^"\\]|\\.)*":?|,/g;

/** JSON with spaces, and without quotes around simple keys. Values stay exactly as they were. */
const readable = (json) =>
  json.replace(TOKEN, (token) => token.replace(/^"(\w+)":$/, "$1:").replace(/[:,]$/, "$& "));

/** A message's type in bold, followed by its other fields, unless the trace has `words` for it. */
function contents({ text, body = "", words }) {
  if (words) return [words];
  const type = `"type":${JSON.stringify(text)}`;
  const others = body.replace(`{${type},`, "{").replace(`,${type}`, "").replace(`{${type}}`, "");
  return [make("b", {}, text), " ", readable(others).replace(/^\{(.*)\}$/s, "$1")];
}

const row = (label, parts, kind) =>
  make("div", { class: kind }, make("dt", {}, label), make("dd", {}, make("code", {}, ...parts)));

function eventRow(frames, event, step) {
  const { run } = frames;
  const { kind, lane, id, key, body, text, wake } = event;
  const message = run.messages.get(id);
  if (kind === "arrive" && message && run.isNode(lane))
    return row(_("from {node}", { node: message.from }), contents(message));
  if (kind === "send" && run.isNode(lane)) {
    const to = { node: message.to };
    const label = frames.isLost(message) ? _("to {node}, lost", to) : _("to {node}", to);
    return row(label, contents(message));
  }
  if (kind === "drop" && message && step.cause === event) return row(_("lost"), contents(message));
  if (kind === "store") return row(_("stores"), [`${key} = ${readable(body)}`]);
  if (kind === "sync") return row(_("syncs"), []);
  if (kind === "print") return row(_("prints"), [text.replace(/\n$/, "")], "is-printed");
  if (kind !== "timer") return undefined;
  return row(_("timer"), [wake === null ? _("cancelled") : _("at {time} ms", { time: wake })]);
}

/** The input, then the printed text, which a learner looks for first, and then the outputs. */
function inReadingOrder(events) {
  const input = events.findIndex(({ kind }) => kind === "arrive");
  const isEarly = ({ kind }, at) => kind === "print" || (at === input && at < 2);
  return [...events.filter(isEarly), ...events.filter((event, at) => !isEarly(event, at))];
}

/** The children of the box that describes one step. */
export function stepDetails(frames, step) {
  const { run } = frames;
  const node = step.number > 0 && run.nodeAt(step, step.lane);
  const rows = inReadingOrder(step.events).flatMap((event) => {
    const row = eventRow(frames, event, step);
    if (row && step.number === 0) row.firstChild.prepend(`${event.lane} `);
    return row ?? [];
  });
  const records = [...(node ? recordsOf(node) : [])].map(
    ([key, value]) => `${key} = ${readable(value)}`,
  );
  const showsDisk = node && (!node.state || ["crash", "restart"].includes(step.cause.kind));
  if (showsDisk && records.length) rows.push(row(_("disk"), [records.join("\n")]));
  const time = step.time > 0 && _("{time} ms", { time: step.time });
  const heading = listed([node ? node.name : _("The cluster"), time]);
  return [make("p", { class: "run-heading" }, heading), make("dl", {}, ...rows)];
}

/** `blamed` has the ids of the messages whose requests are highlighted. `go(step)` shows a step. */
export function requestTable(run, blamed, go) {
  const at = ({ step, time }) =>
    button(_("{time} ms", { time }), () => go(step), { class: "run-link" });
  const line = (request) => {
    const { letter, client, words, nodes, ids } = request;
    const reply = replyAt(request, run.last.number);
    const cells = [
      words,
      `${client} → ${listed([...new Set(nodes)])}`,
      at(request),
      reply?.words ?? _("no reply"),
      reply ? at(reply) : "",
    ];
    return make(
      "tr",
      { class: ids.some((id) => blamed.includes(id)) ? "is-blamed" : null },
      make("th", { scope: "row" }, letter),
      ...cells.map((cell) => make("td", {}, cell)),
    );
  };
  const names = [_("Request"), _("Route"), _("Sent"), _("Result"), _("Answered")];
  const head = names.map((name, i) => make("th", { scope: "col", colspan: i ? null : 2 }, name));
  return make(
    "table",
    { class: "run-requests" },
    make("caption", { class: "run-heading" }, _("Requests and results")),
    make("thead", {}, make("tr", {}, ...head)),
    make("tbody", {}, ...run.requests.all.map(line)),
  );
}
