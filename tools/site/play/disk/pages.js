// The scripts of a page that is opened from the disk, where browsers refuse modules. This is what
// tools/book/wasm/bundle.mjs makes one classic script of; static/book.js asks for it there alone.

const STARTS = {
  "raft-scene": () => import("../js/start.js"),
  "front-stage": () => import("../js/front/start.js"),
  "cluster-run": () => import("../js/animation/start.js"),
  "raft-figure": () => import("../js/figures/start.js"),
  "raft-exercise": () => import("../js/exercises/start.js"),
};

for (const [element, start] of Object.entries(STARTS))
  if (document.querySelector(`${element}:not(:defined)`)) start();
