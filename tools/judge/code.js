// Checks a Fill, Hunt or Kill exercise: builds the reader's files into a program, and runs its
// tests.
//
// `exercise` is {runs, invariant, scenario, wrong, strict, starter}. `runs` is "tests" or
// "scenario", and `scenario` is the scenario's text. `invariant` lists, one per line, the
// invariants that a Hunt's answer may name. `wrong` names the mutants that the reader's test must
// kill, and with `strict` each mutant is scored separately. `starter` has the original files.
//
// `world` is the environment: the page or the terminal. build(name) builds the program with a
// mutant, or the correct code if the name is "", and returns {said, program}, without a program
// after a compile error. `names` maps paths to the file names that the reader sees. `limits` has
// the shape of PATIENT. tell(step, done, total) receives the progress. `hide`, if present, is the
// function that hashed the invariant's name.

import { _, translated } from "../drawing/language.js";
import { transcript } from "../drawing/words.js";
import { compiler, diagnostics, failure, renamed } from "./explain.js";
import { ListingFailed, lastWords, oneFails, printed, runAll, withCaller } from "./tests.js";
import { unfit as refusalOf } from "./unfit.js";
import { linesOf, part, verdict } from "./verdict.js";

const SCENARIO = "scenario.txt";
const SCENARIO_SECONDS = 20; // seconds for a scenario
const CORRECT = "";
// A reader's test must pass on the correct code this many times, before and after the mutants.
const REPEATS = 3;

/**
 * Returns {passed, lines, said, diagnostics, broken, ran, notRun, failed, order}. `broken` means
 * that the answer does not compile. `ran` counts the tests that ran on the correct code, `notRun`
 * those that `limits.maxHung` omitted, and `failed` names those that failed. `order` is the trace
 * of the first failing thread interleaving.
 */
export async function judge(exercise, files, world) {
  const refusal = refusalOf(files, exercise.starter);
  if (refusal) return refusal;
  const built = await world.build(CORRECT);
  const output = renamed(built.said, world.names);
  const locations = diagnostics(output);
  if (!built.program)
    return {
      ...verdict([buildFailure(built, output)]),
      said: "",
      diagnostics: locations,
      broken: true,
    };
  const times = exercise.wrong.length ? REPEATS : 1;
  const {
    parts,
    heard = "",
    lines = printed(heard),
    run,
    notRun,
    order,
  } = await checkProgram(exercise, built.program, world, times);
  const failed = parts.filter((one) => !one.passed).map((one) => one.name);
  const ran = parts.length;
  const about = {
    said: heard,
    printed: lines,
    diagnostics: locations,
    ran,
    notRun,
    failed,
    order,
  };
  const passed = !failed.length;
  if (exercise.wrong.length)
    return { ...(await killed(parts, exercise, passed && !run, world, run)), ...about };
  if (exercise.invariant && passed)
    parts.push(checkInvariant(exercise.invariant, files["answer.txt"] ?? "", world.hide));
  return { ...verdict(parts), ...about };
}

/** Returns a result that fails for each mutant that the exercise's own test or scenario misses. */
export async function survivors(exercise, world) {
  const parts = [];
  for (const name of exercise.wrong) {
    parts.push(
      exercise.runs === "scenario"
        ? await disagrees(name, exercise, world)
        : await isKilled(name, world),
    );
  }
  return verdict(parts);
}

function buildFailure({ late }, output) {
  if (late)
    return part(_("build"), false, [_("did not finish compiling in {late} minutes", { late })]);
  return part(_("it does not compile"), false, ["", ...compiler(output)]);
}

async function checkProgram({ runs, scenario }, program, world, times = 1) {
  try {
    return runs === "scenario"
      ? await checkScenario(program, scenario, world)
      : await tested(program, world, times);
  } finally {
    program.close();
  }
}

/** Runs the tests up to `times` times. `run` is the number of a run that failed after a pass. */
async function tested(program, world, times) {
  let cases;
  let run = 0;
  let notRun;
  const tell = (done, total) => {
    notRun = total - done;
    world.tell(_("Testing"), done, total);
  };
  try {
    do {
      run += 1;
      cases = await runAll(program, world.limits, tell, world.only);
    } while (run < times && cases.every(({ how }) => how === "passed"));
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    return {
      parts: [
        part(_("start of the program"), false, [
          _("the test program did not start: {why}", { why: error.message }),
        ]),
      ],
    };
  }
  if (!cases.length) {
    const why = world.only
      ? _("no test matches {only}", { only: world.only })
      : _("the file contains no test: write TEST(Suite, Name) { … }");
    return { parts: [part(_("tests"), false, [why])] };
  }
  const heard = cases.map((one) => one.said).join("");
  const chance = run > 1 && cases.some(({ how }) => how !== "passed");
  return {
    heard,
    lines: cases.flatMap(({ said, failures }) => printed(said, failures)),
    run: chance ? run : 0,
    notRun,
    order: cases.find(({ order }) => order)?.order,
    parts: cases.map(({ name, how, message, order }) =>
      part(name, how === "passed", [
        ...describeFailure(how, renamed(message, world.names)),
        ...stepByStep(order),
      ]),
    ),
  };
}

/** Lists the steps of the failing interleaving, unless the failure is its only event. */
function stepByStep(order) {
  if (!order || order.events.length < 2) return [];
  const steps = linesOf(transcript(order)).slice(-order.events.length);
  return [_("The threads ran in this order:"), ...steps.map((line) => `  ${line}`)];
}

const describeFailure = (how, message) => (how === "failed" ? failure(message) : linesOf(message));

/** Checks that the reader's node prints the same output as the correct node. */
async function checkScenario(program, scenario, world) {
  world.tell(_("Running the scenario"), 0, 0);
  const done = await program.run(
    { args: [SCENARIO], files: { [SCENARIO]: scenario } },
    SCENARIO_SECONDS,
  );
  const passed = done.code === 0;
  const words = done.late
    ? _("the scenario did not finish in {seconds} s", { seconds: SCENARIO_SECONDS })
    : done.fell && !done.said.includes("broken invariant")
      ? renamed(lastWords(done), world.names)
      : withCaller(done.said, done.caller && renamed(done.caller, world.names)) ||
        _("the scenario ended with exit code {code}", { code: done.code });
  return {
    parts: [
      part(
        _("the output of {file}", { file: SCENARIO }),
        passed,
        passed
          ? []
          : linesOf(words)
              .filter((line) => line.trim())
              .slice(0, 40),
      ),
    ],
  };
}

/**
 * Checks that the reader's test passes on the correct code every time, and fails on every mutant. A
 * flaky test would otherwise appear to kill every mutant.
 */
async function killed(right, { runs, wrong, strict }, passed, world, run) {
  if (!passed) return verdict(right, unfit(run));
  const parts = [part(_("passes on the correct code"), true)];
  for (const [at, name] of wrong.entries()) {
    world.tell(_("Running your test on the buggy variants"), at, wrong.length);
    parts.push(await isKilled(name, world));
  }
  // A grader runs the mutants in a secret order, so sort the results before reporting them.
  if (strict) parts.push(...parts.splice(1).sort((one, other) => (one.name < other.name ? -1 : 1)));
  const alive = parts.filter((one) => !one.passed).length;
  if (!alive || (strict && alive < wrong.length)) {
    const again = await checkProgram(
      { runs },
      (await world.build(CORRECT)).program,
      world,
      REPEATS,
    );
    const failed = again.parts.some((one) => !one.passed);
    if (failed) return verdict(again.parts, unfit(REPEATS + (again.run || 1)));
  }
  return verdict(
    parts.map(anonymous),
    alive
      ? _(
          "{alive} of {all} wrong ones survive your test: the test also passes on these buggy variants.",
          {
            alive,
            all: wrong.length,
          },
        )
      : "",
  );
}

/** A variant's name describes its bug, so the reader sees the name only after the kill. */
const anonymous = (one, number) => ({ ...one, label: _("buggy variant {number}", { number }) });

const unfit = (run) =>
  run
    ? _("Your test must pass on the correct code every time, but it failed in run {run}:", { run })
    : _("Your test must pass on the correct code, but it fails:");

const kills = (name) => _("kills: {name}", { name: translated(name) });
const tried = (title, dead) => part(title, dead, dead ? [] : [_("survived")]);

/** Checks that a test fails on a mutant. A program that cannot start also counts as killed. */
async function isKilled(name, world) {
  const title = kills(name);
  const { program, said } = await world.build(name);
  if (!program) return buildError(title, said, world);
  try {
    return tried(title, await oneFails(program, world.limits));
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    return part(title, true);
  } finally {
    program.close();
  }
}

/** Checks that a mutant's output differs from the scenario's expected output. */
async function disagrees(name, exercise, world) {
  const title = kills(name);
  const { program, said } = await world.build(name);
  if (!program) return buildError(title, said, world);
  const {
    parts: [conversation],
  } = await checkProgram(exercise, program, world);
  return tried(title, !conversation.passed);
}

function buildError(title, output, world) {
  return part(title, false, [
    _("the buggy variant does not compile; this is an error in the exercise itself"),
    ...compiler(renamed(output, world.names)),
  ]);
}

// An invariant's name, with any separators. The prefix may be missing if nothing else is written.
const INVARIANT = /\bINV(?!ariant)(?:(?!\bINV)\D){2,24}\d+|^(?!.*\bINV)[a-z]\D*\d+$/gi;

/** Reduces an invariant's name to its letters and digits, without the prefix. */
const invariantKey = (name) => name.toLowerCase().replace(/^inv|[\W_]/g, "");

/** Returns the accepted invariants in a form that `judge` can compare but students cannot read. */
export const hiddenInvariants = (names, hide) =>
  linesOf(names).map(invariantKey).map(hide).join("\n");

/** Checks that a Hunt's answer names an invariant, and only invariants that the bug violates. */
function checkInvariant(accepted, typed, hide = (name) => name) {
  const answer = typed.normalize("NFKC");
  // The name may follow the starter's colon, have a line of its own, or replace the whole file.
  const afterColon = /^\s*broken invariant:(.*\w.*)$/im.exec(answer)?.[1];
  const others = linesOf(answer).filter((text) => !/^\s*(#|broken invariant:)/i.test(text));
  const line = afterColon ?? others.join(" ");
  const bare = line.replace(/^[^\w]+|[^\w]+$/g, ""); // quotes, or a full stop
  const keys = linesOf(accepted).map(invariantKey);
  const names = bare.match(INVARIANT);
  const wrong = (names ?? [bare]).find((name) => !keys.includes(hide(invariantKey(name))));
  if (wrong === undefined) return part(_("the invariant is named"), true);
  if (wrong && !names)
    return part(_("the invariant is named"), false, [
      _("{given} is not an invariant's name; copy a name that begins with INV- from the chapter", {
        given: wrong,
      }),
    ]);
  const why = wrong
    ? _("{given} is not an invariant that the bug violates", { given: wrong.toUpperCase() })
    : _(
        "the code is correct; now name the invariant that the bug violated, after the colon in answer.txt",
      );
  return part(_("the invariant is named"), false, [why]);
}
