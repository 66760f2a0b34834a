// What a reader asked to see: one node, or one message.

import { _, translated } from "../../../drawing/language.js";
import { make } from "./dom.js";
import { messageMeaning, rowMeaning } from "./glossary.js";

const line = (term, value) => make("div", {}, make("dt", {}, term), make("dd", {}, value));
const sender = (from) =>
  /^\d+$/.test(from) ? _("node {id}", { id: from }) : _("its own {thread}", { thread: from });
const who = (id) => (id ? _("node {id}", { id }) : _("nobody"));
const standing = (state, term) => _("{state} in term {term}", { state: translated(state), term });

/** A message's way, and what has become of it, if that is known. */
function way(what, from, to, fate) {
  return fate
    ? _("{what}, {from} to {to}, {fate}", { what, from, to, fate })
    : _("{what}, {from} to {to}", { what, from, to });
}

export function nodeDetails(node) {
  const down = node.state === "down";
  const log = node.entries.length
    ? make("pre", { tabindex: "0" }, node.entries.map((entry) => entry.text).join("\n"))
    : _("empty");
  const progress = node.progress.length
    ? make("pre", { tabindex: "0" }, node.progress.map((p) => `${p.id}: ${p.text}`).join("\n"))
    : null;
  return [
    make("p", { class: "play-title" }, _("Node {id}", { id: node.id })),
    make(
      "dl",
      {},
      line(
        _("State"),
        down ? _("down; this is the state on its disk") : standing(node.state, node.term),
      ),
      down ? line(_("Term"), String(node.term)) : null,
      line(_("Voted for"), who(node.vote)),
      down ? null : line(_("Known leader"), who(node.lead)),
      line(_("Committed, applied"), `${node.commit}, ${node.applied}`),
      line(_("Log on disk, from entry {first}", { first: node.first }), log),
      progress ? line(_("Progress of each node"), progress) : null,
    ),
  ];
}

export function messageDetails(message, fate) {
  return [
    make(
      "p",
      { class: "play-title" },
      way(message.type, sender(message.from), who(message.to), fate),
    ),
    make("pre", { tabindex: "0" }, message.text),
    make("p", {}, messageMeaning(message.type)),
  ];
}

/** The same for a recording, of which only the trace is known. */
export function recordedNode({ label, state, term, entries, first, commit }) {
  const names = entries.map((entry, at) => `${first + at}/t${entry.term}`);
  const log = names.length ? make("pre", { tabindex: "0" }, names.join("\n")) : _("empty");
  return [
    make("p", { class: "play-title" }, label),
    make(
      "dl",
      {},
      line(_("State"), term ? standing(state, term) : translated(state)),
      line(_("Committed"), String(commit)),
      line(_("Log, as index/term"), log),
    ),
  ];
}

export function recordedMessage({ label, from, to }, fate) {
  return [
    make("p", { class: "play-title" }, way(label, from, to, fate)),
    make("p", {}, messageMeaning(label.split(/[ ,]/)[0])),
  ];
}

export function recordedRow(row, words, { kind, text = "" }) {
  const type = ["send", "arrive", "drop"].includes(kind)
    ? messageMeaning(text.split(/[ ,]/)[0])
    : "";
  const more = type || rowMeaning(kind);
  return [
    make("p", { class: "play-title" }, `${row}. ${words}`),
    ...(more ? [make("p", {}, more)] : []),
  ];
}
