// The legend of the book's pictures: every symbol with its meaning. The symbols are drawn by the
// same functions as in the pictures.

import { _, pgettext } from "./language.js";
import { hatch } from "./picture.js";
import { badge, el, logStrip } from "./shapes.js";

const path = (d, cls) => el("path", "", { d, class: cls });
const rect = (x, y, width, height, more) => el("rect", "", { x, y, width, height, ...more });

const parts = () => [
  [
    _("Threads and channels"),
    [
      [
        path("M34 9L44 14L34 19L36.5 14z", "head") + path("M6 14H36", "arrow"),
        pgettext("legend", "Hand-off"),
        _(
          "One thread passes a value directly to another. The channel is named above the arrow, and the value below it.",
        ),
      ],
      [
        el("defs", hatch("legend-hatch")) +
          rect(20, 2, 11, 24, { rx: 2, class: "bar", fill: "url(#legend-hatch)" }),
        pgettext("legend", "Waiting"),
        _(
          "The thread is blocked on the channels that are named beside the bar. A torn end means that the thread is still blocked when the picture ends.",
        ),
      ],
      [
        rect(6, 6, 16, 16, { rx: 2, class: "slot" }) +
          rect(9.5, 9.5, 9, 9, { class: "value" }) +
          path("M25 14H45", "track"),
        pgettext("legend", "Buffer"),
        _("A value stays in a channel's buffer until a thread receives it."),
      ],
      [
        path("M17 11.5h16M17 16.5h16", "shut") + path("M34 14H48", "ray"),
        pgettext("legend", "Close"),
        _(
          "A channel is closed. Dotted rays go to every thread in the picture that was waiting on it.",
        ),
      ],
      [
        path("M28 9L20 14L28 19z", "mark"),
        pgettext("legend", "Call"),
        _("A thread calls a function."),
      ],
      [
        path("M20 9L28 14L20 19z", "mark hollow"),
        pgettext("legend", "Return"),
        _("The function returns."),
      ],
      [
        path("M4 14H34", "arrow lost") + path("M29 9l10 10m0 -10l-10 10", "cross"),
        pgettext("legend", "Drop"),
        _("The value or message is lost."),
      ],
    ],
  ],
  [
    _("Nodes and logs"),
    [
      [badge("leader", 26, 14, 9), pgettext("legend", "Leader"), _("A hexagon.")],
      [
        badge("candidate", 26, 14, 9),
        pgettext("legend", "Candidate"),
        _(
          "A diamond. It is hollow for a pre-candidate, which only asks whether it could win (PreVote).",
        ),
      ],
      [badge("follower", 26, 14, 9), pgettext("legend", "Follower"), _("A disc.")],
      [
        badge("learner", 26, 14, 9),
        pgettext("legend", "Learner"),
        _("A hollow triangle. A learner receives the log but does not vote."),
      ],
      [
        badge("down", 26, 14, 9),
        pgettext("legend", "Down"),
        _("A cross. The node's column is interrupted until the node restarts."),
      ],
      [
        logStrip(1, 3, [1, 1, 2], 1, 2),
        pgettext("legend", "Log"),
        _(
          "Each box is one entry. Its number and its colour give the entry's term. Committed entries are underlined.",
        ),
      ],
      [
        logStrip(1, 3, [2, 2], 5, 5, 15, true),
        pgettext("legend", "Snapshot"),
        _(
          "The state after all entries up to that index; the log continues after it. On an arrow, the snapshot is being sent to another node.",
        ),
      ],
      [
        path("M42 17L47 25L38 23.5L40.5 20.5z", "head") + path("M6 4L41 20.5", "arrow"),
        pgettext("legend", "Message"),
        _(
          "A message is sent in one row and arrives in a later one. Its label starts with its type. MsgApp 11/t1 +2 carries the two entries after entry 11/t1, whereas MsgApp [4/t2] carries entry 4/t2 itself. A number after t is always a term: t2 is term 2, and 4/t2 is the entry at index 4 with term 2.",
        ),
      ],
    ],
  ],
];

function row([mark, name, meaning]) {
  const drawn = el("svg", mark, {
    class: "legend-mark",
    viewBox: "0 0 54 28",
    width: "54",
    height: "28",
    "aria-hidden": "true",
  });
  return `<div><dt>${drawn}<span>${name}</span></dt><dd>${meaning}</dd></div>`;
}

/** Returns two definition lists whose terms are the symbols. */
export const legend = () =>
  parts()
    .map(
      ([title, rows]) =>
        `<p class="legend-title">${title}</p><dl class="legend">${rows.map(row).join("")}</dl>`,
    )
    .join("");
