// Draws one line of a trace, with the action and the state of etcd's TLA+ specification.
// `./book traces --bugs --save` records the states from TLC's output.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, translated } from "./language.js";

const { box, fromTo, small, title } = draws;
const AROUND = 2; // lines that are shown before and after the selected line
const LIST = 26; // the top of the list of lines
const ROW = 21;
const VARIABLES = {
  term: N_("term"),
  role: N_("role"),
  vote: N_("vote (0: none)"),
  log: N_("last index"),
  commit: N_("commit index"),
  voters: N_("voters"),
};
// The names of the bugs in code/sim/trace_bugs.toml, marked for translation.
N_("a follower acknowledges its whole log");
N_("a follower commits every entry that it appends");
const STATUSES = {
  matched: [N_("matched"), "f-green"],
  skipped: [N_("skipped"), "f-grey"],
  rejected: [N_("rejected"), "f-blank f-lit"],
  unreached: [N_("not reached"), "f-absent"],
};

export const controls = ({ at }) => ({
  run: buttons(_("Raft core"), at.run, [
    _("correct"),
    ...[1, 2].map((run) => _("with bug {run}", { run })),
  ]),
  line: { label: _("Trace line"), value: String(at.line) },
});

const differing = ({ compared = [], trace, spec }) =>
  compared.filter((name) => trace[name] !== spec[name]);

function list({ at, state, shared }, width, pitch) {
  const { lines } = shared.runs[at.run];
  const first = Math.min(Math.max(1, at.line - AROUND), lines.length - 2 * AROUND);
  return fromTo(first, first + 2 * AROUND).map((number, row) => {
    const [node, event, message] = lines[number - 1];
    const top = LIST + row * pitch;
    const isSelected = number === at.line;
    const ink = isSelected ? "f-title" : "f-muted";
    const [x, y] = pitch > ROW ? [84, top + 28.5] : [310, top + 14.5];
    return [
      isSelected ? box(1, top, width - 2, pitch, STATUSES[state.status][1]) : "",
      small(22, top + 14.5, number, ink, "end"),
      small(32, top + 14.5, _("node {node}", { node }), ink, "start"),
      small(84, top + 14.5, event, ink, "start"),
      small(x, y, message.replace("->", "→"), isSelected ? "" : "f-muted", "start"),
    ];
  });
}

function actions({ status, actions: names, missing }) {
  if (status === "matched") return names;
  if (status === "skipped") return [_("none; the line is not checked")];
  if (status === "unreached") return [_("none; validation has stopped")];
  return [_("none is enabled"), missing ? _("no such message in the network") : ""];
}

function table(state, top, width) {
  const [middle, right] = [0.47 * width, 0.8 * width];
  const half = 0.16 * width;
  const rows = Object.entries(VARIABLES).map(([name, label], row) => {
    const y = top + (row + 1) * ROW;
    const isCompared = state.compared?.includes(name);
    const isWrong = differing(state).includes(name);
    const ink = isWrong ? "f-accent" : isCompared ? "" : "f-muted";
    const fill = isWrong ? "f-blank f-lit" : "f-green";
    return [
      isCompared ? box(middle - half, y + 1, right - middle + 2 * half, ROW - 2, fill) : "",
      small(1, y + 14.5, translated(label), "", "start"),
      small(middle, y + 14.5, state.trace[name], ink),
      isCompared ? small((middle + right) / 2, y + 14.5, isWrong ? "≠" : "=", ink) : "",
      small(right, y + 14.5, isCompared ? state.spec[name] : _("not compared"), ink),
    ];
  });
  const moment = state.before ? _("before the step") : _("after the step");
  return [
    small(1, top + 14.5, state.compared?.length ? moment : "", "f-muted", "start"),
    small(middle, top + 14.5, _("trace"), "f-title"),
    small(right, top + 14.5, _("specification"), "f-title"),
    rows,
  ];
}

export function draw(view, width) {
  const { at, state, shared } = view;
  const { bug } = shared.runs[at.run];
  const pitch = width < 500 ? 35 : ROW;
  const below = LIST + (2 * AROUND + 1) * pitch + 8;
  const statusClass = state.status === "rejected" ? "f-accent" : "f-title";
  const parts = [
    small(1, 15, bug ? translated(bug) : _("no planted bug"), "f-title", "start"),
    list(view, width, pitch),
    draws.horizontal(1, width - 1, below, "f-hatch"),
    title(1, below + 21, _("Action")),
    actions(state).map((words, row) => small(84, below + 21 + 16 * row, words, "", "start")),
    small(width - 1, below + 21, translated(STATUSES[state.status][0]), statusClass, "end"),
    table(state, below + 46, width),
  ];
  return { height: below + 46 + (Object.keys(VARIABLES).length + 1) * ROW + 2, parts };
}

function outcome(state) {
  if (state.status === "unreached") return _("An earlier line was rejected.");
  if (state.status === "skipped") return _("The specification skips this line.");
  if (state.status === "matched")
    return _("The specification matches it with {actions}.", {
      actions: draws.enumerated(state.actions),
    });
  if (state.missing) return _("Rejected: the specification has no such message in the network.");
  const names = differing(state).map((name) => translated(VARIABLES[name]));
  return _("Rejected: the specification has a different {names}.", {
    names: draws.enumerated(names),
  });
}

export function sentence({ at, state, shared }) {
  const [node, event] = shared.runs[at.run].lines[at.line - 1];
  return joinSentences(
    at.run ? _("The Raft core has bug {run}.", at) : _("The Raft core has no planted bug."),
    _("Line {line} is {event} of node {node}.", { ...at, event, node }),
    outcome(state),
  );
}
