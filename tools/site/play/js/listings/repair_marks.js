// The marks of the attempts that the reader has repaired. The browser stores each mark under the
// key raft-step-by-step.repaired/CHAPTER/ATTEMPT, for all editions, and the value is the number of
// the format. The marks are kept apart from the exercises', because no course grades a repair.

import { withStorage } from "../animation/views.js";
import { make } from "../dom.js";
import { WORDS } from "../exercises/marks.js";

const FORMAT = "1";
const marks = new Map(); // this page's elements, by key
const keyOf = (slug, attempt) => `raft-step-by-step.repaired/${slug}/${attempt}`;

function showStored() {
  for (const [key, mark] of marks)
    if (withStorage((storage) => storage.getItem(key))) mark.textContent = WORDS.passed;
}
addEventListener("storage", showStored); // from another tab

/** Returns the element that shows an attempt's mark. It is empty until a repair has passed. */
export function repairMark(slug, attempt) {
  const mark = make("span", { class: "ex-mark" });
  marks.set(keyOf(slug, attempt), mark);
  showStored();
  return mark;
}

/** Marks an attempt as repaired. As with an exercise, a later failure or a reset keeps the mark. */
export function keepRepaired(slug, attempt) {
  const key = keyOf(slug, attempt);
  marks.get(key).textContent = WORDS.passed;
  withStorage((storage) => storage.setItem(key, FORMAT));
}
