// Shows the stored progress: the route in "Next" and "Previous", the marks in the sidebar, and the
// front page's offer to continue. The sidebar supplies this edition's titles and addresses.
(() => {
  "use strict";

  const progress = globalThis.BOOK_PROGRESS;
  const routes = new Map(Object.entries(globalThis.BOOK_OUTLINE.routes));
  const { exercises } = globalThis.BOOK_OUTLINE;
  const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
  const _ = (text, values) =>
    (globalThis.BOOK_WORDS?.[text] || text).replace(/\{(\w+)\}/g, (_all, name) => values[name]);

  const pages = new Map(
    all(".sidebar-tree a[data-page]").map((link) => [
      link.dataset.page,
      { link, href: link.getAttribute("href"), title: link.textContent },
    ]),
  );
  const here = document.querySelector(".sidebar-tree a.current:not([data-subpage])")?.dataset.page;
  const chaptersIn = (parent) => all("a[data-number]", parent).map((link) => link.dataset.page);

  function span(className, text) {
    return Object.assign(document.createElement("span"), { className, textContent: text });
  }

  /** Returns a function that points a footer link to a page, or by default to the book's order. */
  function retargetable(selector) {
    const link = document.querySelector(selector);
    if (!link) return () => {};
    const label = link.querySelector(".title");
    const original = { href: link.getAttribute("href"), title: label.textContent };
    return (page = original) => {
      link.hidden = page === null;
      if (page === null) return;
      link.setAttribute("href", page.href);
      label.textContent = page.title;
    };
  }
  const followingInBook = document.querySelector(".next-page")?.getAttribute("href");
  const setNext = retargetable(".next-page");
  const setOnward = retargetable(".onward a");
  const setPrevious = retargetable(".prev-page");

  function showRoute({ route }) {
    const order = routes.get(route) ?? [];
    for (const select of all(".route-select select")) select.value = order.length ? route : "";
    for (const card of all("a[data-route]"))
      card.setAttribute("aria-current", String(card.dataset.route === route));
    for (const [name, { link }] of pages) link.classList.toggle("on-route", order.includes(name));
    if (!here) return;

    const at = order.indexOf(here);
    const home = { href: document.querySelector(".sidebar-brand").href, title: _("Home") };
    const next = at < 0 ? undefined : (pages.get(order[at + 1]) ?? null);
    setNext(next);
    setOnward(next);
    setPrevious(at < 0 ? undefined : (pages.get(order[at - 1]) ?? home));
    // The preview below a chapter describes the next chapter in the book's order.
    for (const preview of all(".onward .preview"))
      preview.hidden = next !== undefined && next?.href !== followingInBook;
    let status = "";
    if (at >= 0) status = _("Page {number} of {total}", { number: at + 1, total: order.length });
    else if (order.length) status = _("This page is not on your route.");
    const label = document.querySelector(".route-status");
    if (label.textContent !== status) label.textContent = status; // screen readers announce changes
  }

  const count = (items, isDone) => ({ done: items.filter(isDone).length, total: items.length });

  function showMarks({ finished }) {
    const solved = progress.solved();
    for (const [name, { link }] of pages) {
      const marks = [];
      const chapters = count(chaptersIn(link.parentElement), (page) => finished[page] === true);
      const isPart = chapters.total > 0 && !link.dataset.number;
      if (isPart ? chapters.done === chapters.total : finished[name] === true) {
        marks.push(span("finished-mark", "✓"));
        marks[0].setAttribute("role", "img");
        marks[0].setAttribute("aria-label", _("finished"));
      }
      if (isPart && chapters.done)
        marks.push(span("progress-count", _("{done} of {total} chapters", chapters)));
      const own = count(exercises[name] ?? [], (id) => solved.has(id));
      const words = own.total === 1 ? _("✓ solved") : _("{done} of {total} exercises", own);
      if (own.done) marks.push(span("progress-count", words));
      const marked = link.parentElement.querySelector(".first-step") ?? link;
      const old = all(".finished-mark, .progress-count", marked);
      // Replacing an unchanged mark between the press and the release would swallow a click.
      if (old.map((mark) => mark.outerHTML).join() === marks.map((mark) => mark.outerHTML).join())
        continue;
      for (const mark of old) mark.remove();
      marked.append(...marks);
    }
  }

  /** A function page is beside its overview, unless only the English edition has it. */
  function addressOf({ href }, { page, subpage }) {
    if (!subpage) return href;
    const name = page.replace(/[^/]*$/, subpage);
    const isHere = globalThis.BOOK_PAGES?.includes(name) ?? true;
    return href.replace(`${page}.html`, `${isHere ? "" : "../"}${name}.html`);
  }

  function showOffer(box, { position, finished }) {
    const solved = progress.solved();
    const page = pages.get(position.page);
    document.documentElement.classList.toggle("has-progress", Boolean(page));
    if (!page) return;
    const link = box.querySelector("a");
    const { section, block } = position;
    const query = block ? `?block=${block}` : ""; // see tracking.js
    link.href = addressOf(page, position) + (section && `${query}#${encodeURIComponent(section)}`);
    const heading = position.language === document.documentElement.lang ? position.heading : "";
    link.textContent = heading ? `${page.title} › ${heading}` : page.title;
    const chapters = count(chaptersIn(document), (name) => finished[name] === true);
    const { done } = count(Object.values(exercises).flat(), (id) => solved.has(id));
    box.querySelector("span").textContent = _("Chapters: {done} of {total} · Exercises: {solved}", {
      ...chapters,
      solved: done,
    });
  }

  const choose = (route) => progress.update((stored) => (stored.route = route));
  for (const select of all(".route-select select"))
    select.addEventListener("change", () => choose(select.value));
  for (const card of all("a[data-route]"))
    for (const type of ["click", "auxclick"])
      card.addEventListener(type, () => choose(card.dataset.route));
  progress.watch(showRoute);
  progress.watch(showMarks);

  // Solving an exercise changes the mark below its title, and raises no storage event in this tab.
  const marksChanged = new MutationObserver(progress.notify);
  for (const line of all(".exercise-meta"))
    marksChanged.observe(line, { childList: true, subtree: true });

  for (const box of all(".resume")) {
    progress.watch((stored) => showOffer(box, stored));
    box.querySelector("button").addEventListener("click", () => {
      const question = _(
        "Forget your route, your reading position and your finished pages? Your exercises and answers are kept.",
      );
      if (confirm(question)) progress.forget();
    });
  }
})();
