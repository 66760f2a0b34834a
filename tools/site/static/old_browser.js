// Tells the reader of an old browser that the interactive parts may not work. Their modules cannot
// do that, because such a browser may fail to parse them. docs/laptops.rst has the same versions.
(() => {
  "use strict";

  const PARTS = "article h1, front-stage, raft-scene, raft-exercise";
  const isRecent =
    "DecompressionStream" in window && // Safari 16.4, which also added lookbehind
    CSS.supports("color", "color-mix(in srgb, red, blue)") && // Chrome 111
    CSS.supports("selector(:has(a))"); // Firefox 121
  if (isRecent || !document.querySelector("script[type=module]")) return;

  const _ = (text) => (window.BOOK_WORDS || {})[text] || text;
  for (const part of document.querySelectorAll(PARTS)) {
    const notice = document.createElement("p");
    notice.className = "old-browser";
    notice.textContent = _(
      "Scenes and editors may not work in this browser. They need Safari 16.4, Chrome 111, Firefox 121 or later.",
    );
    part.after(notice);
  }
})();
