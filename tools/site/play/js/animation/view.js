// Draws one frame of an animated cluster as HTML. The front page, recorded runs and the tutorial's
// live cluster all describe what they show as a frame:
//
//   caption    a sentence, and optionally `number`, the step of a story that it belongs to
//   nodes      {name, state, term, log, note, tag, timer, disk, slots} and the flags isCut,
//              isActive, isBlamed and hasWall (a partition separates it from its left neighbour)
//   link(a, b) "", "broken" or "used", for two positions in `nodes`
//   messages   {from, to, progress, kind, label}: between two positions in `nodes`
//   requests   {node, progress, kind, label, isReply}: between the clients and a node
//   clients    {name, outcomes: [{letter, status, words}]}
//   hasButtons whether the reader can crash and partition the nodes
//
// An entry of `log` is {letter, term, isCommitted, isUnwritten}. It may have an `index`, and a
// `value` that is shown instead of the term. `timer` is the share of the timeout that is left.
// A node with a snapshot has `compacted`, the snapshot's last index.
// `disk` replaces `log` for a node that reports no state. Every text is escaped here.

import { _, translated } from "../../../../drawing/language.js";
import { TINTS, badge, escape } from "../../../../drawing/shapes.js";

const DISK_ROWS = 4;
const LABEL_HEIGHT = "1.5rem";
/** The power symbol marks a node that is down, because a cross marks a lost message. */
const POWER = '<path class="badge s-down" style="fill:none" d="M10 2v8M6 5.5a6.5 6.5 0 1 0 8 0"/>';

/** A request is shown as a letter, because a number in a box is a term in the chapters. */
export const letterOf = (number) => String.fromCharCode(65 + ((number - 1) % 26));

/** The centre of a node's card, in percent of the width. */
const column = (at, count) => (100 * (2 * at + 1)) / (2 * count);

/** A point on the arc between two nodes, in percent from the top left corner. */
function onArc(from, to, progress, count) {
  const distance = Math.abs(to - from);
  const height = 5 + (80 * distance) / Math.max(2, count - 1);
  const x = column(from + (to - from) * progress, count);
  return [x, 100 - 4 * height * progress * (1 - progress)].map((value) => value.toFixed(1));
}

function links({ nodes: { length }, link }) {
  const arcs = [];
  for (let from = 0; from < length; from += 1)
    for (let to = from + 1; to < length; to += 1) {
      const points = Array.from({ length: 25 }, (none, i) => onArc(from, to, i / 24, length));
      const state = link(from, to);
      arcs.push(`<polyline points="${points.join(" ")}"${state && ` class="is-${state}"`}/>`);
    }
  return `<svg viewBox="0 0 100 100" preserveAspectRatio="none">${arcs.join("")}</svg>`;
}

const chip = (kind, words) => `<span class="cluster-chip is-${kind}">${escape(words)}</span>`;

function entry({ letter, term, value, isCommitted, isUnwritten }) {
  const kind = (isCommitted ? "committed" : "entries") + (isUnwritten ? " is-unwritten" : "");
  if (value !== undefined) return chip(`${kind} has-value`, value || "–");
  if (term === undefined) return chip(kind, letter);
  const tint = `style="--tint:var(--t${Math.abs(Number(term)) % TINTS})"`;
  const words = letter ? `${escape(letter)}<sub>${escape(term)}</sub>` : escape(term);
  return `<span class="cluster-chip has-term is-${kind}" ${tint}>${words}</span>`;
}

const moving = (direction, [x, y], body, top = `${y}%`) =>
  `<span class="cluster-message goes-${direction}" style="left:${x}%;top:${top}">${body}</span>`;

/** The CSS `top` of a message. A label stays above its sender's labels on lower arcs. */
function topOf({ from, to, progress, label }, all, count) {
  const own = `${onArc(from, to, progress, count)[1]}%`;
  const isBelow = (other) =>
    other.label && other.from === from && (other.to - from) * (to - other.to) > 0;
  const below = label ? all.filter(isBelow) : [];
  const limits = below.map((other) => `${topOf(other, all, count)} - ${LABEL_HEIGHT}`);
  return limits.length ? `min(${[own, ...limits].join(",")})` : own;
}

function message(one, all, count) {
  const { from, to, progress, kind, label } = one;
  const direction = kind === "lost" ? "nowhere" : to > from ? "right" : "left";
  return moving(
    direction,
    onArc(from, to, progress, count),
    chip(kind, label),
    topOf(one, all, count),
  );
}

function request({ node, progress, kind, label, isReply }, count) {
  const done = Math.round(100 * progress);
  const position = [column(node, count).toFixed(1), isReply ? done : 100 - done];
  return moving(isReply ? "down" : "up", position, chip(kind, label));
}

export function heading({ name, state, term, isCut, tag = isCut ? _("cut off") : "" }) {
  const shape = state === "down" ? POWER : badge(state || "unknown", 10, 10, 8);
  const role = state ? translated(state) : _("running");
  const hasTerm = state && state !== "down" && term !== undefined;
  const words = hasTerm ? _("{state}, term {term}", { state: role, term }) : role;
  const unbroken = escape(words).replace(/[^\s，]+ \d+$/, '<span class="cluster-term">$&</span>');
  return `<svg width="20" height="20" aria-hidden="true">${shape}</svg><b>${escape(name)}</b>
<span class="cluster-role">${unbroken}</span>${tag && ` <span class="cluster-tag">${escape(tag)}</span>`}`;
}

const snapshot = (index) => chip("committed is-snapshot", `1–${index}`);

/** The slots of a card that its snapshot takes. */
export const snapshotSlots = ({ compacted }) => (compacted ? 2 : 0);

/** The newest entries. Empty slots keep the card's height the same throughout a run. */
function log(node) {
  const { log: entries, compacted } = node;
  const slots = node.slots ? node.slots - snapshotSlots(node) : 0;
  const omitted = slots && entries.length > slots ? entries.length - slots + 1 : 0;
  const indexOf = ({ index }) => (index === undefined ? "" : ` data-index="${Number(index)}"`);
  const items = entries.slice(omitted).map((each) => `<li${indexOf(each)}>${entry(each)}</li>`);
  if (omitted) items.unshift(`<li>${chip("more", `+${omitted}`)}</li>`);
  while (items.length < slots) items.push('<li class="is-empty" aria-hidden="true"></li>');
  if (compacted) items.unshift(`<li>${snapshot(compacted)}</li>`);
  return items.join("");
}

function disk({ disk: records, slots }) {
  const rows = records.slice(-DISK_ROWS).map(({ key, value, isSynced }) => {
    const words = `<b>${escape(key.slice(0, 40))}</b> ${escape(value.slice(0, 120))}`;
    return `<li class="is-record${isSynced ? "" : " is-unsynced"}">${words}</li>`;
  });
  while (rows.length < Math.min(slots, DISK_ROWS))
    rows.push('<li class="is-record" aria-hidden="true"></li>');
  return rows.join("");
}

const timer = ({ timer: left }) =>
  left === undefined ? "" : `<i style="width:${Math.round(100 * left)}%"></i>`;

const outcome = ({ letter, status, words }) =>
  `<li class="is-${status}"><b>${escape(letter)}</b> ${escape(words)}</li>`;

export function cardClass({ state, isCut, isActive, isBlamed, hasWall }) {
  const flags = {
    "is-cut": isCut,
    "is-active": isActive,
    "is-blamed": isBlamed,
    "has-wall": hasWall,
  };
  const set = Object.keys(flags).filter((name) => flags[name]);
  return ["cluster-card", `s-${state || "unknown"}`, ...set].join(" ");
}

/** The contents of every element that changes, by the element's `data-part`. */
export function parts(frame) {
  const { caption, number, nodes, messages, requests, clients } = frame;
  const step = number ? `<span class="cluster-number">${escape(number)}</span> ` : "";
  const found = {
    caption: step ? `${step}<span>${escape(caption)}</span>` : escape(caption),
    links: links(frame),
    messages: messages.map((each) => message(each, messages, nodes.length)).join(""),
    request: requests.map((each) => request(each, nodes.length)).join(""),
    writes: clients.outcomes.map(outcome).join(""),
  };
  nodes.forEach((node, at) => {
    found[`heading${at + 1}`] = heading(node);
    found[`log${at + 1}`] = node.disk ? disk(node) : log(node);
    found[`timer${at + 1}`] = timer(node);
    found[`note${at + 1}`] = escape(node.note ?? "");
    if (!frame.hasButtons) return;
    found[`power${at + 1}`] = node.state === "down" ? _("Restart") : _("Crash");
    found[`cable${at + 1}`] = node.isCut ? _("Reconnect") : _("Cut off");
  });
  return found;
}

/** The marks that a legend can explain, each as [its HTML, its meaning]. */
const MARKS = {
  uncommitted: () => [chip("entries", "A"), _("uncommitted")],
  committed: () => [chip("committed", "A"), _("committed")],
  entry: () => [entry({ letter: "A", term: 2 }), _("request A, term 2")],
  term: () => [entry({ term: 2 }), _("entry of term 2")],
  committedTerm: () => [entry({ term: 2, isCommitted: true }), _("committed")],
  unwritten: () => [entry({ term: 2, isUnwritten: true }), _("not on disk yet")],
  indexAndTerm: () => [chip("ack", "4/t2"), _("index 4, term 2")],
  storedValue: () => [chip("entries", "abc"), _("stored")],
  committedValue: () => [chip("committed", "abc"), _("committed")],
  emptyEntry: () => [chip("entries", "–"), _("a new leader's empty entry")],
  snapshot: () => [snapshot(20), _("snapshot of these indexes")],
  record: () => ['<span class="cluster-key">key</span>', _("on disk")],
  unsynced: () => ['<span class="cluster-key is-unsynced">key</span>', _("not synced yet")],
  waiting: () => [chip("waiting", ""), _("in flight")],
  lost: () => [chip("lost", "✕"), _("lost message")],
  timer: () => ['<span class="cluster-timer"><i style="width:60%"></i></span>', _("timer")],
};

const legendItem = ([mark, words]) => `<li><span aria-hidden="true">${mark}</span> ${words}</li>`;

/** The whole picture. `legend` names MARKS, and `controls` is HTML that goes beside the legend. */
export function picture(frame, { legend, controls = "" }) {
  const contents = parts(frame);
  const part = (tag, name, attributes = "") =>
    `<${tag} data-part="${name}" ${attributes}>${contents[name]}</${tag}>`;
  const action = (command, id) =>
    part("button", command + id, `type="button" data-does="${command}"`);
  const actions = (id) =>
    `<div class="cluster-does">${action("power", id)}${action("cable", id)}</div>`;
  const card = (node, at) => `<div class="${cardClass(node)}" role="group"
  data-node="${at + 1}" aria-label="${escape(node.name)}">
${part("p", `heading${at + 1}`, 'class="cluster-name"')}
${part("ol", `log${at + 1}`, `class="cluster-log" aria-label="${escape(_("Log"))}"`)}
${part("p", `note${at + 1}`, 'class="cluster-note"')}
${frame.hasButtons ? actions(at + 1) : ""}
${part("div", `timer${at + 1}`, 'class="cluster-timer" aria-hidden="true"')}
</div>`;
  const { nodes, clients } = frame;
  const marks = legend.map((name) => legendItem(MARKS[name]())).join("");
  const classes = `cluster has-${nodes.length}${clients.name ? "" : " has-no-clients"}`;
  return `<div class="${classes}" style="--nodes:${nodes.length}">
${part("p", "caption", 'class="cluster-caption"')}
<div class="cluster-network" aria-hidden="true">${part("div", "links")}${part("div", "messages")}</div>
<div class="cluster-cards">${nodes.map(card).join("\n")}</div>
${part("div", "request", 'class="cluster-request" aria-hidden="true"')}
<div class="cluster-client"><b>${escape(clients.name)}</b>${part("ol", "writes", 'class="cluster-writes"')}</div>
<div class="cluster-foot">
<ul class="cluster-legend" aria-label="${escape(_("Legend"))}">${marks}</ul>${controls}
</div>
<p class="cluster-aloud" data-part="news" aria-live="polite"></p>
</div>`;
}
