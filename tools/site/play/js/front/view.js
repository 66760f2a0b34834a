// The front page's cluster as HTML: the caption, the network, three nodes, the client, a legend.
//
// The build prints `stage` once, for readers without JavaScript and for the time until the scripts
// have loaded. stage.js then replaces the `parts` that have changed.

import { _ } from "../../../../drawing/language.js";
import { badge, escape } from "../../../../drawing/shapes.js";
import { writeIn } from "./client.js";
import { PACE } from "./cluster.js";
import { letterOf, roleOf } from "./words.js";

/** How many entries a node shows, and how many writes the client shows. */
const ENTRIES = 7;
const WRITES = 5;
const LINKS = [
  [1, 2],
  [2, 3],
  [1, 3],
];

/** The centre of a node's card, in percent of the width. */
const column = (id) => (100 * (2 * id - 1)) / 6;

/** A point on the arc between two nodes, in percent from the top left corner. */
function onArc(from, to, progress) {
  const height = Math.abs(to - from) === 1 ? 45 : 85;
  const x = column(from) + (column(to) - column(from)) * progress;
  return [x, 100 - 4 * height * progress * (1 - progress)].map((value) => value.toFixed(1));
}

function links(cluster) {
  const arcs = LINKS.map(([from, to]) => {
    const points = Array.from({ length: 25 }, (none, i) => onArc(from, to, i / 24)).join(" ");
    const isUp = cluster.isReachable(from) && cluster.isReachable(to);
    return `<polyline points="${points}"${isUp ? "" : ' class="is-broken"'}/>`;
  });
  return `<svg viewBox="0 0 100 100" preserveAspectRatio="none">${arcs.join("")}</svg>`;
}

const chip = (kind, words) => `<span class="front-chip is-${kind}">${words}</span>`;

function label({ kind, writes }) {
  if (kind !== "entries") return { ack: _("ack"), vote: _("vote"), voteRequest: _("vote?") }[kind];
  return [...new Set([writes[0], writes.at(-1)])].map(letterOf).join("–");
}

const moving = (direction, [x, y], body) =>
  `<span class="front-message goes-${direction}" style="left:${x}%;top:${y}%">${body}</span>`;

/** A message that will not arrive stops halfway and becomes a cross. */
function message(flight) {
  const { from, to, lost } = flight;
  const progress = 0.27 + 0.5 * flight.progress; // messages would overlap nearer to a card
  if (lost && progress > 0.5) return moving("nowhere", onArc(from, to, 0.5), chip("lost", "✕"));
  const body = chip(flight.kind, label(flight));
  return moving(to > from ? "right" : "left", onArc(from, to, progress), body);
}

/** The client's request on its way up to a node, or the reply on its way down. */
function request({ cluster, client }) {
  const { number, node, status, since } = client.current ?? {};
  const done = Math.round((100 * (cluster.now - since)) / PACE.flight);
  const x = column(node).toFixed(1);
  if (status === "sent") return moving("up", [x, 100 - done], chip("entries", letterOf(number)));
  return status === "replied" ? moving("down", [x, done], chip("ack", _("OK"))) : "";
}

function heading({ id, state, term }, isCut) {
  const drawn = state === "pre-candidate" ? "candidate" : state;
  const shape = `<svg width="20" height="20" aria-hidden="true">${badge(drawn, 10, 10, 8)}</svg>`;
  const role = roleOf(state);
  const words = state === "down" ? role : _("{state}, term {term}", { state: role, term });
  const cut = isCut ? ` <span class="front-aloud">${_("partitioned")}</span>` : "";
  return `${shape}<b>${_("Node {id}", { id })}</b> <span class="front-role">${words}</span>${cut}`;
}

const log = ({ entries, first, commit }) =>
  entries
    .map((entry, i) => ({ number: writeIn(entry), isCommitted: first + i <= commit }))
    .filter(({ number }) => number)
    .slice(-ENTRIES)
    .map(({ number, isCommitted }) => chip(isCommitted ? "committed" : "entries", letterOf(number)))
    .map((entry) => `<li>${entry}</li>`)
    .join("");

function outcome({ number, status }) {
  const words = { acknowledged: _("OK"), unanswered: _("no reply") }[status] ?? _("waiting");
  return `<li class="is-${status}"><b>${letterOf(number)}</b> ${words}</li>`;
}

export const cardClass = ({ id, state }, { cut }) =>
  `front-card s-${state}${cut.has(id) ? " is-cut" : ""}`;

/** The contents of every element that changes, by the element's `data-part`. */
export function parts(show) {
  const { cluster, client, network } = show;
  const found = {
    caption: escape(show.caption),
    links: links(cluster),
    messages: network.flights.map(message).join(""),
    request: request(show),
    writes: client.writes.slice(-WRITES).map(outcome).join(""),
  };
  for (const node of cluster.nodes.values()) {
    const isCut = cluster.cut.has(node.id);
    found[`heading${node.id}`] = heading(node, isCut);
    found[`log${node.id}`] = log(node);
    found[`power${node.id}`] = node.state === "down" ? _("Restart") : _("Crash");
    found[`cable${node.id}`] = isCut ? _("Reconnect") : _("Cut off");
  }
  return found;
}

function legend() {
  const items = [
    [chip("entries", "A"), _("uncommitted")],
    [chip("committed", "A"), _("committed")],
    [chip("lost", "✕"), _("lost message")],
  ];
  return items.map(([mark, words]) => `<li><span aria-hidden="true">${mark}</span> ${words}</li>`);
}

/** The whole stage. */
export function stage(show) {
  const contents = parts(show);
  const part = (tag, name, attributes = "") =>
    `<${tag} data-part="${name}" ${attributes}>${contents[name]}</${tag}>`;
  const action = (does, id) => part("button", does + id, `type="button" data-does="${does}"`);
  const control = (does, words) => `<button type="button" data-does="${does}">${words}</button>`;
  const card = (node) => `<div class="${cardClass(node, show.cluster)}" role="group"
  data-node="${node.id}" aria-label="${escape(_("Node {id}", node))}">
${part("p", `heading${node.id}`, 'class="front-name"')}
${part("ol", `log${node.id}`, `class="front-list" aria-label="${escape(_("Log"))}"`)}
<div class="front-does">${action("power", node.id)}${action("cable", node.id)}</div>
</div>`;
  return `${part("p", "caption", 'class="front-says"')}
<div class="front-network" aria-hidden="true">${part("div", "links")}${part("div", "messages")}</div>
<div class="front-cards">${[...show.cluster.nodes.values()].map(card).join("\n")}</div>
${part("div", "request", 'class="front-request" aria-hidden="true"')}
<div class="front-client"><b>${_("Client")}</b>${part("ol", "writes", 'class="front-writes"')}</div>
<div class="front-foot">
<ul class="front-legend" aria-label="${escape(_("Legend"))}">${legend().join("")}</ul>
<div class="front-bar">${control("pause", _("Pause"))}${control("step", _("Step"))}
${control("again", _("Start again"))}</div>
</div>
<p class="front-aloud" data-part="news" aria-live="polite"></p>`;
}
