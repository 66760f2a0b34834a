// What the browser stores about reading. Format 1 of the key "raft-step-by-step.reading" is:
//
//   {"format": 1, "route": "learn", "finished": {"chapters/log": true},
//    "position": {"page": "chapters/log", "section": "the-problem", "heading": "The problem",
//                 "block": 3, "language": "en"}}
//
// `block` counts the blocks of text after the heading: see tracking.js. If it is 0 or absent, as in
// what release 1.8.0 stored, the position is the heading. On a function page, `page` is the
// overview of those pages, and `subpage` is the name within its folder, such as "stepleader".
//
// Pages are stored by name, not by address, so all editions share the progress under any path
// prefix. `false` in `finished` means that the reader has removed the mark. Exercises have their
// own key, which play/js/exercises/marks.js writes and this script only reads.
//
// The key "raft-step-by-step.course" has the query of the last link of a course with a seed, such
// as "seed=2027&hints=2&hints-two-timeouts=1". tools/book/grading/handout.py writes those links.
//
// This script runs before the first paint. Tested by pages_test/guide.mjs.
//
// The keys are separate so that forgetting the progress cannot delete an answer. The HTML always
// has the book's order, and the scripts in this folder apply the reader's route and marks.
(() => {
  "use strict";

  const FORMAT = 1;
  const READING = "raft-step-by-step.reading";
  const EXERCISES = "raft-step-by-step";
  const COURSE = "raft-step-by-step.course";
  const COURSE_PARAMETER = /^(seed|hints(-.+)?)$/;
  const listeners = [];

  const object = (value) => (value?.constructor === Object ? value : {});
  const text = (value) => (typeof value === "string" ? value : "");

  /** Returns the action's result, or undefined if storage is denied, full or corrupt. */
  function attempt(action) {
    try {
      return action();
    } catch {
      return undefined;
    }
  }

  /**
   * Furo's scripts do not catch the error of a blocked localStorage. This substitute holds their
   * one item until the page is closed, and rejects all others as a full storage does.
   */
  function substituteStorage() {
    let theme = null;
    const value = {
      getItem: (key) => (key === "theme" ? theme : null),
      setItem(key, chosen) {
        if (key !== "theme") throw new DOMException("storage is blocked", "SecurityError");
        theme = chosen;
      },
      removeItem() {},
    };
    Object.defineProperty(globalThis, "localStorage", { value });
  }
  if (!attempt(() => localStorage)) attempt(substituteStorage);

  const stored = (key) => object(attempt(() => JSON.parse(localStorage.getItem(key))));

  /** Returns the progress. Whatever is missing or malformed has an empty value. */
  function read() {
    const found = stored(READING);
    const { route, finished, position } = found.format === FORMAT ? found : {};
    const { page, subpage, section, heading, block, language } = object(position);
    return {
      route: text(route),
      finished: object(finished),
      position: {
        page: text(page),
        subpage: /^[\w-]+$/.test(text(subpage)) ? subpage : undefined,
        section: text(section),
        heading: text(heading),
        block: Number.isInteger(block) && block > 0 ? block : 0,
        language,
      },
    };
  }

  /** A later version of the book may have written a newer format, which must stay intact. */
  const isNewer = () => stored(READING).format > FORMAT;

  /** Lets `change` modify the stored progress. Reading it first keeps other tabs' changes. */
  function update(change) {
    const progress = read();
    change(progress);
    const json = JSON.stringify({ format: FORMAT, ...progress });
    if (!isNewer()) attempt(() => localStorage.setItem(READING, json));
    notify();
  }

  function forget() {
    attempt(() => localStorage.removeItem(READING));
    notify();
  }

  /** Returns the course of a query as {seed, query}, or undefined if it has no valid seed. */
  function courseIn(search) {
    const all = [...new URLSearchParams(search ?? "")];
    const query = new URLSearchParams(all.filter(([name]) => COURSE_PARAMETER.test(name)));
    const seed = query.get("seed");
    return /^\d{1,15}$/.test(seed) ? { seed: Number(seed), query } : undefined;
  }

  const storedCourse = () => courseIn(attempt(() => localStorage.getItem(COURSE)));

  /** The seed 0 belongs to a course that uses the public exercises, and removes the stored seed. */
  function storeCourse({ seed, query }) {
    attempt(() => (seed ? localStorage.setItem(COURSE, query) : localStorage.removeItem(COURSE)));
  }

  /** Loads the page again without a course in its address, so that the stored course applies. */
  function reloadWithStoredCourse(anchor) {
    const address = new URL(location.href);
    for (const name of [...address.searchParams.keys()])
      if (COURSE_PARAMETER.test(name)) address.searchParams.delete(name);
    address.hash = anchor;
    history.replaceState(null, "", address);
    location.reload();
  }

  // Reloading an old tab, or going back to it, must neither replace the seed of a newer link nor
  // restore a seed that the reader has left.
  const linked = courseIn(location.search);
  const arrival = performance.getEntriesByType("navigation")[0]?.type;
  if (linked && !["reload", "back_forward"].includes(arrival)) storeCourse(linked);
  const course = {
    shown: linked ?? storedCourse(),
    stored: storedCourse,
    leave: () => storeCourse({ seed: 0 }),
    reload: reloadWithStoredCourse,
  };

  /** Returns the IDs of the solved exercises, including those solved with the page's seed. */
  function solved(states = ["passed"]) {
    const entries = Object.entries(object(stored(EXERCISES).exercises));
    const ids = entries.filter(([, entry]) => states.includes(entry?.state)).map(([id]) => id);
    return new Set(ids.map((id) => id.replace(`seed-${course.shown?.seed}/`, "")));
  }

  /** Calls the listener now, and after every change in this tab or another. */
  function watch(listener) {
    listeners.push(listener);
    listener(read());
  }

  function notify() {
    for (const listener of listeners) listener(read());
  }

  function canStore() {
    const probe = `${READING}.probe`;
    localStorage.setItem(probe, "1");
    localStorage.removeItem(probe);
    return !isNewer();
  }

  const { classList } = document.documentElement;
  classList.toggle("has-storage", attempt(canStore) === true);
  classList.toggle("has-progress", read().position.page !== "");
  addEventListener("storage", notify);
  addEventListener("pageshow", notify); // the Back button restores a page without running scripts
  globalThis.BOOK_PROGRESS = { read, update, forget, solved, watch, notify, attempt, course };
})();
