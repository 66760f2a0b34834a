// Draws ten fsynced writes with one zeroed sector, and what etcd and our member do with that log.
// diagrams/figures/zeroed_sector.cpp records the states.

import * as draws from "./figure_parts.js";
import { tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

export const controls = ({ at }) => ({
  sector: { label: _("Zeroed sector"), value: String(at.sector) },
});

export function draw({ at, state, shared: { sectorBytes, sectors, writes } }, width) {
  const length = sectors * sectorBytes;
  const t = tracks(width, length, [_("Sectors"), _("Writes"), _("etcd’s rule"), _("Ours")]);
  const [zeros, cut, end] = [at.sector * sectorBytes, writes[state.kept][0], writes.at(-1)[1]];
  const isHit = ([from, to]) => to > zeros && from < zeros + sectorBytes;
  const truncated = (row) => [
    t.bar(row, 0, cut, "f-green", _("kept")),
    t.bar(row, cut, end, "f-absent", _("lost")),
  ];
  const parts = [
    draws.fromTo(0, sectors - 1).map((sector) => {
      const [from, to] = [sector * sectorBytes, (sector + 1) * sectorBytes];
      return [
        t.bar(0, from, to, sector === at.sector ? "f-red f-lit" : "f-blank", sector),
        sector ? draws.handle("sector", sector, t.x(from), 0, t.x(to) - t.x(from), t.y(2)) : "",
      ];
    }),
    writes.map((write, i) => t.bar(1, ...write, isHit(write) ? "f-red" : "f-blue", i + 1)),
    truncated(2),
    state.refuses ? t.bar(3, 0, end, "f-amber", _("refuses to start")) : truncated(3),
    t.axis([0, 1024, 2048].map((byte) => [byte, _("byte {byte}", { byte })])),
  ];
  return t.finish(parts, [
    ["f-blue", _("intact write")],
    ["f-red", _("damaged")],
  ]);
}

export const sentence = ({ at, state }) =>
  joinSentences(
    _("With sector {sector} zeroed, etcd’s rule discards the log from entry {entry} on.", {
      sector: at.sector,
      entry: state.kept + 1,
    }),
    state.refuses
      ? _("Our member finds later writes behind the zeros, and refuses to start.")
      : _("The remains could be one torn write, so our member discards them too."),
  );
