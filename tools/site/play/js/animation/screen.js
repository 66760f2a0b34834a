// Keeps the picture of view.js up to date, by replacing only the parts that have changed.

import { escape } from "../../../../drawing/shapes.js";
import { cardClass, parts } from "./view.js";

export const prefersStill = globalThis.matchMedia?.("(prefers-reduced-motion: reduce)");

export class Screen {
  #shown = new Map(); // data-part -> the HTML that was last written

  /** `element` already contains a picture with the same nodes as the frames that will be drawn. */
  constructor(element) {
    this.element = element;
  }

  draw(frame) {
    for (const [name, html] of Object.entries(parts(frame))) this.#write(name, html);
    frame.nodes.forEach((node, at) => {
      const card = this.element.querySelector(`[data-node="${at + 1}"]`);
      const classes = cardClass(node);
      if (card.className !== classes) card.className = classes;
    });
  }

  /** Has a screen reader say a sentence. */
  announce(sentence) {
    this.#write("news", escape(sentence));
  }

  #write(name, html) {
    if (this.#shown.get(name) === html) return;
    this.#shown.set(name, html);
    this.element.querySelector(`[data-part=${name}]`).innerHTML = html;
  }
}
