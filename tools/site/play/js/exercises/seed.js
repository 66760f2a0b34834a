// Shows an exercise at the prompt as the reader's course has set it, and labels as practice the
// exercises that only a handout can vary. static/guide/progress.js takes the course from a
// teacher's link, and stores it. Tested by pages_test/seeds.mjs.

import { _ } from "../../../../drawing/language.js";
import { varied, variedScript } from "../../../../judge/seeds.js";
import { FILE } from "../../../../judge/verdict.js";
import { button, make } from "../dom.js";

const DEFAULT_HINTS = 2; // with a seed, as in a course.toml

/** Whether a seed changes the exercise in a handout only: see tools/book/grading/variant.py. */
const variesInHandout = ({ kind, expects }) => kind === "predict" || Boolean(expects);

function latestSeed() {
  const { course } = globalThis.BOOK_PROGRESS;
  return (course.stored() ?? course.shown)?.seed ?? 0;
}

/** Whether the reader's course has another version of the exercise, which the page cannot show. */
export const isPractice = (exercise) => variesInHandout(exercise) && latestSeed() > 0;

/** Returns the exercise for the course's seed, and adapts its article to the course. */
export function withSeed(original, article) {
  if (variesInHandout(original)) addNotice(article, practiceNotice(original));
  if (!original.task) return original;
  const { seed = 0, query } = globalThis.BOOK_PROGRESS.course.shown ?? {};
  addNotice(article, seedNotice(seed));
  if (query) limitHints(article, query, seed ? DEFAULT_HINTS : Infinity);
  if (!seed) return original;
  const exercise = { ...original, seed, savedAs: `seed-${seed}/${original.id}` };
  for (const part of article.querySelectorAll(".brief, .hint .folded")) {
    const texts = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) texts.currentNode.data = varied(texts.currentNode.data, exercise);
  }
  // The solution and the terminal's commands belong to the public exercise.
  for (const part of article.querySelectorAll(":scope > :is(.solution, .highlight-console)"))
    part.style.display = "none";
  return { ...exercise, files: { [FILE]: variedScript(original.files[FILE], exercise) } };
}

function limitHints(article, query, byDefault) {
  const given = query.get(article.id.replace(/^exercise/, "hints")) ?? query.get("hints");
  const count = /^\d+$/.test(given) ? Number(given) : byDefault;
  for (const hint of [...article.querySelectorAll("details.hint")].slice(count)) hint.remove();
}

/**
 * The notice follows the stored seed, which a link in another tab may replace. `partsFor(seed,
 * actions)` returns the notice's children.
 */
function addNotice(article, partsFor) {
  const { course, watch } = globalThis.BOOK_PROGRESS;
  const notice = make("div", { class: "ex-notice ex-seed", role: "status" });
  article.querySelector(".brief").before(notice);
  const reload = () => course.reload(article.id);
  const leave = () => {
    course.leave();
    reload();
  };
  let drawnFor;
  watch(() => {
    const seed = course.stored()?.seed ?? 0;
    if (seed === drawnFor) return;
    drawnFor = seed;
    notice.replaceChildren(...partsFor(seed, { reload, leave }));
  });
}

const practiceNotice =
  ({ id }) =>
  (_stored, { leave }) => {
    const seed = latestSeed();
    if (!seed) return [];
    const words = _(
      "This exercise is only practice here, because the page cannot apply your course's seed, {seed}. If your course grades the exercise, solve the version in the folder {id} of your teacher's handout.",
      { seed, id },
    );
    return [make("span", {}, words), button(_("Leave this seed"), leave)];
  };

const seedNotice =
  (shown) =>
  (seed, { reload, leave }) => {
    if (!seed && !shown) return [];
    return [
      make("span", {}, wordsOf({ seed, shown })),
      seed && seed !== shown
        ? button(_("Use seed {seed}", { seed }), reload)
        : button(_("Leave this seed"), leave),
    ];
  };

/** `seed` is the stored seed, and `shown` is the seed of the page. Either may be 0. */
function wordsOf(seeds) {
  const { seed, shown } = seeds;
  if (seed === shown)
    return _(
      "This exercise uses your course's seed, {seed}. If you leave the seed, your answers are kept, and your teacher's link brings them back.",
      seeds,
    );
  if (!seed)
    return _(
      "This exercise uses seed {shown}, but this browser has not stored the seed. Open each exercise with your teacher's link.",
      seeds,
    );
  return shown
    ? _("This exercise uses seed {shown}, but your latest course link has seed {seed}.", seeds)
    : _("This is the public exercise, but your latest course link has seed {seed}.", seeds);
}
