// Parses and validates a scene's trace.
//
// A trace is the JSON that a scene program prints: its lanes (threads or nodes), its channels, and
// its events in order.

import { STATES } from "./texts.js";

const KINDS = [
  "arrive",
  "buffer",
  "call",
  "close",
  "crash",
  "drop",
  "handoff",
  "log",
  "note",
  "park",
  "restart",
  "return",
  "send",
  "state",
  "take",
  "wake",
];
const NEEDS_TO = ["handoff", "send"];
const LANE_KINDS = ["client", "node", "thread"];

/** A trace cannot be drawn. The message is one line, and says how to fix the problem. */
export class TraceError extends Error {}

/** Fills in an event's optional fields. `channels` starts with `channel`. */
export function complete(event) {
  const { lane, to, channel, channels, text, state, term, log, first, commit, id } = event;
  const names = channel
    ? [channel, ...(channels ?? []).filter((name) => name !== channel)]
    : [...(channels ?? [])];
  return {
    seq: event.seq,
    kind: event.kind,
    lane: lane ?? "",
    to: to ?? "",
    channel: names[0] ?? "",
    channels: names,
    text: String(text ?? ""),
    state: state ?? "",
    term: term ?? 0,
    log: log ?? [],
    first: first ?? 1,
    commit: commit ?? 0,
    id: String(id ?? ""),
  };
}

/** Whether a trace shows a Raft cluster and nothing else, so that it can be animated as one. */
export const isCluster = ({ lanes }) => lanes.every(({ kind, state }) => kind === "node" && state);

/** The number of leading events that describe the initial state: states, logs, and then notes. */
export function opening(events) {
  const order = ["state", "log", "note"];
  let at = 0;
  const first = events.findIndex(({ kind, lane }) => {
    const next = order.indexOf(kind);
    if (next < at || (kind === "note" && lane)) return true;
    at = next;
    return false;
  });
  return first < 0 ? events.length : first;
}

/** Parses a trace. `where` names its source in error messages. */
export function read(text, where) {
  const fail = (what, remedy) => {
    throw new TraceError(`${where}: ${what} — ${remedy}`);
  };
  const data = parsed(text, fail);
  if (!isObject(data)) fail("is not an object", "it needs title, lanes, channels and events");
  for (const key of ["title", "lanes", "events"])
    if (!data[key] || data[key].length === 0) fail(`has no ${key}`, "add it to the scene");
  const lanes = data.lanes.map((item) => laneOf(item, fail));
  const names = lanes.map(({ id }) => id);
  if (new Set(names).size !== names.length)
    fail("two lanes have the same id", "give each lane its own");
  const channels = (data.channels ?? []).map((item) => channelOf(item, fail));
  const events = data.events.map((item) => eventOf(item, names, fail));
  events.slice(1).forEach(({ seq }, i) => {
    if (seq <= events[i].seq)
      fail(`event ${seq} comes after event ${events[i].seq}`, "number the events upwards");
  });
  return { title: String(data.title), lanes, channels, events };
}

function parsed(text, fail) {
  try {
    return JSON.parse(text);
  } catch (error) {
    return fail(
      `is not JSON (${error.message.split("\n")[0]})`,
      "the scene program must print the trace only",
    );
  }
}

const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

function laneOf(item, fail) {
  if (!isObject(item) || typeof item.id !== "string")
    fail(`lane ${JSON.stringify(item)} has no id`, 'write {"id": "loop", "label": "loop"}');
  const { id, label = id, kind = "thread", state = "" } = item;
  if (!LANE_KINDS.includes(kind))
    fail(`lane ${id} is of kind '${kind}'`, `use one of ${LANE_KINDS.join(", ")}`);
  if (state && !STATES.includes(state))
    fail(`lane ${id} has the state '${state}'`, `use one of ${STATES.join(", ")}`);
  return { id, label: String(label), kind, state };
}

function channelOf(item, fail) {
  if (!isObject(item) || typeof item.name !== "string")
    fail(`channel ${JSON.stringify(item)} has no name`, 'write {"name": "propc", "capacity": 0}');
  return { name: item.name, capacity: Math.trunc(item.capacity ?? 0) };
}

function eventOf(item, lanes, fail) {
  if (!isObject(item) || !Number.isInteger(item.seq))
    fail(`event ${JSON.stringify(item)} has no seq`, "number the events upwards");
  const { seq, kind = "" } = item;
  if (!KINDS.includes(kind))
    fail(`event ${seq} is of kind '${kind}'`, `use one of ${KINDS.join(", ")}`);
  for (const [key, needed] of [
    ["lane", kind !== "note"],
    ["to", NEEDS_TO.includes(kind)],
  ]) {
    const name = item[key] ?? "";
    if (needed && !name) fail(`event ${seq} (${kind}) has no ${key}`, `name the ${key}`);
    if (name && !lanes.includes(name))
      fail(`event ${seq} names the lane '${name}'`, `use one of ${lanes.join(", ")}`);
  }
  if (kind === "state" && !STATES.includes(item.state))
    fail(`event ${seq} has the state '${item.state}'`, `use one of ${STATES.join(", ")}`);
  return complete(item);
}
