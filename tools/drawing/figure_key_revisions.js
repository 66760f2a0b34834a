// Draws the records of two keys against revisions, with a read and a compaction.
// diagrams/figures/key_revisions.cpp records the states.

import * as draws from "./figure_parts.js";
import { _, joinSentences, ngettext } from "./language.js";
import { text } from "./shapes.js";

const { box, fromTo, small, swatch } = draws;
const TOP = 48; // of the first key's row
const ROW = 46;
const BAR = 28;

export const controls = ({ at }) => ({
  read: { label: _("Read at revision"), value: String(at.read) },
  compact: { label: _("Compact at revision"), value: at.compact ? String(at.compact) : _("never") },
});

const foundIn = ({ state, shared }) =>
  state.found.map((revision) => shared.records.find((record) => record.revision === revision));

function bar({ value, revision, until }, state, x, middle) {
  const [left, right] = [x(revision) + 1.5, x(until + 1) - 1.5];
  const isRemoved = state.removed.includes(revision);
  const tint = value ? "f-blue" : "f-grey";
  const lit = state.found.includes(revision) ? "f-lit" : "";
  const centre = (x(revision) + x(revision + 1)) / 2;
  const start = Math.max(left + 6, centre - draws.smallWidth(value) / 2);
  return [
    box(left, middle - BAR / 2, right - left, BAR, isRemoved ? "f-absent" : `${tint} ${lit}`, 5),
    value
      ? text(start, middle + 4.5, value, isRemoved ? "f-muted" : "", "start")
      : draws.cross(centre, middle, isRemoved ? "" : "f-ink"),
  ];
}

function result(view, key, x, y) {
  if (view.state.error) return text(x, y, _("error"), "f-accent", "end");
  const record = foundIn(view).find((each) => each.key === key);
  return text(x, y, record?.value ?? _("absent"), record ? "f-accent" : "f-muted", "end");
}

export function draw(view, width) {
  const { at, state, shared } = view;
  const margin = Math.max(48, width * 0.11);
  const column = (width - 2 * margin) / shared.currentRev;
  const x = (revision) => margin + (revision - 1) * column;
  const keys = [...new Set(shared.records.map((record) => record.key))];
  const bottom = TOP + keys.length * ROW;
  const tombstone = (left, y) => [swatch("f-grey")(left, y), draws.cross(left, y, "f-ink", 2.5)];
  const key = draws.legend(bottom + 32, width, [
    [swatch("f-blue"), _("put")],
    [tombstone, _("tombstone")],
    [swatch("f-absent"), _("removed")],
    [swatch("f-blue f-lit"), _("returned")],
    [draws.hatchedSwatch, _("cannot be read")],
  ]);
  const compaction = [
    draws.hatched(x(1), TOP, x(at.compact) - x(1), bottom - TOP),
    draws.vertical(x(at.compact), TOP, bottom + 8, "f-ink"),
    draws.smallWithin(width, x(at.compact), bottom + 21, _("compacted at {compact}", at)),
  ];
  const parts = [
    box(x(at.read), TOP - 25, column, bottom - TOP + 25, "f-band f-lit", 5),
    small(x(at.read + 0.5), TOP - 32, _("read at {read}", at), "f-accent"),
    small(1, TOP - 8, _("revision"), "f-muted", "start"),
    small(width - 1, TOP - 8, _("result"), "f-muted", "end"),
    fromTo(1, shared.currentRev).map((revision) =>
      small(x(revision + 0.5), TOP - 8, revision, revision === at.read ? "f-accent" : "f-muted"),
    ),
    draws.horizontal(1, width - 1, TOP),
    at.compact ? compaction : "",
    keys.map((name, row) => {
      const middle = TOP + (row + 0.5) * ROW;
      return [
        draws.title(1, middle + 4.5, name),
        shared.records.filter((each) => each.key === name).map((it) => bar(it, state, x, middle)),
        result(view, name, width - 1, middle + 4.5),
      ];
    }),
    key.parts,
  ];
  return { height: key.height, parts };
}

function read(view) {
  const { at, state } = view;
  if (state.error)
    return _("A read at revision {read} fails with “{error}”.", { ...at, error: state.error });
  const values = draws.enumerated(foundIn(view).map(({ key, value }) => `${key} = ${value}`));
  return values
    ? _("A read at revision {read} returns {values}.", { ...at, values })
    : _("A read at revision {read} returns no keys.", at);
}

function compaction({ at, state, shared }) {
  const facts = { ...at, all: shared.records.length, revisions: draws.enumerated(state.removed) };
  if (!at.compact) return _("Without compaction, the store keeps all {all} records.", facts);
  if (!state.removed.length) return _("Compaction at revision {compact} removes no record.", facts);
  return ngettext(
    "Compaction at revision {compact} has removed the record of revision {revisions}.",
    "Compaction at revision {compact} has removed the records of revisions {revisions}.",
    state.removed.length,
    facts,
  );
}

export const sentence = (view) => joinSentences(read(view), compaction(view));
