// Turns the output of tools/book/wasm/listings/recorded_run.cpp into a trace for the player.

import { _ } from "../../../../drawing/language.js";

const MOST_EVENTS = 600; // a randomized test's run is too long to watch
const SETUP = ["state", "log", "crash", "restart"];

/** Returns the events of the test's last cluster, or nothing if any of them are missing. */
function eventsIn(said) {
  const lines = [...said.matchAll(/^recorded: (.*)$/gm)].map(([, json]) => json);
  const start = lines.findLastIndex((line) => line.includes('"cluster"'));
  try {
    const events = lines.slice(start).map((line) => JSON.parse(line));
    return events.every(({ seq }, at) => seq === at) ? events.slice(1) : [];
  } catch {
    return []; // the page keeps only both ends of a long output
  }
}

/** Replaces the kinds of events that the player does not know. */
function forPlayer(events) {
  let groups = [];
  return events.flatMap((event) => {
    const { kind, lane, text, index } = event;
    const note = (words) => ({ kind: "note", lane, text: words });
    if (kind === "read") return note(_("a read may be served at index {index}", { index }));
    if (kind === "request")
      return ["MsgHup", "MsgBeat"].includes(text)
        ? { kind: "timeout", lane }
        : note(_("the application submits {type}", { type: text }));
    if (kind === "isolate") groups = [...groups.filter(([id]) => id !== lane), [lane]];
    else if (kind === "heal" && groups.length) groups = [];
    else return kind === "heal" ? [] : event;
    return { kind: "partition", groups };
  });
}

/** Returns {lanes, events}, or nothing if the run cannot be drawn truthfully. */
export function traceOf(said = "") {
  const all = eventsIn(said);
  const has = (wanted) => all.some(({ kind }) => kind === wanted);
  if (has("undrawable") || !has("send") || all.length > MOST_EVENTS) return undefined;
  // Whatever the test does before the first step only prepares the initial state.
  const begin = all.findIndex(({ kind }) => !SETUP.includes(kind));
  const initial = (wanted) => {
    const events = all.slice(0, begin).filter(({ kind }) => kind === wanted);
    return [...new Map(events.map((event) => [event.lane, event])).values()];
  };
  const states = initial("state");
  const events = [...states, ...initial("log"), ...forPlayer(all.slice(begin))];
  return {
    lanes: states.map(({ lane, state }) => ({ id: lane, label: `S${lane}`, kind: "node", state })),
    events: events.map((event, seq) => ({ ...event, seq })),
  };
}
