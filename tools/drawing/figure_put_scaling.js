// Plots four measured quantities against the number of clients, for etcd and for raftetcd.
// `./book bench profile --save` records the measurements.

import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, ngettext, translated } from "./language.js";
import { el } from "./shapes.js";

const { small } = draws;
const PANEL = 176;
const [LEFT, RIGHT, TOP, BOTTOM] = [56, 24, 28, 40]; // the margins within a panel
const SHIFT = 4; // the servers stand side by side, so that their ranges do not cover each other
const QUANTITIES = {
  putsPerSecond: N_("Puts per second"),
  p99Ms: N_("p99 latency, ms"),
  putsPerFsync: N_("Puts per fsync of the leader"),
  cpuMicros: N_("CPU time per put, µs"),
};
// The shape and the dashes distinguish the servers without colour.
const LOOKS = [
  {
    shift: -SHIFT,
    line: "f-follower f-dashed",
    range: "f-follower",
    mark: (x, y) => draws.box(x - 3, y - 3, 6, 6, "f-blue", 0),
  },
  {
    shift: SHIFT,
    line: "f-lit",
    range: "f-lit",
    mark: (cx, cy) => el("circle", "", { cx, cy, r: 3, class: "f-accent" }),
  },
];

export const clientsOf = (count) => ngettext("{count} client", "{count} clients", count);

export const controls = ({ at }) => ({
  clients: { label: _("Load"), value: clientsOf(at.clients) },
});

/** The powers of ten that enclose all values. */
function decades(values) {
  const logs = values.map(Math.log10);
  const first = Math.floor(Math.min(...logs) + 0.05); // 0.99 needs no decade of its own
  return draws.fromTo(first, Math.max(first + 1, Math.ceil(Math.max(...logs))));
}

function panel({ at, shared }, quantity, left, top, width) {
  const powers = decades(shared.servers.flatMap((server) => server[quantity].flat()));
  const [high, low] = [top + TOP, top + PANEL - BOTTOM];
  const pitch = (width - LEFT - RIGHT) / (shared.clients.length - 1);
  const x = (i) => left + LEFT + i * pitch;
  const y = (value) => low - ((Math.log10(value) - powers[0]) * (low - high)) / (powers.length - 1);
  const right = x(shared.clients.length - 1);
  const series = (server, { shift, line, range, mark }) => [
    draws.line(
      server[quantity].map(([, median], i) => [x(i) + shift, y(median)]),
      line,
    ),
    server[quantity].map(([lowest, median, highest], i) => [
      draws.vertical(x(i) + shift, y(highest), y(lowest), range),
      mark(x(i) + shift, y(median)),
    ]),
  ];
  const band = { x: x(shared.clients.indexOf(at.clients)) - 8, y: high, height: low - high };
  return [
    draws.title(left + 1, top + 15, translated(QUANTITIES[quantity])),
    el("rect", "", { ...band, width: 16, class: "f-band" }),
    powers.map((power) => [
      draws.horizontal(x(0), right, y(10 ** power), "f-hatch"),
      small(x(0) - 12, y(10 ** power) + 4, draws.rounded(10 ** power), "f-muted", "end"),
    ]),
    shared.servers.map((server, s) => series(server, LOOKS[s])),
    small((x(0) + right) / 2, low + 32, _("clients"), "f-muted"),
    shared.clients.map((count, i) => [
      small(x(i), low + 17, count.toLocaleString("en"), "f-muted"),
      draws.handle("clients", count, x(i) - pitch / 2, high, pitch, low - high),
    ]),
  ];
}

export function draw(view, width) {
  const columns = width > 500 ? 2 : 1;
  const panels = Object.keys(QUANTITIES).map((quantity, i) => {
    const [left, top] = [((i % columns) * width) / columns, Math.floor(i / columns) * PANEL];
    return panel(view, quantity, left, top, width / columns);
  });
  const sample =
    ({ line, mark }) =>
    (x, y) =>
      draws.horizontal(x - 9, x + 9, y, line) + mark(x, y);
  const key = draws.legend((panels.length / columns) * PANEL, width, [
    ...view.shared.servers.map(({ name }, s) => [sample(LOOKS[s]), name]),
    [(x, y) => draws.vertical(x, y - 6, y + 6, "f-ink"), _("range of the rounds")],
  ]);
  return { height: key.height, parts: [panels, key.parts] };
}

export function sentence({ at, shared }) {
  const described = (server) => {
    const median = (quantity) => server[quantity][shared.clients.indexOf(at.clients)][1];
    const facts = Object.keys(QUANTITIES).map((name) => [name, draws.rounded(median(name))]);
    return _(
      "{name}: {putsPerSecond} puts per second, a p99 of {p99Ms} ms, {putsPerFsync} puts per fsync and {cpuMicros} µs of CPU time per put.",
      { name: server.name, ...Object.fromEntries(facts) },
    );
  };
  return joinSentences(
    _("Medians with {clients}.", { clients: clientsOf(at.clients) }),
    ...shared.servers.map(described),
  );
}
