// On pages with scenes that can be played, and only there. The player is fetched when a scene comes
// into view, or when the address asks for it; until then there is the picture as far as the scene's
// question tells, and all of it if the player can't be had.
//
// A scene plays on the node, or from a recording; one of threads plays its recording until the
// reader says who goes on. Each fetches what it needs, and nothing of the others. While the node
// has not been built, stand_in.js plays the recordings of its scenes.

import { addressOf } from "../../../drawing/language.js";
import { showBefore } from "./before.js";
import { keep } from "./offline.js";
import { stateOf } from "./products.js";
import { shared } from "./share.js";

class RaftScene extends HTMLElement {
  connectedCallback() {
    if (!this.hasAttribute("open")) showBefore(this);
    const watch = new IntersectionObserver(
      (entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        watch.disconnect();
        this.player();
      },
      { rootMargin: "300px" },
    );
    watch.observe(this);
    addEventListener("hashchange", () => this.called());
    for (const use of ["pointerdown", "keydown"]) this.addEventListener(use, keep, { once: true });
    this.called();
  }

  /** The address asks for a run of this scene. */
  async called() {
    const asked = await shared(location.hash);
    if (asked?.scene !== this.getAttribute("name")) return;
    if (asked.core.startsWith("bug-") && this.matches("[open]:not([bugs])")) {
      // Older links to a run with a bug lead to the playground.
      location.replace(`../${addressOf("docs/break-it")}${location.hash}`);
      return;
    }
    const fold = this.closest("details");
    if (fold) fold.open = true;
    const player = await this.player();
    player?.restore(asked);
    this.scrollIntoView();
  }

  /** The player, once. */
  player() {
    this.promise ??= this.fetched()
      .then(({ enliven }) => enliven(this))
      .catch((error) => {
        // An old browser, or a file that did not come: there is the whole picture.
        this.classList.add("still");
        console.warn("this scene can't be played here:", error.message);
      });
    return this.promise;
  }

  async fetched() {
    if (!this.hasAttribute("recorded"))
      return (await stateOf("node")) === "ready" ? import("./live.js") : import("./stand_in.js");
    const takesTurns =
      this.hasAttribute("turns") &&
      "Suspending" in (globalThis.WebAssembly ?? {}) && // see compiler/stacks.js
      (await stateOf("threads")) !== "absent";
    return takesTurns ? import("./turns.js") : import("./recorded.js");
  }
}

customElements.define("raft-scene", RaftScene);
