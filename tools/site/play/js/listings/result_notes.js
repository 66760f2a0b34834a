// Shows a result of tests.js in a Report, with what the reader needs to interpret the result.

import { _, joinSentences, listed } from "../../../../drawing/language.js";
import { TracePlayer } from "../animation/player.js";
import { button, make } from "../dom.js";
import { runsShown } from "./repair.js";
import { isOfFill, platformNote, shortName, textIn, unexecuted } from "./tests.js";

const region = (label, text) =>
  make("pre", { role: "region", "aria-label": label, tabindex: "0" }, text);

function fold(label, text, open = false) {
  return make("details", { open }, make("summary", {}, label), region(label, text));
}

export class ResultNotes {
  #outdated = make(
    "p",
    { class: "listing-outdated", hidden: true },
    _("You have changed the code since this run."),
  );
  #above = make("div", { class: "listing-notes" });
  #test = make("div", {});
  #below = make("div", {});
  #player;

  constructor(chapter, report) {
    Object.assign(this, { chapter, report });
    this.parts = [
      this.#outdated,
      report.outcome.parentElement,
      this.#above,
      report.lines,
      report.fold,
      report.order,
      this.#test,
      report.heard,
      this.#below,
    ];
  }

  clear() {
    this.#player?.stop();
    for (const part of [this.#above, this.#test, this.#below]) part.replaceChildren();
    this.markOutdated(false);
  }

  say(sentence) {
    this.#above.append(make("p", { class: "ex-small" }, sentence));
  }

  markOutdated(isOutdated) {
    this.#outdated.hidden = !isOutdated;
  }

  /** `files` were compiled for the run. `bugBox` is the element of the deliberate bug `bug`. */
  show(result, { pack, edits, files, bug, bugBox }) {
    this.clear();
    this.report.show(result.headline, result);
    this.report.count.textContent = _("Details of the other failures");
    const edited = Object.keys(files).filter((path) => files[path] !== edits.originals[path]);
    // The chapter's explanation holds only for the bug as the chapter shows it.
    if (result.isCaught && !edited.length) this.#explain(bugBox);
    if (result.passed && bug?.repair) {
      const offer = _(
        "The tests passed, but they can miss a mistake. Compare with the book's repair",
      );
      this.#above.append(fold(offer, bug.repair.lines.join("\n")));
      this.#above.lastChild.className = "listing-example";
    }
    this.#above.append(...runsShown(result, this.chapter, bug?.file));
    if (result.trace) this.#play(result.trace);
    if (result.leading) this.#describeTest(result.leading);
    const joined = (texts) => edited.map((path) => texts[path]).join("\n");
    const note = platformNote(result, joined(edits.originals), joined(files), this.chapter.threads);
    if (note) this.say(note);
    if (!result.tests.length) return;
    if (edited.length || !bug || result.passed) this.say(this.#scope(result, pack, files, edited));
    const signs = { passed: "✓", skipped: "–", stopped: "–" };
    const tests = result.tests.map(
      (test) => `${signs[test.how] ?? "✗"} ${test.title ?? test.name}`,
    );
    this.#below.append(fold(_("The result of each test"), tests.join("\n")));
  }

  #play(trace) {
    this.#player = new TracePlayer(trace, { isCompact: true });
    const heading = _("The run of {name} on this code, up to its failure", { name: trace.title });
    const summary = make("summary", {}, heading);
    const box = make(
      "details",
      { class: "listing-run", open: true },
      summary,
      this.#player.element,
    );
    this.#test.append(box);
    this.#player.go(this.#player.run.last.number);
    const revealFailure = () => {
      box.classList.add("is-watched");
      this.#player.failure.scrollIntoView({ block: "nearest" });
    };
    for (const type of ["click", "change"])
      this.#player.controls.bar.addEventListener(type, revealFailure);
    const watch = () => {
      box.open = true;
      this.#player.play();
      box.scrollIntoView({ block: "nearest" });
      revealFailure();
    };
    this.#above.append(button(_("Watch the failing run"), watch, { class: "listing-watch" }));
  }

  /** Quotes the invariants that a failed test checks from the chapter, and shows its source. */
  #describeTest({ name, invariants, source }) {
    const shown = fold(_("The source of {name}", { name }), source, true);
    for (const id of invariants) {
      const box = document.getElementById(id.toLowerCase().replaceAll("_", "-"));
      const rule = box?.querySelector("p + p")?.textContent;
      if (rule)
        shown.lastChild.before(make("p", {}, _("This test checks {id}: {rule}", { id, rule })));
    }
    this.#test.append(shown);
  }

  #explain(bugBox) {
    const paragraphs = [...bugBox.querySelectorAll(":scope > p:not(.b-where)")];
    this.#above.append(...paragraphs.map((paragraph) => paragraph.cloneNode(true)));
  }

  /** Says which code was tested, and what a pass does not show. */
  #scope({ passed, tests, runs }, pack, files, edited) {
    const { functions, threads } = this.chapter;
    const missed = edited.flatMap((path) =>
      unexecuted(functions[path], textIn(pack, path), files[path]),
    );
    const whichRan = tests.some(({ name, how }) => isOfFill(pack, name) && how !== "stopped")
      ? _("Only the tests of this chapter and of its Fill exercise ran.")
      : _("Only this chapter's tests ran.");
    return joinSentences(
      edited.length
        ? _("The run included your edits of {files}.", { files: listed(edited.map(shortName)) })
        : _("You have not edited the code."),
      runs
        ? _("Only the tests for this attempt ran; the finished function may have to do more.")
        : whichRan,
      missed.length &&
        _("The chapter's tests never execute {names}, which you changed.", {
          names: listed(missed),
        }),
      passed &&
        threads &&
        _("The page simulates the threads, and tries only some of their interleavings."),
    );
  }
}
