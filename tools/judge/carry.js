// Carries a reader's raft.cpp from one step of "Raft in an evening" to the next, in the page and
// in the terminal. Tested by tests/carry.test.mjs.
//
// `tutorial` is {empty, steps}: the file before the first step, and the steps of steps.js.
// `saved` has {text, state, base} for the ID of each step that the reader has a file for. `base` is
// the text from which that file started, stored as {format: 1, text}; it is missing from zips and
// from older releases.

import { CONFLICT, merged, squeezed } from "./merge.js";
import {
  functionsOf,
  isBalanced,
  solved,
  withMarkers,
  withNewSection,
  withoutMarkers,
} from "./steps.js";

const FORMAT = 1;

export const storedBase = (text) => ({ format: FORMAT, text });

export const baseOf = ({ base } = {}) =>
  base?.format === FORMAT && typeof base.text === "string" && isBalanced(base.text)
    ? base.text
    : undefined;

/**
 * Returns {text, origin, filled}: the text with which a step starts, the latest earlier step that
 * has a file, and the names of the functions that the reader skipped and the book supplies.
 */
export function carried(tutorial, number, saved) {
  const { empty, steps } = tutorial;
  const origin = steps.slice(0, number - 1).findLast(({ id }) => saved[id]);
  const functions = origin ? unwritten(tutorial, origin, saved[origin.id]) : {};
  let text = solved(origin ? saved[origin.id].text : empty, { functions });
  for (const skipped of steps.slice(origin?.number ?? 0, number - 1)) {
    text = solved(withNewSection(text, skipped), skipped);
    Object.assign(functions, skipped.functions);
  }
  const step = steps[number - 1];
  text = withMarkers(withNewSection(withoutMarkers(text), step), step);
  return { text, origin, filled: origin ? Object.keys(functions) : [] };
}

/** Returns the book's version of each function that the reader has left as it was handed out. */
function unwritten({ steps }, step, file) {
  if (file.state === "passed") return {}; // another design may not need to change a function
  const soFar = steps.slice(0, step.number);
  const own = functionsOf(file.text);
  const stubs = functionsOf(`struct Raft {${soFar.map(({ section }) => section).join("")}};`);
  const given = baseOf(file) ? functionsOf(baseOf(file)) : stubs;
  const isAsIn = (others, name) => own.has(name) && own.get(name).code === others.get(name)?.code;
  const books = Object.entries(Object.assign({}, ...soFar.map(({ functions }) => functions)));
  return Object.fromEntries(
    books.filter(([name]) => isAsIn(stubs, name) || (step.functions[name] && isAsIn(given, name))),
  );
}

/**
 * Returns the numbers of the steps for which the last step's `text` has the book's code. `marks`
 * has the {state} of each step that the reader has begun. A step that the reader has solved is not
 * among them, even if its code equals the book's.
 */
export function suppliedSteps({ steps }, marks, text) {
  const own = functionsOf(text);
  const books = steps.map(({ functions }) =>
    functionsOf(`struct Raft {${Object.values(functions).join("\n")}};`),
  );
  // A later step may have extended the function.
  const isSupplied = ({ number, functions }) =>
    Object.keys(functions).some(
      (name) =>
        own.has(name) &&
        books.slice(number - 1).some((book) => book.get(name)?.code === own.get(name).code),
    );
  return steps
    .filter((step) => marks[step.id]?.state !== "passed" && isSupplied(step))
    .map(({ number }) => number);
}

/** Returns a base for each file without one, so that changes from now on are noticed. */
export function missingBases(tutorial, saved) {
  const bases = {};
  const known = {};
  for (const { id, number } of tutorial.steps.filter((step) => saved[step.id])) {
    if (!saved[id].base) bases[id] = storedBase(carried(tutorial, number, known).text);
    known[id] = { ...saved[id], base: saved[id].base ?? bases[id] };
    if (!isBalanced(saved[id].text)) break;
  }
  return bases;
}

/**
 * Returns {text, base, isChanged, hasConflicts}: a step's file with the changes that the reader has
 * since made in any earlier step, and the base to store with it.
 */
export function updated(tutorial, number, saved) {
  const current = {};
  const conflictsIn = (text) => text.split(CONFLICT).length;
  for (const step of tutorial.steps.slice(0, number)) {
    const file = saved[step.id];
    if (!file && step.number < number) continue;
    const before = baseOf(file) ?? carried(tutorial, step.number, saved).text;
    const after = carried(tutorial, step.number, current).text;
    const own = file?.text ?? before;
    let text = merged(before, after, own);
    if (isBalanced(own) && !isBalanced(text))
      text = merged(before, after, own, { onlyComments: true });
    current[step.id] = {
      text,
      state: file?.state,
      base: storedBase(after),
      isChanged: squeezed(text) !== squeezed(own),
      hasConflicts: conflictsIn(text) > conflictsIn(own),
    };
  }
  return current[tutorial.steps[number - 1].id];
}
