// The front page's simulation as a frame of the animated cluster (../animation/view.js).
//
// The build prints `stage` once, for readers without JavaScript and for the time until the scripts
// have loaded. stage.js then draws one frame after the other into that picture.

import { _ } from "../../../../drawing/language.js";
import { letterOf, picture } from "../animation/view.js";
import { writeIn } from "./client.js";
import { PACE } from "./cluster.js";

/** How many entries a node shows, and how many writes the client shows. */
const ENTRIES = 7;
const WRITES = 5;

function label({ kind, writes, isPreVote }) {
  const names = { ack: _("ack"), vote: _("vote"), voteRequest: _("vote?") };
  if (isPreVote) return kind === "vote" ? _("yes") : _("poll");
  if (kind !== "entries") return names[kind];
  return [...new Set([writes[0], writes.at(-1)])].map(letterOf).join("–");
}

/** A message that will not arrive stops halfway and becomes a cross. */
function message(flight) {
  const ends = { from: flight.from - 1, to: flight.to - 1 };
  const progress = 0.27 + 0.5 * flight.progress; // messages would overlap nearer to a card
  if (flight.lost && progress > 0.5) return { ...ends, progress: 0.5, kind: "lost", label: "✕" };
  return { ...ends, progress, kind: flight.kind, label: label(flight) };
}

/** The client's request on its way up to a node, or the reply on its way down. */
function requests({ cluster, client }) {
  const { number, node, status, since } = client.current ?? {};
  const position = { node: node - 1, progress: (cluster.now - since) / PACE.flight };
  if (status === "sent") return [{ ...position, kind: "entries", label: letterOf(number) }];
  return status === "replied" ? [{ ...position, kind: "ack", label: _("OK"), isReply: true }] : [];
}

const log = ({ entries, first, commit }) =>
  entries
    .map((entry, i) => ({ number: writeIn(entry), isCommitted: first + i <= commit }))
    .filter(({ number }) => number)
    .slice(-ENTRIES)
    .map(({ number, isCommitted }) => ({ letter: letterOf(number), isCommitted }));

function outcome({ number, status }) {
  const words = { acknowledged: _("OK"), unanswered: _("no reply") }[status] ?? _("waiting");
  return { letter: letterOf(number), status, words };
}

export function frameOf(show) {
  const { cluster, client, network } = show;
  return {
    caption: show.caption,
    nodes: [...cluster.nodes.values()].map((node) => ({
      name: _("Node {id}", node),
      state: node.state,
      term: node.term,
      log: log(node),
      isCut: cluster.cut.has(node.id),
      hasWall: node.id > 1 && (cluster.cut.has(node.id) || cluster.cut.has(node.id - 1)),
    })),
    link: (a, b) => (cluster.isReachable(a + 1) && cluster.isReachable(b + 1) ? "" : "broken"),
    messages: network.flights.map(message),
    requests: requests(show),
    clients: { name: _("Client"), outcomes: client.writes.slice(-WRITES).map(outcome) },
    hasButtons: true,
  };
}

/** The whole stage. */
export function stage(show) {
  const control = (action, words) =>
    `<button type="button" data-does="${action}">${words}</button>`;
  const buttons = [
    control("pause", _("Pause")),
    control("step", _("Step")),
    control("again", _("Start again")),
  ];
  return picture(frameOf(show), {
    legend: ["uncommitted", "committed", "lost"],
    controls: `<div class="cluster-bar">${buttons.join("\n")}</div>`,
  });
}
