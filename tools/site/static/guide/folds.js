// Keeps the folds of a page as the reader left them, after Back or a reload, so that the browser
// returns to the same passage. in_etcd.js does that for its own blocks.
// This script runs before the first paint. Tested by pages_test/functions.mjs.
(() => {
  "use strict";

  const KEY = "raft-step-by-step.folds"; // in sessionStorage, followed by the page's address
  const FOLD = "article details:not(.b-in-etcd, .for-reference)";

  const { attempt, course } = globalThis.BOOK_PROGRESS;
  // Another seed has other exercises, whose hints and solutions the reader has not opened.
  const visit = () => `${KEY} ${course.shown?.seed ?? ""} ${location.href}`;
  const isReturn = performance.getEntriesByType("navigation")[0]?.type !== "navigate";
  const toggled = new Set(isReturn ? attempt(() => JSON.parse(sessionStorage[visit()])) : []);
  const folds = []; // those of the page's HTML, without those that scripts add
  const counts = new Map();

  // A fold is named by the nearest anchor, so that a new version of the page opens no other fold.
  function addParsed() {
    for (const fold of [...document.querySelectorAll(FOLD)].slice(folds.length)) {
      const anchor = fold.closest("[id]").id;
      counts.set(anchor, (counts.get(anchor) ?? 0) + 1);
      const name = `${anchor} ${counts.get(anchor)}`;
      folds.push({ fold, name, wasOpen: fold.open });
      if (toggled.has(name)) fold.open = !fold.open;
    }
  }

  // Each fold gets its state as soon as it is parsed, before the browser scrolls to a position.
  const parser = new MutationObserver(addParsed);
  if (toggled.size) parser.observe(document.documentElement, { childList: true, subtree: true });
  function finish() {
    parser.disconnect();
    addParsed();
  }
  // This event follows the parsing, and precedes the scripts that add or move folds.
  document.addEventListener("readystatechange", finish, { once: true });

  addEventListener("pagehide", () => {
    const names = folds.filter((one) => one.fold.open !== one.wasOpen).map((one) => one.name);
    attempt(() => sessionStorage.setItem(visit(), JSON.stringify(names)));
  });
})();
