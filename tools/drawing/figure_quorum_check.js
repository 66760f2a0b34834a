// Draws the running voters against the quorum, before and after a membership change.
// diagrams/figures/quorum_check.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { tracks } from "./figure_tracks.js";
import { _, joinSentences } from "./language.js";

const SEATS = 6;

export const controls = ({ at }) => ({
  voters: buttons(_("Voters"), at.voters, ["3", "4", "5"], [3, 4, 5]),
  down: { label: _("The last voter"), flags: [{ label: _("is down"), checked: at.down === 1 }] },
  change: buttons(_("Request"), at.change, [
    _("add a member"),
    _("remove member 2"),
    _("remove the last voter"),
  ]),
});

export function draw({ state }, width) {
  const t = tracks(width, SEATS, [_("Now"), _("Afterwards")]);
  const quorumLine = (x, y, half = 8) => draws.vertical(x, y - half, y + half, "f-lit");
  const rows = [state.before, state.after].map(({ active, inactive, quorum }, row) => [
    [...active, ...inactive].map((member, seat) =>
      t.bar(row, seat + 0.08, seat + 0.92, seat < active.length ? "f-green" : "f-absent", [
        _("member {member}", { member }),
        member,
      ]),
    ),
    quorumLine(t.x(quorum), t.middle(row), 16),
  ]);
  const result = state.isAccepted ? _("accepted") : _("rejected");
  return t.finish(
    [rows, t.axis([[state.after.quorum, result]])],
    [
      ["f-green", _("running")],
      ["f-absent", _("down, or not started")],
      [quorumLine, _("quorum")],
    ],
  );
}

export const sentence = ({ state: { after, isAccepted } }) =>
  joinSentences(
    _("Afterwards, {running} of {voters} voters would be running, and the quorum is {quorum}.", {
      running: after.active.length,
      voters: after.active.length + after.inactive.length,
      quorum: after.quorum,
    }),
    isAccepted ? _("The server proposes the change.") : _("The server rejects the request."),
  );
