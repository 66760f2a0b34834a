// Puts a C++ editor into the pane beside the text (static/pane/pane.js). While the pane is closed
// or shows something else, the editor is in the text, below its exercise.
//
// The tutorial's runs stay in the text, because a laptop's window is too low for both.

import { _ } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";

export const wide = matchMedia("(min-width: 67.01em)"); // as in pane.css

export class Dock {
  head = make("div", { class: "dock-head" }); // for the editor's tabs
  body = make("div", { class: "dock-body" });
  #pane = globalThis.BOOK_PANE;
  #scrollTop = 0; // of the editor; a browser forgets it when the element moves

  /** `closed` is called when the editor has left the pane. */
  constructor(place, label, closed = () => {}) {
    const reopen = () => {
      this.open();
      this.body.querySelector(".cm-content")?.focus({ preventScroll: true });
    };
    this.opener = button(_("Show the editor beside the text"), reopen, { class: "dock-open" });
    const home = make("div", { class: "dock" }, this.opener, this.head, this.body);
    const onClose = () => {
      home.append(this.head, this.body);
      this.#restoreScroll();
      closed();
      if (document.activeElement === document.body) this.opener.focus({ preventScroll: true });
    };
    this.view = { label, title: this.head, body: this.body, home, onClose };
    place.append(home);
    const onScroll = ({ target }) => {
      if (target.matches(".cm-scroller")) this.#scrollTop = target.scrollTop;
    };
    this.body.addEventListener("scroll", onScroll, { capture: true });
    wide.addEventListener("change", () => wide.matches || this.close());
  }

  /** `from` is the element of the text that stays in view, and to which Escape returns. */
  open(from = null) {
    const wasOpen = this.#pane.isShowing(this.view);
    this.#pane.open(this.view, from);
    if (!wasOpen) this.#restoreScroll();
  }

  close() {
    if (this.#pane.isShowing(this.view)) this.#pane.close();
  }

  #restoreScroll() {
    this.body.querySelector(".cm-scroller")?.scrollTo(0, this.#scrollTop);
  }
}
