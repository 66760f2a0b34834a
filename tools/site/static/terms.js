// Shows the definition of a glossary term or an invariant on hover, keyboard focus or tap. A mouse
// click and Enter still follow the link. bookext/glossary.py and invariants.py write the texts.
// Tested by pages_test/terms.mjs.
(() => {
  "use strict";

  const HOVER_DELAY_MS = 200; // also the time that the mouse has to reach the pop-up
  const MARGIN_PX = 8;

  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const entries = new Map(
    [...(globalThis.BOOK_DEFINITIONS ?? []), ...(globalThis.BOOK_INVARIANTS ?? [])].flatMap(
      (entry) => entry.anchors.map((anchor) => [anchor, entry]),
    ),
  );
  const popup = Object.assign(document.createElement("div"), {
    id: "term-popup",
    className: "term-popup",
    hidden: true,
  });
  popup.setAttribute("role", "tooltip");
  document.body.append(popup);
  let shown = null; // the link whose definition is open
  let timer = 0;

  function hide() {
    clearTimeout(timer);
    shown?.removeAttribute("aria-describedby");
    shown = null;
    popup.hidden = true;
  }

  function show(term, { headword, definition }) {
    hide();
    shown = term;
    popup.innerHTML = `<b>${headword}</b>${definition}<a href="${term.hash}"></a>`;
    popup.lastElementChild.textContent = term.hash.startsWith("#inv-")
      ? _("Go to the invariant")
      : _("Open in the glossary");
    for (const link of popup.querySelectorAll("a")) {
      link.href = new URL(link.getAttribute("href"), term.href); // relative to the glossary
      link.tabIndex = -1; // Enter on the term leads to the same entry
    }
    term.setAttribute("aria-describedby", popup.id);
    popup.hidden = false;
    positionPopup(popup, shown);
  }

  /** Puts a pop-up below the term, or above it if only there it fits into the window. */
  function positionPopup(box, term) {
    const { left, top, bottom } = term.getBoundingClientRect();
    const { clientWidth, clientHeight } = document.documentElement;
    const height = box.offsetHeight + MARGIN_PX / 2;
    const isAbove = bottom + height > clientHeight && top > height;
    const x = Math.max(MARGIN_PX, Math.min(left, clientWidth - box.offsetWidth - MARGIN_PX));
    box.style.left = `${scrollX + x}px`;
    box.style.top = `${scrollY + (isAbove ? top - height : bottom + MARGIN_PX / 2)}px`;
  }

  function onHover(element, enter) {
    const delayed = (action) => (event) => {
      if (event.pointerType === "touch") return;
      clearTimeout(timer);
      timer = setTimeout(action, HOVER_DELAY_MS);
    };
    element.addEventListener("pointerenter", delayed(enter));
    element.addEventListener("pointerleave", delayed(hide));
  }

  function wire(term, entry) {
    let isTap = false;
    onHover(term, () => show(term, entry));
    term.addEventListener("focus", () => {
      if (term.matches(":focus-visible")) show(term, entry);
    });
    term.addEventListener("blur", (event) => {
      if (shown === term && !popup.contains(event.relatedTarget) && !popup.matches(":hover"))
        hide();
    });
    term.addEventListener("pointerdown", (event) => (isTap = event.pointerType === "touch"));
    term.addEventListener("click", (event) => {
      if (!isTap || event.detail === 0) return; // a click from the keyboard has no detail
      event.preventDefault();
      if (shown === term) hide();
      else show(term, entry);
    });
  }

  for (const link of document.querySelectorAll(
    "article a:is(:has(> .std-term), [href*='#inv-'])",
  )) {
    const entry = entries.get(decodeURIComponent(link.hash.slice(1)));
    if (entry) wire(link, entry);
  }
  onHover(popup, () => {});
  document.addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    if (shown) event.stopPropagation(); // an open pane stays open
    hide();
  });
  addEventListener("pointerdown", ({ target }) => {
    if (!popup.contains(target) && !shown?.contains(target)) hide();
  });
  addEventListener("hashchange", hide);
  addEventListener("resize", () => shown && positionPopup(popup, shown));
  globalThis.BOOK_POSITION_POPUP = positionPopup; // for names.js
})();
