// A closed fold for each of the latest requests and events, newest first. Its title is the story's
// sentence, and it contains the chart, which is drawn only while the fold is open.
import { _ } from "../../../../drawing/language.js";
import { make } from "../../../play/js/dom.js";
import { chartOf } from "./chart.js";

class Fold {
  #drawn = null; // the version of the story that the chart shows

  constructor(story, onToggle) {
    this.story = story;
    this.sentence = make("span");
    this.body = make("div", { class: "path-body" });
    this.title = make(story.process ? "code" : "i");
    const summary = make("summary", {}, this.title, " ", this.sentence);
    this.element = make("details", { ontoggle: () => onToggle(this) }, summary, this.body);
  }

  draw() {
    const { story, body } = this;
    const { title, sentence, version } = story;
    if (this.title.textContent !== title) this.title.textContent = title;
    if (this.sentence.textContent !== sentence) this.sentence.textContent = sentence;
    if (!this.element.open || this.#drawn === version) return;
    this.#drawn = version;
    // The rows of a growing chart are replaced, so the focus moves to the link in the same place.
    const focused = [...body.querySelectorAll("a")].indexOf(document.activeElement);
    const none = _(
      "It records put, get, del, txn, compaction, lease grant and revoke, lock, watch, and membership changes.",
    );
    body.replaceChildren(...(story.isTraced ? chartOf(story) : [make("p", {}, none)]));
    body.querySelectorAll("a")[focused]?.focus({ preventScroll: true });
  }
}

export class Paths {
  #folds = new Map(); // by story
  #recorder = null;

  constructor() {
    const label = _("Paths of the latest requests");
    this.list = make("div", { class: "prompt-paths", role: "group", "aria-label": label });
    const note = _("The requests' paths appear when you open the answer or run its first line.");
    this.note = make("p", { class: "path-caption", hidden: true }, note);
    this.element = make("div", {}, this.note, this.list);
  }

  /** While the reader `isPredicting`, a sentence could give the answer away. */
  draw(recorder, isPredicting) {
    this.#recorder = recorder;
    this.list.toggleAttribute("hidden", isPredicting);
    this.note.toggleAttribute("hidden", !isPredicting || recorder.stories.length === 0);
    for (const [story, fold] of this.#folds) {
      if (recorder.stories.includes(story)) continue;
      fold.element.remove();
      this.#folds.delete(story);
    }
    for (const story of recorder.stories) {
      if (!this.#folds.has(story)) {
        this.#folds.set(story, new Fold(story, (fold) => this.#toggle(fold)));
        this.list.prepend(this.#folds.get(story).element);
      }
      this.#folds.get(story).draw();
    }
  }

  /** Opens the chart of a story that `draw` has shown. */
  open(story) {
    const fold = this.#folds.get(story);
    fold.element.open = true;
    fold.draw();
  }

  #toggle(fold) {
    const recorder = this.#recorder;
    if (!fold.element.open) {
      if (recorder.pinned === fold.story) recorder.pinned = null;
      return;
    }
    recorder.pinned = fold.story;
    for (const other of this.#folds.values()) other.element.open &&= other === fold;
    fold.draw();
    fold.element.firstChild.scrollIntoView({ block: "nearest" }); // a chart above may have closed
  }
}
