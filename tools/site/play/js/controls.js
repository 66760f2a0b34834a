// Play, pause, step, back, scrub, speed. Where a run can go on, its end is not the end: there,
// playing lets time pass.

import { _ } from "../../../drawing/language.js";
import { button, make } from "./dom.js";

const SPEEDS = [
  ["0.4", _("slow")],
  ["1", _("normal speed")],
  ["2", _("twice as fast")],
  ["5", _("five times as fast")],
];
const PACE = 1000; // milliseconds for one event
const FRAME = 100; // milliseconds between two looks at passing time
const LONGEST = 250; // what is made up for, when the page was busy

/** Where a run stands, and what happens there. */
export const whereIn = (run, position) =>
  _("{position} of {length}. {words}", {
    position,
    length: run.length,
    words: run.words(position),
  });

export class Controls {
  /**
   * `go(position)` is asked to show a position; `words(position)` says what happens there. `time`
   * is what can go on at the end: pass(ms), step(), and rest() when it stops. `pace` is the
   * duration of one position, in milliseconds.
   */
  constructor(go, words, time = null, pace = PACE) {
    this.pace = pace;
    this.go = go;
    this.words = words;
    this.time = time;
    this.position = 0;
    this.length = 0;
    this.timer = 0;
    this.stopAt = Infinity;
    /** The main button's text at the end of a run that cannot go on. */
    this.again = _("Play");
    /** The positions to which Back and Step lead. A player may make its steps longer. */
    this.before = (position) => position - 1;
    this.after = (position) => position + 1;
    this.play = button(_("Play"), () => (this.timer ? this.pause() : this.start()), {
      class: "play-main",
    });
    this.back = button(_("Back"), () => this.to(this.before(this.position)));
    this.step = button(_("Step"), () => {
      if (this.time && this.position === this.length) this.#stepOn();
      else this.to(this.after(this.position));
    });
    this.scrub = make("input", {
      type: "range",
      min: "0",
      value: "0",
      "aria-label": _("Position in the run"),
      oninput: () => this.to(Number(this.scrub.value)),
    });
    this.speed = make(
      "select",
      {
        "aria-label": _("Speed"),
        onchange: () => {
          if (this.timer) this.start();
        },
      },
      ...SPEEDS.map(([value, name]) => make("option", { value }, name)),
    );
    this.speed.value = "1";
    this.bar = make(
      "div",
      { class: "play-bar", role: "group", "aria-label": _("Player") },
      this.play,
      this.back,
      this.step,
      this.scrub,
      this.speed,
    );
  }

  /** By hand: what plays, pauses. */
  to(position) {
    this.pause();
    this.#show(position);
  }

  start() {
    clearInterval(this.timer);
    this.isPassing = Boolean(this.time) && this.position === this.length;
    if (!this.isPassing && this.position === this.length) this.#show(0);
    this.timer = this.isPassing
      ? setInterval(() => this.#pass(), FRAME)
      : setInterval(() => this.#next(), this.pace / Number(this.speed.value));
    this.last = performance.now();
    this.#name();
  }

  /** Plays a part of the run, and pauses at its end. */
  playBetween(from, to) {
    this.to(from);
    this.stopAt = to;
    this.start();
  }

  pause() {
    const { isPassing } = this;
    clearInterval(this.timer);
    this.timer = 0;
    this.stopAt = Infinity;
    this.isPassing = false;
    this.#name();
    if (isPassing) this.time.rest();
  }

  #pass() {
    const now = performance.now();
    const ms = Math.min(now - this.last, LONGEST);
    this.last = now;
    this.time.pass(ms * Number(this.speed.value));
  }

  #stepOn() {
    this.pause();
    this.time.step();
  }

  #name() {
    const atEnd = this.time ? _("Let time pass") : this.again;
    const words = this.timer ? _("Pause") : this.position === this.length ? atEnd : _("Play");
    if (this.play.textContent !== words) this.play.textContent = words;
  }

  /** The run has so many events now, and this is where we stand. */
  set(position, length) {
    this.length = length;
    this.scrub.max = String(length);
    this.#show(position);
  }

  #next() {
    if (this.position >= Math.min(this.length, this.stopAt)) this.pause();
    else this.#show(Math.min(this.after(this.position), this.stopAt));
  }

  #show(position) {
    this.position = Math.max(0, Math.min(this.length, position));
    this.scrub.value = String(this.position);
    this.scrub.setAttribute("aria-valuetext", this.words(this.position));
    this.back.disabled = this.position === 0;
    this.step.disabled = this.position === this.length && !this.time;
    this.#name();
    this.go(this.position);
  }
}
