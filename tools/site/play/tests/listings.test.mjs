// Tests the results and the stored edits of "Edit and run", with a fake test program.
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { Edits, OWN } from "../js/listings/edits.js";
import { platformNote, runTests, unexecuted, withBug } from "../js/listings/tests.js";

const reportOf = (one) => JSON.stringify({ testsuites: [{ testsuite: [one] }] }, null, 1);
const passes = (said = "") => ({ code: 0, said, report: reportOf({ result: "COMPLETED" }) });
const skips = { code: 0, said: "", report: reportOf({ result: "SKIPPED" }) };
const fails = { code: 1, said: "", report: reportOf({ failures: [{ failure: "a.cpp:3\nlost" }] }) };
const aborts = (said) => ({ code: null, said, fell: "it aborted", report: null });

const files = new Map([["a.cpp", Buffer.from("TEST(S, A) {\n  set();\n  check();\n}")]]);

/** `tests` has the outcome of each test of the suite S, or a function of the environment. */
async function run(tests, options = {}, manifest = {}) {
  const started = [];
  const program = {
    close() {},
    async run({ args: [argument], env }) {
      const list = `S.\n  ${Object.keys(tests).join("\n  ")}`;
      if (argument === "--gtest_list_tests") return { code: 0, said: list };
      const name = argument.split(".")[1];
      started.push(name);
      return tests[name].call?.(null, env) ?? tests[name];
    },
  };
  const pack = {
    manifest: { scripts: [], omitted: [], tooLong: [], storyTests: [], ...manifest },
    files,
  };
  const built = { said: "", programs: [{}] };
  return { ...(await runTests(pack, built, { start: () => program, ...options })), started };
}

test("a test that did not run is named, and is not counted as passed", async () => {
  const manifest = { tooLong: ["S.Long"], omitted: ["code/node/run_test.cpp"] };
  const result = await run({ A: passes(), Skips: skips, Long: passes() }, {}, manifest);
  assert.equal(result.headline, "1 test ran and passed. Some tests did not run.");
  assert.deepEqual(result.lines, [
    "✓ Passed: S (1)",
    "– Not run, because this page cannot run them: S.Skips, S.Long, node/run_test.cpp",
  ]);
});

test("a run in which no test ran does not pass", async () => {
  assert.equal((await run({ Skips: skips })).passed, false);
});

test("a bug's test runs first, and only its failure counts as catching the bug", async () => {
  const tests = { A: fails, AB: passes() };
  const missed = await run(tests, { first: "S.AB" });
  assert.deepEqual([missed.started, missed.isCaught], [["AB", "A"], false]);
  assert.equal((await run(tests, { first: "S.A" })).isCaught, true);
});

test("a test that hangs ends the run, but one that crashes does not", async () => {
  const result = await run({ A: aborts(""), B: { late: true }, C: passes() });
  assert.deepEqual(
    result.tests.map(({ how }) => how),
    ["crashed", "hung", "stopped"],
  );
  assert.equal(result.headline, "2 of 2 tests fail. Some tests did not run.");
});

test("a time-out does not count as catching a bug", async () => {
  assert.equal((await run({ A: { late: true } }, { first: "S.A" })).isCaught, false);
});

const check = (line, words) =>
  `a.cpp:${line}\nValue of: ok\n  Actual: false\nExpected: true\n${words}`;
const failsWith = (...texts) => ({
  ...fails,
  report: reportOf({ failures: texts.map((failure) => ({ failure })) }),
});
const RULE = "a vote must be durable";

test("a failure with a sentence comes first, and a repeated check is shown once", async () => {
  const { lines, fold } = await run({
    Bare: failsWith(check(1, "seed 1"), check(1, "seed 2")),
    Explained: failsWith(check(3, RULE)),
    Same: failsWith(check(3, RULE)),
  });
  assert.deepEqual(lines.slice(0, fold.from), [
    ...["✗ S.Explained", `  ${RULE}`, "    `ok` is false; it should be true", "    a.cpp:3"],
    ...["✗ S.Bare", "  `ok` is false; it should be true", "    seed 1", "    a.cpp:1"],
    "✗ S.Same",
  ]);
});

test("a repair is told only the first rule that it breaks in a test", async () => {
  const tests = { A: failsWith(check(2, RULE), check(3, "this is only a consequence")) };
  const repair = { required: ["S.A"], runs: [] };
  const told = async (options) => (await run(tests, options, { examples: {} })).lines.join();
  assert.match(await told({}), /durable.*consequence/);
  assert.match(await told({ repair }), /durable(?!.*consequence)/);
});

test("a matcher's description is not mistaken for the test's sentence", async () => {
  const expected = "has 2 elements where\nelement #0 is equal to 1,\nelement #1 is equal to 2";
  const text = `a.cpp:3\nValue of: log\nExpected: ${expected}\n  Actual: { 1 }\n${RULE}`;
  const { lines } = await run({ A: failsWith(text) });
  assert.deepEqual(lines.slice(1, 3), [`  ${RULE}`, "    `log` is { 1 }; it should be { 1, 2 }"]);
});

test("a crash does not hide the check that failed before it", async () => {
  const output = `code/a.cpp:3: Failure\nFailed\n${RULE}\n[ END OF FAILURE ]\nmine\n`;
  const { lines, said } = await run({ A: aborts(output) });
  assert.deepEqual(lines.slice(1, 4), [`  ${RULE}`, "    code/a.cpp:3", "  crashed: it aborted"]);
  assert.equal(said, "S.A\n  mine");
});

test("a failed test is played only if its whole run was recorded truthfully", async () => {
  const recording = (...kinds) =>
    kinds.map((kind, seq) => `recorded: ${JSON.stringify({ seq, kind, lane: "1" })}\n`);
  const played = (lines, isPlayable = true) => {
    const tests = { "S.A": { file: "a.cpp", first: 1, last: 4, isPlayable } };
    return run(
      { A: (env) => (env ? aborts(lines.join("")) : failsWith(check(3, RULE))) },
      {},
      { tests },
    );
  };
  const whole = recording("cluster", "state", "crash", "restart", "state", "isolate", "send");
  const injected = recording("cluster", "state", "send", "undrawable");
  const { trace, leading } = await played([...injected, ...whole]);
  assert.deepEqual(
    trace.events.map(({ kind }) => kind),
    ["state", "partition", "send"],
  );
  assert.equal(trace.failure.detail, RULE);
  assert.match(leading.source, /^→ +check/m);
  const truncated = whole.filter((line) => !line.includes("isolate"));
  for (const order of [[injected], [truncated], [whole, false]])
    assert.equal((await played(...order)).trace, undefined);
});

test("each death statement must abort the program with its message", async () => {
  const report = reportOf({ death0: "a.cpp:4 too early", death1: "a.cpp:5 too l.te" });
  const withSecond = (second) => (env) =>
    env ? [aborts("it is too early"), second][env.DEATH_STATEMENT] : { ...passes(), report };
  const passed = async (second) => (await run({ A: withSecond(second) })).passed;
  assert.equal(await passed(aborts("it is too late")), true);
  assert.equal(await passed(aborts("another invariant")), false);
  assert.equal(await passed({ code: 0, said: "too late" }), false);
});

const dying = (...endings) => {
  const report = reportOf(
    Object.fromEntries(endings.map((_, at) => [`death${at}`, `a.cpp:${at + 7} no gap`])),
  );
  return (env) => (env ? endings[env.DEATH_STATEMENT] : { ...passes(), report });
};
const reworded = aborts("code/b.cpp:9: broken invariant: my words (a < b)\n");

test("a death statement's failure says what happened instead", async () => {
  for (const [endings, expected] of [
    [[reworded], /other words.*expects: no gap.*printed: my words/s],
    [[aborts("mine")], /ends the program.*crashed: it aborted.*mine/s],
    [[{ late: true }], /did not finish/],
    [[reworded, passes()], /but it did not\n +a.cpp:8/],
  ])
    assert.match((await run({ A: dying(...endings) })).lines.join("\n"), expected);
});

test("a sentence about the broken rule opens the result, wherever the test has it", async () => {
  const missing = "a.cpp:2\nFailed\na call at or after this line must succeed, but it returned";
  const others = { A: failsWith(check(1, "")), B: dying(reworded), C: failsWith(missing) };
  for (const Explained of [
    failsWith(check(3, "seed 1").replace("false", `false (${RULE})`)),
    failsWith(check(3, "seed 1"), check(3, RULE)),
    aborts(`exercises/a/b/test.cpp:3: Failure\nFailed\n${RULE}\n[ END OF FAILURE ]\n`),
  ]) {
    const { lines } = await run({ ...others, Explained });
    assert.deepEqual(lines.slice(0, 2), ["✗ S.Explained", `  ${RULE}`]);
  }
});

test("a Fill's tests run last, and not for a command or a deliberate bug", async () => {
  const started = async (options) =>
    (await run({ Fill: fails, A: passes() }, options, { fillTests: ["S.Fill"] })).started;
  assert.deepEqual(await started({}), ["A", "Fill"]);
  for (const options of [{ filter: "*-" }, { first: "S.A" }])
    assert.deepEqual(await started(options), ["A"]);
});

test("debug output without a newline is separated from GoogleTest's lines", async () => {
  const { said } = await run({ A: passes("[ RUN      ] S.A\nhere[       OK ] S.A (0 ms)\n") });
  assert.equal(said, "S.A\n  here");
});

test("a compile error runs no test", async () => {
  const result = await runTests({}, { said: "code/a.cpp:3:5: error: no name\n" }, {});
  assert.deepEqual([result.passed, result.lines], [false, ["code/a.cpp:3: no name"]]);
});

test("a bug replaces its lines, and a deletion leaves them as a comment", () => {
  const bug = { line: 2, before: ["  b;"] };
  assert.equal(withBug("a;\n  b;\n", { ...bug, after: ["  c;"] }), "a;\n  c;\n");
  assert.equal(withBug("a;\n  b;\n", { ...bug, after: [] }), "a;\n  // b;\n");
});

test("an edit of a function that no test executes is noticed", () => {
  const functions = ["f", "g", "h"].map((name, at) => [name, at + 1, at + 1, name === "f"]);
  const edited = "// new\nf() { 1; }\ng() { 2; }\nh() {}";
  assert.deepEqual(unexecuted(functions, "f() {}\ng() {}\nh() {}", edited), ["g"]);
});

test("a failure that a native build may not have gets a note", () => {
  const note = (result, added) => platformNote(result, "size_t n;", `size_t n; ${added}`, true);
  const [failed, uncompiled] = [{ tests: [{}] }, { tests: [] }];
  for (const code of ["0x7fUL << 35", "long m;"]) assert.match(note(failed, code), /32 bits/);
  for (const code of ["1ULL << 35", "long long m;"]) assert.equal(note(failed, code), "");
  assert.equal(note({ ...failed, passed: true }, "long m;"), "");
  for (const code of ["throw 1;", "try {"]) assert.match(note(uncompiled, code), /terminal/);
  assert.equal(note(uncompiled, "long typo"), "");
});

const stored = new Map();
const KEY = "raft-step-by-step.listings/log/own/a.cpp";
const own = (original = "a") => new Edits("log", OWN, { "a.cpp": original });
beforeEach(() => {
  stored.clear();
  globalThis.localStorage = {
    getItem: (key) => stored.get(key) ?? null,
    setItem: (key, value) => stored.set(key, value),
    removeItem: (key) => stored.delete(key),
  };
});

test("an edit in format 1 is read, and a damaged one is ignored", () => {
  stored.set(KEY, '{"format":1,"base":97,"text":"b"}');
  assert.deepEqual([own().changed, own().outdated], [{ "a.cpp": "b" }, []]);
  assert.deepEqual(own("a newer text").outdated, ["a.cpp"]);
  for (const value of ["{", '{"format":2,"text":"b"}', '{"format":1}']) {
    stored.set(KEY, value);
    assert.deepEqual(own().changed, {});
  }
});

test("editing a deliberate bug leaves the reader's own edit alone", () => {
  own().save("a.cpp", "mine");
  new Edits("log", "S.A", { "a.cpp": "bug" }).save("a.cpp", "fixed");
  assert.deepEqual(own().changed, { "a.cpp": "mine" });
  own().save("a.cpp", "a");
  assert.equal(stored.has(KEY), false);
});

test("an edit that the browser refuses to store lasts as long as the page", () => {
  globalThis.localStorage.setItem = () => assert.fail("the storage is full");
  const edits = new Edits("storage", OWN, { "a.cpp": "a" });
  edits.save("a.cpp", "b");
  assert.equal(edits.isUnsaved, true);
  assert.deepEqual(edits.changed, { "a.cpp": "b" });
});
