// The links between the steps of the tutorial, and its ending.

import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { withoutMarkers } from "../../../../judge/steps.js";
import { button, make } from "../dom.js";
import { download } from "../save.js";
import { SOURCE } from "./referee.js";

const progress = globalThis.BOOK_PROGRESS; // see static/guide/progress.js
const sidebarLink = (page) => document.querySelector(`.sidebar-tree a[data-page="${page}"]`);
const titleOf = (page) => sidebarLink(page).firstChild.textContent;

/** Replaces the sidebar, for which the editor leaves no room in most windows. */
export function stepLinks({ id: here, tutorial }) {
  const links = tutorial.steps.map(({ id, page, number }) => {
    const { href } = sidebarLink(page);
    const link = make("a", { href, title: titleOf(page), "aria-current": id === here && "step" });
    progress.watch(() => link.classList.toggle("is-solved", progress.solved().has(id)));
    link.append(number);
    return link;
  });
  const home = make("a", { href: document.querySelector(".sidebar-brand").href }, _("Home"));
  const label = _("Steps");
  const steps = make("div", {}, make("span", {}, label), ...links);
  return make("nav", { class: "bench-steps", "aria-label": label }, home, steps);
}

/** The link after a pass. A reader without a route continues on "Learn Raft". */
export function nextLink({ tutorial, step }) {
  const page = tutorial.steps[step.number]?.page ?? tutorial.onward;
  const onclick = () =>
    progress.update((stored) => {
      stored.route ||= "learn";
      stored.finished[step.page] = true;
    });
  const words =
    page === tutorial.onward
      ? _("Next: {title}", { title: titleOf(page) })
      : _("Go to step {number}", { number: step.number + 1 });
  return make("a", { class: "bench-next", href: sidebarLink(page).href, onclick }, words);
}

/**
 * Returns what surrounds the cluster after the last step. `text` is the file that passed, and
 * `supplied` are the numbers of the steps for which it has the book's code.
 */
export function ending(exercise, text, cluster, isBooks, supplied) {
  const file = withoutMarkers(text);
  const own = supplied.length ? _("Your code completes this Raft") : _("You have written Raft");
  const title = isBooks ? _("The book's solution passes") : own;
  const credit = ngettext(
    "The book supplied code for step {steps}.",
    "The book supplied code for steps {steps}.",
    supplied.length,
    { steps: listed(supplied.map(String)) },
  );
  const summary = _(
    "These {count} lines elect a leader, replicate a log and survive crashes. Every node below runs them: write a value, crash the leader, and read the value back.",
    { count: file.trimEnd().split("\n").length },
  );
  const around = _(
    "Before you go, scroll down for three things that this Raft does badly. Your editor is above.",
  );
  const save = button(_("Download your {file}", { file: SOURCE }), () => download(SOURCE, file));
  return [
    make("h4", { class: "bench-title", tabindex: "-1" }, title),
    make("p", {}, joinSentences(supplied.length && credit, summary)),
    cluster,
    make("div", { class: "ex-does" }, save, nextLink(exercise)),
    make("p", { class: "ex-small" }, around),
  ];
}
