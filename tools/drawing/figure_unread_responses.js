// Draws the 50 calls of a slow client in two servers, of which one limits the unread responses.
// diagrams/figures/unread_responses.cpp records the states.

import * as draws from "./figure_parts.js";
import { tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

export const controls = ({ at }) => ({
  read: { label: _("The client has read"), value: _("{read} of the responses", at) },
});

export function draw({ at, state, shared: { calls } }, width) {
  const t = tracks(width, calls, [_("No limit"), _("Our server")]);
  const lookOf = (call, { started }) => {
    if (call < at.read) return "f-green";
    return call < started ? "f-red" : "f-blank";
  };
  const parts = [
    [state.unlimited, state.limited].map((server, row) =>
      draws.fromTo(0, calls - 1).map((call) => t.bar(row, call, call + 1, lookOf(call, server))),
    ),
    t.axis([1, calls / 2, calls].map((call) => [call - 0.5, _("call {call}", { call })])),
  ];
  return t.finish(parts, [
    ["f-green", _("response read")],
    ["f-red", _("1 MiB in the server")],
    ["f-blank", _("not started")],
  ]);
}

export const sentence = ({ state: { unlimited, limited }, shared }) =>
  joinSentences(
    _("With flow control alone, the server holds {unreadMiB} MiB.", unlimited),
    _("Our server holds {unreadMiB} MiB, and has not started {waiting} of the calls.", {
      ...limited,
      waiting: shared.calls - limited.started,
    }),
  );
