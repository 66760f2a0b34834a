// Starts a step from the reader's earlier file, and offers later changes to that file.
// tools/judge/carry.js makes the edits.

import { _, joinSentences, listed } from "../../../../drawing/language.js";
import { carried, missingBases, storedBase, updated } from "../../../../judge/carry.js";
import { differences } from "../../../../judge/merge.js";
import { Unbalanced } from "../../../../judge/steps.js";
import { button, make } from "../dom.js";
import { CAME, Marks, isOfMarks, kept } from "../exercises/marks.js";
import { SOURCE } from "./referee.js";

export class CarryOver {
  element = make("div", { class: "bench-notice ex-notice", role: "status" });

  /** Sets `files` and `base` of the exercise. `replace(text, words)` changes the editor's text. */
  constructor(exercise, replace) {
    Object.assign(this, { exercise, replace, starter: exercise.files });
    this.#refresh();
    addEventListener(CAME, () => this.#refresh());
    // The browser may restore this page after the reader has edited an earlier step.
    addEventListener("pageshow", ({ persisted }) => persisted && dispatchEvent(new Event(CAME)));
    addEventListener("storage", (event) => {
      if (!isOfMarks(event)) return;
      const before = exercise.files[SOURCE];
      this.#refresh();
      if (!this.#saved[exercise.id] && exercise.files[SOURCE] !== before)
        dispatchEvent(new Event(CAME));
    });
  }

  get #saved() {
    const files = Object.entries(kept())
      .filter(([, entry]) => typeof entry?.files?.[SOURCE] === "string")
      .map(([id, { files, state, base }]) => [id, { text: files[SOURCE], state, base }]);
    return Object.fromEntries(files);
  }

  #refresh() {
    const { exercise } = this;
    const { id, tutorial, step } = exercise;
    for (const [other, base] of Object.entries(missingBases(tutorial, this.#saved)))
      new Marks(other).note({ base });
    const saved = this.#saved;
    exercise.files = this.starter;
    try {
      const start = carried(tutorial, step.number, saved);
      exercise.files = { [SOURCE]: start.text };
      this.#say("");
      if (start.origin && !saved[id]) this.#introduce(start, saved[start.origin.id]);
      const { text, isChanged } = updated(tutorial, step.number, saved);
      if (isChanged) this.#offer(differences(saved[id]?.text ?? start.text, text));
    } catch (error) {
      if (!(error instanceof Unbalanced)) throw error;
      this.#say(
        saved[id] || exercise.files !== this.starter
          ? _("Changes cannot be carried over, because in your earlier step {message}.", error)
          : _("This is the book's file, because in your earlier step {message}.", error),
      );
    }
    exercise.base = storedBase(exercise.files[SOURCE]);
  }

  #introduce({ origin, filled }, { state }) {
    const isUnfinished = state === "started";
    const words = joinSentences(
      _("This is your file from step {number}, with this step's TODOs added.", origin),
      isUnfinished && _("Step {number} has not passed its check.", origin),
      filled.length &&
        _("The book supplies the functions that you skipped: {names}.", { names: listed(filled) }),
      filled.length && _("Your own file is still in step {number}.", origin),
    );
    const useBooks = button(_("Use the book's file"), () => {
      this.replace(this.starter[SOURCE], _("Your own file is still in step {number}.", origin));
      this.#say("");
    });
    this.#say(words, isUnfinished ? useBooks : "");
  }

  #say(words, action = "") {
    const dismiss = button(_("Got it"), () => this.#say(""), { class: "ex-quiet" });
    this.element.replaceChildren(...(words ? [make("span", {}, words), action, dismiss] : []));
  }

  #offer(lines) {
    const coloured = lines.map((line) =>
      make("span", { class: { "+": "ex-good", "-": "ex-bad" }[line[0]] }, line, "\n"),
    );
    this.element.replaceChildren(
      make("span", {}, _("You changed an earlier step, and this file lacks the change.")),
      button(_("Bring it over"), () => this.#answer(true), { class: "ex-main" }),
      button(_("Leave it out"), () => this.#answer(false), { class: "ex-quiet" }),
      make(
        "details",
        {},
        make("summary", {}, _("Show the change")),
        make("pre", { tabindex: "0" }, ...coloured),
      ),
    );
  }

  /** Merges again, because the reader may have typed since the offer appeared. */
  #answer(isAccepted) {
    const { id, tutorial, step } = this.exercise;
    const { text, base, hasConflicts } = updated(tutorial, step.number, this.#saved);
    if (isAccepted) this.replace(text, _("The change is in this file now."));
    else this.exercise.base = base;
    new Marks(id).note({ base });
    const conflict = _(
      "Both steps changed the same lines. Finish the change at the comment “TODO, by hand”.",
    );
    this.#say(isAccepted && hasConflicts ? conflict : "");
  }
}
