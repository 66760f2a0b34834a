// Opens links to etcd in the pane, and turns each call path into a tour. The page's address says
// what the pane shows: `#walk-1-step-3` for a step, or `?etcd=raft.go:10-20` for any other lines.
// The first line in view is `top`, in the history entry's state or else in the address.
(() => {
  "use strict";

  const STEP = ".b-walk li[id]";
  const PLACE = /^((?:\w[\w.-]*\x2f)*\w[\w.-]*)(?::(\d+)(?:-(\d+))?)?$/; // cannot leave its folder

  const pane = globalThis.BOOK_PANE;
  const { make } = pane;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const { raft, etcd, etcdFolders } = document.currentScript.dataset;
  const CARD = ".name-popup";
  const LINK = `:is(article, ${CARD}) a:is([href^="${raft}"], [href^="${etcd}"]):not(.x-name)`;

  const file = new globalThis.BOOK_ETCD_FILE();
  const previous = make("button", { onclick: () => move(-1) }, _("Previous"));
  const next = make("button", { onclick: () => move(1) }, _("Next"));
  const position = make("span", {});
  const caption = make("div", { className: "etcd-caption", role: "status" });
  const controls = make("div", { className: "etcd-controls" }, position, previous, next);
  const tour = make("div", { className: "etcd-tour" }, controls, caption);
  const body = make("div", { className: "etcd-view" }, tour, file.code, file.footer);
  const view = { label: _("etcd’s source"), title: file.title, body, onClose };
  let step = null; // the list item of the tour's current step
  let current = null; // the element that is highlighted in the text

  const stepsOf = (element) => [...element.closest(".b-walk").querySelectorAll(STEP)];
  const copyOf = (element) => element.cloneNode(true).childNodes;
  const goroutineOf = (leg) => leg.querySelector(".walk-goroutine").textContent;

  /** Parses `raft.go:10-20`. Returns null for anything that is not a path with optional lines. */
  function parse(text) {
    const [, path, first = 0, last = first] = PLACE.exec(text) ?? [];
    if (!path) return null;
    const prefix = etcdFolders.split(" ").some((folder) => path.startsWith(folder)) ? etcd : raft;
    const url = prefix + path + (first ? `#L${first}-L${last}` : "");
    return { text, path, url, first: Number(first), last: Number(last) };
  }

  function placeOf({ href }) {
    const target = href.replace(raft, "").replace(etcd, "");
    return parse(target.replace("#L", ":").replace(/-L(\d+)$/, "-$1"));
  }

  /** Returns a line about the hand-off, if the step is the first or last beside it. */
  function handOff(element, neighbour) {
    if (!neighbour || neighbour.closest(".walk-leg") === step.closest(".walk-leg")) return "";
    const ends = [element.previousElementSibling, element.nextElementSibling].map(goroutineOf);
    return make("p", { className: "etcd-hand-off" }, ...copyOf(element), ` (${ends.join(" → ")})`);
  }

  function describeStep() {
    const steps = stepsOf(step);
    const at = steps.indexOf(step);
    const leg = step.closest(".walk-leg");
    const text = make("p", {}, ...copyOf(step.firstElementChild));
    text.firstElementChild.replaceWith(make("b", {}, ...text.firstElementChild.childNodes));
    position.replaceChildren(
      `${at + 1} / ${steps.length} · ${_("Goroutine: ")}`,
      make("b", {}, goroutineOf(leg)),
    );
    caption.replaceChildren(
      handOff(leg.previousElementSibling, steps[at - 1]),
      text,
      handOff(leg.nextElementSibling, steps[at + 1]),
    );
    tour.style.setProperty("--colour", getComputedStyle(leg).getPropertyValue("--colour"));
    // Not `disabled`, because a disabled button loses the keyboard focus.
    previous.ariaDisabled = at === 0;
    next.ariaDisabled = at === steps.length - 1;
  }

  function highlight(element) {
    current?.classList.remove("etcd-current");
    current = element;
    current?.classList.add("etcd-current");
  }

  async function show(place, link = null) {
    const item = link?.closest(STEP);
    step = item?.querySelector("a") === link ? item : null;
    tour.hidden = !step;
    if (step) describeStep();
    highlight(step?.firstElementChild ?? link);
    pane.open(view, link);
    await file.show(place);
    file.code.dispatchEvent(new Event("etcd-shown", { bubbles: true }));
  }

  /** Shows a link's target. The pane adds only one entry to the history, so Back closes it. */
  function follow(link) {
    const place = placeOf(link);
    const item = link.closest(STEP);
    const section = link.closest("section[id]")?.id ?? "";
    const suffix =
      item?.querySelector("a") === link ? `#${item.id}` : `?etcd=${place.text}#${section}`;
    const method = pane.isShowing(view) ? "replaceState" : "pushState";
    history[method](null, "", location.pathname + suffix);
    show(place, link);
  }

  /** Shows the target of a card's link in a new history entry, so that Back returns to the name. */
  function followCard(link) {
    const place = placeOf(link);
    const name = document.querySelector("article .x-name[aria-describedby]"); // null in the pane
    const section = (name ?? current)?.closest("section[id]")?.id;
    history.pushState(null, "", `?etcd=${place.text}${section ? `#${section}` : location.hash}`);
    show(place, name);
  }

  function move(distance) {
    const steps = stepsOf(step);
    const target = steps[steps.indexOf(step) + distance];
    if (!target) return;
    follow(target.querySelector("a"));
    pane.reveal(current);
  }

  function enter(link) {
    if (link.closest(CARD)) followCard(link);
    else follow(link);
    (step ? next : file.code).focus({ preventScroll: true });
  }

  /** Returns the place and the step's link that the page's address names, if any. */
  function addressed() {
    const target = document.getElementById(location.hash.slice(1));
    const link = target?.matches(STEP) ? target.querySelector("a") : null;
    const query = new URLSearchParams(location.search).get("etcd") ?? "";
    return { link, place: link ? placeOf(link) : parse(query) };
  }

  function onClose() {
    highlight(null);
    const { place, link } = addressed();
    if (place) history.replaceState(null, "", location.pathname + (link ? "" : location.hash));
  }

  function showAddressed() {
    const { place, link } = addressed();
    const top = history.state?.top ?? (!link && new URLSearchParams(location.search).get("top"));
    if (place) show({ ...place, top: Number(top) }, link);
    else if (pane.isShowing(view)) pane.close();
  }

  /** Records the first line in view for Back, and in the address of a note's link that is used. */
  function keepLine({ target }) {
    const { top } = file;
    if (!top) return;
    const link = target.closest(".etcd-note a[href]");
    if (link || top !== history.state?.top)
      history.replaceState({ ...history.state, top, leftByNote: Boolean(link) }, "");
    if (link) link.search = `${link.search.split("&")[0]}&top=${top}`;
  }

  // Back restores a scroll offset, which misses the step if the reader had opened folds above it.
  if (history.state?.leftByNote) {
    history.replaceState({ ...history.state, leftByNote: false }, "");
    addEventListener("load", () => setTimeout(() => current && pane.reveal(current)));
  }

  // The pane is last in the tab order, so a link from another page gives its lines the focus.
  addEventListener("load", () => {
    const isNew = performance.getEntriesByType("navigation")[0]?.type === "navigate";
    if (isNew && !step && pane.isShowing(view)) file.code.focus({ preventScroll: true });
  });

  for (const type of ["click", "auxclick", "contextmenu"])
    document.addEventListener(type, keepLine, { capture: true });
  file.code.addEventListener("scrollend", keepLine);

  const hasModifier = (event) => event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  document.addEventListener("click", (event) => {
    const link = event.target.closest(LINK);
    if (!link || hasModifier(event) || !placeOf(link)) return;
    event.preventDefault();
    enter(link);
  });
  // The browser would load this page again for another query. Once the address equals the link's,
  // the browser only scrolls to the link's section.
  document.addEventListener("click", (event) => {
    const link = event.target.closest("a[href*='?etcd='][href*='#']");
    if (link?.pathname !== location.pathname || hasModifier(event)) return;
    if (link.href !== location.href) history.pushState(null, "", link.href);
    showAddressed();
  });
  body.addEventListener("keydown", (event) => {
    const distance = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    // In the file, the arrow keys move between its names.
    if (step && distance && !hasModifier(event) && !file.code.contains(event.target))
      move(distance);
  });
  for (const title of document.querySelectorAll(".b-walk > .walk-title")) {
    const onclick = () => enter(stepsOf(title)[0].querySelector("a"));
    title.prepend(make("button", { className: "etcd-start", onclick }, _("Tour the source")));
  }
  globalThis.BOOK_ETCD_URL = (text) => parse(text).url;
  addEventListener("popstate", showAddressed);
  showAddressed();
})();
