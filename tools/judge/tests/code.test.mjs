// Tests the checking of code exercises, with a fake environment that compiles nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { judge } from "../code.js";
import { predict } from "../predict.js";
import { PATIENT, printed } from "../tests.js";
import { part, verdict } from "../verdict.js";

/** A fake environment whose programs have one test, with the results listed in `outcomes`. */
function world(outcomes) {
  const left = { ...outcomes };
  const runs = (name) => ({
    reportAt: "report.json",
    close() {},
    run({ args }) {
      if (args[0] === "--gtest_list_tests") return { code: 0, said: "Mine.\n  Works\n" };
      const passes = (left[name] ?? []).shift() ?? true;
      const failures = passes ? [] : [{ failure: "no" }];
      const report = JSON.stringify({ testsuites: [{ testsuite: [{ failures }] }] });
      return { code: passes ? 0 : 1, said: "", report };
    },
  });
  return {
    build: (name) => ({ said: "", program: runs(name) }),
    names: {},
    limits: PATIENT,
    tell() {},
  };
}
const kill = { runs: "tests", wrong: ["it forgets"], invariant: "" };
const hunt = { runs: "tests", wrong: [], invariant: "INV-LOG-1" };

test("a test that always passes on the correct code and fails on the mutant kills it", async () => {
  assert.ok((await judge(kill, {}, world({ "it forgets": [false] }))).passed);
});

for (const failing of [0, 1, 2, 3, 4, 5]) {
  test(`a test that fails on the correct code in run ${failing + 1} kills nothing`, async () => {
    const right = Array.from({ length: 6 }, (_, run) => run !== failing);
    const result = await judge(kill, {}, world({ "": right, "it forgets": [false] }));
    assert.equal(result.passed, false);
    assert.match(
      result.lines[0],
      failing ? new RegExp(`every time, but it failed in run ${failing + 1}:`) : /, but it fails:$/,
    );
  });
}

for (const answer of [
  "broken invariant: INV-LOG-1",
  "broken invariant: INV-LOG-1.",
  "Broken invariant:\tinv-log-1  \r\n",
  'broken invariant: "INV-LOG-1"',
  "broken invariant: ``INV-LOG-1``, I think".replace(", I think", "!"),
  "broken invariant: (INV-LOG-1)",
  "INV-LOG-1\n",
  "# Name the invariant.\nbroken invariant:\nINV-LOG-1\n",
]) {
  test(`a Hunt accepts the answer ${JSON.stringify(answer)}`, async () => {
    assert.ok((await judge(hunt, { "answer.txt": answer }, world({}))).passed);
  });
}

for (const answer of [
  "",
  "broken invariant:",
  "broken invariant: .",
  "broken invariant: INV-LOG-2.",
  "INV-LOG-1\nINV-LOG-2\n",
  "broken invariant: INV-LOG-2\nINV-LOG-1\n",
  "# INV-LOG-1\nbroken invariant:\n",
]) {
  test(`a Hunt rejects the answer ${JSON.stringify(answer)}`, async () => {
    assert.equal((await judge(hunt, { "answer.txt": answer }, world({}))).passed, false);
  });
}

test("a Hunt accepts each invariant that its bug violates, and no list with another", async () => {
  const exercise = { ...hunt, invariant: "INV-LOG-1\nINV-READ_INDEX-2" };
  const check = (names) =>
    judge(exercise, { "answer.txt": `broken invariant：${names}` }, world({}));
  for (const names of ["INV-LOG-1", "inv-read_index-2", "INV-LOG-1 and INV-READ_INDEX-2"])
    assert.ok((await check(names)).passed, names);
  for (const names of ["INV-LOG-12", "INV-LOG-1, INV-LOG-12"])
    assert.match((await check(names)).lines[0], / INV-LOG-12 is not an invariant that the bug/);
});

test("a Hunt compares only the letters and digits of an invariant's name", async () => {
  const exercise = { ...hunt, invariant: "INV-JOIN_ETCD-1" };
  const check = (name) => judge(exercise, { "answer.txt": name }, world({}));
  const slips = ["INV-JOIN-ETCD-1", "INV - JOIN_ETCD - 1", "inv–join etcd–1", "INVJOINETCD1"];
  for (const name of [...slips, "JOIN_ETCD-1", "an invalid version breaks INV_JOIN_ETCD_1"])
    assert.ok((await check(name)).passed, name);
  for (const name of ["INV-JOIN-ETCD-11", "INV-JOIN_ETCD-1, INV JOIN ETCD 2"])
    assert.match((await check(name)).lines[0], /is not an invariant that the bug violates/);
  assert.match((await check("INV-JOIN_ETCD")).lines[0], /is not an invariant's name/);
});

test("a byte order mark before a correct answer is ignored", () => {
  const exercise = { says: "one\ntwo\n", whose: "the program" };
  assert.ok(predict(exercise, { "answer.txt": "\uFEFFone\ntwo\n" }).passed);
});

test("a program's output is reported without GoogleTest's lines and failures", () => {
  const output = [
    "Running main() from gtest_main.cc",
    "Note: Google Test filter = Mine.Works",
    "[==========] Running 1 test from 1 test suite.",
    "[ RUN      ] Mine.Works",
    "look here",
    "test.cpp:3: Failure",
    "Expected: one",
    "[  FAILED  ] Mine.Works (0 ms)",
    "",
    "and here",
    "",
    " 1 FAILED TEST",
  ].join("\n");
  assert.deepEqual(printed(output), ["look here", "and here"]);
});

test("failures that exceed the limit on output do not count as printed by the answer", () => {
  const failures = [1, 2, 3, 4].map((row) => `test.cpp:3\nExpected: one\nrow ${row} is wrong`);
  const [a, b, c, d] = failures.map((one) => `${one.replace("\n", ": Failure\n")}\n`);
  const gap = "\n… 70 more bytes of output are left out";
  assert.deepEqual(printed(`${a}${gap}`, failures), []);
  const cut = `${a}${b.slice(0, -4)}${gap}\n${c.slice(-9)}${d}`;
  assert.deepEqual(printed(`mine\n${cut}`, failures), ["mine"]);
  assert.deepEqual(printed(`${a}mine${gap}`, failures), ["mine", gap.trim()]);
});

/** A fake environment with `count` tests, each of which prints `said` and never finishes. */
function hanging(count, said, limits = PATIENT) {
  const list = `Mine.\n${Array.from({ length: count }, (_, at) => `  Hangs${at}\n`).join("")}`;
  const run = ({ args }) =>
    args[0] === "--gtest_list_tests" ? { code: 0, said: list } : { late: true, said };
  return { ...world({}), limits, build: () => ({ said: "", program: { run, close() {} } }) };
}

test("the output of many tests that print endlessly is limited as a whole", async () => {
  const said = `${"x".repeat(9_999_999)}\n`;
  const result = await judge({ ...hunt, invariant: "" }, {}, hanging(60, said));
  assert.equal(result.failed.length, 60);
  assert.ok(result.printed[0].startsWith("x") && JSON.stringify(result).length < 5 * said.length);
});

test("with maxHung, the remaining tests are counted instead of run", async () => {
  const limits = { ...PATIENT, maxHung: 3 };
  const { passed, ran, notRun } = await judge(hunt, {}, hanging(10, "", limits));
  assert.deepEqual([passed, ran, notRun], [false, 3, 7]);
});

test("what an answer prints after a failed expectation is shown", async () => {
  const failure = "test.cpp:3\nValue of: f()\n  Actual: false\nExpected: true\nwhy";
  const text = failure.replace("\n", ": Failure\n");
  const said = `first${text}\n  second\n${text}\nthird[  FAILED  ] Mine.Works (0 ms)\n`;
  const shown = async (outcome) => {
    const run = ({ args }) =>
      args[0] === "--gtest_list_tests" ? { code: 0, said: "Mine.\n  Works\n" } : outcome;
    const build = () => ({ said: "", program: { run, close() {} } });
    return (await judge({ ...hunt, invariant: "" }, {}, { ...world({}), build })).printed;
  };
  const testsuite = [{ failures: [{ failure }, { failure }] }];
  const report = JSON.stringify({ testsuites: [{ testsuite }] });
  assert.deepEqual(await shown({ code: 1, said, report }), ["first", "  second", "third"]);
  assert.equal((await shown({ code: null, said: `${text}\nlast\n` })).at(-1), "last");
});

test("a program that aborts is reported with its own error message, if it has one", async () => {
  const stops = (said) => ({
    run: ({ args }) =>
      args[0] === "--gtest_list_tests"
        ? { code: 0, said: "Mine.\n  Works\n" }
        : { code: null, fell: "it aborted", said },
    close() {},
  });
  const report = async (output) => {
    const build = () => ({ said: "", program: stops(output) });
    return (await judge({ ...hunt, invariant: "" }, {}, { ...world({}), build })).lines;
  };
  assert.deepEqual(
    await report("[ RUN      ] Mine.Works\nyours to write: Channels, csp::Ring::push\n"),
    ["✗ Mine.Works   yours to write: Channels, csp::Ring::push"],
  );
  assert.match((await report("something else\n"))[0], /crashed: it aborted$/);
});

test("failures after the first are folded if they have many lines", () => {
  const failure = (name, count) => part(name, false, Array(count).fill("why"));
  const good = part("D", true);
  const { lines, fold } = verdict([failure("A", 3), failure("B", 5), good, failure("C", 4)], "Oh:");
  assert.deepEqual(fold, { from: 4, to: 13, count: 2 });
  assert.deepEqual(lines.slice(0, 5), ["Oh:", "✗ A   why", "    why", "    why", "✗ B   why"]);
  assert.deepEqual(lines.slice(13), ["✓ 1 of 4 pass: D"]);
  assert.equal(verdict([failure("A", 30), good, failure("C", 4)]).fold, undefined);
});

test("a kill names each killed variant once, and no surviving variant", async () => {
  const exercise = { ...kill, wrong: ["it forgets", "it lies"] };
  const { lines, parts } = await judge(exercise, {}, world({ "it forgets": [false] }));
  assert.deepEqual(lines.slice(1), [
    "✗ buggy variant 2   survived",
    "✓ 2 of 3 pass: passes on the correct code, kills: it forgets",
  ]);
  assert.equal(parts["kills: it lies"], false); // graders count the parts by name
});

test("case, character width and spaces next to punctuation do not count in a prediction", () => {
  const passes = (says, answer) => predict({ says }, { "answer.txt": answer }).passed;
  assert.ok(passes("watcher 1: 4,4,5", "watcher 1: 4, 4 , 5"));
  assert.ok(passes("red, green", "red,green"));
  assert.ok(passes("too slow: nobody knows", "too slow:Nobody knows"));
  assert.ok(passes("watcher 1: 4,4,5", "watcher　１：４，4、5\u200b"));
  assert.ok(passes('1/12 [Entry "blue"] (id=2) x> -', "1 / 12 【entry “blue”】（id = 2） X 》 —"));
  for (const wrong of ["4 4 5", "44,5", "4,4,5,", "4.4.5", "4,4,-5"])
    assert.ok(!passes("4,4,5", wrong), wrong);
  assert.ok(!passes("notes: 1 2", "notes: 12"));
});

test("a remark after a prediction does not count", () => {
  const passes = (says, answer) => predict({ says }, { "answer.txt": answer }).passed;
  for (const remark of ["  # the third of four", "#3", " // 3rd", "\t＃ 第三", " #", "\n// done"])
    assert.ok(passes("committed 10\nwon", `committed 10${remark}\r\nwon${remark}`), remark);
  for (const wrong of ["committed 12 # 10", "committed # 10", "# committed 10", "committed 10 12"])
    assert.ok(!passes("committed 10", wrong), wrong);
  assert.ok(!passes("at http://a", "at http://b"));
});

test("a wrong prediction names every wrong line, numbered as in the file", () => {
  const exercise = { says: "a\nb\nc\nd\ne\nf\n", whose: "the program" };
  const last = (answer) => predict(exercise, { "answer.txt": answer }).lines.at(-1).trim();
  assert.equal(last("# mine\nx\nb\nc\nd\nx\nf\n"), "line 6 is also wrong");
  assert.equal(last("x\nb\nc\nd\ne\nf\n"), "lines 2–6 are right");
  assert.deepEqual(predict(exercise, { "answer.txt": "x\nx\nx\n__\ne\nx\n" }).lines.slice(1), [
    "    line 1: `x`: the program prints something else",
    "    lines 2–3, 6 are also wrong",
    "    line 4 still has a blank",
  ]);
  assert.equal(last("a\nx\nf\n"), "line 3 is right");
  assert.equal(last("a\nx, y\n"), "line 2: `x, y`: the program prints something else");
});
