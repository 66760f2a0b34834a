// Simulates passing time in a session: ticks the clocks, processes Readies and delivers messages.
//
// All of this uses ordinary directives, so a run can be undone, shared and saved. The nodes' ticks
// are staggered, and a message arrives just before the next node's tick, so that two nodes rarely
// campaign at once.

/** Milliseconds between two ticks of a clock. */
export const TICK = 900;
const FASTER = 0.9;

/** The delay of a message in milliseconds, for a cluster of this many nodes. */
export const flightTime = (nodes) => (FASTER * TICK) / nodes;

export class Time {
  #now = 0;
  #ticks = new Map(); // id -> when its clock ticks next
  #due = new WeakMap(); // message -> when it arrives

  constructor(session) {
    this.session = session;
  }

  /** Advances time by `ms` milliseconds. Returns an error message, if there is one. */
  pass(ms) {
    const until = this.#now + ms;
    for (let next = this.#next(); next.at <= until; next = this.#next()) {
      const error = this.#do(next);
      if (error) return error;
    }
    this.#now = until;
    return "";
  }

  /** Advances time until the picture changes or every clock has ticked. */
  step() {
    const { length } = this.session.run;
    const until = this.#now + TICK;
    for (let next = this.#next(); next.at <= until; next = this.#next()) {
      const error = this.#do(next);
      if (error) return error;
      if (this.session.run.length > length) return "";
    }
    this.#now = until;
    return "";
  }

  #do({ at, line, ticks }) {
    this.#now = Math.max(this.#now, at);
    if (ticks) this.#ticks.set(ticks, at + TICK);
    return line ? this.session.pass(line) : "";
  }

  #next() {
    const { nodes, flight } = this.session.run.now;
    const work = [...nodes.values()].map(workOf).find(Boolean);
    if (work) return { at: this.#now, line: work };
    const apart = TICK / nodes.size;
    const clocks = [...nodes.values()].map(({ id, state }, i) => {
      if (!this.#ticks.has(id)) this.#ticks.set(id, this.#now + apart * (i + 1));
      const line = state === "down" ? "" : `tick-heartbeat ${id}`;
      return { at: this.#ticks.get(id), line, ticks: id };
    });
    const arrivals = [...flight.values()]
      .filter(({ to }) => nodes.has(to))
      .map((message) => {
        if (!this.#due.has(message)) this.#due.set(message, this.#now + flightTime(nodes.size));
        // All messages have the same delay, so the one that is due is the oldest of its type.
        const line = `deliver-msgs ${message.to} type=${message.type} nth=1`;
        return { at: this.#due.get(message), line };
      });
    return [...arrivals, ...clocks].reduce(
      (first, other) => (other.at < first.at ? other : first),
      { at: Infinity },
    );
  }
}

/** The work that a node has pending, as a directive. */
function workOf({ id, ready, appends, applies }) {
  if (appends) return `process-append-thread ${id}`;
  if (applies) return `process-apply-thread ${id}`;
  return ready ? `process-ready ${id}` : "";
}
