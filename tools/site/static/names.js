// Shows the definition of a name in a listing on hover, click, tap or arrow key. The links and the
// file of definitions come from bookext/name_links.py. Tested by pages_test/names.mjs.
(() => {
  "use strict";

  const NAME = "a.x-name";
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

  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  }

  /** Loads the page's definitions once. After a failure, the next call tries again. */
  function load() {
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

  function content(link) {
    const entry = globalThis.BOOK_NAMES?.[link.textContent]?.[link.dataset.name];
    const note = (text) => make("p", {}, text);
    if (!entry)
      return [
        note(_("The definition could not be loaded.")),
        make("a", { href: link.href }, _("Go to the definition")),
      ];
    const title = make("p", {}, make("b", {}, entry.name), ` · ${entry.file}`);
    const fill = entry.fills?.find(isWithheld);
    if (fill)
      return [
        title,
        code(entry.signature),
        note(_("The body is closed, because it answers an exercise.")),
        make("a", { href: fill.href }, _("Go to the exercise")),
      ];
    return [
      title,
      code(entry.lines),
      entry.isVirtual ? note(_("The function is virtual, so the call may run an override.")) : "",
      make("a", { href: link.href }, entry.label),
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
    await load();
    if (shown !== link) return;
    popup.replaceChildren(...content(link));
    if (link.matches(":focus-visible"))
      popup.append(make("small", {}, _("← → other names · ↑ ↓ scroll · Enter follows the link")));
    popup.setAttribute("aria-label", link.textContent);
    link.setAttribute("aria-describedby", popup.id);
    document.body.append(popup);
    position();
  }

  function position() {
    if (popup.isConnected) globalThis.BOOK_POSITION_POPUP(popup, shown);
  }

  function onHover({ target, pointerType, buttons }) {
    if (pointerType === "touch" || isPinned) return;
    clearTimeout(timer);
    const link = buttons ? null : target.closest(NAME); // a pressed button is selecting text
    if (link === shown || popup.contains(target)) return;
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
      if (shown === link) popup.querySelector("a").click();
    } else if (isSelecting(link) || (shown === link && isPinned)) hide();
    else show(link, true);
  }

  const isSelecting = (link) =>
    !getSelection().isCollapsed && getSelection().containsNode(link, true);

  /** Returns the name to which the left or right arrow moves the focus, if any. */
  function neighbour(target, step) {
    const pre = target.closest("figure.excerpt pre");
    const names = [...(pre?.querySelectorAll(NAME) ?? [])].filter((one) => one.offsetParent);
    if (target !== pre) return names.at((names.indexOf(target) + step) % names.length);
    // In a listing that is wider than its box, the key first scrolls to the end of the lines.
    const canScroll = pre.scrollLeft + pre.clientWidth < pre.scrollWidth - 1;
    return step > 0 && !canScroll ? names[0] : null;
  }

  function onKey(event) {
    const { key, target } = event;
    if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    const distance = { ArrowUp: -SCROLL_PX, ArrowDown: SCROLL_PX }[key];
    const next = step && neighbour(target, step);
    if (next) {
      next.focus();
      show(next, true);
    } else if (distance && target === shown) popup.querySelector("pre")?.scrollBy(0, distance);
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
  document.addEventListener("click", onClick);
  document.addEventListener("keydown", onKey);
  document.addEventListener("pointerdown", hideIfOutside);
  document.addEventListener("focusin", hideIfOutside);
  addEventListener("hashchange", hide);
  addEventListener("resize", position);
  // The service worker can keep the definitions for offline reading only if the page loads them.
  navigator.serviceWorker?.addEventListener("controllerchange", load);
  addEventListener("load", () => navigator.serviceWorker?.controller && load());
})();
