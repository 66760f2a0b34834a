// Marks, unfolds and shows the passage that a search result has quoted. The result's address has
// the passage's first words in ?passage=, and its section in the fragment. Also sends every search
// form's long queries in the fragment.
(() => {
  "use strict";

  const BLOCKS = "p, pre, li, tr, dt, dd, dl, figcaption, summary, details, div";
  const MOVED_SOLUTION = ".write-it-step .solution"; // repeats the listing that follows it
  const MIN_LETTERS = 12; // of a shortened quotation
  const MAX_QUERY = 2000; // characters
  const SETTLING_MS = 3000;
  const letters = (text) => text.replace(/\P{L}/gu, ""); // a listing's text also has line numbers

  /** Returns the innermost block with the text, or with its beginning if the page has changed. */
  function find(section, text) {
    const all = [...section.querySelectorAll(BLOCKS)].filter(
      (block) => !block.closest(MOVED_SOLUTION) && letters(block.textContent).includes(text),
    );
    const starting = all.filter((block) => letters(block.textContent).startsWith(text));
    const blocks = starting.length ? starting : all;
    const found = blocks.find((block, at) => !block.contains(blocks[at + 1]));
    const half = text.slice(0, text.length / 2);
    return found ?? (half.length >= MIN_LETTERS ? find(section, half) : null);
  }

  // Web servers reject an address of a few kilobytes, but they never receive its fragment.
  globalThis.searchAddress = (q) => {
    const parameters = String(new URLSearchParams({ q }));
    return parameters.length > MAX_QUERY ? `?#${parameters}` : `?${parameters}`;
  };
  addEventListener("submit", (event) => {
    const address = globalThis.searchAddress(event.target.elements.q?.value ?? "");
    if (!address.includes("#")) return;
    event.preventDefault();
    location.assign(new URL(address, event.target.action));
  });

  /** Opens the folds around a passage, and scrolls to it. guide/tracking.js also calls this. */
  globalThis.showPassage = (passage) => {
    for (let parent = passage.parentElement; parent; parent = parent.parentElement) {
      if (parent.matches("details")) parent.open = true;
      if (parent.matches("aside.margin")) parent.querySelector(".aside-box").checked = true;
    }

    // After Back or a reload, the browser restores the reader's own position.
    if (performance.getEntriesByType("navigation")[0]?.type !== "navigate") return;
    // Fonts and players move the passage while they load, so follow it until the reader takes over.
    const follower = new ResizeObserver(() => passage.scrollIntoView());
    let isFollowing = true;
    const stop = () => {
      isFollowing = false;
      follower.disconnect();
    };
    // The browser jumps to the fragment after DOMContentLoaded, which would undo an earlier scroll.
    addEventListener("DOMContentLoaded", () =>
      setTimeout(() => isFollowing && follower.observe(document.querySelector("article"))),
    );
    for (const event of ["wheel", "pointerdown", "keydown"])
      addEventListener(event, stop, { once: true, capture: true });
    addEventListener("load", () => setTimeout(stop, SETTLING_MS));
  };

  const wanted = letters(new URLSearchParams(location.search).get("passage") ?? "");
  if (!wanted || location.hash.startsWith("#play=")) return;
  const section = document.getElementById(location.hash.slice(1))?.closest("section");
  // "Write it yourself" moves exercises out of their section, and closes listings.
  const moved = section?.querySelector(".write-it-moved");
  const block = find(section && !moved ? section : document.querySelector("article"), wanted);
  if (!block) return;
  const passage =
    globalThis.BOOK_WRITE_IT?.noticeFor(block) ?? block.closest("details.question") ?? block;
  passage.classList.add("search-passage");
  if (passage.matches("details")) passage.open = true;
  globalThis.showPassage(passage);
})();
