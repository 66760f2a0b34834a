// The choice "Write it yourself": moves each Fill exercise to its step, and closes the elements
// that bookext/write_it.py has marked with `data-answers`. While the choice is on, <html> has the
// attribute `data-write-it`, and each exercise whose answer is closed has `data-withholds="ID"`.
// This script runs before the first paint. Tested by pages_test/write_it.mjs.
(() => {
  "use strict";

  const KEY = "raft-step-by-step.write-it"; // "on" or "off", for all editions
  const PRESSED = `${KEY}.revealed`; // in sessionStorage: IDs, separated by spaces
  const CLOSED = "[data-write-it] [data-answers]:not([data-revealed])";
  const KNOWN = ["passed", "shown"]; // the states of an exercise whose answer the reader has seen
  const TOP_PX = 64; // clears the bar at the top of a narrow window

  const { attempt, solved, watch } = globalThis.BOOK_PROGRESS;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
  const root = document.documentElement;
  const fills = JSON.parse(document.currentScript.dataset.fills); // by ID; see write_it.py
  const pressed = new Set(attempt(() => sessionStorage.getItem(PRESSED).split(" ")));
  const sourceLinks = new Map(); // {href, ids} for each name that links into a file with answers
  let unsaved = null; // the choice, if the browser refuses to store it

  const isOn = () => (unsaved ?? attempt(() => localStorage.getItem(KEY))) === "on";
  const isClosed = (id) => "withholds" in fills[id].article.dataset;

  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  }

  function linkTo(id) {
    const { page = "", anchor, article } = fills[id];
    return make("a", { href: `${page}#${anchor}` }, article.querySelector("h3").textContent);
  }

  /** Puts a notice before `element`, which is visible while the exercise's answer is closed. */
  function addNotice(element, id, sentence) {
    const onclick = () => {
      pressed.add(id);
      attempt(() => sessionStorage.setItem(PRESSED, [...pressed].join(" ")));
      const { top } = notice.getBoundingClientRect();
      update();
      if (!element.closest(".pane")) scrollBy(0, element.getBoundingClientRect().top - top);
      const code = element.querySelector("pre, .cm-content") ?? element.closest("[tabindex]");
      code.focus({ preventScroll: true });
    };
    const [before, after] = sentence.split("{exercise}");
    const notice = make(
      "div",
      { className: "write-it-notice", tabIndex: -1 },
      make("span", {}, before, linkTo(id), after),
      make("button", { type: "button", onclick }, _("Show the answer")),
    );
    notice.dataset.exercise = id;
    element.before(notice);
  }

  function sentenceFor(figure) {
    if (figure.matches(".x-broken"))
      return _("A deliberate bug is closed until you solve “{exercise}”.");
    if (figure.matches(".x-etcd")) return _("etcd’s code is closed until you solve “{exercise}”.");
    if (figure.dataset.answers) return _("This listing is closed until you solve “{exercise}”.");
    return _("Part of this listing is closed until you solve “{exercise}”.");
  }

  /** Returns the listing at which the text has explained all of an exercise's functions. */
  function mainListing(figures, stage) {
    let found = figures.filter((figure) => figure.dataset.stage);
    const preferences = ["section section *", `[data-stage="${stage}"]`, ":not(.x-recall)"];
    for (const selector of [...preferences, ":not([data-part])", ":not(details *)"]) {
      const better = found.filter((figure) => figure.matches(selector));
      if (better.length) found = better;
    }
    return found.at(-1);
  }

  /** Adds an exercise's notices, and its two places. Without a listing, the exercise stays. */
  function prepare(id, fill) {
    // On a function's page, a detached element holds the state of a chapter's exercise.
    fill.article = fill.page
      ? make("article", {}, make("h3", {}, fill.title))
      : document.getElementById(fill.anchor);
    const mark = `[data-answers="${id}"]`;
    const figures = all(`figure.excerpt:is(${mark}, :has(.x-line${mark}))`);
    // A function that grows can be written only after its last version.
    const version = figures.findLast((one) => one.matches(".x-version"));
    const attempt = version ? null : figures.find((one) => one.matches(".x-attempt"));
    const listing = attempt ?? mainListing(figures, fill.stage) ?? version;
    if (listing && !fill.page) {
      const [before, after] = _("The exercise “{exercise}” is at its step.").split("{exercise}");
      fill.home = make("p", { className: "write-it-moved" }, before, linkTo(id), after);
      fill.step = make("div", { className: "write-it-step" });
      fill.article.before(fill.home);
      listing.closest("section > *").before(fill.step);
    }
    for (const figure of figures) addNotice(figure, id, sentenceFor(figure));
  }

  /**
   * A source page closes nothing, so a link to it is disabled while its file has a closed answer.
   * `goPath` is the file of etcd that the links open beside that page.
   */
  function findSourceLinks(links, goPath) {
    for (const link of links) {
      const isTarget = (file) => link.hash.startsWith(`#${file.replace(/[\W_]/g, "-")}-L`);
      const isShown = ({ files, twins }) =>
        files.some(isTarget) || twins.some(([file]) => file === goPath);
      const ids = Object.keys(fills).filter((id) => isShown(fills[id]));
      if (ids.length) sourceLinks.set(link, { href: link.getAttribute("href"), ids });
    }
  }

  /** Makes the page match the choice and the exercises' marks. */
  function update() {
    const on = isOn();
    root.toggleAttribute("data-write-it", on);
    for (const box of all(".write-it-switch input")) box.checked = on;
    for (const [id, { article, home, step }] of Object.entries(fills)) {
      if (step && on && !step.contains(article)) step.append(article);
      if (step && !on && step.contains(article)) home.after(article);
      // The mark is also right in a browser that stores nothing.
      const state = article.querySelector(".ex-mark")?.dataset.state;
      const isKnown = pressed.has(id) || solved(KNOWN).has(id) || KNOWN.includes(state);
      if (on && !isKnown) article.dataset.withholds = id;
      else delete article.dataset.withholds;
    }
    for (const part of all("[data-answers]"))
      part.toggleAttribute("data-revealed", !part.dataset.answers.split(" ").some(isClosed));
    for (const notice of all(".write-it-notice"))
      notice.hidden = !isClosed(notice.dataset.exercise);
    for (const [link, { href, ids }] of sourceLinks) {
      if (ids.some(isClosed)) link.removeAttribute("href");
      else link.href = href;
    }
  }

  /** Updates the page. The exercise being solved, or else the first text in view, does not move. */
  function updateInPlace() {
    const isSteady = (one) =>
      !one.closest("figure, details, .b-break, .b-etcd, .exercise, .write-it-moved") &&
      one.getBoundingClientRect().bottom > TOP_PX;
    const place =
      isOn() === root.hasAttribute("data-write-it")
        ? document.activeElement?.closest("article.exercise")
        : all("article :is(h1, h2, h3, p)").find(isSteady);
    const top = place?.getBoundingClientRect().top;
    update();
    const distance = place ? place.getBoundingClientRect().top - top : 0;
    if (distance) scrollBy(0, distance);
  }

  function toggle({ target }) {
    unsaved = target.checked ? "on" : "off";
    attempt(() => {
      localStorage.setItem(KEY, unsaved);
      unsaved = null;
    });
    pressed.clear();
    attempt(() => sessionStorage.removeItem(PRESSED));
    updateInPlace();
  }

  /** Returns the notice that replaces an element, if the element is closed. */
  function noticeFor(element) {
    const box = element?.closest(".b-break, .b-etcd");
    const figure = (box?.querySelector("figure") ?? element)?.closest(CLOSED)?.closest("figure");
    return figure?.previousElementSibling;
  }

  /** A link into a closed listing leads to its notice, and reveals nothing. */
  function followLink() {
    const notice = noticeFor(document.getElementById(location.hash.slice(1)));
    notice?.scrollIntoView();
    notice?.focus({ preventScroll: true });
  }

  /** Closes the Go twins among the rows of a file that the source pane has drawn in `box`. */
  function closeTwins(path, rows, box) {
    for (const link of sourceLinks.keys()) if (!link.isConnected) sourceLinks.delete(link);
    findSourceLinks(all(".etcd-ours", box), path);
    for (const [id, { twins }] of Object.entries(fills))
      for (const [, first, last] of twins.filter(([file]) => file === path)) {
        for (const row of rows.slice(first - 1, last)) row.dataset.answers = id;
        addNotice(rows[first - 1], id, _("etcd’s code is closed until you solve “{exercise}”."));
      }
    update();
  }

  /** Returns the exercises that a file answers, except the one that an attempt has `replaced`. */
  const answeredBy = (path, replaced) =>
    Object.keys(fills).filter((id) => id !== replaced && fills[id].files.includes(path));

  /** Hides each button "Repair it" for as long as its editor would be closed. */
  function markRepairs() {
    for (const place of all(".b-repair")) {
      const figure = document.getElementById(place.id.replace("repair", "attempt"));
      const ids = answeredBy(place.dataset.path, figure.dataset.replaces);
      if (ids.length) place.dataset.answers = ids.join(" ");
    }
  }

  /** Closes the editor of "Edit and run" while it shows a file that contains an answer. */
  function closeFile(path, editor, replaced) {
    for (const notice of all(".write-it-notice", editor.parentElement)) notice.remove();
    const ids = answeredBy(path, replaced);
    for (const id of ids)
      addNotice(editor, id, _("This file contains the answer to “{exercise}”."));
    if (ids.length) editor.dataset.answers = ids.join(" ");
    else delete editor.dataset.answers;
    update();
  }

  /** Adds the checkbox, followed by the functions to write, which link to their exercises. */
  function addSwitch() {
    const box = make("input", { type: "checkbox", autocomplete: "off", onchange: toggle });
    const title = _("Puts each Fill exercise in place of its answer, in every chapter");
    const label = make("label", { title }, box, _("Write it yourself:"));
    const links = Object.values(fills).map(({ page = "", anchor, names }) =>
      make("a", { href: `${page}#${anchor}` }, names.join(", ")),
    );
    const tasks = links.length ? links : [_("nothing to write in this chapter")];
    const line = make("span", { className: "write-it-switch" }, label, ...tasks);
    document.querySelector(".chapter-number, .function-place").append(line);
  }

  function start() {
    for (const [id, fill] of Object.entries(fills)) prepare(id, fill);
    markRepairs();
    findSourceLinks(all('a[href*="source/"]:has(> code.sym)'));
    if (Object.keys(fills).length || isOn()) addSwitch();
    watch(updateInPlace);
  }

  root.toggleAttribute("data-write-it", isOn());
  // This event follows the parsing, and precedes the deferred scripts, which look for the notices.
  document.addEventListener("readystatechange", start, { once: true });
  addEventListener("load", () => {
    if (performance.getEntriesByType("navigation")[0]?.type === "navigate") followLink();
  });
  addEventListener("hashchange", followLink);
  // A link to the current address raises no hashchange.
  addEventListener("click", ({ target }) => {
    if (target.closest("a")?.href === location.href) setTimeout(followLink);
  });
  globalThis.BOOK_WRITE_IT = { noticeFor, closeTwins, closeFile };
})();
