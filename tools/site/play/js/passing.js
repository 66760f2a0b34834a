// Advances a player's time while the scene is visible, for up to five minutes after the last input.

import { _ } from "../../../drawing/language.js";
import { make } from "./dom.js";
import { Time } from "./time.js";

const IDLE_MS = 5 * 60 * 1000; // milliseconds

export class Passing {
  #isSeen = true;
  #touched = performance.now();

  constructor(player) {
    this.player = player;
    const { scene, now } = player;
    this.aloud = make("p", { class: "play-aloud", "aria-live": "polite" });
    now.after(this.aloud);
    const touch = () => {
      this.#touched = performance.now();
    };
    for (const use of ["pointerdown", "keydown"])
      scene.addEventListener(use, touch, { capture: true });
    new IntersectionObserver((entries) => {
      this.#isSeen = entries.at(-1).isIntersecting;
    }).observe(scene);
  }

  pass(ms) {
    if (!this.#isSeen || document.hidden) return;
    this.#go((time) => time.pass(ms));
    if (performance.now() - this.#touched < IDLE_MS) return;
    this.player.controls.pause();
    this.player.say(_("Paused after five minutes without input."));
  }

  step() {
    this.#go((time) => time.step());
    this.rest();
  }

  /** Called when time stops: updates the displays that are too slow to update continuously. */
  rest() {
    const { player } = this;
    player.panel.show(player.session);
    player.show(player.controls.position);
  }

  /** Announces a summary to screen readers, because the events are too fast to read aloud. */
  tell(words) {
    this.aloud.textContent = words;
  }

  #go(advance) {
    const { player } = this;
    const { session, controls } = player;
    if (this.time?.session !== session) this.time = new Time(session);
    const { length } = session.run;
    const error = advance(this.time);
    const { run } = session;
    const lastChange = run.events.slice(length).findLast(({ state }) => state === "leader");
    if (lastChange)
      this.tell(
        _("Node {id} leads in term {term}.", { id: lastChange.lane, term: lastChange.term }),
      );
    controls.set(run.length, run.length);
    if (!error) return;
    controls.pause();
    player.say(error);
  }
}
