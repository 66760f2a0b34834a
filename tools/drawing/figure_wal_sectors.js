// Draws the records of a write-ahead log over the sectors of a disk: as written, as a power cut
// leaves them, and as recovery keeps them. diagrams/figures/wal_sectors.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, joinSentences, ngettext } from "./language.js";

const { box, fromTo, hasBit, small, swatch } = draws;
const BAND = 46; // the height of a row of sectors
const INSET = 8; // between a sector's edge and a record's
const TOPS = [42, 122, 216];

const sectorsOf = ({ sectors }) => fromTo(0, sectors - 1);
const isSynced = ({ written, undecided }) => written !== 0 && undecided === 0;

export function controls({ at, state, shared }) {
  let value = _("after writing sector {sector}", { sector: at.moment - 1 });
  if (!state.written) value = _("before the save");
  if (isSynced(state)) value = _("after the fsync");
  const flags = sectorsOf(shared).map((sector) => ({
    label: String(sector),
    name: _("sector {sector}", { sector }),
    checked: hasBit(state.stored, sector),
    disabled: !hasBit(state.undecided, sector),
  }));
  return {
    moment: { label: _("The power fails"), value },
    sectors: { label: _("Sectors that reached the disk"), flags },
  };
}

/** The byte ranges that hold data, if the save has changed the given sectors. */
function rangesOf(bits, shared) {
  const ranges = [[0, shared.syncedEnd]];
  for (const sector of sectorsOf(shared).filter((each) => hasBit(bits, each))) {
    const [begin, end] = [sector, sector + 1].map((each) => each * shared.sectorBytes);
    if (ranges.at(-1)[1] >= begin) ranges.at(-1)[1] = end;
    else ranges.push([begin, end]);
  }
  return ranges;
}

/** The parts of the records that lie in the byte ranges. */
function records(shared, ranges, x, top, torn = null) {
  return ranges.map(([from, to]) =>
    shared.records.map((record) => {
      const [left, right] = [x(Math.max(record.begin, from)), x(Math.min(record.end, to))];
      if (right <= left) return "";
      const tint = record.end <= shared.syncedEnd ? "f-green" : "f-blue";
      const classes = `${record.entry ? tint : "f-grey"} ${record === torn ? "f-lit" : ""}`;
      const fits = (words) => draws.smallWidth(words) + 4 <= right - left;
      const label = [_("entry {entry}", record), String(record.entry)].find(fits);
      return [
        box(left, top + INSET, right - left, BAND - 2 * INSET, classes, 2),
        record.entry && label ? small((left + right) / 2, top + BAND / 2 + 4, label) : "",
      ];
    }),
  );
}

function lostSectors({ state, shared }, x, top) {
  return sectorsOf(shared)
    .filter((sector) => hasBit(state.written & ~state.stored, sector))
    .map((sector) => {
      const left = x(Math.max(sector * shared.sectorBytes, shared.syncedEnd));
      const right = x((sector + 1) * shared.sectorBytes);
      return [
        draws.hatched(left, top, right - left, BAND),
        draws.cross((left + right) / 2, top + BAND / 2),
      ];
    });
}

export function draw(view, width) {
  const { state, shared } = view;
  const { error, end } = state.recovery;
  const sector = (width - 2) / shared.sectors;
  const x = (offset) => 1 + (offset / shared.sectorBytes) * sector;
  const titles = [
    _("Written by the node"),
    _("On the disk after the power cut"),
    _("Kept by recovery"),
  ];
  const torn = error ? shared.records.find((record) => record.begin === end) : null;
  const key = draws.legend(TOPS[2] + BAND + 30, width, [
    [swatch("f-green"), _("synced earlier")],
    [swatch("f-blue"), _("this save")],
    [swatch("f-grey"), _("other")],
    [draws.cross, _("lost write")],
  ]);
  const parts = [
    TOPS.map((top, row) => [
      draws.title(1, top - (row ? 9 : 27), titles[row]),
      sectorsOf(shared).map((i) => box(1 + i * sector, top, sector, BAND, "", 0)),
    ]),
    sectorsOf(shared).map((i) =>
      small(1 + (i + 0.5) * sector, TOPS[0] - 7, _("sector {sector}", { sector: i }), "f-muted"),
    ),
    records(shared, rangesOf(state.written, shared), x, TOPS[0]),
    lostSectors(view, x, TOPS[1]),
    records(shared, rangesOf(state.stored, shared), x, TOPS[1], torn),
    torn
      ? small(x(end), TOPS[1] + BAND + 16, _("entry {entry} is torn", torn), "f-accent", "start")
      : "",
    records(shared, [[0, end]], x, TOPS[2]),
    draws.vertical(x(end), TOPS[2], TOPS[2] + BAND + 6, "f-ink"),
    draws.smallWithin(width, x(end), TOPS[2] + BAND + 19, _("end of the log: byte {end}", { end })),
    key.parts,
  ];
  return { height: key.height, parts };
}

function cut({ at, state, shared }) {
  if (!state.written) return _("The power fails before the save has written anything.");
  if (isSynced(state)) return _("The power fails after the fsync, so every sector is on the disk.");
  const lost = sectorsOf(shared).filter((each) => hasBit(state.written & ~state.stored, each));
  return joinSentences(
    _("The power fails after sector {sector} is written, before the fsync.", {
      sector: at.moment - 1,
    }),
    lost.length
      ? ngettext(
          "The write to sector {sectors} is lost.",
          "The writes to sectors {sectors} are lost.",
          lost.length,
          { sectors: draws.enumerated(lost) },
        )
      : _("No write is lost."),
  );
}

export function sentence(view) {
  const { error, lastEntry } = view.state.recovery;
  return joinSentences(
    cut(view),
    error
      ? _(
          "Opening the log fails with “{error}”; after the repair, it ends with entry {lastEntry}.",
          {
            error,
            lastEntry,
          },
        )
      : _("The log opens without an error and ends with entry {lastEntry}.", { lastEntry }),
    isSynced(view.state)
      ? _("The node may have acknowledged every entry, and none is lost.")
      : _("The node has acknowledged no entry of this save."),
  );
}
