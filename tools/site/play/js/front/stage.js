// Animates the front page's cluster and handles its buttons.
//
// The animation stops while the stage is out of sight, and after five minutes without input. It
// starts paused for readers who prefer reduced motion.

import { _ } from "../../../../drawing/language.js";
import { Screen, prefersStill } from "../animation/screen.js";
import { END, Replay, script } from "./replay.js";
import { Show } from "./show.js";
import { frameOf } from "./view.js";
import { sentence } from "./words.js";

/** Milliseconds. */
const FRAME = 1000 / 30;
const LONGEST_FRAME = 250;
const LONGEST_STEP = 10000;
const IDLE_MS = 5 * 60 * 1000;

/** Captions that repeat for every write. A screen reader announces them only after Step. */
const ROUTINE = ["idle", "sent", "appended", "copied", "committed"];

export class Stage {
  #paused = prefersStill.matches;
  #seen = true;
  #touched = performance.now();
  #last = 0;
  #timer = 0;

  /** `make` creates instances of core.wasm. Without it, the stage plays `recording` in a loop. */
  constructor(element, { make, recording }) {
    Object.assign(this, { element, make, recording, screen: new Screen(element) });
    element.addEventListener("click", ({ target }) => {
      const button = target.closest("button[data-does]");
      if (button) this.pressed(button);
    });
    new IntersectionObserver((entries) => {
      this.#seen = entries.at(-1).isIntersecting;
      this.#go();
    }).observe(element);
    document.addEventListener("visibilitychange", () => this.#go());
    this.#begin();
    this.#draw();
    this.#go();
  }

  /** Continues the recorded run on the real module, from the moment that is on the screen. */
  goLive(make) {
    this.make = make;
    this.replay.handOver(make());
    this.#enableCards();
  }

  /** The reader cannot change a recording. */
  #enableCards() {
    for (const button of this.element.querySelectorAll(".cluster-does button"))
      button.disabled = !this.make;
  }

  pressed(button) {
    if (button.disabled) return;
    this.#touched = performance.now();
    const id = Number(button.closest("[data-node]")?.dataset.node);
    this.#does[button.dataset.does](id);
    if (id) this.#paused &&= prefersStill.matches;
    this.#draw();
    this.#go();
  }

  #does = {
    power: (id) => {
      const { cluster } = this.show;
      if (cluster.isOff(id)) cluster.switchOn(id);
      else cluster.switchOff(id);
    },
    cable: (id) => {
      const { cluster } = this.show;
      if (cluster.cut.has(id)) cluster.reconnect(id);
      else cluster.cutOff(id);
    },
    pause: () => {
      this.#paused = !this.#paused;
    },
    step: () => {
      this.#paused = true;
      this.#advance(LONGEST_STEP, (time) => this.show.runToNextCaption(time));
    },
    again: () => this.#begin(),
  };

  #begin() {
    this.replay = this.make ? undefined : new Replay(this.recording);
    this.show = new Show(this.replay ?? this.make());
    if (this.replay) script(this.show, () => !this.make);
    else this.show.cluster.shuffle(Math.random);
    this.#enableCards();
  }

  /** Calls `run` with at most the time that the recording has left, or restarts the recording. */
  #advance(milliseconds, run) {
    const left = this.make ? Infinity : END - this.show.cluster.now;
    if (left > 0) run(Math.min(milliseconds, left));
    else this.#begin();
  }

  get #runs() {
    return !this.#paused && this.#seen && !document.hidden;
  }

  #go() {
    if (!this.#runs || this.#timer) return;
    this.#last = performance.now();
    this.#timer = setTimeout(() => this.#frame(), FRAME);
  }

  #frame() {
    this.#timer = 0;
    if (!this.#runs) return;
    const now = performance.now();
    this.#advance(Math.min(now - this.#last, LONGEST_FRAME), (time) => this.show.pass(time));
    this.#paused = now - this.#touched > IDLE_MS;
    this.#draw(this.#paused ? sentence({ name: "paused" }) : undefined);
    this.#go();
  }

  #draw(notice) {
    const frame = frameOf(this.show);
    const { now } = this.show.story;
    if (this.element.closest(".s-lecture")) {
      // The lecture's other runs name their nodes n0 to n2, as the tutorial does.
      const nameOf = (id) => `n${id - 1}`;
      frame.nodes.forEach((node, at) => (node.name = nameOf(at + 1)));
      frame.caption = sentence({ ...now, node: nameOf(now.node), leader: nameOf(now.leader) });
    }
    this.screen.draw({ ...frame, caption: notice ?? frame.caption });
    if (this.#paused || !ROUTINE.includes(now.name)) this.screen.announce(frame.caption);
    const pause = this.element.querySelector("[data-does=pause]");
    const words = this.#paused ? _("Play") : _("Pause");
    if (pause.textContent !== words) pause.textContent = words;
  }
}
