// Draws the architecture map of the node: a client, the channels, the event loop and the core.

import { _ } from "./language.js";
import { el, escape, num, text } from "./shapes.js";

const INPUTS = ["propc", "recvc", "tickc", "status", "stop"]; // into the loop
const OUT = ["readyc", "advancec"]; // between the loop and the application
const WIDTH = 700;

function box(x, y, width, height, label, cls = "", small = "") {
  const lines =
    text(x + width / 2, y + height / 2 + (small ? -1 : 5), label, "room-name") +
    (small ? text(x + width / 2, y + height / 2 + 15, small, "room-say") : "");
  return el("g", el("rect", "", { x, y, width, height, rx: 6 }) + lines, {
    class: `room ${cls}`.trim(),
  });
}

/** Draws an arrow with an explicit head, so that it needs no marker ID. */
function arrow(x1, y1, x2, y2) {
  const flat = Math.abs(y2 - y1) < 1;
  const sign = (flat ? x2 > x1 : y2 > y1) ? 1 : -1;
  const head = flat
    ? `M${num(x2 - 7 * sign)} ${num(y2 - 4)}L${num(x2)} ${num(y2)}L${num(x2 - 7 * sign)} ${num(y2 + 4)}z`
    : `M${num(x2 - 4)} ${num(y2 - 7 * sign)}L${num(x2)} ${num(y2)}L${num(x2 + 4)} ${num(y2 - 7 * sign)}z`;
  return (
    el("path", "", { d: `M${num(x1)} ${num(y1)}L${num(x2)} ${num(y2)}`, class: "way" }) +
    el("path", "", { d: head, class: "way-head" })
  );
}

function inputBox(x, y, width, name, state) {
  return el(
    "g",
    el("rect", "", { x, y, width, height: 26, rx: 13 }) +
      text(x + width / 2, y + 17.5, name, "door-name"),
    { class: `door ${state}`.trim() },
  );
}

function wide(states) {
  const { csp, node, raft } = states;
  const inputs = INPUTS.flatMap((name, i) => {
    const y = 46 + i * 37;
    return [
      el("path", "", { d: `M108 134C114 134 112 ${y + 13} 119 ${y + 13}`, class: "way" }),
      inputBox(120, y, 84, name, csp),
      arrow(204, y + 13, 246, y + 13),
    ];
  });
  return [
    el("rect", "", {
      x: 162,
      y: 12,
      width: 372,
      height: 228,
      rx: 10,
      class: `house ${node}`.trim(),
    }),
    text(176, 33, "Node", "house-name", "start"),
    box(8, 90, 100, 88, _("callers"), "outside", _("any thread")),
    ...inputs,
    box(247, 46, 104, 178, _("loop"), node, _("one thread")),
    arrow(351, 124, 392, 124),
    arrow(392, 146, 351, 146),
    box(393, 92, 124, 86, "RawNode", raft, _("pure core")),
    arrow(351, 59, 486, 59),
    inputBox(487, 46, 94, OUT[0], csp),
    arrow(581, 59, 603, 59),
    arrow(486, 211, 351, 211),
    inputBox(487, 198, 94, OUT[1], csp),
    arrow(603, 211, 581, 211),
    box(604, 46, 90, 178, _("application"), "outside", _("one thread")),
  ];
}

function narrow(states) {
  const { csp, node, raft } = states;
  const inputs = INPUTS.flatMap((name, i) => {
    const x = 8 + i * 68;
    return [
      arrow(x + 31, 52, x + 31, 70),
      inputBox(x, 71, 63, name, csp),
      arrow(x + 31, 97, x + 31, 125),
    ];
  });
  return [
    el("rect", "", { x: 4, y: 84, width: 342, height: 226, rx: 10, class: `house ${node}`.trim() }),
    text(334, 298, "Node", "house-name", "end"),
    box(4, 4, 342, 48, _("callers"), "outside", _("any thread")),
    ...inputs,
    box(14, 126, 322, 56, _("loop"), node, _("one thread")),
    arrow(244, 182, 244, 213),
    arrow(276, 213, 276, 182),
    box(184, 214, 152, 60, "RawNode", raft, _("pure core")),
    arrow(50, 182, 50, 296),
    inputBox(8, 297, 84, OUT[0], csp),
    arrow(50, 323, 50, 351),
    arrow(138, 296, 138, 182),
    inputBox(96, 297, 84, OUT[1], csp),
    arrow(138, 351, 138, 323),
    box(4, 352, 342, 48, _("application"), "outside", _("one thread")),
  ];
}

const drawing = (parts, width, height, description, ident, cls) =>
  el("svg", el("title", escape(description), { id: `${ident}-alt` }) + parts.join(""), {
    xmlns: "http://www.w3.org/2000/svg",
    viewBox: `0 0 ${width} ${height}`,
    width,
    height,
    class: `rooms ${cls}`,
    role: "img",
    "aria-labelledby": `${ident}-alt`,
  });

/**
 * Returns the map in a wide and a narrow layout, of which the style sheet shows one. `states` has a
 * CSS class for each module.
 */
export const rooms = ({ states, description, ident }) =>
  `<div class="rooms-view">${drawing(
    wide(states),
    WIDTH,
    246,
    description,
    `${ident}-w`,
    "rooms-wide",
  )}${drawing(narrow(states), 350, 404, description, `${ident}-n`, "rooms-narrow")}</div>`;
