// Records the reading position, and marks a page as finished when the reader reaches its end.
// Only the pages of the routes are tracked, so a look at the glossary does not move the position.
(() => {
  "use strict";

  const READING_LINE_PX = 120; // the current section is the last one that starts above this line
  const SAVE_INTERVAL_MS = 300;
  const LAST_SCREENS = 3;

  const progress = globalThis.BOOK_PROGRESS;
  const page = document.querySelector(".sidebar-tree a.current")?.dataset.page;
  if (!page) return;
  const isResumed = progress.read().position.page === page;
  // "Write it yourself" changes their order.
  const headings = () => [
    ...document.querySelectorAll("article :is(section, article)[id] > :is(h2, h3)"),
  ];

  function savePosition() {
    const current = headings().findLast((heading) => {
      const { top, height } = heading.getBoundingClientRect();
      return height > 0 && top < READING_LINE_PX && !heading.closest("details:not([open])");
    });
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

  // A visitor who follows a link straight to the last sections has not read the page.
  let hasRead = isResumed || !location.hash;
  const noteReading = () => {
    hasRead ||= checkbox.getBoundingClientRect().top > LAST_SCREENS * innerHeight;
  };
  addEventListener("scroll", noteReading);
  addEventListener("load", noteReading);
  const ends = new IntersectionObserver((entries) => {
    const isUnmarked = progress.read().finished[page] === undefined;
    if (entries.some((end) => end.isIntersecting) && hasRead && isUnmarked) mark(true);
  });
  for (const end of document.querySelectorAll(".chapter-end, .content > footer")) ends.observe(end);
})();
