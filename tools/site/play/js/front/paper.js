// Machines are pens, and time is paper: what happened, as lines on a paper that moves up.
//
// Each node has its column, and each message a line from one column to another; that is how all
// pictures of the book are drawn. Below the lower edge, which is now, lies the future: a message is
// drawn as soon as it is sent, and comes into view as it travels. Widths are shares of the whole,
// so the same paper fits any screen.

import { PACE } from "./cluster.js";
import { numberIn } from "./clients.js";
import { badge, el, text } from "../../../../drawing/shapes.js";

/** Pixels that the paper moves in a millisecond, and for how long a mark can be seen. */
export const SPEED = 0.024;
const SEEN = 9000;
/** Columns are drawn so far ahead: a whole number of dashes. */
const AHEAD = 3000;

/** The column of a node, in percent of the width. */
export const column = (id) => (100 * (2 * id - 1)) / 6;
const percent = (share) => `${Math.round(share * 100) / 100}%`;

/**
 * What a message is to somebody who looks: numbers on their way, a vote, or the leader's sign of
 * life. Of proposals that are passed on, acknowledgements and reads there would be too many for the
 * eye.
 */
export function kindOf({ type, text: words }) {
  if (type === "MsgApp" && words.includes('"')) return "numbers";
  if (/VoteResp$/.test(type)) return words.includes("Rejected") ? "no" : "yes";
  if (/Vote$/.test(type)) return "vote";
  return type === "MsgHeartbeat" ? "pulse" : "";
}

/** The numbers that a message carries, each with the term of its entry. */
export const cargo = ({ text: words }) =>
  [...words.matchAll(/(\d+)\/\d+ EntryNormal ("\d+")/g)].map(([, term, data]) => ({
    term: Number(term),
    number: numberIn({ text: data }),
  }));

const at = (share, y, body) => el("svg", body, { x: percent(share), y, overflow: "visible" });

function load(sent) {
  const kind = kindOf(sent);
  if (kind === "vote") return badge("candidate", 0, 0, 6);
  if (kind !== "numbers") return "";
  const { term, number } = cargo(sent).at(-1) ?? {};
  if (!number) return "";
  const width = 11 + 7 * number.length;
  return (
    el("rect", "", { x: -width / 2, y: -9, width, height: 18, class: `entry t${term % 6}` }) +
    text(0, 4.5, number, "entry-number")
  );
}

export class Paper {
  #cluster;
  #marks = new Map(); // name -> {until, svg}
  #lanes = new Map(); // id -> {look, from, name}
  #news = new Set();
  #sent = new Map();
  #count = 0;

  constructor(cluster) {
    this.#cluster = cluster;
    cluster.listen(({ sent, gone, lost }) => {
      if (sent) this.#message(sent);
      if (gone) this.#arrived(gone, lost);
      this.#lanesNow();
    });
    this.#lanesNow();
    const again = () => {
      for (const lane of this.#lanes.values()) lane.look = "";
      this.#lanesNow();
      this.#forget();
      cluster.at(AHEAD, again);
    };
    cluster.at(AHEAD, again);
  }

  /** How far the paper has moved. */
  get moved() {
    return Math.round(this.#cluster.now * SPEED);
  }

  /** All that is on it: names, and SVG. */
  get all() {
    return [...this.#marks].map(([name, { svg }]) => [name, svg]);
  }

  /** The names of marks that are new, changed or gone since this was asked last. */
  takeNews() {
    const news = [...this.#news].map((name) => [name, this.#marks.get(name)?.svg]);
    this.#news.clear();
    return news;
  }

  #draw(name, until, svg) {
    this.#marks.set(name, { until, svg });
    this.#news.add(name);
  }

  #forget() {
    for (const [name, { until }] of this.#marks) {
      if (until > this.#cluster.now - SEEN) continue;
      this.#marks.delete(name);
      this.#news.add(name);
    }
  }

  #message(sent) {
    const { now } = this.#cluster;
    const kind = kindOf(sent);
    if (!kind) return;
    const [from, to] = [column(Number(sent.from)), column(sent.to)];
    const [y1, y2] = [now * SPEED, (now + PACE.flight) * SPEED];
    this.#sent.set(sent.number, sent);
    const line = el("line", "", { x1: percent(from), y1, x2: percent(to), y2 });
    // Its load stands nearer to its target, so that two that meet do not cover each other.
    const share = to + Math.sign(from - to) * 12;
    const y = y1 + ((y2 - y1) * (share - from)) / (to - from);
    const body = line + at(share, y, load(sent));
    this.#draw(`m${sent.number}`, now, el("g", body, { class: `paper-${kind}` }));
  }

  #arrived(number, lost) {
    const sent = this.#sent.get(number);
    this.#sent.delete(number);
    if (!lost || !sent || !kindOf(sent)) return;
    const [from, to] = [column(Number(sent.from)), column(sent.to)];
    const cross = el("path", "", {
      d: "M-4 -4l8 8m0 -8l-8 8",
      class: `paper-cross is-${kindOf(sent)}`,
    });
    const { now } = this.#cluster;
    this.#draw(`x${number}`, now, at(to + Math.sign(from - to) * 2.5, now * SPEED, cross));
  }

  // A column looks as its node stands; where that changes, the old line ends and a new one begins.
  #lanesNow() {
    const { now, nodes, cut } = this.#cluster;
    for (const { id, state } of nodes.values()) {
      const look = `s-${state}${cut.has(id) ? " is-cut" : ""}`;
      const lane = this.#lanes.get(id);
      if (lane?.look === look) continue;
      if (lane) this.#lane(id, { ...lane, to: now });
      const next = { look, drawn: look, from: now, name: `lane${(this.#count += 1)}` };
      this.#lanes.set(id, next);
      this.#lane(id, { ...next, to: now + AHEAD });
    }
  }

  #lane(id, { drawn, from, to, name }) {
    const x = percent(column(id));
    const line = { x1: x, x2: x, y1: from * SPEED, y2: to * SPEED, class: `paper-lane ${drawn}` };
    this.#draw(name, to, el("line", "", line));
  }
}
