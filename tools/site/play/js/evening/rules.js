// Connects each rule in the text with its function in the editor. The rule's heading and a button
// above the editor both bring the two into view.

import { _ } from "../../../../drawing/language.js";
import { baseOf } from "../../../../judge/carry.js";
import { functionsOf, isBalanced } from "../../../../judge/steps.js";
import { button, make } from "../dom.js";
import { wide } from "../exercises/dock.js";
import { SOURCE } from "./referee.js";

export class Rules {
  constructor(panel, dock) {
    Object.assign(this, { panel, dock });
    this.rules = [...document.querySelectorAll("article dt > code")]
      .filter((code) => code.textContent in panel.exercise.step.functions)
      .map((code) => this.#connect(code));
    const label = _("To write:");
    const chips = this.rules.map(({ chip }) => chip);
    const attributes = { class: "bench-functions", role: "group", "aria-label": label };
    this.element = make("div", attributes, make("span", { class: "ex-small" }, label), ...chips);
    this.update();
    const first = this.rules.find(({ isEdited }) => !isEdited);
    if (first) this.#jump(first.name);
  }

  #connect(code) {
    const rule = { name: code.textContent, term: code.parentElement };
    const show = () => this.#show(rule);
    rule.chip = button(rule.name, show);
    rule.heading = button(code, show, { class: "bench-rule" });
    rule.heading.append(make("span", {}, _("Show in the editor")));
    rule.term.append(rule.heading);
    return rule;
  }

  /** Marks the functions whose code differs from the code with which the step starts. */
  update() {
    const { editor, exercise, card } = this.panel;
    if (!isBalanced(editor.files[SOURCE])) return; // the reader is typing
    const start = (card.begun && baseOf(card.marks.entry)) || exercise.files[SOURCE];
    const [own, given] = [editor.files[SOURCE], start].map(functionsOf);
    for (const rule of this.rules) {
      rule.isEdited = own.get(rule.name)?.code !== given.get(rule.name)?.code;
      rule.chip.classList.toggle("is-edited", rule.isEdited);
      rule.chip.title = rule.isEdited ? _("Edited") : _("Not edited yet");
    }
  }

  #show(rule) {
    for (const { term, chip } of this.rules) {
      term.classList.toggle("is-current", term === rule.term);
      chip.ariaCurrent = term === rule.term;
    }
    this.dock.open(rule.heading);
    const { bottom } = rule.term.nextElementSibling.getBoundingClientRect();
    if (!wide.matches || bottom > innerHeight) rule.term.scrollIntoView();
    this.#jump(rule.name);
    // The keyboard of a touch screen would cover the editor.
    if (!matchMedia("(pointer: coarse)").matches) this.panel.editor.focus();
  }

  /** Puts the cursor after the function's opening brace, or after the TODO that follows it. */
  #jump(name) {
    const { editor, report } = this.panel;
    const text = editor.files[SOURCE];
    const from = isBalanced(text)
      ? (functionsOf(text).get(name)?.from ?? -1)
      : text.search(new RegExp(`\\b${name}\\s*\\([^();]*\\)\\s*\\{`));
    if (from < 0) return report.show(_("Your file has no function {name}.", { name }));
    const [opening] = /^[^{]*\{(?:\s*\/\/ TODO.*)?/.exec(text.slice(from));
    editor.jump(SOURCE, from + opening.length);
  }
}
