// Shows the reader's own functions from the tutorial beside a chapter. The directive `small-raft`
// names the functions, and the steps whose files have them.

import { _, listed } from "../../../../drawing/language.js";
import { functionsOf, isBalanced, withoutMarkers } from "../../../../judge/steps.js";
import { button, make } from "../dom.js";
import { kept } from "../exercises/marks.js";

const TOKEN = /(\/\/.*|\b(?:auto|bool|const|else|for|if|int|return|void|while)\b)/;

/** Returns the named functions of a file, without those whose bodies are still empty. */
function written(text, names) {
  if (typeof text !== "string" || !isBalanced(text)) return [];
  const functions = functionsOf(text);
  return names
    .map((name) => functions.get(name))
    .filter((found) => found && !found.code.endsWith("{}"))
    .map(({ name, from, to }) => ({ name, text: withoutMarkers(text.slice(from, to)) }));
}

/** Gives comments and keywords the classes of the book's listings. */
const highlighted = (text) =>
  text
    .split(TOKEN)
    .map((piece, i) =>
      i % 2 ? make("span", { class: /^\w/.test(piece) ? "k" : "c1" }, piece) : piece,
    );

class Recall extends HTMLElement {
  connectedCallback() {
    const { steps, functions } = JSON.parse(this.dataset.wanted);
    const found = steps
      .map((id) => written(kept()[id]?.files?.["raft.cpp"], functions))
      .findLast((some) => some.length);
    if (!found) return;
    const code = found.map(({ text }) => text.replace(/^ {2}/gm, "")).join("\n\n");
    const listing = make("pre", {}, ...highlighted(code));
    const body = make("div", { class: "highlight pane-listing", tabindex: "0" }, listing);
    const label = _("Your raft.cpp from the tutorial");
    const view = { label, title: make("span", {}, label), body, onClose() {} };
    const names = listed(found.map(({ name }) => name));
    const opener = button(_("Show your {names}", { names }), () => {
      globalThis.BOOK_PANE.open(view, opener);
      body.focus({ preventScroll: true });
    });
    this.replaceChildren(opener);
  }
}

customElements.define("raft-recall", Recall);
