// The runs of a chapter's example, played with the reader's repair of an attempt.
//
// A `repair` is {required, runs, lines}: the runs and tests that must pass, the runs to play, and
// the book's repair. The pack's `examples` have the {test, expected} of each run that a page can
// play.

import { _ } from "../../../../drawing/language.js";
import { editsOf } from "../../../../judge/merge.js";
import { make } from "../dom.js";

// See tools/book/wasm/listings/story_output.hpp.
const SAID = /\[ SAY \] (.*)/g;

/** Returns the test of a run, or else the name itself. */
export const testOf = ({ manifest }, name) => manifest.examples[name]?.test ?? name;

/** Returns what a verdict calls a test. */
export function titleOf({ manifest }, name) {
  const [run] = Object.entries(manifest.examples).find(([, { test }]) => test === name) ?? [];
  return run ? _("the run {run}", { run }) : name;
}

/**
 * Returns {run, isRequired, how, lines, expected} for each run, or only {run} if the page cannot
 * play it. `tests` are the results of the runs' tests.
 */
export function playedRuns(pack, { required, runs }, tests) {
  return runs.map((run) => {
    const test = tests.find(({ name }) => name === testOf(pack, run));
    if (!test) return { run };
    const lines = [...test.said.matchAll(SAID)].map(([, line]) => line);
    if (["crashed", "hung"].includes(test.how)) lines.push(test.message.split("\n")[0]);
    const { expected } = pack.manifest.examples[run];
    return { run, isRequired: required.includes(run), how: test.how, lines, expected };
  });
}

/** Returns one side of a comparison, in which the lines that a diff would replace are marked. */
function column(title, lines, others) {
  const edits = editsOf(lines, others);
  const row = (line, at) =>
    make(edits.some(({ from, to }) => from <= at && at < to) ? "mark" : "span", {}, line || "\n");
  return make("div", {}, make("b", {}, title), make("pre", {}, ...lines.map(row)));
}

function heading({ run, isRequired, how }) {
  const summary = (look, words) => make("summary", { class: look }, words);
  if (how === "passed") return summary("ex-good", _("The run {run} ends as it should", { run }));
  return isRequired
    ? summary("ex-bad", _("The run {run} goes wrong", { run }))
    : summary(null, _("The run {run} goes wrong, but this repair need not pass it yet", { run }));
}

/** Returns an element for each run of a result. Only the most relevant run is open. */
export function runsShown({ runs = [], passed }, { slug, stage }, file) {
  const played = runs.filter(({ how }) => how && how !== "stopped");
  const open = passed ? played[0] : played.find((one) => one.isRequired && one.how !== "passed");
  const comparison = (one) =>
    make(
      "details",
      { class: "listing-example", open: one === open },
      heading(one),
      make(
        "div",
        {},
        column(_("With your code"), one.lines, one.expected),
        column(_("With the book's finished code"), one.expected, one.lines),
      ),
    );
  const tree = `practice/stages/${stage}`;
  const inTerminal = ({ run }) => {
    const summary = _("The run {run} needs threads or processes: play it in a terminal", { run });
    const lines = [
      `./book stage ${stage}`,
      `# ${_("Copy your repair into {file}.", { file: `${tree}/${file}` })}`,
      `./book example ${slug} ${run} --tree ${tree}`,
    ];
    const parts = [make("summary", {}, summary), make("pre", {}, lines.join("\n"))];
    return make("details", { class: "listing-example", open: passed }, ...parts);
  };
  return [...played.map(comparison), ...runs.filter(({ how }) => !how).map(inTerminal)];
}
