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
import { numberOf, storyOf } from "./story.js";
import { picture } from "./view.js";
import { viewTabs } from "./views.js";

/** Milliseconds at normal speed: for one step with its caption, and for its movement. */
const PACE = 2400;
const MOVEMENT = 1100;
/** Pixels. A box that is narrower gets the chart's layout for phones. */
const NARROW_BOX = 480;

let players = 0;

/** raftcheck's story quotes the fields of a message in braces; they get a quieter style. */
function withQuietFields(text) {
  const [, before, fields, after] = /^(.*? receives \S+ )(\{.*)( from n\d.*)$/s.exec(text) ?? [];
  if (!fields) return text;
  return make("span", {}, before, make("small", {}, fields.replace(/[,:]/g, "$& ")), after);
}

/** Scrolls a box, and never the page, until one of its descendants is visible. */
function reveal(box, element) {
  const [outer, inner] = [box, element].map((each) => each.getBoundingClientRect());
  if (inner.top < outer.top + 40 || inner.bottom > outer.bottom)
    box.scrollTop += inner.top - outer.top - outer.height / 3;
}

export class TracePlayer {
  #position = -1;
  #chartWidth = 0;
  #movement = 0; // the pending animation frame

  /**
   * `isCompact` folds the details and the story away. With `showsFailure`, the trace's
   * description of the failure is below the controls.
   */
  constructor(trace, { isCompact = false, showsFailure = isCompact } = {}) {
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
    this.failure = make("p", { class: "run-failure" }, failure?.detail ?? "");
    this.failure.hidden = !showsFailure || !failure;
    const folded = (words, box) =>
      isCompact ? make("details", { class: "run-fold" }, make("summary", {}, words), box) : box;
    const stage = make(
      "div",
      { class: "run-stage", onkeydown: (event) => this.onKey(event) },
      ...[this.#views(), this.cluster, this.chart, this.controls.bar, this.failure],
      folded(_("Details of this step"), this.details),
    );
    const storyBox = folded(_("What happened"), this.#storyBox(failure?.requests ?? []));
    const layout = make("div", {}, stage, storyBox);
    this.element = make("div", { class: isCompact ? "run is-compact" : "run" }, layout);
    // The chart is laid out when it becomes visible, and again when its width changes.
    new ResizeObserver(() => this.#drawChart()).observe(this.chart);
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
    return viewTabs((isChart) => {
      this.chart.hidden = !isChart;
      this.cluster.classList.toggle("is-caption-only", isChart);
    });
  }

  #storyBox(blamed) {
    this.items = this.story.map(({ text, last }) =>
      make(
        "li",
        {},
        button(withQuietFields(text), () => this.#jump(last)),
      ),
    );
    this.list = make("ol", {}, ...this.items);
    const heading = make("p", { class: "run-heading" }, _("What happened"));
    const hasRequests = this.run.requests.all.length > 0;
    const table = hasRequests ? requestTable(this.run, blamed, (to) => this.#jump(to)) : null;
    return make("div", { class: "run-story" }, heading, this.list, table);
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

  #show(position) {
    const isNext = position === this.#position + 1 && position > 0;
    this.#position = position;
    cancelAnimationFrame(this.#movement);
    const number = numberOf(this.story, position);
    const began = performance.now();
    const duration = MOVEMENT / Number(this.controls.speed.value);
    const draw = () => {
      const isMoving = isNext && !prefersStill.matches;
      const phase = isMoving ? Math.min(1, (performance.now() - began) / duration) : 1;
      this.screen.draw({ ...this.frames.at(position, phase), number });
      if (phase < 1) this.#movement = requestAnimationFrame(draw);
    };
    draw();
    const step = this.run.steps[position];
    this.screen.announce(caption(this.run, step));
    this.details.replaceChildren(...stepDetails(this.frames, step));
    this.failure.classList.toggle("is-reached", position === this.run.last.number);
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
    const available = this.chart.offsetWidth;
    const width = available < NARROW_BOX ? NARROW : Math.min(WIDE, available);
    if (!available) return;
    if (width !== this.#chartWidth) this.#layOutChart(width);
    this.#markChart(this.#position);
  }

  #layOutChart(width) {
    this.#chartWidth = width;
    const uid = `run${(players += 1)}`;
    const trace = chartOf(this.frames, this.title, (step) => numberOf(this.story, step));
    const chart = drawing(svg(trace, width, uid, _("Message chart")));
    chart.querySelectorAll(".ev[data-seq]").forEach((row, at) => {
      const { step } = trace.events[at];
      row.dataset.step = step;
      row.removeAttribute("tabindex"); // the controls reach every step with fewer key presses
      row.onclick = () => this.go(step);
    });
    // The names of the columns stay visible while the chart scrolls.
    const names = chart.cloneNode(false);
    const size = [chart.viewBox.baseVal.width, 32];
    names.append(chart.querySelector(".headers").cloneNode(true));
    names.setAttribute("viewBox", `0 0 ${size.join(" ")}`);
    names.setAttribute("height", size[1]);
    this.chart.replaceChildren(make("div", { "aria-hidden": "true" }, names), chart);
  }

  #markChart(position) {
    if (this.chart.hidden) return;
    for (const row of this.chart.querySelectorAll(".is-now")) row.classList.remove("is-now");
    const rows = [...this.chart.querySelectorAll(`[data-step="${position}"]`)];
    for (const row of rows) row.classList.add("is-now");
    for (const row of rows.reverse()) reveal(this.chart, row.querySelector(".hit"));
  }
}
