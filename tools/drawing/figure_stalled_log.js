// Draws the puts that two load generators send around a stall, and the percentiles they report.
// diagrams/figures/stalled_log.cpp records the states.

import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, translated } from "./language.js";

const { small } = draws;
const LANE = 132;
const BARS = 40; // the height of the tallest bar
const LOOPS = [
  ["closed", N_("Closed loop: {puts} puts sent"), "f-amber"],
  ["open", N_("Open loop: {puts} puts sent"), "f-blue"],
];

const millis = (micros) => draws.rounded(micros / 1000);
const nameOf = (perMille) => (perMille === 1000 ? _("maximum") : `p${perMille / 10}`);

export const controls = ({ at }) => ({
  stall: { label: _("Length of the stall"), value: _("{ms} ms", { ms: draws.rounded(at.stall) }) },
});

function lane({ at, state, shared }, [loop, heading, look], top, width) {
  const { puts, sent, percentiles } = state[loop];
  const x = (micros) => 1 + (micros / shared.duration) * (width - 2);
  const pitch = (width - 2) / sent.length;
  const base = top + 24 + BARS;
  const stall = x(shared.stallFrom + 1000 * at.stall) - x(shared.stallFrom);
  const bar = (count, i) => {
    const height = (BARS * count) / Math.max(...state.open.sent, ...state.closed.sent);
    return count ? draws.box(1 + i * pitch, base - height, pitch, height, look, 0) : "";
  };
  const percentile = (micros, i) => {
    const centre = ((i + 0.5) * width) / percentiles.length;
    const isKey = shared.perMille[i] === 990;
    return [
      small(centre, base + 35, nameOf(shared.perMille[i]), "f-muted"),
      small(centre, base + 51, _("{ms} ms", { ms: millis(micros) }), isKey ? "f-accent" : ""),
    ];
  };
  return [
    draws.title(1, top + 14, translated(heading, { puts: puts.toLocaleString("en") })),
    sent.map(bar),
    draws.hatched(x(shared.stallFrom), base - BARS - 4, stall, BARS + 4),
    draws.horizontal(1, width - 1, base),
    [0, 1 / 2, 1].map((part) => {
      const seconds = (part * shared.duration) / 1e6;
      const words = _("{seconds} s", { seconds });
      return draws.smallWithin(width, x(1e6 * seconds), base + 15, words, "f-muted");
    }),
    percentiles.map(percentile),
  ];
}

export function draw(view, width) {
  const key = draws.legend(LOOPS.length * LANE - 4, width, [
    [draws.swatch("f-blank"), _("puts sent in a quarter of a second")],
    [draws.hatchedSwatch, _("the log stalls")],
  ]);
  const lanes = LOOPS.map((loop, i) => lane(view, loop, i * LANE, width));
  return { height: key.height, parts: [lanes, key.parts] };
}

export function sentence({ at, state, shared }) {
  const p99 = ({ percentiles }) => millis(percentiles[shared.perMille.indexOf(990)]);
  const facts = { ms: draws.rounded(at.stall), closed: p99(state.closed), open: p99(state.open) };
  return joinSentences(
    at.stall ? _("The log stalls for {ms} ms of ten seconds.", facts) : _("The log never stalls."),
    _("The closed loop reports a p99 of {closed} ms, and the open loop {open} ms.", facts),
  );
}
