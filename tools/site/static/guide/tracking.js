// Follows the reading position: carries it to the other edition, saves it, and marks a page as
// finished when the reader reaches its end. Only the pages of the routes are saved and marked.
(() => {
  "use strict";

  const READING_LINE_PX = 120; // the current section is the last one that starts above this line
  const SAVE_INTERVAL_MS = 300;
  const SCREENS = 3; // scrolling this far is reading, and jumping this far skips text

  const all = (selector) => [...document.querySelectorAll(selector)];
  const linkTarget = () => document.getElementById(location.hash.slice(1));

  function isInWindow(element) {
    const box = element?.getBoundingClientRect();
    return box?.bottom > 0 && box.top < innerHeight;
  }

  // "Write it yourself" changes the order of the headings.
  const currentHeading = () =>
    all("article :is(section, article)[id] > :is(h2, h3)").findLast((heading) => {
      const { top, height } = heading.getBoundingClientRect();
      return height > 0 && top < READING_LINE_PX && !heading.closest("details:not([open])");
    });

  /** All editions have the same anchors. A fragment without a target is a query or a run. */
  function carryPosition({ currentTarget: link }) {
    const query = new URLSearchParams(location.search);
    query.delete("passage"); // it quotes this edition's words
    link.search = query;
    const target = linkTarget();
    if (isInWindow(target) && !target.matches("section, #content")) link.hash = location.hash;
    else link.hash = currentHeading()?.parentElement.id ?? (target ? "" : location.hash);
  }
  for (const link of all("a.other-language"))
    for (const type of ["click", "auxclick", "contextmenu"])
      link.addEventListener(type, carryPosition);

  const progress = globalThis.BOOK_PROGRESS;
  const page = document.querySelector(".sidebar-tree a.current")?.dataset.page;
  if (!page) return;

  // A visit that only looks something up, or leaves the route, keeps the saved position.
  const { route, position: saved } = progress.read();
  const { routes } = globalThis.BOOK_OUTLINE;
  const isOnRoute = !Object.hasOwn(routes, route) || routes[route].includes(page);
  const isLookUp =
    Boolean(location.hash || location.search) || /\/search\b/.test(document.referrer);
  const isReturn = performance.getEntriesByType("navigation")[0]?.type !== "navigate";
  const isResumed =
    saved.page === page && (!isLookUp || isReturn || location.hash === `#${saved.section}`);
  let isReading = isResumed || !saved.page || (isOnRoute && !isLookUp);

  function savePosition() {
    if (!isReading) return;
    const current = currentHeading();
    const position = {
      page,
      section: current?.parentElement.id ?? "",
      heading: current?.textContent.replace(/§$/, "") ?? "",
      language: document.documentElement.lang,
    };
    if (JSON.stringify(position) !== JSON.stringify(progress.read().position))
      progress.update((stored) => (stored.position = position));
  }

  let timer = 0;
  function flush() {
    if (!timer) return;
    clearTimeout(timer);
    timer = 0;
    savePosition();
  }
  addEventListener("scroll", () => {
    if (!document.hidden) timer ||= setTimeout(flush, SAVE_INTERVAL_MS);
  });
  addEventListener("pagehide", flush);
  // localStorage has no lock, so a delayed save could overwrite a mark that the next tab has set.
  document.addEventListener("visibilitychange", flush);
  // A tab in the background does not move the position, and neither does reopening the same page.
  if (!document.hidden && !isResumed) savePosition();

  const checkbox = document.querySelector(".page-progress input");
  if (!checkbox) return; // a part is finished when its chapters are
  const mark = (isFinished) => progress.update((stored) => (stored.finished[page] = isFinished));
  checkbox.addEventListener("change", () => mark(checkbox.checked));
  progress.watch(({ finished }) => (checkbox.checked = finished[page] === true));

  const ends = all(".chapter-end, .content > footer");
  const screensLeft = () => ends[0].getBoundingClientRect().top / innerHeight;
  let hasRead = isResumed || !location.hash; // a jump to the last sections does not read the page
  let screensRead = 0;
  let lastY = 0;

  function noteReading() {
    const [left, moved] = [screensLeft(), (scrollY - lastY) / innerHeight];
    lastY = scrollY;
    if (left > SCREENS) hasRead = true;
    else if (moved > SCREENS) {
      // A jump keeps what was read if it resumes the text, or goes to the end without a link.
      const isInText = left > 0 && !linkTarget()?.closest(".for-reference");
      const resumes = isResumed && isInText && currentHeading()?.parentElement.id === saved.section;
      hasRead &&= resumes || (ends.some(isInWindow) && !isInWindow(linkTarget()));
    }
    if (left > 0 && Math.abs(moved) <= 1) screensRead += moved;
    isReading ||= screensRead > SCREENS && (isOnRoute || page.startsWith("chapters/"));
  }
  addEventListener("scroll", noteReading);
  addEventListener("load", noteReading);
  const observer = new IntersectionObserver((entries) => {
    noteReading(); // the observer can report a jump before the event "scroll" does
    const isUnmarked = progress.read().finished[page] === undefined;
    if (entries.some((end) => end.isIntersecting) && hasRead && isUnmarked) mark(true);
  });
  for (const end of ends) observer.observe(end);
})();
