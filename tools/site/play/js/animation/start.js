// Replaces the still picture of a <cluster-run> with a player (see bookext/runs.py).

import { TracePlayer } from "./player.js";

class ClusterRun extends HTMLElement {
  connectedCallback() {
    const trace = JSON.parse(this.querySelector("script").textContent);
    this.replaceChildren(new TracePlayer(trace, { isCompact: true }).element);
    this.classList.add("alive");
  }
}

customElements.define("cluster-run", ClusterRun);
