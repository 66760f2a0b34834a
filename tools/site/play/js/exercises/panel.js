// An exercise that is solved on the page: an editor, the buttons below it, the verdict.
//
// The editor is one of text_editor.js or code_editor.js. A referee has prepare(progress),
// verdict(files, progress, onCompiled) and, if it can be stopped, cancel(). The panel's owner may
// set `onVerdict` to a function that shows more of a verdict, and `onChange` to one that follows
// the text.

import { N_, _, joinSentences, translated } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";
import { keep } from "../offline.js";
import { BuildError } from "../products.js";
import { chosen, download } from "../save.js";
import { stateWith } from "./entries.js";
import { CAME, isOfMarks } from "./marks.js";
import { Report } from "./report.js";
import { isPractice } from "./seed.js";
import { isCode, prepare } from "./supplies.js";
import { withNewIncludes } from "./migration.js";
import { inTheTerminal, same, textOf } from "./texts.js";
import { FILE } from "../../../../judge/verdict.js";

const CANNOT = {
  compose: N_("The node can't run here ({message})."),
  predict: N_("This answer cannot be checked in the page ({message})."),
  code: N_("The compiler can't run here ({message})."),
  offline: N_(
    "You are offline, and some files needed to check this exercise have not been downloaded yet ({message}).",
  ),
};

export class Panel {
  /** Editor is a class. */
  constructor(place, card, referee, Editor) {
    Object.assign(this, { card, referee, exercise: card.exercise });
    this.editor = new Editor(this.exercise, card.files, {
      changed: () => this.#changed(),
      check: () => this.check(),
      used: () => this.#prepared().catch(() => {}), // whoever presses Check hears of it
    });
    this.report = new Report(this.exercise, (...spot) => this.editor.goTo(...spot));
    this.notice = make("div", { class: "ex-notice", "aria-live": "polite" });
    const report = make("div", { class: "ex-report" }, ...this.report.parts);
    place.append(this.notice, ...this.editor.parts, this.#buttons(), report);
    addEventListener(CAME, () => this.#show());
    addEventListener("storage", (event) => isOfMarks(event) && card.isStale && this.#offerNewer());
  }

  #changed() {
    const { card } = this;
    if (card.isStale)
      this.#notify(
        _("Your edit replaced the text from another tab. “Restore my text” brings that text back."),
        button(_("Got it"), () => this.notice.replaceChildren(), { class: "ex-quiet" }),
      );
    card.wrote(this.editor.files);
    this.#warnIfUnsaved();
    this.back.hidden = !card.others.length;
    this.onChange?.();
  }

  #warnIfUnsaved() {
    if (this.card.marks.isUnsaved)
      this.#notify(_("This browser cannot store your text. Press “Download” before you leave."));
  }

  #notify(words, ...buttons) {
    this.notice.replaceChildren(make("span", {}, words), ...buttons);
  }

  #offerNewer() {
    const load = () => {
      this.replace(this.card.files, _("Press “Restore my text” to undo this."));
      this.editor.focus();
    };
    this.#notify(
      _("You have changed this answer in another tab."),
      button(_("Load that text"), load),
    );
  }

  #buttons() {
    this.go = button(_("Check"), () => this.check(), { class: "ex-main" });
    this.halt = button(_("Cancel"), () => this.cancel(), { class: "ex-cancel", hidden: true });
    this.lead = button(_("Go to that line"), () => this.editor.goTo(...this.spot), {
      hidden: true,
    });
    this.again = button(_("Start again"), () => this.#reset(), { class: "ex-quiet" });
    this.back = button(_("Restore my text"), () => this.#putBack(), { class: "ex-quiet" });
    this.back.hidden = !this.card.others.length;
    const save = button(_("Download"), () => this.#save(), {
      class: "ex-quiet",
      title: _("Save this text as a file"),
    });
    const open = button(_("Open a file"), () => this.#open(), {
      class: "ex-quiet",
      title: _("Open a file here"),
    });
    const all = [this.go, this.halt, this.lead, this.again, this.back, save, open];
    return make("div", { class: "ex-does" }, ...all);
  }

  /** Fetches what the referee needs, once, and shows how far that is. */
  prepare() {
    return this.#underWay(async (progress, stopped) => {
      progress({ step: _("Getting ready") });
      await this.#prepared(progress);
      if (!stopped()) this.report.show(_("Ready when you are."));
    });
  }

  /** If something is being fetched still, then after that. */
  check() {
    if (this.current && !this.checking) {
      this.next = () => this.check();
      this.report.step(this.step ?? { step: _("Checking") });
    }
    return this.#underWay(async (progress, stopped) => {
      this.checking = true;
      progress({ step: _("Checking") });
      await this.#prepared(progress);
      if (stopped()) return;
      const files = this.editor.files;
      const onCompiled = () => this.card.marks.compiled(files);
      const verdict = await this.referee.verdict(files, progress, onCompiled);
      if (!stopped()) this.#tell(verdict, files);
    });
  }

  cancel() {
    if (!this.current) return;
    this.preparing = this.next = undefined;
    this.referee.cancel?.();
    this.#idle();
    this.report.show(_("Stopped."));
  }

  /** The preparation may have begun silently, when the reader entered the editor. */
  #prepared(progress) {
    this.progress = progress ?? this.progress;
    if (progress && this.step) progress(this.step);
    const report = (step) => {
      this.step = step;
      this.progress?.(step);
    };
    this.preparing ??= keep()
      .then(() => prepare(this.exercise, this.referee, report))
      .finally(() => {
        this.step = undefined;
      })
      .catch((error) => {
        this.preparing = undefined;
        throw error;
      });
    return this.preparing;
  }

  /** One thing at a time. What was cancelled has nothing more to say. */
  async #underWay(does) {
    if (this.current) return;
    const mine = {};
    this.current = mine;
    const stopped = () => this.current !== mine;
    this.halt.hidden = !this.referee.cancel;
    this.lead.hidden = true;
    try {
      await does((step) => {
        if (!stopped()) this.report.step(step);
      }, stopped);
    } catch (error) {
      if (!stopped()) this.#failed(error);
    }
    if (!stopped()) this.#idle();
  }

  #failed(error) {
    if (!(error instanceof BuildError)) return this.report.show(this.#cannot(error));
    const words = _("This exercise could not be built. Press Check to try again.");
    const lines = error.message.split("\n");
    return this.report.show(joinSentences(words, inTheTerminal(this.exercise)), { lines });
  }

  #cannot({ message }) {
    const why = navigator.onLine ? (CANNOT[this.exercise.kind] ?? CANNOT.code) : CANNOT.offline;
    const retry = _("Press Check to try again.");
    return joinSentences(translated(why, { message }), retry, inTheTerminal(this.exercise));
  }

  #idle() {
    this.current = undefined;
    this.checking = false;
    const inHand = document.activeElement === this.halt;
    this.halt.hidden = true;
    if (inHand) this.go.focus(); // the button goes
    const { next } = this;
    this.next = undefined;
    next?.();
  }

  #tell(verdict, files) {
    const { passed, at, diagnostics = [] } = verdict;
    this.card.tried(passed, files);
    this.#warnIfUnsaved();
    const untouched = this.card.isStarter(files)
      ? joinSentences(_("You have not changed the starter yet."), translated(this.exercise.why))
      : "";
    const outcome = passed ? this.#success(files) : joinSentences(_("Not yet."), untouched);
    this.report.show(outcome, verdict);
    if (passed) this.report.explain(this.card.article.querySelector(".solution .explanation"));
    this.editor.mark(diagnostics);
    const [first = at === undefined ? undefined : { file: FILE, line: at + 1 }] = diagnostics;
    this.spot = first && [first.file, first.line, first.column];
    this.lead.hidden = !first;
    this.onVerdict?.(verdict, files);
  }

  #success(files) {
    if (isPractice(this.exercise))
      return _(
        "Your answer passes, but this is only practice: your course's version is in your teacher's handout.",
      );
    if (this.card.marks.entry.state !== "shown")
      return _("Solved: {title}", { title: translated(this.exercise.title) });
    if (this.card.isSolution(files)) return _("The book's solution passes.");
    return isCode(this.exercise) ? _("Your code passes.") : _("Your answer passes.");
  }

  /** Puts other files into the editor, keeps the reader's text, and says so. */
  replace(files, words) {
    this.card.replace(this.editor.files, files);
    this.#show();
    this.report.show(words);
  }

  /** Nothing that the reader wrote is lost. */
  #reset() {
    this.card.replace(this.editor.files, this.exercise.files);
    this.card.note({ state: stateWith(this.card.marks.entry), hints: 0 });
    this.#show();
    if (!this.current) this.report.show("");
  }

  /** Who has several gets one after the other. */
  #putBack() {
    const [last, ...others] = this.card.others.reverse();
    const mine = this.editor.files;
    this.card.note({
      files: last,
      state: stateWith(this.card.marks.entry, last),
      others: [...(this.card.isStarter(mine) ? [] : [mine]), ...others.reverse()],
    });
    this.#show();
    if (this.back.hidden) this.editor.focus(); // the button goes
  }

  /** What is kept in the browser, in the editor. */
  #show() {
    this.card.seen = this.card.files;
    // The last verdict, and a check that is running or waiting, are about another text.
    if (!same(this.card.seen, this.editor.files)) {
      if (this.checking || this.next) this.cancel();
      if (!this.current) this.report.show("");
    }
    this.editor.put(this.card.seen);
    this.editor.mark([]);
    this.lead.hidden = true;
    this.back.hidden = !this.card.others.length;
    this.notice.replaceChildren();
    this.#warnIfUnsaved();
    this.onChange?.();
  }

  /** The file that is shown. */
  #save() {
    const { files, shown } = this.editor;
    const [, name] = this.exercise.id.split("/");
    download(`${name}.${shown.split("/").at(-1)}`, files[shown]);
  }

  async #open() {
    const { files, shown } = this.editor;
    try {
      const { name, bytes } = await chosen(".txt,.cpp,.hpp,text/*");
      const words = joinSentences(
        _("Opened {name}.", { name }),
        !this.card.isStarter(files) && _("Press “Restore my text” to undo this."),
      );
      const text = withNewIncludes(textOf(name, bytes), this.exercise.moved);
      this.replace({ ...files, [shown]: text }, words);
    } catch (error) {
      this.report.show(_("{message}; nothing was changed.", error));
    }
  }
}
