// Plays the recording of a scenario while core.wasm is missing. When the module arrives, the live
// player takes over at the same event, with the reader's guess, speed and keyboard focus.

import { showBefore, wholeOf } from "./before.js";
import { BuildStatus, waitForNode } from "./build_status.js";
import { fetched } from "./fetched.js";
import { Recorded, sentences } from "./recorded.js";
import { Recording } from "./recording.js";

const CONTROLS = ":is(.play-question, .play-bar) :is(button, input, select)";

/** Puts a player into a <raft-scene>. */
export async function enliven(scene) {
  const trace = await fetched(`scenes/${scene.getAttribute("name")}.json`, "json");
  return new StandIn(scene, new Recording(trace, sentences(scene)));
}

class StandIn {
  #status = new BuildStatus();
  #link; // a shared link that only the live player can replay

  constructor(scene, recording) {
    this.scene = scene;
    const isOpen = scene.hasAttribute("open");
    if (isOpen) showBefore(scene);
    scene.classList.add("stand-in");
    scene.append(this.#status.box);
    this.player = new Recorded(scene, recording);
    if (isOpen) {
      this.player.begin(recording.length);
      scene.prepend(this.#status.box); // the text above refers to buttons that are still missing
    }
    this.#goLive().catch((error) => console.warn("this scene stays a recording:", error.message));
  }

  restore(link) {
    this.#link = link.lines.length || link.core ? link : undefined;
    return this.player.restore(link);
  }

  async #goLive() {
    if (!(await waitForNode(this.#status))) return;
    const live = await import("./live.js");
    const parts = await this.#status.run("", () => live.fetchParts(this.scene));
    // Nothing is awaited until the live player is in place, so the page is not drawn in between.
    const state = this.#leave();
    this.player = live.start(this.scene, parts);
    this.#resume(state);
    await live.addPanels(this.player);
    if (this.#link) await this.player.restore(this.#link);
  }

  /** Removes the recording's player, and returns where the reader was. */
  #leave() {
    const { scene } = this;
    const { controls, answer } = this.player;
    const state = {
      answer,
      guess: scene.querySelector(".play-answer")?.value,
      focus: [...scene.querySelectorAll(CONTROLS)].indexOf(document.activeElement),
      position: controls?.position,
      speed: controls?.speed.value,
      isPlaying: Boolean(controls?.timer),
    };
    controls?.pause();
    const whole = wholeOf(scene);
    for (const child of [...scene.children])
      if (child !== whole && !child.matches(".row-words")) child.remove();
    scene.classList.remove("stand-in");
    scene.style.removeProperty("--view");
    if (!scene.hasAttribute("open")) showBefore(scene);
    return state;
  }

  #resume({ answer, guess, focus, position, speed, isPlaying }) {
    const { player, scene } = this;
    player.answer = answer;
    if (guess) scene.querySelector(".play-answer").value = guess;
    if (position !== undefined) {
      player.begin(position);
      player.controls.speed.value = speed;
      if (isPlaying && position < player.run.length) player.controls.start();
    }
    scene.querySelectorAll(CONTROLS)[focus]?.focus({ preventScroll: true });
  }
}
