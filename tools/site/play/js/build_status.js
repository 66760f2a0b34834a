// A status line for a product that is being built: a sentence with a progress bar, or the error
// with a button that retries the build. Its styles are in static/book.css.

import { _ } from "../../../drawing/language.js";
import { button, make } from "./dom.js";
import { BuildError, need, stateOf } from "./products.js";

export class BuildStatus {
  constructor() {
    this.text = make("span", { role: "status" });
    this.bar = make("progress", { max: 1, "aria-label": _("Build progress"), hidden: true });
    this.box = make("div", { class: "build-status" }, this.text, this.bar);
  }

  say(sentence) {
    if (this.text.textContent !== sentence) this.text.textContent = sentence;
    this.bar.hidden = true;
  }

  progress(sentence, { done, total }) {
    this.say(sentence);
    this.bar.hidden = false;
    if (total > 0) this.bar.value = done / total;
    else this.bar.removeAttribute("value");
  }

  /** Calls `build(onProgress)` until it succeeds. After a failure, waits for the retry button. */
  async run(sentence, build) {
    for (;;) {
      try {
        return await build((step) => this.progress(sentence, step));
      } catch (error) {
        await this.#failed(error);
      }
    }
  }

  async #failed(error) {
    this.say(error instanceof BuildError ? _("The build failed.") : _("The download failed."));
    const details = make("pre", { tabindex: "0" }, error.message);
    let retry;
    await new Promise((done) => {
      retry = button(_("Try again"), done);
      this.box.append(retry, details);
    });
    retry.remove();
    details.remove();
  }
}

/**
 * Explains in `status` why a recording is playing. Resolves to true when core.wasm has been built,
 * or to false if this site will never have it.
 */
export async function waitForNode(status) {
  if ((await stateOf("node")) === "absent") {
    status.say(_("This is a recording: this copy of the book was built without WebAssembly."));
    return false;
  }
  const sentence = _("This is a recording. The live cluster is being compiled.");
  await status.run(sentence, (onProgress) => need("node", onProgress));
  return true;
}
