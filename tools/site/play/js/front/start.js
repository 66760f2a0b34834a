// Animates the front page's stage. The stage runs on core.wasm if the site has that module, and
// plays a recording until the module has been built otherwise.
//
// Before this script has loaded what it needs, the stage is a picture, and clicks are queued.

import { BuildStatus, waitForNode } from "../build_status.js";
import { load } from "../core.js";
import { fetched } from "../fetched.js";
import { stateOf } from "../products.js";
import { Stage } from "./stage.js";

const module = () => fetched("core.wasm", "arrayBuffer").then(load);

class FrontStage extends HTMLElement {
  async connectedCallback() {
    const early = [];
    const keep = ({ target }) => early.push(target.closest("button"));
    this.addEventListener("click", keep);
    try {
      const isLive = (await stateOf("node")) === "ready";
      const stage = isLive
        ? new Stage(this, { make: await module() })
        : new Stage(this, { recording: await fetched("front/recording.json", "json") });
      this.removeEventListener("click", keep);
      for (const button of early) if (button) stage.pressed(button);
      if (!isLive) await this.#goLive(stage);
    } catch (error) {
      this.classList.add("is-still"); // an old browser, or a failed download
      console.warn("the cluster can't run here:", error.message);
    }
  }

  async #goLive(stage) {
    const status = new BuildStatus();
    this.querySelector(".cluster-client").after(status.box);
    if (!(await waitForNode(status))) return;
    stage.goLive(await status.run("", module));
    status.box.remove();
  }
}

customElements.define("front-stage", FrontStage);
