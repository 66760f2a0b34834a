// The player of one scene: its parts, put together.
//
// It shows positions of a run. A run, be it of the node (run.js) or recorded (recording.js), has a
// length, `events`, `moments` (how nodes and messages stand at each position), `messages`,
// `words(position)` and `subject(row)`, and for the animated cluster `card`, `route` and
// `lostBetween`. What else there is to a scene, live.js and recorded.js add:
// they say who draws (`view`), what stands below the picture (`below`), what is
// told of what a reader chose (`about`).

import { _ } from "../../../drawing/language.js";
import { viewTabs } from "./animation/views.js";
import { Cluster } from "./cluster.js";
import { Controls, whereIn } from "./controls.js";
import { make } from "./dom.js";
import { Notation } from "./frame.js";
import { ask, showBoth } from "./question.js";

const LEAST = 200; // pixels, for the picture
const MOVEMENT = 0.7; // the share of a step's time in which messages move

export class Player {
  /** `what`: said beside the button of a scene that asks nothing. */
  constructor(scene, what) {
    this.scene = scene;
    this.name = scene.getAttribute("name");
    this.figure = scene.closest("figure");
    this.box = scene.querySelector(".scene-view");
    this.now = make("p", { class: "play-now" });
    const hides = scene.hasAttribute("until");
    this.question = ask(
      this.figure.querySelector(".scene-question"),
      { what, hides },
      (answer, all) => {
        this.answer = answer;
        this.begin(all ? this.run.length : hides ? this.until : 0);
        if (all) this.#showAllRows();
        else this.#play();
        this.controls.play.focus({ preventScroll: true });
      },
    );
    scene.prepend(this.question, this.now);
    scene.classList.add("alive");
    if (scene.hasAttribute("cluster")) this.#addCluster();
  }

  #addCluster() {
    this.cluster = new Cluster({
      choose: (id) => this.choose({ node: id }),
      read: (message) => this.choose({ message }),
      ...this.offers(),
    });
    this.box.before(this.cluster.box);
    this.tabs = viewTabs((isChart) => this.#switchView(isChart));
    this.now.before(this.tabs);
  }

  /** A hidden view has no size, so each view is laid out again when it becomes visible. */
  #switchView(isChart) {
    this.scene.classList.toggle("shows-cluster", !isChart);
    this.cluster.scrollStory();
    this.picture?.refresh();
    if (this.controls) this.show(this.controls.position);
  }

  get showsCluster() {
    return this.scene.classList.contains("shows-cluster");
  }

  /** How the cluster writes entries, messages and steps (frame.js). */
  get notation() {
    return new Notation(this.run);
  }

  /** Plays where the reader can see it: the whole scene if it fits, and else from its controls. */
  #play() {
    for (const part of [this.scene, this.controls.bar]) part.scrollIntoView({ block: "nearest" });
    this.controls.start();
  }

  /** Makes the box as tall as the picture, and keeps the last row of the question in sight. */
  #showAllRows() {
    const { box } = this;
    if (this.showsCluster) return;
    box.style.height = `${box.scrollHeight + box.offsetHeight - box.clientHeight}px`;
    box.querySelector(".play-names")?.remove();
    const row = this.picture.rows.find(({ dataset }) => Number(dataset.seq) === this.until);
    row?.scrollIntoView({ block: "center" });
  }

  /** So many events are shown before it plays. The last one would show how everything ends. */
  get until() {
    const { length } = this.run;
    const until = this.scene.getAttribute("until");
    return until === null ? length : Math.min(Number(until), length - 1);
  }

  /** Before it plays: the picture so far. Its rows can be read. */
  wait() {
    this.picture = this.view(this.box, (row) => this.read(row));
    this.picture.show(this.until);
    this.picture.rest();
    this.cluster?.show(this.notation, this.until, {});
    const { length } = this.run;
    if (this.until < length)
      this.now.textContent = this.until
        ? _("Showing {count} of {length} lines. Press Play to see the rest.", {
            count: this.until,
            length,
          })
        : _("This run has {length} lines. Press Play to see them.", { length });
    const tell = ({ target }) => {
      const row = this.controls ? null : target.closest(".ev[data-seq]");
      if (row) this.now.textContent = row.getAttribute("aria-label");
    };
    for (const use of ["pointerover", "focusin"]) this.box.addEventListener(use, tell);
  }

  /** The controls come. Room was kept for them: what stands below does not move. */
  begin(position) {
    const room = this.controls || !this.picture ? 0 : this.scene.offsetHeight;
    if (!this.controls) this.build();
    this.controls.set(position, this.run.length);
    if (!room) return;
    const view = this.showsCluster ? this.cluster.box : this.box;
    const others = this.scene.offsetHeight - view.offsetHeight;
    this.scene.style.setProperty("--view", `${Math.max(LEAST, room - others)}px`);
    this.box.scrollTop = this.box.scrollHeight;
    this.cluster?.scrollStory();
  }

  build() {
    const { box } = this;
    this.now.setAttribute("aria-live", "polite");
    this.details = make("div", {
      class: "play-details",
      hidden: true,
      role: "group",
      "aria-label": _("Details"),
      tabindex: "-1",
    });
    this.controls = new Controls(
      (position) => this.show(position),
      (position) => this.run.words(position),
      this.time(),
    );
    const steps = () => (this.showsCluster ? this.notation : new Notation(this.run));
    this.controls.before = (position) => steps().before(position);
    this.controls.after = (position) => steps().after(position);
    this.question.replaceWith(this.controls.bar);
    this.picture ??= this.view(box, (row) => this.read(row));
    box.after(this.details, ...this.below());
  }

  /** The line above the picture. */
  caption(position) {
    return whereIn(this.run, position);
  }

  show(position) {
    const { run } = this;
    const caption = this.caption(position);
    if (this.now.textContent !== caption) this.now.textContent = caption;
    this.picture.show(position);
    this.showNodes(position);
    this.showDetails();
    if (position < run.length || !this.isWhole()) return;
    this.scene.classList.add("told");
    showBoth(this.figure, this.answer);
  }

  /** Is this the scene as it is in the book? */
  isWhole() {
    return true;
  }

  showNodes(position) {
    const { pace, speed } = this.controls;
    this.cluster?.show(this.notation, position, {
      chosen: this.chosen?.node,
      duration: (MOVEMENT * pace) / Number(speed.value),
      flightTime: this.flightTime(),
    });
  }

  /** While time passes, the milliseconds that a message takes; otherwise 0. */
  flightTime() {
    return 0;
  }

  /** What can be done to nodes at their cards: nothing, to a recording. */
  offers() {
    return {};
  }

  /** What goes on at the end of the run (controls.js): nothing. */
  time() {
    return null;
  }

  read(row) {
    if (!this.controls) return;
    const what = this.run.subject(row);
    if (what) this.choose(what);
  }

  /** A node, a message or a row is looked at; a node that is chosen again is not. */
  choose(what) {
    this.chosen = what.node && this.chosen?.node === what.node ? null : what;
    this.showNodes(this.controls.position);
    this.showDetails();
  }

  showDetails() {
    const words = this.chosen ? this.about(this.chosen, this.controls.position) : [];
    const held =
      this.details.contains(document.activeElement) && document.activeElement.textContent;
    this.details.replaceChildren(...words);
    this.details.hidden = !words.length;
    if (held !== false) this.refocus(held);
  }

  /** Who acted by keyboard stays where they were, or as near as there is something. */
  refocus(words) {
    const same = [...this.details.querySelectorAll("button:enabled")].find(
      (each) => each.textContent === words,
    );
    (same ?? (this.details.hidden ? this.controls.play : this.details)).focus({
      preventScroll: true,
    });
  }

  /** What became of a message by now. */
  fate({ number }) {
    const { position } = this.controls;
    if (this.run.moments[position].flight.has(number)) return _("in flight");
    const last = this.run.events
      .slice(0, position)
      .findLast((event) => event.id === String(number));
    return { arrive: _("arrived"), drop: _("lost") }[last?.kind] ?? "";
  }
}
