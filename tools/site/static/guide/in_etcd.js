// Opens or closes all blocks "In etcd", and with them a chapter's block "For reference" and the
// functions in a prompt's charts. The reader's choice, "open" or "closed", is stored under KEY for
// all editions. Without a choice, the blocks are closed only on the route Learn Raft.
// This script runs before the first paint. Tested by pages_test/in_etcd.mjs.
(() => {
  "use strict";

  const KEY = "raft-step-by-step.in-etcd";
  const TOP_PX = 64; // clears the bar at the top of a narrow window

  const { attempt, read, watch } = globalThis.BOOK_PROGRESS;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
  const BLOCK = ".b-in-etcd, .for-reference";
  // The key of each block's state, for Back and reload. The history may have a page several times.
  const visit = () => `${KEY} ${location.href}`;
  let unsaved = null; // the choice, if the browser refuses to store it

  function wanted() {
    const choice = unsaved ?? attempt(() => localStorage.getItem(KEY));
    return choice ? choice !== "closed" : read().route !== "learn";
  }

  // Each block gets its state as soon as it is parsed, before the browser scrolls to a position.
  let areOpen = wanted();
  const isReturn = performance.getEntriesByType("navigation")[0]?.type !== "navigate";
  const earlier = isReturn && attempt(() => JSON.parse(sessionStorage.getItem(visit()))[areOpen]);
  const blocks = [];
  const parser = new MutationObserver(() => {
    for (const block of all(BLOCK).slice(blocks.length)) {
      block.open = earlier?.[blocks.length] ?? areOpen;
      blocks.push(block);
    }
  });
  parser.observe(document.documentElement, { childList: true, subtree: true });
  addEventListener("pagehide", () => {
    const states = { [areOpen]: blocks.map((block) => block.open) };
    attempt(() => sessionStorage.setItem(visit(), JSON.stringify(states)));
  });

  function labelSwitches() {
    document.documentElement.classList.toggle("in-etcd-open", areOpen);
    for (const box of all(".in-etcd-switch input")) box.checked = areOpen;
    for (const button of all(".in-etcd-all button")) {
      button.textContent = areOpen ? _("Close all") : _("Open all");
      button.title = _("Applies to the “In etcd” blocks of every chapter");
    }
  }

  /** Applies a changed choice or route. `place`, or else the first text in view, does not move. */
  function update(place) {
    if (wanted() === areOpen) return;
    areOpen = wanted();
    place ??= all("article :is(h1, h2, h3, p, pre, svg)").find(
      (one) => !one.closest("details:not([open])") && one.getBoundingClientRect().bottom > TOP_PX,
    );
    const closing = areOpen
      ? null
      : (place?.closest(".for-reference") ?? place?.closest(".b-in-etcd"));
    place = closing ?? place ?? document.body;
    const top = Math.max(place.getBoundingClientRect().top, closing ? TOP_PX : -Infinity);
    for (const block of blocks) block.open = areOpen;
    labelSwitches();
    scrollBy(0, place.getBoundingClientRect().top - top);
  }

  function toggle(place) {
    unsaved = areOpen ? "closed" : "open";
    attempt(() => {
      localStorage.setItem(KEY, unsaved);
      unsaved = null;
    });
    update(place);
  }

  /** Opens a linked section's blocks if it has nothing else, or if the link is about etcd. */
  function reveal({ hash, search }) {
    const target = document.getElementById(hash.slice(1));
    for (const block of blocks) block.open ||= block.contains(target);
    const section = target?.matches("span:empty") ? target.parentElement : target; // a label
    if (!section?.matches("section")) return;
    const text = ":scope > :not(h2, h3, h4, section, :empty, .in-etcd-all, .b-in-etcd)";
    if (!section.querySelector(text) || /[?&](in-)?etcd\b/.test(search))
      for (const block of all(":scope > .b-in-etcd", section)) block.open = true;
  }

  document.documentElement.classList.add("has-in-etcd");
  addEventListener("DOMContentLoaded", () => {
    parser.disconnect();
    for (const block of all(".b-in-etcd")) {
      block.insertAdjacentHTML("beforebegin", '<div class="in-etcd-all"><button></button></div>');
      block.previousSibling.addEventListener("click", ({ target }) => toggle(target));
    }
    for (const box of all(".in-etcd-switch input")) box.addEventListener("change", () => toggle());
    for (const link of all(".in-etcd-skip a"))
      link.addEventListener("click", () => {
        if (areOpen) toggle();
        for (const block of blocks) block.open = false; // also those opened one by one
      });
    labelSwitches();
    watch(() => update());
    if (!earlier) reveal(location);
  });
  addEventListener("hashchange", () => reveal({ hash: location.hash }));
  // A link to the current address raises no hashchange, and for others it comes after the jump.
  addEventListener("click", ({ target }) => {
    const link = target.closest("a");
    if (link?.href === location.href) reveal(location);
    else if (link?.getAttribute("href")?.startsWith("#"))
      reveal({ hash: link.getAttribute("href") });
  });
})();
