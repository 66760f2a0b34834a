// Shows the card of a name in a listing on hover, click, tap or arrow key. For our C++, the links
// and the definitions come from bookext/name_links.py; for etcd's Go, see pane/etcd_cards.js.
// Tested by pages_test/names.mjs and pages_test/go_names.mjs.
(() => {
  "use strict";

  const NAME = "a.x-name";
  const LISTING = "figure.excerpt pre, .branch-go, .etcd-code";
  const PANE = ".etcd-code";
  const HOVER_DELAY_MS = 350; // also the time that the mouse has to reach the pop-up
  const SCROLL_PX = 60;

  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const address = document.currentScript.dataset.definitions;
  const popup = make("div", { id: "name-popup", className: "term-popup name-popup" });
  popup.setAttribute("role", "dialog");
  let loading = null;
  let shown = null; // the name whose definition is open or loading
  let isPinned = false; // whether the pop-up stays when the mouse leaves
  let timer = 0;
  let pointer = ""; // where the mouse last moved to

  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  }

  /** Loads the page's definitions once. After a failure, the next call tries again. */
  function load() {
    if (!address) return null;
    loading ??= new Promise((done) => {
      const onerror = () => {
        loading = null;
        done();
      };
      document.head.append(make("script", { src: address, onload: done, onerror }));
    });
    return loading;
  }

  /** Returns whether "Write it yourself" keeps the answer to a Fill exercise closed. */
  function isWithheld({ id, href }) {
    if (href.startsWith("#")) return Boolean(document.querySelector(`[data-withholds="${id}"]`));
    const { attempt, solved } = globalThis.BOOK_PROGRESS;
    // Only chapters load guide/write_it.js, which sets the attribute.
    const isOn =
      document.documentElement.hasAttribute("data-write-it") ||
      attempt(() => localStorage.getItem("raft-step-by-step.write-it")) === "on";
    return isOn && !solved().has(id);
  }

  function code(lines) {
    const rows = lines.map((line) => make("span", { innerHTML: `${line}\n` }));
    for (const row of rows) row.style.setProperty("--indent", row.textContent.search(/[^ ]/));
    return make("div", { className: "highlight" }, make("pre", { tabIndex: 0 }, ...rows));
  }

  const note = (text) => make("p", {}, text);
  const mainLink = (href, label) => make("a", { href, className: "name-link" }, label);

  async function goContent(link) {
    const card = await globalThis.BOOK_ETCD_CARD(link);
    return card && [card.title, code(card.lines), ...card.rest];
  }

  async function cppContent(link) {
    await load();
    const entry = globalThis.BOOK_NAMES?.[link.textContent]?.[link.dataset.name];
    if (!entry) return null;
    const title = make("p", {}, make("b", {}, entry.name), ` · ${entry.file}`);
    const fill = entry.fills?.find(isWithheld);
    if (fill)
      return [
        title,
        code(entry.signature),
        note(_("The body is closed, because it answers an exercise.")),
        mainLink(fill.href, _("Go to the exercise")),
      ];
    return [
      title,
      code(entry.lines),
      entry.isVirtual ? note(_("The function is virtual, so the call may run an override.")) : "",
      mainLink(link.href, entry.label),
    ];
  }

  function hide() {
    clearTimeout(timer);
    shown?.removeAttribute("aria-describedby");
    shown = null;
    isPinned = false;
    popup.remove();
  }

  async function show(link, pin) {
    hide();
    shown = link;
    isPinned = pin;
    const isGo = "go" in link.dataset;
    const content = (await (isGo ? goContent(link) : cppContent(link))) ?? [
      note(_("The definition could not be loaded.")),
      mainLink(link.href, _("Go to the definition")),
    ];
    if (shown !== link) return;
    const keys = isGo
      ? _("← → other names · ↑ ↓ the card’s links · Enter follows the link")
      : _("← → other names · ↑ ↓ scroll · Enter follows the link");
    popup.replaceChildren(
      ...content,
      link.matches(":focus-visible") ? make("small", {}, keys) : "",
    );
    popup.classList.toggle("is-go", isGo);
    popup.setAttribute("aria-label", link.textContent);
    link.setAttribute("aria-describedby", popup.id);
    document.body.append(popup);
    position();
  }

  function position() {
    if (popup.isConnected) globalThis.BOOK_POSITION_POPUP(popup, shown);
  }

  /** A card is positioned in the page, so it must follow a name in the pane. */
  function onScroll({ target }) {
    const pane = shown?.closest(PANE);
    if (!pane || popup.contains(target)) return;
    const [name, box] = [shown, pane].map((one) => one.getBoundingClientRect());
    if (name.bottom < box.top || name.top > box.bottom) hide();
    else position();
  }

  const namesIn = (scope) => [...(document.querySelector(scope)?.querySelectorAll(NAME) ?? [])];

  /** Stores the name that the reader leaves in the current entry of the history. */
  function rememberName({ target, ctrlKey, metaKey, shiftKey }) {
    const link = target.closest(".name-popup a");
    if (!link || !shown || ctrlKey || metaKey || shiftKey) return;
    if (link.target && link.host === location.host) return; // a link to GitHub opens in the pane
    const scope = shown.closest(PANE) ? PANE : "article";
    const { top } = shown.getBoundingClientRect();
    const name = { scope, index: namesIn(scope).indexOf(shown), top };
    history.replaceState({ ...history.state, name }, "");
  }

  /** After Back, gives that name the focus and its old height in the window. */
  function returnToName(scope) {
    const { name: left, ...state } = history.state ?? {};
    const name = left?.scope === scope && namesIn(scope)[left.index];
    if (!name) return;
    history.replaceState(state, "");
    for (let at = name; at; at = at.parentElement) if (at.matches("details")) at.open = true;
    name.focus({ preventScroll: true });
    const top = name.getBoundingClientRect().top - left.top;
    (name.closest(PANE) ?? window).scrollBy({ top, behavior: "instant" });
  }

  function onHover({ target, pointerType, buttons, clientX, clientY }) {
    if (pointerType === "touch" || isPinned) return;
    clearTimeout(timer);
    const link = buttons ? null : target.closest(NAME); // a pressed button is selecting text
    if (link === shown || popup.contains(target)) return;
    // Go is full of names, so one that scrolls under a resting mouse opens no card.
    if (link?.dataset.go && pointer === `${clientX} ${clientY}`) return;
    timer = setTimeout(() => (link ? show(link, false) : hide()), HOVER_DELAY_MS);
  }

  async function onClick(event) {
    if (event.target.closest(".name-popup a")) setTimeout(hide);
    const link = event.target.closest(NAME);
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (event.detail === 0) {
      // Enter follows the pop-up's link, which never leads to a closed answer.
      await show(link, true);
      if (shown === link) popup.querySelector(".name-link").click();
    } else if (isSelecting(link) || (shown === link && isPinned)) hide();
    else show(link, true);
  }

  const isSelecting = (link) =>
    !getSelection().isCollapsed && getSelection().containsNode(link, true);

  /** Returns the name to which the left or right arrow moves the focus, if any. */
  function neighbour(target, step) {
    const listing = target.closest(LISTING);
    const names = [...(listing?.querySelectorAll(NAME) ?? [])];
    const isShown = (one) => one.offsetParent && getComputedStyle(one).visibility === "visible";
    if (names.includes(target)) {
      if (step < 0) names.reverse();
      return [...names.slice(names.indexOf(target) + 1), ...names].find(isShown);
    }
    if (target !== listing || step < 0) return null;
    // In a listing that is wider than its box, the key first scrolls to the end of the lines.
    if (listing.scrollLeft + listing.clientWidth < listing.scrollWidth - 1) return null;
    const first = Number(listing.dataset.line); // the pane's line in view
    return names.find((one) => !(one.closest("[data-n]")?.dataset.n < first) && isShown(one));
  }

  /** Moves the focus through the links of a Go name's card, starting with its main link. */
  function moveInCard(target, step) {
    const isOpen = (one) => !one.closest("details:not([open]) > ul");
    const stops = [...popup.querySelectorAll("a, summary")].filter(isOpen);
    const next = stops.at((stops.indexOf(target) + step) % stops.length);
    (target === shown ? popup.querySelector(".name-link") : next)?.focus();
  }

  function onKey(event) {
    const { key, target } = event;
    // The card is at the end of the page, so Tab continues from its name.
    if (key === "Tab" && shown && popup.contains(target)) shown.focus({ preventScroll: true });
    if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    const distance = { ArrowUp: -SCROLL_PX, ArrowDown: SCROLL_PX }[key];
    const isInCard = shown?.dataset.go && popup.contains(target);
    const next = step && neighbour(isInCard ? shown : target, step);
    if (next) {
      next.focus();
      show(next, true);
    } else if (distance && shown?.dataset.go && (isInCard || target === shown))
      moveInCard(target, Math.sign(distance));
    else if (distance && target === shown) popup.querySelector("pre")?.scrollBy(0, distance);
    else if (key === "Escape" && shown) {
      if (popup.contains(target)) shown.focus({ preventScroll: true });
      hide();
    } else return;
    event.preventDefault();
    event.stopPropagation(); // an open pane stays open
  }

  function hideIfOutside({ target }) {
    const isPressed = shown?.href === ""; // the press gives the listing the focus
    if (!popup.contains(target) && target !== shown && !isPressed) hide();
  }

  /** A selection cannot start in a link, so a name is plain text while the mouse presses it. */
  function allowSelection({ target, pointerType, button, ctrlKey }) {
    const href = target.matches(NAME) && target.getAttribute("href");
    if (!href || pointerType !== "mouse" || button !== 0 || ctrlKey) return;
    target.removeAttribute("href");
    target.removeAttribute("tabindex");
    const restore = () => Object.assign(target, { href, tabIndex: -1 });
    addEventListener("pointerup", restore, { once: true });
    addEventListener("pointercancel", restore, { once: true });
  }

  document.addEventListener("pointerdown", allowSelection);
  document.addEventListener("pointerover", onHover);
  document.addEventListener(
    "pointermove",
    (event) => (pointer = `${event.clientX} ${event.clientY}`),
  );
  document.addEventListener("click", rememberName, { capture: true });
  document.addEventListener("click", onClick);
  document.addEventListener("scroll", onScroll, { capture: true });
  document.addEventListener("keydown", onKey);
  document.addEventListener("pointerdown", hideIfOutside);
  document.addEventListener("focusin", hideIfOutside);
  addEventListener("hashchange", hide);
  addEventListener("popstate", hide);
  // The browser restores its own scroll position after these events.
  for (const type of ["popstate", "pageshow"])
    addEventListener(type, () => setTimeout(returnToName, 0, "article"));
  addEventListener("etcd-shown", () => returnToName(PANE));
  addEventListener("resize", position);
  // The service worker can keep the definitions for offline reading only if the page loads them.
  navigator.serviceWorker?.addEventListener("controllerchange", load);
  addEventListener("load", () => navigator.serviceWorker?.controller && load());
})();
