// Plays any trace of nodes: as an animated cluster or as a message chart, with the run's numbered
// story, the details of the current step, and the clients' requests.
//
//   const player = new TracePlayer(trace);
//   parent.append(player.element);
//   player.go(0);

import { _ } from "../../../../drawing/language.js";
import { NARROW, WIDE, svg } from "../../../../drawing/picture.js";
import { Controls } from "../controls.js";
import { button, drawing, make } from "../dom.js";
import { caption } from "./captions.js";
import { chartOf } from "./chart.js";
import { requestTable, stepDetails } from "./details.js";
import { Frames } from "./frames.js";
import { Run } from "./run.js";
import { Screen, prefersStill } from "./screen.js";
import { picture } from "./view.js";

/** Milliseconds at normal speed: for one step with its caption, and for its movement. */
const PACE = 2400;
const MOVEMENT = 1100;
/** Pixels. A box that is narrower gets the chart's layout for phones. */
const NARROW_BOX = 480;

let players = 0;

/** The story as [{text, first, last}], in steps. Without a story, each step is one item. */
export function storyOf(run, story) {
  const later = run.steps.slice(1);
  if (!story?.length)
    return later.map((step) => ({ text: caption(run, step), first: step.number, last: step.number }));
  const stepOf = (seq) => (run.steps.find(({ events }) => events.at(-1)?.seq >= seq) ?? run.last).number;
  return story.map(({ text, last }, at) => ({
    text,
    first: at ? Math.min(stepOf(story[at - 1].last + 1), stepOf(last)) : Math.min(1, stepOf(last)),
    last: stepOf(last),
  }));
}

/** Scrolls a box, and never the page, until one of its descendants is visible. */
function reveal(box, element) {
  const [outer, inner] = [box, element].map((each) => each.getBoundingClientRect());
  if (inner.top < outer.top + 40 || inner.bottom > outer.bottom)
    box.scrollTop += inner.top - outer.top - outer.height / 3;
}

export class TracePlayer {
  #position = -1;
  #movement = 0; // the pending animation frame

  constructor(trace) {
    const { title = "", failure, story } = trace;
    this.title = title;
    this.run = new Run(trace);
    this.frames = new Frames(this.run, failure?.nodes);
    this.story = storyOf(this.run, story);
    this.controls = new Controls(
      (position) => this.#show(position),
      (position) => caption(this.run, this.run.steps[position]),
      null,
      PACE,
    );
    this.cluster = drawing(picture(this.frames.at(0), { legend: this.frames.legend }));
    this.screen = new Screen(this.cluster);
    this.chart = this.#region("run-chart", _("Message chart"));
    this.details = this.#region("run-details", _("Details of this step"));
    this.stage = make("div", { class: "run-stage" }, this.#views(), this.cluster, this.chart);
    this.stage.append(this.controls.bar, this.details);
    this.element = make("div", { class: "run" }, make("div", {}, this.stage, this.#storyBox()));
    if (this.run.requests.all.length)
      this.storyBox.append(requestTable(this.run, failure?.requests ?? [], (to) => this.#jump(to)));
    this.stage.addEventListener("keydown", (event) => this.onKey(event));
    this.#choose(this.cluster);
    this.controls.set(0, this.run.last.number);
  }

  /** Pauses at a step. */
  go(position) {
    this.controls.to(position);
  }

  /** Plays the run from its start, or shows its end to a reader who prefers reduced motion. */
  play() {
    this.go(this.run.last.number);
    if (!prefersStill.matches) this.controls.start();
  }

  stop() {
    this.controls.pause();
    cancelAnimationFrame(this.#movement);
  }

  #region(name, label) {
    return make("div", { class: name, role: "region", "aria-label": label, tabindex: "0" });
  }

  #views() {
    this.tabs = new Map([
      [this.cluster, button(_("Cluster"), () => this.#choose(this.cluster))],
      [this.chart, button(_("Message chart"), () => this.#choose(this.chart))],
    ]);
    const attributes = { class: "run-views", role: "group", "aria-label": _("View") };
    return make("div", attributes, ...this.tabs.values());
  }

  #choose(chosen) {
    for (const [view, tab] of this.tabs) tab.setAttribute("aria-pressed", String(view === chosen));
    this.chart.hidden = chosen !== this.chart;
    this.cluster.classList.toggle("is-caption-only", chosen === this.chart);
    if (chosen === this.chart) this.#drawChart();
  }

  #storyBox() {
    this.items = this.story.map(({ text, last }) =>
      make("li", {}, button(text, () => this.#jump(last))),
    );
    this.list = make("ol", {}, ...this.items);
    const heading = make("p", { class: "run-heading" }, _("What happened"));
    this.storyBox = make("div", { class: "run-story" }, heading, this.list);
    return this.storyBox;
  }

  #jump(position) {
    this.go(position);
    this.cluster.scrollIntoView({ block: "nearest" });
  }

  /** The left and right arrow keys go back and forward by one step. */
  onKey(event) {
    const move = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!move || event.altKey || event.target.matches("input, select")) return;
    event.preventDefault();
    event.stopPropagation();
    this.go(this.#position + move);
  }

  #numberOf(position) {
    return this.story.findLastIndex(({ first }) => first <= position) + 1;
  }

  #show(position) {
    const isNext = position === this.#position + 1 && position > 0;
    this.#position = position;
    cancelAnimationFrame(this.#movement);
    const began = performance.now();
    const duration = MOVEMENT / Number(this.controls.speed.value);
    const draw = () => {
      const isMoving = isNext && !prefersStill.matches;
      const phase = isMoving ? Math.min(1, (performance.now() - began) / duration) : 1;
      this.screen.draw({ ...this.frames.at(position, phase), number: this.#numberOf(position) });
      if (phase < 1) this.#movement = requestAnimationFrame(draw);
    };
    draw();
    const step = this.run.steps[position];
    this.screen.announce(caption(this.run, step));
    this.details.replaceChildren(...stepDetails(this.frames, step));
    this.#markStory(position);
    this.#markChart(position);
  }

  #markStory(position) {
    this.story.forEach(({ first, last }, at) => {
      const item = this.items[at];
      const isCurrent = first <= position && position <= last;
      item.className = first > position ? "is-ahead" : "";
      item.firstChild.ariaCurrent = isCurrent ? "step" : null;
      if (isCurrent) reveal(this.list, item);
    });
  }

  #drawChart() {
    const room = this.chart.clientWidth;
    const width = room < NARROW_BOX ? NARROW : Math.min(WIDE, room);
    const uid = `run${(players += 1)}`;
    const chart = drawing(svg(chartOf(this.frames, this.title), width, uid, _("Message chart")));
    let shown = 0;
    for (const row of chart.querySelectorAll(".ev[data-seq]")) {
      const number = this.#numberOf(Number(row.dataset.seq));
      row.removeAttribute("tabindex"); // the controls reach every step with fewer key presses
      row.onclick = () => this.go(Number(row.dataset.seq));
      row.querySelector(".seq")?.replaceChildren(number === shown ? "" : String(number));
      shown = number;
    }
    // The names of the columns stay visible while the chart scrolls.
    const names = chart.cloneNode(false);
    const size = [chart.viewBox.baseVal.width, 32];
    names.append(chart.querySelector(".headers").cloneNode(true));
    names.setAttribute("viewBox", `0 0 ${size.join(" ")}`);
    names.setAttribute("height", size[1]);
    this.chart.replaceChildren(make("div", { "aria-hidden": "true" }, names), chart);
    this.#markChart(this.#position);
  }

  #markChart(position) {
    if (this.chart.hidden) return;
    for (const row of this.chart.querySelectorAll(".is-now")) row.classList.remove("is-now");
    const rows = [...this.chart.querySelectorAll(`.ev[data-seq="${position}"]`)];
    for (const row of rows) row.classList.add("is-now");
    if (rows.length) [rows.at(-1), rows[0]].forEach((row) => reveal(this.chart, row));
  }
}
