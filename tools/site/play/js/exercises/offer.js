// What an exercise in C++ shows before the reader wants to solve it here: a button, and what it
// costs. Nothing is fetched for it; the editor and the compiler come when the button is pressed.

import { _, joinSentences } from "../../../../drawing/language.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { manifest, need } from "../products.js";
import { CAME } from "./marks.js";
import { inTheTerminal } from "./texts.js";

export class Offer {
  /** accepted() is called once, and may fail. */
  constructor(place, card, accepted) {
    Object.assign(this, { place, card, accepted });
    this.words = make("span", { class: "ex-small", role: "status" });
    const label = () => (card.begun ? _("Continue here") : _("Solve it here"));
    this.take = button(label(), () => this.#taken(), { class: "ex-main" });
    addEventListener(CAME, () => this.take.replaceChildren(label()));
    this.box = make("div", { class: "ex-offer" }, this.take, this.words);
    place.append(this.box);
    for (const event of ["online", "offline"]) addEventListener(event, () => this.#showCost());
    this.#showCost();
  }

  async #showCost() {
    const { id, kind } = this.card.exercise;
    const [kept, listed] = await Promise.all([isKept(), manifest()]);
    if (this.take.disabled) return;
    const { compiler, [`exercise/${id}`]: pack } = listed?.products ?? {};
    const file = kind === "hunt" ? _("The page opens the file that the bug is in.") : "";
    let cost = "";
    if (listed?.on_demand && !(compiler && pack))
      cost = _("Builds this exercise first, which can take a minute or two.");
    else if (kept) cost = _("The compiler is already downloaded.");
    else if (!navigator.onLine)
      cost = _("You are offline, and the compiler has not been downloaded yet.");
    else if (compiler && pack)
      cost = _("Downloads the compiler once, {size} MB; kept for all exercises.", {
        size: Math.round((compiler + pack) / 1e6),
      });
    this.words.textContent = joinSentences(cost, file);
  }

  /** Waits for the editor's bundle, with a progress bar if the server has to build it. */
  async #editorBuilt() {
    const status = new BuildStatus();
    await status.run(_("Building the editor (first time only) …"), (onProgress) =>
      need("scripts", (step) => {
        if (!status.box.isConnected) this.words.replaceWith(status.box);
        onProgress(step);
      }),
    );
    status.box.replaceWith(this.words);
  }

  async #taken() {
    this.take.disabled = true;
    this.words.textContent = _("Fetching the editor …");
    await this.#editorBuilt();
    try {
      await this.accepted();
      this.box.remove();
    } catch (error) {
      this.take.disabled = false;
      this.words.textContent = joinSentences(
        _("The editor can't be fetched ({message}).", error),
        inTheTerminal(this.card.exercise),
      );
    }
  }
}

/** Has the compiler been fetched on an earlier day? Where nothing is kept, no. */
export async function isKept() {
  try {
    return Boolean(
      await caches.match(new URL("../compiler/llvm.wasm", import.meta.url), { ignoreSearch: true }),
    );
  } catch {
    return false;
  }
}
