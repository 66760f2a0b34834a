// Replaces the still picture of a <cluster-run> with a player (see bookext/runs.py).

import { TracePlayer } from "./player.js";

class ClusterRun extends HTMLElement {
  connectedCallback() {
    const trace = JSON.parse(this.querySelector("script").textContent);
    const player = new TracePlayer(trace, { isCompact: true });
    // The first frame is an empty cluster. At the last frame, Play starts from the beginning.
    player.go(player.run.last.number);
    // For static/slides/presenting.js.
    this.playback = { controls: player.controls, from: 0, to: player.run.last.number };
    this.replaceChildren(player.element);
    this.classList.add("alive");
  }
}

customElements.define("cluster-run", ClusterRun);
