// Runs a GoogleTest program one test at a time, so that a crash or an endless loop fails only that
// test. Results come from the program's report, not from its output.
//
// A program is a compiler/program.js in the page or a terminal/program.mjs in the terminal. Its
// run({args, files, env}, seconds) returns {late: true} or {code, fell, said, report}, where `fell`
// describes a crash. It also has close(), and `reportAt`, the path for its report.

import { _ } from "../drawing/language.js";
import { read } from "../drawing/trace.js";

/** Time limits in seconds: for a test, for a test after another has hung, and for a mutant. */
export const PATIENT = { test: 20, impatient: 5, wrong: 10 };

/** The program failed to list its tests. */
export class ListingFailed extends Error {}

export async function names(program, { test }, only = "") {
  const patience = 3 * test; // in a page, the first run also compiles the WebAssembly
  const args = ["--gtest_list_tests", ...(only ? [`--gtest_filter=${only}`] : [])];
  const { code, fell, late, said } = await program.run({ args }, patience);
  if (late || code !== 0)
    throw new ListingFailed(
      late
        ? _("it did not finish in {seconds} s", { seconds: patience })
        : tail(said) || fell || _("exit code {code}", { code }),
    );
  const found = [];
  let suite = "";
  for (const line of said.split("\n").map((one) => one.split("  # ")[0])) {
    if (/^\S+\.$/.test(line)) suite = line;
    else if (line.startsWith("  ")) found.push(suite + line.trim());
  }
  return found;
}

/**
 * Returns {name, how, message, said, order} for each test. `how` is passed, failed, crashed or
 * hung. `order` is the trace of the failing thread interleaving, if there is one. tell(done, total)
 * is called for each test.
 */
export async function runAll(program, limits, tell = () => {}, only = "") {
  const cases = [];
  const all = await names(program, limits, only);
  tell(0, all.length);
  for (const name of all) {
    const limit = cases.some(({ how }) => how === "hung") ? limits.impatient : limits.test;
    cases.push(await runOne(program, name, limit));
    tell(cases.length, all.length);
  }
  return cases;
}

/** Returns whether any test fails, stopping at the first failure. */
export async function oneFails(program, limits) {
  for (const name of await names(program, limits)) {
    if ((await runOne(program, name, limits.wrong)).how !== "passed") return true;
  }
  return false;
}

async function runOne(program, name, limit) {
  const args = [
    `--gtest_filter=${name}`,
    "--gtest_color=no",
    `--gtest_output=json:${program.reportAt}`,
  ];
  const done = await program.run({ args }, limit);
  const { said = "" } = done;
  if (done.late)
    return {
      name,
      how: "hung",
      message: _("did not finish in {seconds} s: probably a deadlock or an infinite loop", {
        seconds: limit,
      }),
      said,
    };
  const failures = messagesOf(done);
  if (!failures) return { name, how: "crashed", message: lastWords(done), said };
  if (failures.length || done.code !== 0)
    return {
      name,
      how: "failed",
      message: failures.join("\n") || tail(said),
      said,
      order: orderIn(said),
    };
  return { name, how: "passed", message: "", said };
}

/** Returns the failures in GoogleTest's report, or nothing if no test was reported. */
function messagesOf({ report }) {
  try {
    const ran = JSON.parse(report).testsuites.flatMap((suite) => suite.testsuite);
    return ran.length
      ? ran.flatMap((test) => (test.failures ?? []).map((one) => one.failure))
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Parses the failing interleaving that code/explore/test.cpp prints. Returns undefined if the trace
 * is empty or malformed, as when the reader's code prints a similar line.
 */
function orderIn(said) {
  const line = /^order: (.*)$/m.exec(said);
  try {
    return line && JSON.parse(line[1]).lanes.length ? read(line[1], "the order") : undefined;
  } catch {
    return undefined;
  }
}

const OURS = /^(order: |\[[ -]|\[=|Note: Google Test|Running main\(\)| *\d+ FAILED TESTS?$|$)/;
const FAILURE = /^.+:\d+: (Failure|Skipped)$/;

/** Returns the lines that the reader's code printed, without GoogleTest's own output. */
export function printed(said) {
  const lines = [];
  let failing = false;
  for (const line of said.split("\n")) {
    if (FAILURE.test(line)) failing = true;
    else if (OURS.test(line)) failing = false;
    else if (!failing) lines.push(line);
  }
  return lines;
}

const tail = (said) => said.trimEnd().split("\n").slice(-5).join("\n");

/** Explains why a program ended during a test: with its own error message, or else the crash. */
export function lastWords({ said, fell, code }) {
  const lines = said.split("\n");
  const reason = lines.find((line) => /broken invariant|^yours to write: /.test(line));
  // A failed check names its own line, and the crash may know the reader's line that led to it.
  const caller = /, at (.+:\d+)$/.exec(fell ?? "")?.[1];
  const isElsewhere = caller && !reason?.includes(caller.replace("../", ""));
  if (reason) return reason.trim() + (isElsewhere ? `\ncalled from ${caller}` : "");
  const kept = lines.filter((line) => line && !/^(\[|Note: |Running main)/.test(line));
  const why = fell || _("it ended with exit code {code} in the middle of the test", { code });
  return [_("crashed: {why}", { why }), ...kept.slice(-3)].join("\n");
}
