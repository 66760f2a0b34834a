// Small helps. Everything on a page is readable without them.
(() => {
  "use strict";

  // Pictures: Tab reaches the picture, the arrow keys walk its rows, the row's words stand below
  // it.
  function wirePicture(svg) {
    const rows = [...svg.querySelectorAll(".ev")];
    if (!rows.length) return;
    const figure = svg.closest("figure");
    let words = figure.querySelector(".row-words");
    if (!words) {
      words = document.createElement("p");
      words.className = "row-words";
      words.setAttribute("aria-hidden", "true");
      svg.parentElement.after(words);
    }
    rows.forEach((row, i) => row.setAttribute("tabindex", i ? "-1" : "0"));
    const say = (row) => {
      words.textContent = row.getAttribute("aria-label");
    };
    svg.addEventListener("keydown", (event) => {
      const at = rows.indexOf(document.activeElement);
      const to = {
        ArrowDown: at + 1,
        ArrowRight: at + 1,
        ArrowUp: at - 1,
        ArrowLeft: at - 1,
        Home: 0,
        End: rows.length - 1,
      }[event.key];
      if (at < 0 || to === undefined || !rows[to]) return;
      event.preventDefault();
      rows[at].setAttribute("tabindex", "-1");
      rows[to].setAttribute("tabindex", "0");
      rows[to].focus();
    });
    // Not on the picture itself: that would make it a stop of its own for Tab.
    svg.parentElement.addEventListener("focusin", (event) => {
      const row = event.target.closest(".ev");
      if (row) say(row);
    });
    svg.addEventListener("pointerover", (event) => {
      const row = event.target.closest(".ev");
      if (row) say(row);
    });
  }

  // A link to something inside a fold opens the fold.
  function reveal() {
    const target =
      location.hash.length > 1 &&
      document.getElementById(decodeURIComponent(location.hash.slice(1)));
    if (!target) return;
    let opened = false;
    for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) {
      if (!fold.open) {
        fold.open = true;
        opened = true;
      }
    }
    if (opened) target.scrollIntoView();
  }

  // What scrolls sideways can be scrolled by keyboard.
  // The browser says when a box has its size or another one, folds and windows included. All are
  // measured before one is changed: else each would have the page laid out anew.
  const reachable = new ResizeObserver((seen) => {
    const wide = seen
      .map(({ target }) => target)
      .filter((box) => box.scrollWidth > box.clientWidth && !box.hasAttribute("tabindex"));
    for (const box of wide) box.tabIndex = 0;
  });
  for (const box of document.querySelectorAll(
    "article .highlight pre, .table-wrapper, .scene-view, .picture-view",
  ))
    reachable.observe(box);

  // Paper has no folds.
  const opened = [];
  addEventListener("beforeprint", () => {
    for (const fold of document.querySelectorAll("article details:not([open])")) {
      fold.open = true;
      opened.push(fold);
    }
  });
  addEventListener("afterprint", () => {
    for (const fold of opened.splice(0)) fold.open = false;
  });

  // The list of chapters is longer than the window: it opens where the reader is.
  const here = document.querySelector(".sidebar-tree .current-page > a");
  if (here) {
    const list = here.closest(".sidebar-scroll");
    const below = here.getBoundingClientRect().bottom - list.getBoundingClientRect().bottom;
    if (below > 0) list.scrollTo({ top: below + list.clientHeight / 2, behavior: "instant" });
  }

  // Furo leaves a drawer over the text when one of its links leads to the same page.
  addEventListener("click", ({ target }) => {
    if (!target.closest(".toc-drawer a, .sidebar-drawer a")) return;
    for (const toggle of document.querySelectorAll(".sidebar-toggle")) toggle.checked = false;
  });

  // Loading a page ends the cluster of a prompt. While one runs, the links that explain its work
  // either stay in this document or open a new tab.
  function keepCluster({ target }) {
    const link = target.closest(":is(.pane, .term-popup, .prompt) a[href]");
    if (!link || !document.querySelector(".cluster.prompt")) return;
    if (link.pathname !== location.pathname) link.target = "_blank";
    // The source pane applies the query `etcd` without a load.
    else if (!new URLSearchParams(link.search).has("etcd")) link.search = location.search;
  }
  addEventListener("click", keepCluster, { capture: true });

  for (const svg of document.querySelectorAll("svg.st")) wirePicture(svg);

  // Opened from the disk, a page gets no modules, and has them in one classic script instead.
  const module = document.querySelector('script[type="module"][src*="_static/play/"]');
  if (module && location.protocol === "file:")
    addEventListener("DOMContentLoaded", () => {
      const src = module.src.replace(/(.*_static\/play\/).*/, "$1disk/pages.js");
      document.head.append(Object.assign(document.createElement("script"), { src }));
    });

  // Scenes show their beginning until they play. Where their script did not come, they show all.
  addEventListener("load", () => {
    for (const scene of document.querySelectorAll(":is(raft-scene, cluster-run):not(:defined)"))
      scene.classList.add("still");
  });
  addEventListener("hashchange", reveal);
  reveal();
})();
