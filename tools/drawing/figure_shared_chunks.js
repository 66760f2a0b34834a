// Draws the chunks of a read view and of its store during a compaction.
// diagrams/figures/shared_chunks.cpp records the states.

import { tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const isOpen = ({ id }) => id < 0;
const isIn = (chunks, chunk) => !isOpen(chunk) && chunks.some(({ id }) => id === chunk.id);

export const controls = ({ at }) => ({
  slices: { label: _("Compaction"), value: _("after slice {slices}", at) },
});

export function draw({ state: { store }, shared: { view, records } }, width) {
  const t = tracks(width, records, [_("Read view"), _("Store")]);
  const bar = (row, chunk, look, rows) => {
    const name = String.fromCharCode("A".charCodeAt(0) + chunk.id);
    const words = isOpen(chunk) ? [] : [`${name}: ${chunk.records}`, name];
    const { from } = chunk;
    return t.bar(row, from, from + chunk.records, isOpen(chunk) ? "f-blank" : look, words, rows);
  };
  const parts = [
    view.map((chunk) =>
      isIn(store, chunk) ? bar(0, chunk, "f-blue", 2) : bar(0, chunk, "f-amber"),
    ),
    store.map((chunk) => (isIn(view, chunk) ? "" : bar(1, chunk, "f-green"))),
    t.axis([
      [0, _("oldest record")],
      [records, _("newest record")],
    ]),
  ];
  return t.finish(parts, [
    ["f-blue", _("shared")],
    ["f-amber", _("only in the view")],
    ["f-green", _("new copy")],
    ["f-blank", _("open chunk")],
  ]);
}

export const sentence = ({ state: { store, removed }, shared: { view, records } }) =>
  joinSentences(
    _("The compaction has removed {removed} records, and the view still reads all {records}.", {
      removed,
      records,
    }),
    _("The view and the store share {count} of the view’s full chunks.", {
      count: view.filter((chunk) => isIn(store, chunk)).length,
    }),
  );
