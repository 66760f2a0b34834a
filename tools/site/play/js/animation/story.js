// The numbered story of a run: [{text, first, last}], where `first` and `last` are steps.

import { caption } from "./captions.js";

/**
 * `traceStory` is the trace's own story, whose items end at an event. It is in English, so a
 * translated page gets one item for each step instead, as does a trace without a story.
 */
export function storyOf(run, traceStory) {
  if (!traceStory?.length || globalThis.BOOK_WORDS)
    return run.steps
      .slice(1)
      .map((step) => ({ text: caption(run, step), first: step.number, last: step.number }));
  const stepOf = (seq) =>
    (run.steps.find(({ events }) => events.at(-1)?.seq >= seq) ?? run.last).number;
  return traceStory.map(({ text, last }, at) => ({
    text,
    first: Math.min(at ? stepOf(traceStory[at - 1].last + 1) : 1, stepOf(last)),
    last: stepOf(last),
  }));
}

/** The number of the item that a step belongs to; 0 before the first item. */
export const numberOf = (story, step) => story.findLastIndex(({ first }) => first <= step) + 1;
