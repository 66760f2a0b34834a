// One step of "Raft in an evening". The editor is beside the text. After a check, the text scrolls
// to the run that failed or to the live cluster, so that the editor keeps its full height.

import { _, joinSentences } from "../../../../drawing/language.js";
import { suppliedSteps } from "../../../../judge/carry.js";
import { CONFLICT, squeezed } from "../../../../judge/merge.js";
import { Unbalanced, solved } from "../../../../judge/steps.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { Card } from "../exercises/card.js";
import { Dock, wide } from "../exercises/dock.js";
import { hasPassed } from "../exercises/entries.js";
import { kept } from "../exercises/marks.js";
import { Panel } from "../exercises/panel.js";
import { need } from "../products.js";
import { CarryOver } from "./carry_over.js";
import { showFailure } from "./failure_view.js";
import { LiveCluster } from "./live.js";
import { ending, nextLink, stepLinks } from "./onward.js";
import { SOURCE, StepReferee } from "./referee.js";
import { Rules } from "./rules.js";

/** The events that show that a reader is on the page, and not passing through. */
const SIGNS_OF_READING = ["scroll", "keydown", "click"];

export class Workbench {
  #shown; // the TracePlayer or LiveCluster beside the editor

  constructor(place, exercise) {
    Object.assign(this, { place, exercise });
    this.carryOver = new CarryOver(exercise, (text, words) => this.#replace(text, words));
    this.card = new Card(place.closest("article.exercise"), exercise);
  }

  /** Shows the editor. The compiler starts to load as soon as the reader scrolls or types. */
  async open() {
    const status = new BuildStatus();
    const bench = make("div", { class: "bench" });
    this.dock = new Dock(bench, _("Editor"));
    this.dock.body.append(status.box);
    this.side = make("div", { class: "bench-side", hidden: true });
    bench.append(this.side);
    this.place.append(bench);
    document.querySelector("article h1").before(stepLinks(this.exercise));
    // The page's address may have opened etcd's source.
    const dock = () => wide.matches && !document.querySelector(".pane") && this.dock.open();
    wide.addEventListener("change", dock);
    dock();
    const { CodeEditor } = await status.run(
      _("Building the editor (first time only) …"),
      (onProgress) => need("scripts", onProgress).then(() => import("../exercises/code_editor.js")),
    );
    status.box.replaceWith(this.carryOver.element);
    this.#addEditor(CodeEditor);
    this.#offerSolution();
    if (navigator.connection?.saveData) return;
    await new Promise((done) => {
      if (scrollY > 0) done();
      for (const sign of SIGNS_OF_READING) addEventListener(sign, done, { once: true });
    });
    // The scroll to a result also gets here, and the progress must not replace that result.
    if (!this.panel.report.outcome.textContent) this.panel.prepare();
  }

  #addEditor(CodeEditor) {
    const referee = new StepReferee(this.exercise, () => this.#outdate());
    this.panel = new Panel(this.dock.body, this.card, referee, CodeEditor);
    const { editor, report } = this.panel;
    const rules = new Rules(this.panel, this.dock);
    this.dock.head.append(editor.head);
    editor.box.before(rules.element);
    this.links = make("span", { class: "bench-links" });
    report.busy.after(this.links);
    const { entry } = this.card.marks;
    if (entry.state === "passed" || hasPassed(entry, this.card.files))
      this.links.append(nextLink(this.exercise));
    this.panel.onChange = () => rules.update();
    this.panel.onVerdict = (result, files) => this.#show(result, files[SOURCE]);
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
    try {
      this.#replace(change(this.panel.editor.files[SOURCE]), _("The solution is in the editor."));
    } catch (error) {
      if (!(error instanceof Unbalanced)) throw error;
      this.panel.report.show(_("{message}; nothing was changed.", error));
      this.panel.go.focus();
    }
  }

  /** Puts a text into the editor, and shows its first conflict or else its first change. */
  #replace(text, words) {
    const { editor, go } = this.panel;
    const before = editor.files[SOURCE];
    const restore = this.card.isStarter(editor.files)
      ? ""
      : _("Press “Restore my text” to undo this.");
    this.panel.replace({ [SOURCE]: text }, joinSentences(words, restore));
    let same = 0;
    while (same < text.length && text[same] === before[same]) same += 1;
    editor.jump(SOURCE, text.includes(CONFLICT) ? text.indexOf(CONFLICT) : same);
    go.focus();
  }

  /** The previous result stays in place during a check, so that the text does not move. */
  #outdate() {
    this.links.replaceChildren();
    if (this.side.hidden) return;
    this.#shown.stop();
    this.side.inert = true;
    const title = make("p", { class: "bench-title" }, _("The result of your previous check"));
    this.side.firstChild.replaceWith(title);
  }

  #show({ trace, program }, text) {
    if (!trace && !program) return; // a compiler's error is below the editor
    const { step, tutorial } = this.exercise;
    const isEnding = !trace && step.number === tutorial.steps.length;
    Object.assign(this.side, { inert: false, hidden: false });
    document.body.classList.toggle("has-ending", isEnding);
    if (trace) this.#shown = showFailure(this.side, trace);
    else {
      this.#shown = new LiveCluster(program, step);
      const { element } = this.#shown;
      const isBooks =
        this.card.isSolution({ [SOURCE]: text }) || squeezed(text) === squeezed(step.solution);
      this.side.replaceChildren(
        ...(isEnding
          ? ending(this.exercise, text, element, isBooks, suppliedSteps(tutorial, kept(), text))
          : this.#passed(element, isBooks)),
      );
    }
    const reveal = () => {
      if (isEnding || !wide.matches) this.dock.close();
      this.side.scrollIntoView();
      if (isEnding) this.side.firstChild.focus({ preventScroll: true });
    };
    this.links.replaceChildren(
      button(trace ? _("Show the failure") : _("Show the cluster"), reveal, { class: "ex-quiet" }),
      trace ? "" : nextLink(this.exercise),
    );
    reveal();
  }

  #passed(cluster, isBooks) {
    const title = isBooks ? _("The book's solution passes") : _("Your code runs this cluster");
    const isDurable = this.exercise.step.features.includes("persistence");
    const forgets = _("In this step, a restarted node has forgotten everything.");
    return [
      make("p", { class: "bench-title ex-good" }, `✓ ${title}`),
      cluster,
      make("p", { class: "ex-small" }, isDurable ? "" : forgets),
      make("div", { class: "ex-does" }, nextLink(this.exercise)),
    ];
  }
}
