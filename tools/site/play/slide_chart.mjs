// Prints some lines of a scene's message chart as one SVG, in the layout that is largest on a
// slide. A long chart continues in further columns.
//
//   node slide_chart.mjs < {"text": TRACE, "first": 1, "last": ..., "ident": ..., "words": ...}
import { readFileSync } from "node:fs";
import { speak } from "../../drawing/language.js";
import { NODES } from "../../drawing/nodes.js";
import { THREADS } from "../../drawing/threads.js";
import { read } from "../../drawing/trace.js";

/** The free space of a slide in pixels: beside its text, and below its text. */
const SPACES = [
  [830, 600],
  [1184, 510],
];
const WIDTHS = [720, 620, 540, 470, 410];
const LANE_WIDTH = 115; // a narrower lane would break the words of its labels
const GAP = 22;
const LARGE_ENOUGH = 1.45; // the scale at which labels have 20 pixels
// These costs are subtracted from a layout's scale.
const COLUMN_COST = 0.09;
const CUT_MESSAGE_COST = 0.2;

/** A slide is short of height, so each kind of row gives up this much of its bottom margin. */
const TRIM = {
  send: 6,
  call: 8,
  return: 8,
  park: 8,
  wake: 8,
  state: 10,
  crash: 10,
  restart: 10,
  handoff: 6,
  take: 6,
};

for (const rows of [NODES, THREADS])
  for (const [kind, draw] of Object.entries(rows))
    rows[kind] = (picture, event) => {
      const drawn = draw(picture, event);
      picture.y -= TRIM[kind] ?? 0;
      return drawn;
    };
const { svg } = await import("../../drawing/picture.js"); // copies the two tables when it loads

/** The sends whose messages are still in flight, and the waits that have not ended. */
function unfinished(events) {
  const open = [];
  for (const event of events) {
    const { kind, lane, id } = event;
    const ended = open.findIndex((start) =>
      start.kind === "park"
        ? ["wake", "return", "park"].includes(kind) && start.lane === lane
        : ["arrive", "drop"].includes(kind) && (id ? start.id === id : start.to === lane),
    );
    if (ended >= 0) open.splice(ended, 1);
    if (kind === "send" || kind === "park") open.push(event);
  }
  return open;
}

/** Draws one column, which first repeats what the earlier columns have left unfinished. */
function column(trace, from, to, width, ident) {
  const before = trace.events.slice(0, from);
  const repeated = unfinished(before);
  const lanes = trace.lanes.map((lane) => {
    const power = before.findLast((e) => e.lane === lane.id && /crash|restart/.test(e.kind));
    // A header has no role, because roles change further down.
    const isDown = power ? power.kind === "crash" : lane.state === "down";
    return { ...lane, state: isDown ? "down" : "" };
  });
  const events = [...repeated, ...trace.events.slice(from, to)];
  const drawn = svg({ ...trace, lanes, events }, width, `${ident}-${from}`, "");
  const size = /viewBox="0 0 (\S+) (\S+)"/.exec(drawn).map(Number);
  return {
    width: size[1],
    height: size[2],
    shapes: /<defs>.*(?=<\/svg>)/s.exec(drawn)[0].replaceAll(' tabindex="0"', ""),
    cutMessages: repeated.filter(({ kind }) => kind === "send").length,
  };
}

function layout(trace, [start, ...ends], columnWidth, ident) {
  const starts = [start, ...ends];
  const columns = ends.map((to, at) => column(trace, starts[at], to, columnWidth, ident));
  const width = columns.length * (columns[0].width + GAP) - GAP;
  const height = Math.max(...columns.map((each) => each.height));
  const scale = Math.max(...SPACES.map(([w, h]) => Math.min(w / width, h / height, LARGE_ENOUGH)));
  const costs = columns.map(({ cutMessages }) => COLUMN_COST + CUT_MESSAGE_COST * cutMessages);
  return { columns, width, height, score: costs.reduce((rest, cost) => rest - cost, scale) };
}

const { text, first, last, ident, words } = JSON.parse(readFileSync(0, "utf8"));
if (Object.keys(words).length) speak(words);
const trace = read(text, ident);
const [start, end] = [first - 1, last ?? trace.events.length];
const half = Math.floor((start + end) / 2);
const middles = end - start < 10 ? [] : [0, 1, -1, 2, -2].map((offset) => half + offset);
const divisions = [[start, end], ...middles.map((middle) => [start, middle, end])];
const widths = WIDTHS.filter((width, at) => !at || width >= LANE_WIDTH * trace.lanes.length);
const { columns, width, height } = divisions
  .flatMap((ends) => widths.map((each) => layout(trace, ends, each, ident)))
  .reduce((best, other) => (other.score > best.score ? other : best));
const groups = columns.map(
  (each, at) => `<g transform="translate(${at * (each.width + GAP)})">${each.shapes}</g>`,
);
if (columns.length > 1) groups.push(`<path class="s-divider" d="M${width / 2 + 3} 0V${height}"/>`);
console.log(
  `<svg class="st" role="group" viewBox="0 0 ${width} ${height}">${groups.join("")}</svg>`,
);
