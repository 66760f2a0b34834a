// What a reader is told of a bug: nothing, until it has betrayed a promise.

import { _, addressOf, translated } from "../../../../drawing/language.js";
import { among, button, make } from "../dom.js";

/** The line as it is in the book, and what stands there instead. */
function change({ file, line, right, wrong }) {
  const [before, after] = line.split(right);
  return make(
    "pre",
    { tabindex: "0", "aria-label": _("The line that is wrong") },
    make("span", { class: "play-small" }, `${file}\n`),
    before,
    make("del", {}, right),
    make("ins", {}, wrong),
    after,
  );
}

/** `bug` is none on the book's node. `does.again` plays the same there, `does.give` gives up. */
export function found(bug, number, broken, does) {
  if (!broken)
    return bug ? [button(_("Show me how it breaks"), does.give, { class: "play-quiet" })] : [];
  const wrong = make("p", {}, make("strong", {}, _("A promise is broken."), " "), broken.words);
  if (!bug) return [wrong];
  const { slug, title } = bug.chapter;
  const chapter = make("a", { href: "../" + addressOf(`chapters/${slug}`) }, translated(title));
  return [
    wrong,
    make(
      "p",
      { class: "play-title" },
      _("Bug {number}: {name}", { number, name: translated(bug.name) }),
    ),
    change(bug),
    make("p", {}, translated(bug.why)),
    make(
      "p",
      {},
      ...among(_("{chapter} explains it."), { chapter }),
      " ",
      ...(bug.known
        ? [translated(bug.known), " ", make("a", { href: bug.at }, _("Read the issue."))]
        : []),
    ),
    make("div", { class: "play-does" }, button(_("Do the same to the book's nodes"), does.again)),
  ];
}
