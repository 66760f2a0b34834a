// What an exercise has on the page, whoever judges it: its mark, hints one by one, a solution after
// a question.

import { _ } from "../../../../drawing/language.js";
import { squeezed } from "../../../../judge/merge.js";
import { make } from "../dom.js";
import { checksumOf, joinedChecksums } from "./checksums.js";
import { isEdited, passedWith } from "./entries.js";
import { askFirst, oneByOne } from "./folds.js";
import { CAME, Marks, WORDS } from "./marks.js";
import { same } from "./texts.js";

export class Card {
  constructor(article, exercise) {
    Object.assign(this, { article, exercise, marks: new Marks(exercise.savedAs ?? exercise.id) });
    this.mark = make("span", { class: "ex-mark" });
    article.querySelector(".exercise-meta").append(this.mark);
    this.seen = this.files; // what the browser kept when we last looked
    this.#folds();
    this.show();
    addEventListener(CAME, () => this.show());
  }

  /** What the reader wrote, or the starter. */
  get files() {
    return this.marks.filesLike(this.exercise.files, this.exercise.moved);
  }

  get begun() {
    return this.marks.entry.files !== undefined;
  }

  /** Texts that made room for others, the last one last. Another tab's text counts as one. */
  get others() {
    const { files: starter, moved } = this.exercise;
    const all = [...this.marks.othersLike(starter, moved), ...(this.isStale ? [this.files] : [])];
    return all.filter((files) => !this.isStarter(files));
  }

  /** Whether another tab has saved a text that this tab has not shown. */
  get isStale() {
    return !same(this.files, this.seen);
  }

  isStarter(files) {
    return same(files, this.exercise.files);
  }

  /**
   * Whether the reader has opened the solution, and `files` contain it. A right prediction or fix
   * equals the book's in any case, so it counts as the reader's.
   */
  isSolution(files) {
    const { kind, step } = this.exercise;
    if (this.marks.entry.state !== "shown" || ["predict", "hunt"].includes(kind)) return false;
    const listings = [...this.article.querySelectorAll("details.solution pre")];
    const pieces = step ? Object.values(step.functions) : listings.map((pre) => pre.textContent);
    const text = squeezed(Object.values(files).join(""));
    return pieces.every((piece) => text.includes(squeezed(piece)));
  }

  /** What another tab has written meanwhile makes room, and is kept. */
  wrote(files) {
    const others = this.others.filter((one) => !same(one, files));
    this.note({ files, others, state: this.marks.entry.state || "started" });
  }

  /** Another text takes the place; what the reader had written there is kept. */
  replace(before, files, others = this.others) {
    const kept = this.isStarter(before) ? others : [...others, before];
    this.note({ files, others: kept.filter((one) => !same(one, files)) });
  }

  tried(passed, files) {
    this.marks.tried(passed, files);
    // The stored answer may still have the paths and includes from before the book moved a file.
    const { entry } = this.marks;
    if (passed && isEdited(entry) && entry.files && same(files, this.files))
      this.marks.note({ passed: joinedChecksums(entry.passed, checksumOf(entry.files)) });
    this.show();
  }

  note(changes) {
    const { files } = changes;
    const { base, files: starter, moved } = this.exercise;
    if (files) {
      const earlier = this.marks.othersLike(starter, moved);
      const replaced = changes.others.filter((one) => !earlier.some((each) => same(each, one)));
      const others = this.marks.withForeign(changes.others, starter, moved);
      changes = { ...changes, others, passed: passedWith(this.marks.entry, replaced) };
    }
    if (files && this.isStarter(files)) changes = { ...changes, files: undefined };
    else if (files && base && !this.begun) changes = { ...changes, base };
    this.marks.note(changes);
    if (files) this.seen = files;
    this.show();
  }

  show() {
    const { entry } = this.marks;
    const isOutdated = entry.state === "passed" && isEdited(entry) && isEdited(entry, this.files);
    this.mark.dataset.state = entry.state; // for static/guide/write_it.js
    this.mark.textContent = WORDS[isOutdated ? "edited" : entry.state] ?? "";
  }

  #folds() {
    const hints = [...this.article.querySelectorAll("details.hint")];
    oneByOne(hints, this.marks.entry.hints, (number) => {
      this.marks.note({ hints: Math.max(number, this.marks.entry.hints) });
    });
    addEventListener(CAME, () => {
      for (const hint of hints.slice(0, this.marks.entry.hints + 1)) hint.hidden = false;
    });
    const seen = () => ["passed", "shown"].includes(this.marks.entry.state);
    askFirst(
      this.article.querySelector("details.solution"),
      _("Show the solution? The exercise will be marked “solution shown”."),
      seen,
      () => this.note({ state: "shown" }),
    );
  }
}
