// Follows the reading position: carries it to the other edition, saves it, and marks a page as
// finished when the reader reaches its end. Only the pages of the routes are saved and marked.
//
// A position is a section, and the number of a block of text after the section's heading. Both are
// the same in all editions and at all widths. A link to a position ends in ?block=NUMBER#SECTION.
(() => {
  "use strict";

  const READING_LINE_PX = 120; // the current section is the last one that starts above this line
  const LANDING_PX = 10; // a linked block starts this far above the line
  const SAVE_INTERVAL_MS = 300;
  const SCREENS = 3; // scrolling this far is reading, and jumping this far skips text
  const HEADING = "article :is(section, article)[id] > :is(h1, h2, h3)";
  const GO_LINE = ".branch-go .etcd-line"; // a function page's listing can be several screens long
  const BLOCK = `article :is(p, pre, figure, dt, details, h4, ${GO_LINE})`;
  // A position must not open an answer, and only a translation has the edition's note.
  const UNCOUNTED =
    ":is(figure, aside, .exercise details, .question, .answer) *, .edition-note, .write-it-moved";

  const all = (selector) => [...document.querySelectorAll(selector)];
  const linkTarget = () => document.getElementById(location.hash.slice(1));

  function isInWindow(element) {
    const box = element?.getBoundingClientRect();
    return box?.bottom > 0 && box.top < innerHeight;
  }

  // The players and the editors add their own text later, so they cannot change the numbers.
  const counted = new Set(
    all(BLOCK).filter((block) => block.matches(GO_LINE) || !block.matches(UNCOUNTED)),
  );

  /** Returns a heading, followed by the blocks up to the next heading. */
  function blocksFrom(heading) {
    const parts = all(`${HEADING}, ${BLOCK}`); // "Write it yourself" changes their order
    const after = parts.slice(parts.indexOf(heading) + 1);
    const end = after.findIndex((part) => part.matches(HEADING));
    return [heading, ...after.slice(0, end < 0 ? Infinity : end).filter((one) => counted.has(one))];
  }

  function hasStarted(part) {
    if (part.parentElement.closest("details:not([open])")) return false;
    if (part.closest(".branch-code") && !isInWindow(part)) return false; // beside a longer text
    const { top, height } = part.getBoundingClientRect();
    return height > 0 && top < READING_LINE_PX;
  }

  /** Returns {section, heading, block}. At the top of the page, all three are empty. */
  function currentPosition() {
    const heading = all(HEADING).findLast(hasStarted);
    const blocks = heading ? blocksFrom(heading) : [];
    let block = heading && !isInWindow(heading) ? blocks.findLastIndex(hasStarted) : 0;
    // Only a position inside a fold opens the fold again.
    if (blocks[block]?.open && blocks[block].contains(blocks[block + 1])) block += 1;
    const isSection = heading?.matches("h2, h3");
    return {
      section: isSection || block ? heading.parentElement.id : "",
      heading: isSection ? heading.textContent.replace(/§$/, "") : "",
      block,
    };
  }

  /** Shows the block that the address names, and removes its number from the address. */
  function showLinkedBlock() {
    const address = new URL(location);
    const number = Number(address.searchParams.get("block"));
    if (!number) return;
    address.searchParams.delete("block");
    history.replaceState(history.state, "", address);
    const heading = all(HEADING).findLast((one) => one.parentElement.contains(linkTarget()));
    const linked = heading && blocksFrom(heading)[number]; // the section may have become shorter
    if (!linked) return;
    const block = globalThis.BOOK_WRITE_IT?.noticeFor(linked) ?? linked;
    const padding = parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop) || 0;
    block.style.scrollMarginTop = `${READING_LINE_PX - LANDING_PX - padding}px`;
    globalThis.showPassage(block);
  }
  showLinkedBlock();

  /** All editions have the same anchors. A fragment without a target is a query or a run. */
  function carryPosition({ currentTarget: link }) {
    const query = new URLSearchParams(location.search);
    query.delete("passage"); // it quotes this edition's words
    const target = linkTarget();
    const { section, heading, block } = currentPosition();
    const keepsFragment = target
      ? isInWindow(target) && !target.matches("section, article, #content")
      : location.hash && !heading;
    if (block && !keepsFragment) query.set("block", block);
    link.search = query;
    link.hash = keepsFragment ? location.hash : section;
  }
  for (const link of all("a.other-language"))
    for (const type of ["click", "auxclick", "contextmenu"])
      link.addEventListener(type, carryPosition);

  const progress = globalThis.BOOK_PROGRESS;
  const { page, subpage } = document.querySelector(".sidebar-tree a.current")?.dataset ?? {};
  if (!page) return;

  // A visit that only looks something up, or leaves the route, keeps the saved position.
  const { route, position: saved } = progress.read();
  const { routes } = globalThis.BOOK_OUTLINE;
  const isOnRoute = !Object.hasOwn(routes, route) || routes[route].includes(page);
  const isLookUp =
    Boolean(location.hash || location.search) || /\/search\b/.test(document.referrer);
  const isReturn = performance.getEntriesByType("navigation")[0]?.type !== "navigate";
  const isResumed =
    saved.page === page &&
    saved.subpage === subpage &&
    (!isLookUp || isReturn || location.hash === `#${saved.section}`);
  const isDetour = subpage && saved.page !== page; // from a chapter to a function page
  let isReading = isResumed || !saved.page || (isOnRoute && !isLookUp && !isDetour);

  function savePosition() {
    if (!isReading) return;
    const language = document.documentElement.lang;
    const position = { page, subpage, ...currentPosition(), language };
    if (subpage) {
      const [subject] = document.querySelector("article h1").textContent.split(/[:：§]/);
      position.heading = position.heading ? `${subject} › ${position.heading}` : subject;
    }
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
  if (!checkbox && !subpage) return; // a part is finished when its chapters are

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
      const resumes = isResumed && isInText && currentPosition().section === saved.section;
      hasRead &&= resumes || (ends.some(isInWindow) && !isInWindow(linkTarget()));
    }
    if (left > 0 && Math.abs(moved) <= 1) screensRead += moved;
    isReading ||= screensRead > SCREENS && (isOnRoute || subpage || page.startsWith("chapters/"));
  }
  addEventListener("scroll", noteReading);
  addEventListener("load", noteReading);
  if (subpage) return; // a function page has no mark

  const mark = (isFinished) => progress.update((stored) => (stored.finished[page] = isFinished));
  checkbox.addEventListener("change", () => mark(checkbox.checked));
  progress.watch(({ finished }) => (checkbox.checked = finished[page] === true));
  const observer = new IntersectionObserver((entries) => {
    noteReading(); // the observer can report a jump before the event "scroll" does
    const isUnmarked = progress.read().finished[page] === undefined;
    if (entries.some((end) => end.isIntersecting) && hasRead && isUnmarked) mark(true);
  });
  for (const end of ends) observer.observe(end);
})();
