// The two-column layout: a pane beside the text, or a bottom sheet in a narrow window. The pane
// shows one view at a time, such as etcd's source or an editor. Tested by
// pages_test/etcd_source.mjs and pages_test/workbench.mjs.
(() => {
  "use strict";

  const MARGIN_PX = 64; // clears the bar at the top of a narrow window
  const UNSTEADY = "details:not([open]), .dock"; // their contents cannot mark the reader's place

  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;

  /** Creates an element. Strings among the children become text, never markup. */
  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  }

  const pane = make("aside", { className: "pane" });
  const closeButton = make("button", { onclick: close }, _("Close"));
  let shown = null; // the current view
  let opener = null; // gets the focus back when the pane closes

  function isInWindow(element) {
    const { top, bottom } = element.getBoundingClientRect();
    return bottom > 0 && top < innerHeight;
  }

  /** Shows a view or none, and scrolls so that the reader's place stays at the same height. */
  function setView(view) {
    const place = [opener, ...document.querySelectorAll("article :is(p, pre, li)")].find(
      (element) => element && !element.closest(UNSTEADY) && isInWindow(element),
    );
    const top = scrollY > 0 || opener ? place?.getBoundingClientRect().top : undefined;
    const previous = shown;
    shown = view;
    document.body.classList.toggle("has-pane", Boolean(view));
    document.body.classList.toggle("has-editor", Boolean(view?.home));
    if (view) {
      pane.setAttribute("aria-label", view.label);
      pane.setAttribute("role", view.home ? "region" : "complementary");
      pane.replaceChildren(make("header", {}, view.title, closeButton), view.body);
      (view.home ?? document.body).append(pane);
    } else pane.remove();
    previous?.onClose();
    if (top !== undefined) scrollBy(0, place.getBoundingClientRect().top - top);
  }

  /** Scrolls an element of the text into view, if it is outside the window or under the sheet. */
  function reveal(element) {
    for (const block of [".b-in-etcd", ".for-reference"])
      element.closest(block)?.setAttribute("open", "");
    const { top, bottom } = element.getBoundingClientRect();
    const sheetTop = pane.getBoundingClientRect().top;
    const end = sheetTop || innerHeight;
    if (top < (sheetTop && MARGIN_PX) || bottom > end)
      scrollBy(0, top - Math.max(MARGIN_PX, (end - bottom + top) / 2));
  }

  /**
   * Shows a view: {label, title, body, onClose}, where `title` and `body` are elements. `from` is
   * the element of the text that the view belongs to, if there is one.
   *
   * An editor's view also has `home`, the element that holds the pane, so that the editor follows
   * its exercise in the tab order. Escape does not close an editor, but returns to `from`.
   */
  function open(view, from = null) {
    if (from || view !== shown) opener = from;
    if (view !== shown) setView(view);
    if (from) reveal(from);
  }

  function returnFocus() {
    if (pane.contains(document.activeElement)) opener?.focus({ preventScroll: true });
  }

  function close() {
    if (!shown) return;
    returnFocus();
    setView(null);
  }

  addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    if (shown?.home) returnFocus();
    else close();
  });
  globalThis.BOOK_PANE = { open, close, reveal, make, isShowing: (view) => view === shown };
})();
