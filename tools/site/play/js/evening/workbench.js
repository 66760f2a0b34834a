// One step of "Raft in an evening": the editor, and beside it the run that failed or the live
// cluster. tools/judge/steps.js carries the reader's file from one step to the next.

import { _, joinSentences } from "../../../../drawing/language.js";
import { Unbalanced, carried, solved } from "../../../../judge/steps.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { Card } from "../exercises/card.js";
import { CAME, kept } from "../exercises/marks.js";
import { Panel } from "../exercises/panel.js";
import { need } from "../products.js";
import { showFailure } from "./failure_view.js";
import { LiveCluster } from "./live.js";
import { SOURCE, StepReferee } from "./referee.js";

/** The events that show that a reader is on the page, and not passing through. */
const SIGNS_OF_READING = ["scroll", "keydown", "pointerdown"];

export class Workbench {
  #shown; // the TracePlayer or LiveCluster beside the editor

  constructor(place, exercise) {
    Object.assign(this, { place, exercise, starter: exercise.files });
    this.notice = make("p", { class: "ex-small bench-notice" });
    this.#carry();
    addEventListener(CAME, () => this.#carry());
    // The browser may restore this page after the reader has edited an earlier step.
    addEventListener("pageshow", ({ persisted }) => persisted && dispatchEvent(new Event(CAME)));
    this.card = new Card(place.closest("article.exercise"), exercise);
  }

  /** Shows the editor. The compiler starts to load as soon as the reader scrolls or types. */
  async open() {
    const status = new BuildStatus();
    const work = make("div", { class: "bench-work" }, status.box);
    this.side = make("div", { class: "bench-side", hidden: true });
    this.place.append(make("div", { class: "bench" }, work, this.side));
    const { CodeEditor } = await status.run(
      _("Building the editor (first time only) …"),
      (onProgress) => need("scripts", onProgress).then(() => import("../exercises/code_editor.js")),
    );
    status.box.replaceWith(this.notice);
    const referee = new StepReferee(this.exercise, () => this.#outdate());
    this.panel = new Panel(work, this.card, referee, CodeEditor);
    this.panel.onVerdict = (result) => this.#show(result);
    this.#offerSolution();
    if (navigator.connection?.saveData) return;
    await new Promise((done) => {
      if (scrollY > 0) done();
      for (const sign of SIGNS_OF_READING) addEventListener(sign, done, { once: true });
    });
    this.panel.prepare();
  }

  /** Until the reader edits this step, its starter is the reader's own file of the step before. */
  #carry() {
    const textOf = (id) => kept()[id]?.files?.[SOURCE];
    const hasEarlier = this.exercise.earlier.some(({ id }) => textOf(id) !== undefined);
    let words = hasEarlier ? _("This is your own file, with this step's new functions added.") : "";
    try {
      this.exercise.files = {
        [SOURCE]: carried({ ...this.exercise, files: this.starter }, textOf),
      };
    } catch (error) {
      if (!(error instanceof Unbalanced)) throw error;
      this.exercise.files = this.starter;
      words = _("This is the book's file, because in your earlier step {message}.", error);
    }
    this.notice.textContent = textOf(this.exercise.id) === undefined ? words : "";
  }

  #offerSolution() {
    const { step } = this.exercise;
    const offer = (words, change) => button(words, () => this.#take(change));
    const offers = make(
      "div",
      { class: "ex-does bench-solution" },
      offer(_("Put these functions into my file"), (text) => solved(text, step)),
      offer(_("Replace my file with the book's"), () => step.solution),
    );
    this.card.article.querySelector("details.solution > summary").after(offers);
  }

  #take(change) {
    const restore = _("Press “Restore my text” to undo this.");
    try {
      const text = change(this.panel.editor.files[SOURCE]);
      this.panel.replace(
        { [SOURCE]: text },
        joinSentences(_("The solution is in the editor."), restore),
      );
    } catch (error) {
      if (!(error instanceof Unbalanced)) throw error;
      this.panel.report.show(_("{message}; nothing was changed.", error));
    }
    this.panel.go.focus();
  }

  /** The previous result stays in place during a check, so that the editor keeps its width. */
  #outdate() {
    if (this.side.hidden) return;
    this.#shown.stop();
    this.side.inert = true;
    const title = make("p", { class: "bench-title" }, _("The result of your previous check"));
    this.side.firstChild.replaceWith(title);
  }

  #show({ trace, program }) {
    this.side.inert = false;
    this.side.hidden = !trace && !program;
    if (trace) this.#shown = showFailure(this.side, trace);
    else if (program) this.#showLive(program);
  }

  #showLive(program) {
    const { step } = this.exercise;
    const isDurable = step.features.includes("persistence");
    const forgets = _("In this step, a restarted node has forgotten everything.");
    this.#shown = new LiveCluster(program, step);
    this.side.replaceChildren(
      make("p", { class: "bench-title ex-good" }, `✓ ${_("Your code runs this cluster")}`),
      this.#shown.element,
      make("p", { class: "ex-small" }, isDurable ? "" : forgets),
    );
  }
}
