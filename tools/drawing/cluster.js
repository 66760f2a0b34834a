// Draws a frame of the beginners' cluster as SVG, for paper and e-readers, which cannot show the
// HTML of site/play/js/animation/view.js. That file describes a frame.

import { _, translated } from "./language.js";
import { WIDTHS, box, figureSvg, fromTo, legend, line } from "./figure_parts.js";
import { small, smallWidth, title, vertical } from "./figure_parts.js";
import { badge, el, num } from "./shapes.js";

const WIDTH = WIDTHS.wide;
const CARD = { width: 184, height: 82 };
const CELL = { width: 41, height: 21 };
const ARC_HEIGHT = 28; // of the link between two neighbours
const ARC_POINTS = 24;

/** A committed entry is underlined. */
function cell(x, y, width, height, isCommitted) {
  const underline = el("path", "", {
    d: `M${num(x)} ${num(y + height + 3.5)}h${width}`,
    class: "commit",
  });
  return box(x, y, width, height, "f-blank f-ink") + (isCommitted ? underline : "");
}

function card({ name, state, term, log, isCut }, left, top) {
  const role = translated(state);
  const words = term && state !== "down" ? _("{state}, term {term}", { state: role, term }) : role;
  const entries = log.map(({ index, value, isCommitted }, at) => {
    const x = left + 6 + at * (CELL.width + 3);
    return [
      small(x + CELL.width / 2, top + 46, index, "f-muted"),
      cell(x, top + 51, CELL.width, CELL.height, isCommitted),
      small(x + CELL.width / 2, top + 66, value || "–"),
    ];
  });
  return [
    box(left, top, CARD.width, CARD.height, isCut || state === "down" ? "f-absent" : "f-blank"),
    badge(state, left + 15, top + 17, 7),
    title(left + 28, top + 22, name),
    small(left + CARD.width - 6, top + 22, words, "", "end"),
    entries,
  ];
}

function network({ nodes, link, messages }, centre, top) {
  const onArc = (from, to, share) => [
    centre(from + (to - from) * share),
    top - 4 * ARC_HEIGHT * Math.abs(to - from) * share * (1 - share),
  ];
  const arcs = nodes.map((_node, from) =>
    fromTo(from + 1, nodes.length - 1).map((to) => {
      const points = fromTo(0, ARC_POINTS).map((at) => onArc(from, to, at / ARC_POINTS));
      return line(points, link(from, to) === "broken" ? "f-faint f-dashed" : "");
    }),
  );
  const labels = messages
    .filter(({ label }) => label)
    .map(({ from, to, label }) => {
      const [x, y] = onArc(from, to, 0.5);
      const words = to > from ? `${label} ›` : `‹ ${label}`;
      const width = smallWidth(words) + 16;
      return [box(x - width / 2, y - 9, width, 18, "f-blank", 9), small(x, y + 4, words)];
    });
  const walls = nodes.map(({ hasWall }, at) =>
    hasWall ? vertical(centre(at - 0.5), 14, top + CARD.height + 4, "f-strong f-dashed") : "",
  );
  return [arcs, walls, labels];
}

export function clusterSvg(frame) {
  const { nodes, clients, number, caption } = frame;
  const centre = (at) => (WIDTH * (at + 0.5)) / nodes.length;
  const top = 14 + ARC_HEIGHT * (nodes.length - 1);
  const bottom = top + CARD.height + 12;
  const outcomes = clients.outcomes.map(({ letter, words }) => `${letter} ${words}`);
  const key = legend(bottom + 32, WIDTH, [
    [(x, y) => cell(x - 7, y - 6, 14, 12, false), _("stored")],
    [(x, y) => cell(x - 7, y - 6, 14, 12, true), _("committed")],
  ]);
  const parts = [
    title(8, 16, _("After step {number}", { number })),
    network(frame, centre, top),
    nodes.map((node, at) => card(node, centre(at) - CARD.width / 2, top)),
    nodes.map((_node, at) => vertical(centre(at), top + CARD.height, bottom, "f-faint")),
    box(8, bottom, WIDTH - 16, 26, "f-blank"),
    title(16, bottom + 18, clients.name),
    small(76, bottom + 18, outcomes.join(" · "), "", "start"),
    key.parts,
  ];
  return figureSvg("wide", WIDTH, { height: key.height, parts }, caption);
}
