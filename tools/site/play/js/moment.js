// The state of a cluster at one moment: {nodes, cards, flight, cuts, waited, timeouts}.
//
// bridge.cpp reports `nodes` and their `cards`, by ID, and the messages in `flight`, by number. The
// rest is derived here. `cuts` are the sides of the network's partitions. `waited` counts each
// node's ticks since its last message from a leader. `timeouts` has the election timeouts that
// directives have set.
// Moments share their unchanged parts.

/** The range of the randomized election timeout, in ticks (raft.cpp, `reset`). */
export const TIMEOUT = { least: 3, most: 5 };

const FROM_LEADER = ["MsgApp", "MsgHeartbeat", "MsgSnap"]; // from a leader only

export const start = () => ({
  nodes: new Map(),
  cards: new Map(),
  flight: new Map(),
  cuts: [],
  waited: new Map(),
  timeouts: new Map(),
});

const waits = (moment, id, ticks) => ({ ...moment, waited: new Map(moment.waited).set(id, ticks) });
const until = (moment, id, ticks) => ({
  ...moment,
  timeouts: new Map(moment.timeouts).set(id, ticks),
});

/** Returns the moment after a directive has started. */
export function afterDirective(moment, source) {
  const [line] = source.split("\n").filter((each) => each.trim() && !/^\s*#/.test(each));
  const [cmd, ...words] = line.trim().split(/\s+/);
  const id = Number(words[0]);
  const ticked = { "tick-heartbeat": 1, "tick-election": TIMEOUT.least }[cmd];
  if (ticked) return waits(moment, id, (moment.waited.get(id) ?? 0) + ticked);
  const [, timeout] = / timeout=(\d+)/.exec(line) ?? [];
  if (timeout) return until(moment, id, Number(timeout));
  if (cmd === "partition") return { ...moment, cuts: [...moment.cuts, new Set(words.map(Number))] };
  return cmd === "heal" ? { ...moment, cuts: [] } : moment;
}

/** Turns the terms in a card's `log` into entries, as a node has them. */
export const withEntries = ({ log, ...card }) => ({
  ...card,
  entries: log.map((term) => ({ term })),
});

/** Returns the moment after one event: {node}, {card}, {sent} or {gone, lost}. */
export function after(moment, { node, card, sent, gone, lost }) {
  if (card) return { ...moment, cards: new Map(moment.cards).set(card.id, withEntries(card)) };
  if (node) {
    const before = moment.nodes.get(node.id);
    const now = { ...moment, nodes: new Map(moment.nodes).set(node.id, node) };
    const differs = (key) => node[key] !== before?.[key];
    if (differs("state") || differs("term")) return until(waits(now, node.id, 0), node.id);
    return differs("vote") ? waits(now, node.id, 0) : now;
  }
  const flight = new Map(moment.flight);
  if (sent) flight.set(sent.number, sent);
  else flight.delete(gone);
  const now = { ...moment, flight };
  if (sent) return /^Msg(Pre)?Vote$/.test(sent.type) ? waits(now, Number(sent.from), 0) : now;
  const message = moment.flight.get(gone);
  return !lost && isFromLeader(moment, message) ? waits(now, message.to, 0) : now;
}

function isFromLeader({ nodes }, { type, to, text }) {
  const [, term] = / Term:(\d+)/.exec(text) ?? [];
  return FROM_LEADER.includes(type) && Number(term) >= nodes.get(to)?.term;
}

/** Whether the network connects two nodes. */
export const reach = ({ cuts }, a, b) => cuts.every((side) => side.has(a) === side.has(b));

/** A node's election timeout in ticks, as [least, most]. */
export function timeout({ timeouts }, id) {
  const set = timeouts.get(id);
  return [set ?? TIMEOUT.least, set ?? TIMEOUT.most];
}

/** The ticks that remain until a node's election timeout, as [least, most]. */
export const patience = (moment, id) =>
  timeout(moment, id).map((ticks) => Math.max(1, ticks - (moment.waited.get(id) ?? 0)));
