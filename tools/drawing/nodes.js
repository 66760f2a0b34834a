// Draws the events of Raft nodes: state changes, logs, messages in flight and crashes.

import { _, translated, withRemark } from "./language.js";
import { badge, el, logStrip, num, snapshotBox, snapshotWidth, text, widthOf } from "./shapes.js";
import { cross, lostValue } from "./threads.js";

export const NODES = {
  state(picture, event) {
    const { layout } = picture;
    const { term } = event;
    const state = translated(event.state);
    let words = withRemark(term ? _("{state}, term {term}", { state, term }) : state, event.text);
    // Without space for the state's name, the badge alone shows the state.
    if (term && layout.letters(layout.side(event.lane)[1]) <= widthOf(state))
      words = _("term {term}", { term });
    const [y, body] = picture.beside(event, words);
    return [y, badge(event.state, layout.x.get(event.lane), y, 8) + body];
  },

  /** Draws a log as a strip, centred on the lane and within the lane's share of the row. */
  log(picture, event) {
    const { layout } = picture;
    const [begin, end] = layout.share(event.lane);
    const left = Math.max(layout.gutter, begin + 4);
    const right = Math.min(layout.width - 2, end - 4);
    const { length } = event.log;
    const snapshot = event.first > picture.begin;
    const before = snapshot ? snapshotWidth(event.first - 1) : 0;
    const box = Math.min(17, (right - left - before) / Math.max(1, length));
    const width = before + box * length;
    const x = Math.min(Math.max(left, layout.x.get(event.lane) - width / 2), right - width);
    const y = picture.y + 6;
    picture.y += 35;
    return [y + 8.5, logStrip(x, y, event.log, event.first, event.commit, box, snapshot)];
  },

  send(picture, event) {
    const y = picture.y + 8;
    picture.flying.set(event.id || `${event.lane}>${event.to}`, { lane: event.lane, y, event });
    picture.y += 20;
    return [
      y,
      el("circle", "", { cx: picture.layout.x.get(event.lane), cy: y, r: 3, class: "dot" }),
    ];
  },

  arrive: (picture, event) => drawArrival(picture, event, false),

  drop: (picture, event) =>
    picture.flying.has(event.id) ? drawArrival(picture, event, true) : lostValue(picture, event),

  crash(picture, event) {
    const [y, body] = picture.beside(event, withRemark(_("crashes"), event.text));
    picture.down.set(event.lane, y);
    return [y, badge("down", picture.layout.x.get(event.lane), y, 8) + body];
  },

  restart(picture, event) {
    up(picture, event.lane, picture.y + 6);
    const [y, body] = picture.beside(event, withRemark(_("restarts"), event.text));
    return [
      y,
      el("circle", "", { cx: picture.layout.x.get(event.lane), cy: y, r: 4, class: "dot open" }) +
        body,
    ];
  },
};

/**
 * Draws a message's arrival or loss. If the event has no message ID, it refers to the oldest
 * message in flight to this lane.
 */
function drawArrival(picture, event, lost) {
  const {
    flying,
    layout: { x },
  } = picture;
  const key = flying.has(event.id)
    ? event.id
    : [...flying].find(([, flight]) => flight.event.to === event.lane)?.[0];
  if (key === undefined) return drawLabel(picture, event);
  const flight = flying.get(key);
  flying.delete(key);
  const start = x.get(flight.lane);
  const target = flight.event.to;
  let end = x.get(target);
  let y = picture.y + 12;
  picture.y += 24;
  const row = y;
  if (lost) {
    end += (start - end) * 0.12;
    y = flight.y + (y - flight.y) * 0.88;
  }
  const tip = lost ? end : picture.edge(target, start);
  picture.back.push(
    el("path", "", {
      // Drawn behind the labels of the rows that it crosses.
      d: `M${num(start)} ${num(flight.y)}L${num(tip)} ${num(y)}`,
      class: `arrow${lost ? " lost" : ""}`,
      "marker-end": lost ? null : `url(#${picture.uid}-go)`,
    }),
  );
  return [
    row,
    snapshotInFlight(flight.event.text, start, flight.y, end, y) +
      (lost ? cross(end, y) : "") +
      flightWords(picture, flight.event.text, end, [y, row], end < start),
  ];
}

/**
 * Draws a snapshot in flight, as a snapshot box near the start of the arrow. The message's text
 * gives the snapshot's last entry as 4/t2.
 */
function snapshotInFlight(words, start, top, end, y) {
  const [, index] = /^MsgSnap (\d+)\/t\d+$/.exec(words) ?? [];
  if (index === undefined) return "";
  const middle = 12 + snapshotWidth(index) / 2;
  const share = Math.min(0.5, middle / Math.abs(end - start));
  const x = start + Math.sign(end - start) * middle;
  return snapshotBox(x - snapshotWidth(index) / 2, top + (y - top) * share - 8.5, index);
}

/** Draws only a label for a message whose sending is not in this picture. */
function drawLabel(picture, event) {
  const [y, body] = picture.beside(event, event.text);
  return [
    y,
    el("circle", "", { cx: picture.layout.x.get(event.lane), cy: y, r: 3.5, class: "dot" }) + body,
  ];
}

/**
 * Places a message's label below the arrow's tip, where the line cannot cross it. A lost message
 * ends above its row; if that position is taken, the label moves into the row.
 */
function flightWords(picture, label, end, [y, row], leftwards) {
  const { layout } = picture;
  const words = layout.oneLine(label);
  const length = layout.lengthOf(words);
  const x = leftwards
    ? Math.min(end + 14, layout.width - 2 - length)
    : Math.max(end - 14, layout.gutter - 8 + length);
  const left = leftwards ? x : x - length;
  const top = [y, row].find((height) => reserveSpace(picture, left, length, height)) ?? row;
  return text(x, top + layout.font * 0.8, words, "say halo", leftwards ? "start" : "end");
}

/** Draws a message that is still in flight at the end of the picture as a fading arrow. */
export function drawInFlight(picture, { lane, y: top, event }) {
  const { layout } = picture;
  const start = layout.x.get(lane);
  const end = layout.x.get(event.to);
  const tip = start + (end - start) * 0.3;
  const y = top + 14;
  picture.y = Math.max(picture.y, y + 4);
  const line = el("path", "", {
    d: `M${num(start)} ${num(top)}L${num(tip)} ${num(y)}`,
    class: "arrow lost",
  });
  const label = layout.oneLine(event.text);
  const words = text(tip, y + layout.font * 0.9, label, "say halo", end > start ? "start" : "end");
  const length = layout.lengthOf(label);
  const fits = reserveSpace(picture, end > start ? tip : tip - length, length, y);
  const load = snapshotInFlight(event.text, start, top, tip, y);
  return el("g", line + load + (fits ? words : ""), { class: "ev ev-under-way" });
}

/** Returns whether this position is free of other arrow labels, and reserves it. */
function reserveSpace({ layout, said: known }, left, length, y) {
  const free = known.every(
    (other) =>
      left > other.right || left + length < other.left || Math.abs(y - other.y) > layout.line,
  );
  if (free) known.push({ left, right: left + length, y });
  return free;
}

/** Ends the gap that a crash leaves in a lane's column. */
export function up(picture, lane, y) {
  const top = picture.down.get(lane);
  if (top === undefined) return;
  picture.down.delete(lane);
  picture.back.push(
    el("rect", "", {
      x: picture.layout.x.get(lane) - 3,
      y: top,
      width: 6,
      height: y - top,
      class: "broken",
    }),
  );
}
