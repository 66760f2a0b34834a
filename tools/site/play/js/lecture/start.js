// Adds Play, Back and Step to the picture of a <lecture-run> (see bookext/lecture.py).

import { Screen, prefersStill } from "../animation/screen.js";
import { Controls } from "../controls.js";
import { LectureFrames } from "./frames.js";

/** Milliseconds for one step, and for its movement. */
const PACE = 2400;
const MOVEMENT = 1100;

class LectureRun extends HTMLElement {
  #movement = 0; // the pending animation frame
  #position;

  connectedCallback() {
    const data = this.querySelector("script");
    if (!data || this.frames) return; // reveal.js moves the slides when it prints them
    const request = JSON.parse(data.textContent);
    this.frames = new LectureFrames(request);
    this.first = request.trace.marks[request.from] ?? 0;
    this.screen = new Screen(this);
    const controls = new Controls((position) => this.#show(position), String, null, PACE);
    // The position after the last step is the slide's own picture.
    const length = this.frames.end - this.first + 1;
    controls.set(length, length);
    this.querySelector(".cluster-foot").append(controls.play, controls.back, controls.step);
    this.playback = { controls, from: 0, to: length }; // for static/slides/presenting.js
    addEventListener("slidechanged", () => controls.to(length));
  }

  #show(position) {
    const isMoving = position === this.#position + 1 && !prefersStill.matches;
    const [step, began] = [this.first + position, performance.now()];
    const draw = () => {
      const phase = isMoving ? Math.min(1, (performance.now() - began) / MOVEMENT) : 1;
      this.screen.draw(this.frames.at(step, phase));
      if (phase < 1) this.#movement = requestAnimationFrame(draw);
    };
    this.#position = position;
    cancelAnimationFrame(this.#movement);
    if (step > this.frames.end) return this.screen.draw(this.frames.still);
    this.screen.announce(this.frames.at(step).caption);
    return draw();
  }
}

customElements.define("lecture-run", LectureRun);

// The live cluster pauses after five minutes without input, which pass before its slide is shown.
addEventListener("slidechanged", ({ currentSlide }) =>
  currentSlide.querySelector("front-stage [data-does=again]")?.click(),
);
