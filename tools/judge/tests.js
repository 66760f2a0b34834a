// Runs a GoogleTest program one test at a time: a test that crashes or runs for ever costs its
// own verdict only, and the program's own report, not its output, says what passed.
//
// A program has run({args, files, env}, seconds), which gives {late: true}, or {code, fell, said,
// report}: `fell` says in words why it ended in the middle; `reportAt`, where it may write its
// report; close(). It is a program of the page (compiler/program.js) or of the terminal
// (terminal/program.mjs).

import { _ } from "../drawing/language.js";
import { read } from "../drawing/trace.js";

/** Seconds for a test; for one once another has hung; and for one that is to fail. */
export const PATIENT = { test: 20, impatient: 5, wrong: 10 };

// Once the tests of a program have printed this much, the output of further tests is dropped.
const MAX_OUTPUT_CHARACTERS = 10_000_000;
const SKIPPED = /"result": "SKIPPED"/; // in GoogleTest's report

/** The program could not even say which tests it has. */
export class ListingFailed extends Error {}

export async function names(program, { test }, only = "") {
  const patience = 3 * test; // a page's program is compiled to the machine's code at its first run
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
 * Every test's {name, how, message, said, failures, order}; `how` is passed, failed, crashed or
 * hung; `order` is the trace of the order of threads that failed, if there is one;
 * tell(done, total) hears of each. If `limits.maxHung` tests hang or exceed the memory limit, the
 * others are not run.
 */
export async function runAll(program, limits, tell = () => {}, only = "") {
  const cases = [];
  const all = await names(program, limits, only);
  tell(0, all.length);
  let characters = 0;
  for (const name of all) {
    const hung = cases.filter(({ how }) => how === "hung").length;
    if (hung + cases.filter((one) => one.isOutOfMemory).length === limits.maxHung) break;
    const one = await runOne(program, name, hung ? limits.impatient : limits.test);
    cases.push(characters < MAX_OUTPUT_CHARACTERS ? one : { ...one, said: "" });
    characters += one.said.length;
    tell(cases.length, all.length);
  }
  return cases;
}

/** Whether a test does not pass; the first that doesn't ends the matter. */
export async function oneFails(program, limits) {
  for (const name of await names(program, limits)) {
    if ((await runOne(program, name, limits.wrong)).how !== "passed") return true;
  }
  return false;
}

/** Runs one test, as `runAll` does. `setting` may have the program's `files` and `env`. */
export async function runOne(program, name, limit, setting = {}) {
  const args = [
    `--gtest_filter=${name}`,
    "--gtest_color=no",
    `--gtest_output=json:${program.reportAt}`,
  ];
  const done = await program.run({ ...setting, args }, limit);
  const { said = "", isOutOfMemory } = done;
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
  if (!failures) return { name, how: "crashed", message: lastWords(done), said, isOutOfMemory };
  if (failures.length || done.code !== 0)
    return {
      name,
      how: "failed",
      message: failures.join("\n") || tail(said),
      said,
      failures,
      order: orderIn(said.replace(MISSING_NEWLINE, "\n")),
    };
  return { name, how: "passed", message: "", said, isSkipped: SKIPPED.test(done.report) };
}

/** The failures in GoogleTest's report; nothing if there is no report of a test that ran. */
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
 * code/explore/test.cpp prints it. Where nothing was reported but the failure, there is none; nor
 * where the reader's code prints such a line.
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
// Where a line of GoogleTest or of the explorer follows debug output that lacks its newline.
const MISSING_NEWLINE = /(?<=.)(?=\[ +(?:OK|FAILED) +\] |order: \{)/g;
// GoogleTest's own part of a failure, for a test that crashed and so wrote no report.
const FAILURE = /^.+:\d+: Failure\n(?:(?:Expected|Value of:|Failed$| {2}).*\n)*/gm;
const SKIP = /^.+:\d+: Skipped\n.*\n/gm;
// The note, in any language, that replaces a part of a long output.
const GAP = /\n….*\d.*\n?/;

/**
 * Returns the lines of a test's output that the reader's code printed. Nothing in the output marks
 * the end of a failure, so the texts of the report's `failures` are removed.
 */
export function printed(said, failures = []) {
  const texts = failures.map((failure) => `${failure.replace("\n", ": Failure\n")}\n`);
  const isOfFailure = (part) => texts.some((text) => text.includes(part));
  const isCutFailure = (piece) => GAP.test(piece) && piece.split(GAP).every(isOfFailure);
  const kept = [];
  let from = 0;
  for (const text of texts) {
    const at = said.indexOf(text, from);
    if (at < 0) continue;
    kept.push(said.slice(from, at));
    from = at + text.length;
  }
  const pieces = [...kept, said.slice(from)].filter((piece) => !isCutFailure(piece));
  const rest = pieces.join("\n").replace(MISSING_NEWLINE, "\n");
  const lines = rest.replace(FAILURE, "").replace(SKIP, "").split("\n");
  return lines.filter((line) => !OURS.test(line));
}

const tail = (said) => said.trimEnd().split("\n").slice(-5).join("\n");

// GoogleTest's own lines, and libc++'s line for what `fell` already says in words.
const NOT_OF_CRASH = /^(\[|Note: |Running main)|bad_alloc was thrown/;

/** A failed check names its own line in `reason`. Adds the `caller` that led to the check. */
export function withCaller(reason, caller) {
  const isElsewhere = caller && !reason.includes(`${caller.replace("../", "")}:`);
  return reason.trim() + (isElsewhere ? `\n${_("called from {caller}", { caller })}` : "");
}

/** Why a program ended in the middle: its own line about it, or what befell it. */
export function lastWords({ said, fell, code, caller }) {
  const lines = said.split("\n");
  const reason = lines.find((line) => /broken invariant|^yours to write: /.test(line));
  if (reason) return withCaller(reason, caller);
  const kept = lines.filter((line) => line && !NOT_OF_CRASH.test(line));
  const why = fell || _("it ended with exit code {code} in the middle of the test", { code });
  return [_("crashed: {why}", { why }), ...kept.slice(-3)].join("\n");
}
