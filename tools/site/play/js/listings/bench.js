// The editor for a chapter's listings, with its buttons and the result of the last run.
//
// It shows one variant of the chapter's code at a time: the reader's own, or a deliberate bug. Each
// variant has its own edits, so trying a bug never touches the reader's own. An attempt is treated
// as a bug that replaces a whole function.

import { _, joinSentences, listed } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";
import { Dock, wide } from "../exercises/dock.js";
import { CAME } from "../exercises/marks.js";
import { isKept } from "../exercises/offer.js";
import { Report } from "../exercises/report.js";
import { BuildError, manifest } from "../products.js";
import { Edits, OWN } from "./edits.js";
import { ListingReferee } from "./referee.js";
import { keepRepaired } from "./repair_marks.js";
import { ResultNotes } from "./result_notes.js";
import { shortName, textIn, withBug } from "./tests.js";

export class Bench {
  #task; // identifies the running task; earlier tasks report nothing more
  #reads = {}; // the read-only files that the editor has opened

  /** `place` is the <raft-listings>, and `chapter` is described in start.js. */
  constructor(place, chapter) {
    Object.assign(this, { place, chapter, referee: new ListingReferee(chapter) });
    const title = _("This chapter's tests");
    this.report = new Report({ title, pack: chapter.pack, files: {} }, (...at) =>
      this.#goTo(...at),
    );
    this.notes = new ResultNotes(chapter, this.report);
    this.dock = new Dock(place, _("Editor"), () => (place.hidden = wide.matches));
    this.chooser = make("select", {
      "aria-label": _("File"),
      onchange: () => this.#show(this.chooser.value),
    });
    this.notice = make("div", { class: "ex-notice", "aria-live": "polite" });
    const keepKeys = (event) => event.stopPropagation(); // "/" would open the site's search
    this.box = make("div", { class: "ex-code highlight", onkeydown: keepKeys });
    this.results = make("div", { class: "ex-report" }, ...this.notes.parts);
    const hide = () => {
      place.hidden = true;
      this.from.focus();
    };
    const close = button(_("Close"), hide, { class: "listing-close" });
    this.dock.head.append(this.chooser, close);
    this.dock.body.append(this.notice, this.box, this.#buttons(), this.results);
    addEventListener("storage", ({ key }) => {
      if (this.edits && key?.startsWith(this.edits.prefix)) this.#load(); // from another tab
    });
    addEventListener(CAME, () => this.edits && this.#load());
  }

  #buttons() {
    this.go = button(_("Run the tests"), () => this.#run(), { class: "ex-main" });
    this.halt = button(_("Cancel"), () => this.#cancel(), { class: "ex-cancel", hidden: true });
    this.reset = button(_("Reset"), () => this.#reset(), { class: "ex-quiet", hidden: true });
    const keys = _("Ctrl+Enter runs. Tab indents; Esc, then Tab leaves the editor.");
    const hint = make("span", { id: "listing-keys", class: "ex-small" }, keys);
    return make("div", { class: "ex-does" }, this.go, this.halt, this.reset, hint);
  }

  /**
   * Opens the editor for the button `from`. `what` is {file, line} for a listing, {bug, box} for a
   * deliberate bug, or {command}. A bug and a command run immediately.
   */
  open(from, what) {
    Object.assign(this, { from, pending: what });
    from.closest("section > *").after(this.place);
    this.place.hidden = false;
    if (wide.matches) this.dock.open(from);
    else this.place.scrollIntoView();
    this.go.focus({ preventScroll: true });
    if (what.file) this.#start((isWanted) => this.#prepare(isWanted));
    else this.#run(what.command);
  }

  async #prepare(isWanted) {
    await this.referee.prepare(this.#progress);
    if (!isWanted()) return;
    this.notes.clear();
    this.report.show(_("Edit the code, then run the tests."));
  }

  #run(command) {
    this.#start(async (isWanted) => {
      const files = this.#files();
      const options = { ...command, first: this.bug?.test, repair: this.bug?.repair };
      const result = await this.referee.test(files, options, this.#progress, isWanted);
      if (!isWanted()) return;
      this.tested = JSON.stringify(files);
      const { pack, edits, bug, bugBox } = this;
      if (result.passed && bug?.attempt) keepRepaired(this.chapter.slug, bug.attempt);
      this.notes.show(result, { pack, edits, files, bug, bugBox });
      this.editor.mark(result.diagnostics);
      this.#update();
      this.results.scrollTop = 0;
      this.editor.revealCursor();
    });
  }

  /** Replaces the running task. `task` begins when the editor shows what the reader asked for. */
  async #start(task) {
    const isWanted = () => this.#task === isWanted;
    this.#task = isWanted;
    this.referee.stopTests();
    this.notes.clear();
    this.tested = undefined;
    this.#progress({ step: _("Getting ready") });
    this.halt.hidden = false;
    try {
      const size = await downloadSize();
      if (isWanted() && size)
        this.notes.say(
          _("Downloads the compiler once, {size} MB. It runs in your browser.", { size }),
        );
      await (this.fetching ??= this.#fetch());
      if (isWanted() && this.pending) this.#present();
      if (isWanted()) await task(isWanted);
    } catch (error) {
      if (!this.Files) this.fetching = undefined; // so that the next task tries again
      if (isWanted()) this.#failed(error);
    }
    if (isWanted()) this.#idle();
  }

  /** A task may have to wait for the download or compilation that an earlier task began. */
  #progress = (step) => this.#task && this.report.step(step);

  async #fetch() {
    this.pack = await this.referee.fetchPack(this.#progress);
    this.Files = (await import("../compiler/editor.js")).Files;
    const paths = [...this.pack.files.keys()].filter((path) => /\.[ch]pp$/.test(path));
    const others = paths.filter((path) => !(path in this.pack.manifest.editable));
    const group = (label, files) =>
      make("optgroup", { label }, ...files.map((path) => new Option(shortName(path), path)));
    const isTest = (path) => /[_\x2f]test\.|^diagrams|^examples/.test(path);
    this.chooser.replaceChildren(
      group(_("Files that you can edit"), Object.keys(this.pack.manifest.editable)),
      group(_("Tests (read-only)"), others.filter(isTest)),
      group(
        _("Headers (read-only)"),
        others.filter((path) => !isTest(path)),
      ),
    );
    this.report.known = paths;
  }

  #failed(error) {
    const sentence =
      error instanceof BuildError
        ? _("The chapter's tests could not be built.")
        : _("The tests could not be started.");
    const remedy = navigator.onLine
      ? _("Press “Run the tests” to try again.")
      : _("You are offline.");
    this.report.show(joinSentences(sentence, remedy), { lines: error.message.split("\n") });
  }

  #cancel() {
    this.#idle();
    this.referee.cancel();
    this.report.show(_("Stopped."));
  }

  #idle() {
    this.#task = undefined;
    if (document.activeElement === this.halt) this.go.focus();
    this.halt.hidden = true;
  }

  /** Shows the variant, the file and the line that the reader's last click asked for. */
  #present() {
    const { bug, box, file = bug?.file, line = bug?.line } = this.pending;
    Object.assign(this, { bug, bugBox: box, pending: undefined });
    const paths = Object.keys(this.pack.manifest.editable);
    const originals = Object.fromEntries(paths.map((path) => [path, textIn(this.pack, path)]));
    if (bug) originals[file] = withBug(originals[file], bug);
    const edits = new Edits(this.chapter.slug, bug?.variant ?? OWN, originals);
    if (edits.prefix !== this.edits?.prefix) {
      this.edits = edits;
      this.#load(); // which clears the editor's undo history
    }
    this.#describeVariant();
    if (!file) return globalThis.BOOK_WRITE_IT?.closeFile(this.editor.shown, this.box);
    this.#show(file);
    this.editor.jumpToLine(movedLine(originals[file], this.editor.files[file], line));
    if (!bug && wide.matches && document.activeElement === this.go) this.editor.focus();
  }

  /** Puts the variant's stored texts into the editor. */
  #load() {
    const { bug, edits } = this;
    const texts = { ...edits.originals, ...edits.changed };
    this.editor?.put(texts);
    this.editor ??= new this.Files(this.box, texts, {
      reads: this.#reads,
      attributes: { "aria-describedby": "listing-keys", tabindex: "0" },
      changed: () => this.#changed(),
      check: () => this.#run(),
    });
    if (bug && !bug.attempt && !(bug.file in edits.changed)) {
      this.#show(bug.file);
      this.editor.markBug(bug.line, bug.after.length || bug.before.length);
    }
    this.#update();
    this.#describeVariant();
  }

  #describeVariant() {
    const outdated = listed(this.edits.outdated.map(shortName));
    if (this.edits.isUnsaved)
      this.#notify(_("This browser cannot store your edits, so a reload will discard them."));
    else if (outdated)
      this.#notify(
        _("The book has changed {outdated} since you edited it. Reset shows the new text.", {
          outdated,
        }),
      );
    else if (this.bug)
      this.#notify(
        this.bug.attempt
          ? this.bug.goal || _("This copy has the attempt. Your own edits are kept apart.")
          : _("This copy has the deliberate bug. Your own edits are kept apart."),
      );
    else this.notice.replaceChildren();
  }

  #notify(sentence, ...buttons) {
    const leave = () => this.open(this.from, { file: this.bug.file, line: this.bug.line });
    if (this.bug) buttons.push(button(_("Back to my code"), leave));
    const text = [sentence, ...buttons.map((one) => one.textContent)].join("");
    if (this.notice.textContent === text) return; // a screen reader would repeat it
    this.notice.replaceChildren(make("span", {}, sentence), ...buttons);
  }

  /** The files that differ from the book's. */
  #files() {
    const { bug, edits } = this;
    return { ...(bug && { [bug.file]: edits.originals[bug.file] }), ...edits.changed };
  }

  #changed() {
    const { shown, files } = this.editor;
    this.edits.save(shown, files[shown]);
    this.#describeVariant();
    this.#update();
  }

  #update() {
    const { changed } = this.edits;
    for (const option of this.chooser.options) {
      const [path, name] = [option.value, shortName(option.value)];
      if (path in changed) option.text = _("{name} (edited)", { name });
      else option.text = path in this.edits.originals ? name : _("{name} (read-only)", { name });
    }
    this.chooser.value = this.editor.shown;
    this.reset.hidden = Object.keys(changed).length === 0;
    this.notes.markOutdated(Boolean(this.tested) && this.tested !== JSON.stringify(this.#files()));
  }

  #reset() {
    const { edits } = this;
    const { changed } = edits;
    const restore = (texts) => {
      for (const path of Object.keys(changed)) edits.save(path, texts[path]);
      this.#load();
      this.go.focus();
    };
    restore(edits.originals);
    const files = listed(Object.keys(changed).map(shortName));
    this.#notify(
      _("Your edits of {files} were removed.", { files }),
      button(_("Undo"), () => restore(changed)),
    );
  }

  #show(path) {
    if (!(path in this.edits.originals || path in this.#reads)) {
      this.#reads[path] = textIn(this.pack, path);
      this.editor.put({ [path]: this.#reads[path] });
    }
    globalThis.BOOK_WRITE_IT?.closeFile(path, this.box, this.bugBox?.dataset.replaces);
    this.editor.show(path);
    this.chooser.value = path;
  }

  #goTo(path, line, column) {
    this.#show(path);
    this.editor.goTo(path, line, column);
  }
}

/** Returns the compiler's size in MB, or nothing if the browser already has the compiler. */
async function downloadSize() {
  const bytes = (await manifest())?.products.compiler;
  return bytes && !(await isKept()) ? Math.round(bytes / 1e6) : undefined;
}

/** Returns the number that a line of `original` has in `edited`, or `line` if it is gone. */
function movedLine(original, edited, line) {
  const wanted = original.split("\n")[line - 1];
  const found = edited.split("\n").flatMap((text, at) => (text === wanted ? [at + 1] : []));
  return found.sort((one, other) => Math.abs(one - line) - Math.abs(other - line))[0] ?? line;
}
