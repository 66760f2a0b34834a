// Runs a chapter's tests on the reader's edits, and describes the result.
//
// A result says which tests ran, and which did not. It never calls the code correct.

import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { compiler, diagnostics, failure } from "../../../../judge/explain.js";
import { ListingFailed, PATIENT, names, printed, runOne } from "../../../../judge/tests.js";
import { linesOf, part, verdict } from "../../../../judge/verdict.js";

// Where a line of GoogleTest or of the explorer follows debug output that lacks its newline.
const MISSING_NEWLINE = /(?<=.)(?=\[ +(?:OK|FAILED) +\] |order: \{)/g;
const FAILED = ["failed", "crashed", "hung"];

export const textIn = ({ files }, path) => new TextDecoder().decode(files.get(path));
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
 * files that the pack lacks for this filter.
 *
 * Returns {passed, headline, lines, fold, tests, isCaught, said, diagnostics, order}. Each of the
 * `tests` is {name, how, said}, and `isCaught` says that the test `first` failed.
 */
export async function runTests(pack, built, { start, filter, omitted, first, tell = () => {} }) {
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
  const isFirst = (name) => `/${name}/`.includes(`/${first}/`);
  try {
    const all = await names(program, PATIENT, filter);
    all.sort((one, other) => isFirst(other) - isFirst(one));
    const tests = await runEach(program, pack, all, tell);
    const isCaught = tests.some(({ name, how }) => isFirst(name) && FAILED.includes(how));
    return { ...common, ...described(tests, omitted ?? pack.manifest.omitted), isCaught };
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    const headline = _("The program failed before its first test.");
    return { ...common, headline, lines: linesOf(error.message) };
  } finally {
    program.close();
  }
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
  const run = async (...order) => {
    first = await program.run(...order);
    return { ...first, said: first.said?.replace(MISSING_NEWLINE, "\n") };
  };
  const test = await runOne({ run, reportAt: program.reportAt }, name, PATIENT.test, { files });
  if (test.how !== "passed") return test;
  if (test.isSkipped) return { ...test, how: "skipped" };
  const [properties] = JSON.parse(first.report).testsuites[0].testsuite;
  for (let number = 0; `death${number}` in properties; number += 1) {
    const [, place, pattern] = /^(\S+) (.*)/s.exec(properties[`death${number}`]);
    const env = { DEATH_STATEMENT: number };
    const done = await program.run({ args: [`--gtest_filter=${name}`], files, env }, PATIENT.test);
    if (!done.late && done.code !== 0 && new RegExp(pattern).test(done.said)) continue;
    const why = _("this statement should abort the program with “{pattern}”, but it did not", {
      pattern,
    });
    return { ...test, how: done.late ? "hung" : "failed", message: `${place}\n${why}` };
  }
  return test;
}

function described(tests, omitted) {
  const where = (...hows) => tests.filter(({ how }) => hows.includes(how));
  const [passed, failed] = [where("passed"), where(...FAILED)];
  const { lines, fold } = verdict(
    failed.map(({ name, message }) =>
      part(name, false, ["", ...failure(message).map(withoutBytes)]),
    ),
  );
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

/** GoogleTest's matchers print an object as its bytes, which tell a reader nothing. */
const withoutBytes = (line) => line.replace(/\d+-byte object <[^>]*>/g, "…");

const remark = (sentence, items, sign = "–") =>
  items.length ? [`${sign} ${sentence.replace("{names}", () => listed(items))}`] : [];

/** Returns texts such as "Election (24)". */
function bySuite(tests) {
  const suites = tests.map(({ name }) => name.split(".")[0]);
  const count = (suite) => suites.filter((other) => other === suite).length;
  return [...new Set(suites)].map((suite) => `${suite} (${count(suite)})`);
}

/** The lines that a test's code printed, below the test's name. */
function output({ name, how, said }) {
  const lines = how === "skipped" ? [] : printed(said);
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
