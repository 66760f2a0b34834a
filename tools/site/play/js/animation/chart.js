// A run as a message chart (tools/drawing/picture.js). The chart has one column for all clients,
// and leaves out what only the details of a step show: stores, timers and printed text.

import { _ } from "../../../../drawing/language.js";
import { partitionWords, sentIn, shortened } from "./captions.js";

const CLIENTS = "clients";
const UNCHANGED = ["note", "call", "return", "crash", "restart"];

/** The chart's trace. Each event has its `step`, and as its `seq` what `numberOf(step)` says. */
export function chartOf(frames, title, numberOf) {
  const { run } = frames;
  const laneOf = (id) => (run.isNode(id) ? id : CLIENTS);
  const lanes = run.lanes
    .filter(({ id }) => run.isNode(id))
    .map(({ id, label = id }) => ({ id, label, kind: "node" }));
  if (run.lanes.length > lanes.length) {
    const label = lanes.length > 3 ? "c" : _("Clients");
    lanes.unshift({ id: CLIENTS, label, kind: "client" });
  }
  const events = run.steps.flatMap((step) => {
    // A report comes last in a step, but a changed role explains the messages that the step sent.
    const later = ({ id }) => id !== undefined && id !== step.message?.id;
    const ordered = [...step.events.filter((one) => !later(one)), ...step.events.filter(later)];
    const rows = ordered.flatMap((event) => rowsOf(run, step, event));
    const lost = sentIn(run, step).filter((each) => frames.isLost(each) && !each.dropped);
    rows.push(...lost.map(({ id, from }) => ({ kind: "drop", lane: from, id })));
    return rows.map((row) => ({
      ...row,
      step: step.number,
      seq: numberOf(step.number),
      lane: row.lane && laneOf(row.lane),
      to: row.to && laneOf(row.to),
    }));
  });
  return { title, lanes, channels: [], events };
}

function label(run, { from, text, request, answer }) {
  if (!run.isNode(from)) return `${request.letter}: ${text}`;
  return answer && request ? `${request.letter}: ${answer}` : text;
}

function rowsOf(run, step, event) {
  const { kind, lane, id } = event;
  const message = run.messages.get(id);
  const text = message && shortened(label(run, message));
  if (UNCHANGED.includes(kind)) return [event];
  if (kind === "timeout") return [{ kind: "note", lane, text: _("timer fires") }];
  if (kind === "partition") return [{ kind: "note", text: partitionWords(run, step) }];
  if (kind === "state") return event.state && event.term !== 0 ? [event] : [];
  if (kind === "log") return event.log?.length ? [newest(event)] : [];
  if (kind === "arrive" && message?.arrivals[0] < step.number)
    return [{ kind: "note", lane, text: _("{type} again", { type: text }) }];
  return ["send", "arrive", "drop"].includes(kind) && message ? [{ ...event, text }] : [];
}

/** A column has room for the end of a long log only. */
function newest(event) {
  const { log = [], first = 1 } = event;
  const omitted = Math.max(0, log.length - 8);
  return { ...event, log: log.slice(omitted), first: first + omitted };
}
