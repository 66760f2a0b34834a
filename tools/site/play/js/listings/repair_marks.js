// The marks of the attempts that the reader has repaired. The browser stores each mark under the
// key raft-step-by-step.repaired/CHAPTER/ATTEMPT, for all editions, and the value is the number of
// the format. The marks are kept apart from the exercises', because no course grades a repair.

import { withStorage } from "../animation/views.js";
import { make } from "../dom.js";
import { CAME, WORDS } from "../exercises/marks.js";

const FORMAT = "1";
const PREFIX = "raft-step-by-step.repaired/";
const marks = new Map(); // this page's elements, by key
const keyOf = (slug, attempt) => `${PREFIX}${slug}/${attempt}`;

/** The names of all chapters' repaired attempts, CHAPTER/ATTEMPT. */
export const allRepaired = () =>
  (withStorage(Object.keys) ?? [])
    .filter((key) => key.startsWith(PREFIX))
    .map((key) => key.slice(PREFIX.length));

/** The items of localStorage for names like those of `allRepaired`, as [key, value]. */
export const itemsOfRepaired = (names) => names.map((name) => [PREFIX + name, FORMAT]);

function showStored() {
  for (const [key, mark] of marks)
    if (withStorage((storage) => storage.getItem(key))) mark.textContent = WORDS.passed;
}

/** Returns the element that shows an attempt's mark. It is empty until a repair has passed. */
export function repairMark(slug, attempt) {
  const mark = make("span", { class: "ex-mark" });
  marks.set(keyOf(slug, attempt), mark);
  for (const event of ["storage", CAME]) addEventListener(event, showStored); // a tab, or a zip
  showStored();
  return mark;
}

/** Marks an attempt as repaired. As with an exercise, a later failure or a reset keeps the mark. */
export function keepRepaired(slug, attempt) {
  const key = keyOf(slug, attempt);
  marks.get(key)?.replaceChildren(WORDS.passed);
  withStorage((storage) => storage.setItem(key, FORMAT));
}
