// The entry point for pages opened through file://, where browsers block modules.
// tools/book/wasm/bundle.mjs bundles it into one classic script, which static/book.js loads only on
// such pages.
//
// Everything works that way except the compiler, which is too large to ship twice.
// `node tools/site/pages_test/disk.mjs FOLDER` tests a site from the disk.

const STARTS = {
  "raft-scene": () => import("../js/start.js"),
  "front-stage": () => import("../js/front/start.js"),
  "cluster-run": () => import("../js/animation/start.js"),
  "lecture-run": () => import("../js/lecture/start.js"),
  "raft-figure": () => import("../js/figures/start.js"),
  "raft-exercise": () => import("../js/exercises/start.js"),
  "raft-recall": () => import("../js/evening/recall.js"),
};

for (const [element, start] of Object.entries(STARTS))
  if (document.querySelector(`${element}:not(:defined)`)) start();
if (document.querySelector(".b-launcher")) import("../../prompt/js/view/start.js");
