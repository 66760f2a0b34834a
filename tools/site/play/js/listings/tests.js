// Runs a chapter's tests on the reader's edits, and describes the result.
//
// A result says which tests ran, and which did not. It never calls the code correct.

import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { compiler, diagnostics } from "../../../../judge/explain.js";
import {
  ListingFailed,
  PATIENT,
  lastWords,
  names,
  printed,
  runOne,
} from "../../../../judge/tests.js";
import { linesOf } from "../../../../judge/verdict.js";
import { ranked, reportOf, sourceOf } from "./failures.js";
import { traceOf } from "./recorded_run.js";
import { playedRuns, testOf, titleOf } from "./repair.js";

// A failure in a test's output: see tools/book/wasm/listings/failure_details.hpp.
const PRINTED_FAILURE =
  /((?:code|exercises|diagrams|examples)\x2f\S+:\d+): Failure(\n.*?)\n\[ END OF FAILURE \]/gs;
const RECORDINGS = 4; // the failed tests that may run again in search of a run to play
const FAILED = ["failed", "crashed", "hung"];

export const textIn = ({ files }, path) => new TextDecoder().decode(files.get(path));
export const isOfFill = ({ manifest }, name) => manifest.fillTests?.includes(name);
export const shortName = (path) => path.replace(/^code\x2f/, "");

/** Returns a file's text with a deliberate bug. Deleted lines become comments, to stay visible. */
export function withBug(text, { line, before, after }) {
  const lines = text.split("\n");
  const commented = before.map((each) => each.replace(/^\s*/, "$&// "));
  lines.splice(line - 1, before.length, ...(after.length ? after : commented));
  return lines.join("\n");
}

/**
 * Runs the tests that GoogleTest's `filter` selects, beginning with the test named `first`. `built`
 * is the result of Builder.build, and `start(bytes)` returns a Program. `omitted` are the test
 * files that the pack lacks for this filter. The tests of Fill exercises run last, and only without
 * `filter` and `first`, because a command and a deliberate bug must do what the chapter says.
 * A `repair` (see repair.js) selects its own tests, and adds `runs` to the result.
 *
 * Returns {passed, headline, lines, fold, tests, isCaught, said, diagnostics, order, leading,
 * trace}. Each of the `tests` is {name, how, said}. `isCaught` says that the test `first` failed
 * before its time limit. `leading` is the {name, sentence, invariants, source} of the first test in
 * `lines`, and `trace` is a failed test's run, for the player.
 */
export async function runTests(pack, built, options) {
  const { start, repair, first, tell = () => {} } = options;
  const common = {
    passed: false,
    isCaught: false,
    tests: [],
    diagnostics: diagnostics(built.said),
  };
  if (!built.programs) {
    const headline = _("The code does not compile, so no test ran.");
    return { ...common, headline, lines: compiler(built.said) };
  }
  const program = start(built.programs[0].bytes);
  try {
    const { judged, unjudged = [] } = await chosen(program, pack, options);
    const results = await runEach(program, pack, [...judged, ...unjudged], tell);
    const tests = results
      .slice(0, judged.length)
      .map((test) => ({ ...test, title: repair && titleOf(pack, test.name) }));
    const candidates = ranked(
      tests
        .filter(({ how }) => FAILED.includes(how))
        .map((test) => ({
          ...test,
          isOfBug: declaredName(test.name) === first,
          isOfRepair: Boolean(repair),
          declared: pack.manifest.tests?.[declaredName(test.name)],
        })),
    );
    const trace = await recorded(program, candidates);
    const failed = ranked(
      candidates.map((test) => ({ ...test, isPlayed: test.name === trace?.title })),
    );
    return {
      ...common,
      ...described(tests, failed, repair ? [] : (options.omitted ?? pack.manifest.omitted)),
      runs: repair && playedRuns(pack, repair, results),
      isCaught: failed.some(({ isOfBug, how }) => isOfBug && how !== "hung"),
      leading: failed[0]?.declared && aboutTest(failed[0], pack),
      trace,
    };
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    const headline = _("The program failed before its first test.");
    return { ...common, headline, lines: linesOf(error.message) };
  } finally {
    program.close();
  }
}

/** Returns the names of the tests to run. The `unjudged` tests only play a run of the example. */
async function chosen(program, pack, { filter, first, repair }) {
  const selected = await names(program, PATIENT, filter);
  if (repair) {
    const testsOf = (name) => selected.filter((one) => declaredName(one) === testOf(pack, name));
    const others = repair.runs.filter((run) => !repair.required.includes(run));
    return { judged: repair.required.flatMap(testsOf), unjudged: others.flatMap(testsOf) };
  }
  const isOfStory = (name) => pack.manifest.storyTests.includes(declaredName(name));
  const isFirst = (name) => declaredName(name) === first;
  const judged = selected.filter((name) => !isOfFill(pack, name) && !isOfStory(name));
  judged.sort((one, other) => isFirst(other) - isFirst(one));
  if (!filter && !first) judged.push(...selected.filter((name) => isOfFill(pack, name)));
  return { judged };
}

/** Removes the parameters from a name such as Prefix/Suite.Test/0 or Suite/0.Test. */
const declaredName = (name) =>
  name.replace(/^(?:\w+\x2f)?([A-Za-z]\w*)(?:\x2f\d+)?(\.\w+).*/, "$1$2");

function aboutTest(test, pack) {
  const { invariants, file } = test.declared;
  return {
    name: test.title ?? test.name,
    sentence: test.checks[0].sentence ?? "",
    invariants,
    source: sourceOf(test, textIn(pack, file)),
  };
}

/** Runs failed tests again with the recorder, and returns the first trace that can be played. */
async function recorded(program, failed) {
  const playable = failed.filter(({ how, declared }) => how !== "hung" && declared?.isPlayable);
  for (const { name, first } of playable.slice(0, RECORDINGS)) {
    const order = { args: [`--gtest_filter=${name}`], env: { RECORD_RUN: 1 } };
    const trace = traceOf((await program.run(order, PATIENT.test)).said);
    if (trace)
      return { ...trace, title: name, failure: { detail: first.sentence ?? first.details[0] } };
  }
  return undefined;
}

async function runEach(program, pack, all, tell) {
  const { scripts, tooLong } = pack.manifest;
  const files = Object.fromEntries(scripts.map((path) => [`book/${path}`, textIn(pack, path)]));
  const tests = [];
  for (const name of all) {
    tell(tests.length, all.length);
    // Most of the remaining tests would hang too, and each would use up its time limit.
    if (tests.some(({ how }) => how === "hung")) tests.push({ name, how: "stopped", said: "" });
    else if (tooLong.includes(name)) tests.push({ name, how: "skipped", said: "" });
    else tests.push(await runWithDeaths(program, name, files));
  }
  return tests;
}

/**
 * Runs a test, and then runs it again for each statement that must abort the program: see
 * tools/book/wasm/listings/death_tests.hpp.
 */
async function runWithDeaths(program, name, files) {
  let first;
  const run = async (...order) => (first = await program.run(...order));
  const test = await runOne({ run, reportAt: program.reportAt }, name, PATIENT.test, { files });
  if (test.how === "crashed") return withFailures(test, first);
  if (test.how !== "passed") return test;
  if (test.isSkipped) return { ...test, how: "skipped" };
  const [properties] = JSON.parse(first.report).testsuites[0].testsuite;
  let result = test;
  for (let number = 0; `death${number}` in properties; number += 1) {
    const [, place, pattern] = /^(\S+) (.*)/s.exec(properties[`death${number}`]);
    const env = { DEATH_STATEMENT: number };
    const done = await program.run({ args: [`--gtest_filter=${name}`], files, env }, PATIENT.test);
    if (!done.late && done.code !== 0 && new RegExp(pattern).test(done.said)) continue;
    const death = { place, ...wrongDeath(done, pattern) };
    const failed = { ...test, how: done.late ? "hung" : "failed", death };
    if (!death.isMinor) return failed;
    if (result === test) result = failed; // a later statement may not abort at all
  }
  return result;
}

/** Describes what a statement did instead of aborting with `pattern`, as a check of failures.js. */
function wrongDeath(done, pattern) {
  const [, words] = /broken invariant: (.*)/.exec(done.said ?? "") ?? [];
  if (words) {
    const sentence = _("this statement aborts the program as it should, but with other words");
    const details = [
      _("the test expects: {pattern}", { pattern }),
      _("the program printed: {words}", { words }),
    ];
    return { sentence, details, isMinor: true };
  }
  if (done.fell) {
    const sentence = _("this statement ends the program, but not with the message “{pattern}”", {
      pattern,
    });
    return { sentence, details: linesOf(lastWords(done)) };
  }
  const sentence = _("this statement should abort the program with “{pattern}”, but it did not", {
    pattern,
  });
  const late = _("it did not finish in {seconds} s", { seconds: PATIENT.test });
  return { sentence, details: done.late ? [late] : [] };
}

/** Adds the checks that failed before a test crashed, which often explain the crash. */
function withFailures(test, done) {
  const failures = [...test.said.matchAll(PRINTED_FAILURE)].map(([, place, text]) => place + text);
  const said = printed(test.said, failures).join("\n");
  // See tools/book/wasm/listings/story_output.hpp.
  const how = test.said.includes("[ STOPPED ]") ? "failed" : test.how;
  return { ...test, how, failures, message: lastWords({ ...done, said }) };
}

function described(tests, failed, omitted) {
  const where = (wanted) => tests.filter(({ how }) => how === wanted);
  const passed = where("passed");
  const { lines, fold } = reportOf(failed);
  const ran = passed.length + failed.length;
  const notRun = [
    remark(_("Not run, because a test did not finish: {names}"), bySuite(where("stopped"))),
    remark(_("Not run, because this page cannot run them: {names}"), [
      ...where("skipped").map(({ name }) => name),
      ...omitted.map(shortName),
    ]),
  ].flat();
  return {
    passed: passed.length > 0 && failed.length === 0,
    headline: joinSentences(
      failed.length
        ? ngettext("{count} of {ran} tests fails.", "{count} of {ran} tests fail.", failed.length, {
            ran,
          })
        : ngettext("{count} test ran and passed.", "{count} tests ran and passed.", ran),
      notRun.length && _("Some tests did not run."),
    ),
    lines: [...lines, ...remark(_("Passed: {names}"), bySuite(passed), "✓"), ...notRun],
    fold,
    tests,
    said: tests.flatMap(output).join("\n"),
    order: failed.find(({ order }) => order)?.order,
  };
}

const remark = (sentence, items, sign = "–") =>
  items.length ? [`${sign} ${sentence.replace("{names}", () => listed(items))}`] : [];

/** Returns texts such as "Election (24)". The few tests of a repair are listed by their titles. */
function bySuite(tests) {
  if (tests[0]?.title) return [...new Set(tests.map(({ title }) => declaredName(title)))];
  const suites = tests.map(({ name }) => name.split(".")[0]);
  const count = (suite) => suites.filter((other) => other === suite).length;
  return [...new Set(suites)].map((suite) => `${suite} (${count(suite)})`);
}

/** The lines that a test's code printed, below the test's name. */
function output({ name, how, said, failures }) {
  const lines = how === "skipped" ? [] : printed(said, failures);
  return lines.length ? [name, ...lines.map((line) => `  ${line}`)] : [];
}

/** Returns the names of the edited functions that no test executes; see start.js. */
export function unexecuted(functions, original, edited) {
  const lines = original.split("\n");
  const isChanged = (first, last) => !edited.includes(lines.slice(first - 1, last).join("\n"));
  return functions
    .filter(([, first, last, isExecuted]) => !isExecuted && isChanged(first, last))
    .map(([name]) => name);
}

/** Returns a sentence if the edit may have failed only because the page is not a native build. */
export function platformNote({ passed, tests }, original, edited, hasThreads) {
  const adds = (words) => edited.split(words).length > original.split(words).length;
  if (!passed && tests.length && adds(/(?<!long )\blong\b(?! long)|\bsize_t\b|\b\d[\da-fx]*u?l\b/i))
    return _(
      "In this page, long and size_t have only 32 bits. If your edit needs 64, use std::uint64_t.",
    );
  if (!tests.length && hasThreads && adds(/\b(?:throw|try)\b/))
    return _("This page has no C++ exceptions. To use them, build the code in a terminal.");
  return "";
}
