// The live cluster that runs the reader's code, with buttons for requests, crashes and partitions.
//
// Time stands still while the cluster is out of sight, and after five minutes without input. It
// starts paused for readers who prefer reduced motion.

import { _ } from "../../../../drawing/language.js";
import { Screen, prefersStill } from "../animation/screen.js";
import { picture } from "../animation/view.js";
import { button, drawing, make } from "../dom.js";
import { LiveRun } from "./live_run.js";
import { Sandbox } from "./sandbox.js";

/** Real milliseconds. */
const FRAME = 1000 / 30;
const FLIGHT = 700; // of one message
const TIMEOUT = 4000; // of one election timeout, while no message is in flight
const READING = 1100; // for which time stands still after a new caption
const IDLE_MS = 5 * 60 * 1000;
/** Step gives up after so many inputs that change nothing, such as heartbeats. */
const LONGEST_STEP = 60;

export class LiveCluster {
  #sandbox = new Sandbox();
  #queue = Promise.resolve(); // the worker takes one order at a time
  #paused = prefersStill.matches;
  #seen = true;
  #isStopped = false;
  #holdUntil = 0;
  #touched = performance.now();

  /** `program` is the linked module's bytes; `step` is the exercise's. */
  constructor(program, { number, features }) {
    Object.assign(this, { program, features, number, size: number === 1 ? 1 : 3 });
    this.box = make("div", { onclick: ({ target }) => this.#onCard(target) });
    this.element = make("div", { class: "live" }, this.box, ...this.#buttons());
    this.observer = new IntersectionObserver((all) => (this.#seen = all.at(-1).isIntersecting));
    this.observer.observe(this.element);
    this.#order(() => this.#begin()).then(() => this.#tick());
  }

  stop() {
    this.#isStopped = true;
    this.observer.disconnect();
    this.#sandbox.stop();
  }

  #buttons() {
    const ordered = (words, action, name) =>
      button(words, () => this.#order(action), { class: name });
    const request = (type) => () => this.#press("request", type, this.live.nextTarget());
    this.pause = ordered("", () => (this.#paused = !this.#paused), "ex-quiet");
    this.resize = ordered("", () => this.#begin(this.size === 3 ? 5 : 3), "ex-quiet");
    this.resize.hidden = this.size === 1;
    const rows = [
      [
        ordered(_("Write"), request("write"), "ex-main"),
        ordered(_("Read"), request("read")),
        this.pause,
        ordered(_("Step"), () => this.#step(), "ex-quiet"),
      ],
      [ordered(_("New cluster"), () => this.#begin(), "ex-quiet"), this.resize],
    ];
    return rows.map((row) => make("div", { class: "ex-does" }, ...row));
  }

  #onCard(target) {
    const action = target.closest("button")?.dataset.does;
    if (action)
      this.#order(() => this.#press(action, `n${target.closest("[data-node]").dataset.node - 1}`));
  }

  /** Runs `action` after the earlier orders, and draws the result. */
  #order(action, isFromReader = true) {
    if (isFromReader) this.#touched = performance.now();
    this.#queue = this.#queue
      .then(async () => {
        if (this.#isStopped) return;
        await action();
        this.#draw();
      })
      .catch(({ message }) => {
        if (this.#isStopped) return;
        this.stop();
        this.element.replaceChildren(make("p", { role: "alert" }, message));
      });
    return this.#queue;
  }

  async #begin(size = this.size) {
    const { program, features } = this;
    this.size = size;
    this.live = new LiveRun(
      size,
      await this.#sandbox.ask({ what: "begin", program, features, size }),
    );
    const marks = this.number < 3 ? [] : ["entry", "committed"];
    const legend = size === 1 ? [] : [...marks, "lost", "timer"];
    this.box.replaceChildren(drawing(picture(this.live.frame(), { legend })));
    this.screen = new Screen(this.box);
  }

  /** Returns whether there is a new caption. */
  async #act(method, ...values) {
    const isNew = this.live.add(await this.#sandbox.ask({ what: "act", method, values }));
    if (isNew) this.screen.announce(this.live.frame().caption);
    return isNew;
  }

  async #press(method, ...values) {
    this.#paused &&= prefersStill.matches;
    this.#holdUntil = 0;
    await this.#act(method, ...values);
  }

  async #step() {
    this.#paused = true;
    for (let i = 0; i < LONGEST_STEP; i += 1)
      if (await this.#act("advance", this.live.now + this.live.timeout)) return;
  }

  async #tick() {
    while (!this.#isStopped) {
      const began = performance.now();
      await new Promise((done) => void setTimeout(done, FRAME));
      const now = performance.now();
      if (this.#paused || !this.#seen || document.hidden || now < this.#holdUntil) continue;
      await this.#order(() => this.#pass(Math.min(now - began, 4 * FRAME)), false);
    }
  }

  async #pass(milliseconds) {
    const { now, isMoving, flight, timeout } = this.live;
    const speed = isMoving ? flight / FLIGHT : timeout / TIMEOUT;
    if (await this.#act("advance", now + milliseconds * speed))
      this.#holdUntil = performance.now() + READING;
    this.#paused ||= performance.now() - this.#touched > IDLE_MS;
  }

  #draw() {
    this.screen.draw(this.live.frame());
    const labels = [
      [this.pause, this.#paused ? _("Play") : _("Pause")],
      [this.resize, this.size === 3 ? _("Five nodes") : _("Three nodes")],
    ];
    for (const [element, words] of labels)
      if (element.textContent !== words) element.textContent = words;
  }
}
