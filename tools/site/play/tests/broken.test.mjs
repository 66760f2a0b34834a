// Tests *Break it*: the checker detects each bug in its solution run, the book's node passes the
// same run, and a saved run reproduces the bug in the terminal.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Beginner } from "../js/beginner.js";
import { GUARANTEES, findViolation } from "../js/broken/judge.js";
import { Planted } from "../js/broken/node.js";
import { withBugNumber } from "../js/broken/bugs.js";
import { load } from "../js/core.js";
import { historyOf } from "../js/history.js";
import { Run } from "../js/run.js";
import { Session } from "../js/session.js";
import { conversations, natively } from "./world.mjs";

const { BOOK_MODULE, BOOK_BROKEN } = process.env;
const buildDir = dirname(BOOK_MODULE);
const make = await load(readFileSync(join(buildDir, "broken.wasm")));
const bugs = JSON.parse(readFileSync(join(buildDir, "bugs.json"), "utf8"));
const cluster = conversations(false).find(([name]) => name === "free_cluster")[1];

/** The directives that the playground's buttons produce. A run may contain no others. */
const BUTTONS =
  /^((campaign|tick-heartbeat|process-ready|crash|restart|partition) \d|heal|stabilize|propose \d \w+|read-index \d \w+|deliver-msgs (\d|drop=\(\d\)) type=Msg\w+)$/;

/** Returns the playground's state after these directives. */
function played(number, lines) {
  const session = new Session(() => new Planted(make, number), withBugNumber(cluster, number));
  for (const line of lines) {
    assert.match(line, BUTTONS);
    assert.equal(session.act(session.run.length, [line]), "");
  }
  return session;
}
const violationOf = ({ run, core }) => findViolation(run, (history) => core.judge(history));

test("a commit that rests on acks for another entry is blamed on the bug", () => {
  const blames = ({ run }) =>
    new Beginner(run).steps.filter(({ words }) => words.includes("Because of the bug"));
  const [step, ...more] = blames(played(3, bugs[2].run));
  assert.match(step?.words ?? "", /node 3 commits an entry that no majority stores.* index 1 /);
  assert.deepEqual(more, []);
  for (const { run } of bugs) assert.deepEqual(blames(played(0, run)), []);
});

bugs.forEach(({ name, run, breaks }, i) => {
  test(`bug ${i + 1}, ${name}, violates a guarantee, and the book's node does not`, () => {
    assert.equal(violationOf(played(0, run)), null);
    const violation = violationOf(played(i + 1, run));
    assert.ok(breaks in GUARANTEES);
    assert.equal(violation?.promise, breaks);
    assert.match(violation.words, /^(?!.*(undefined|NaN|[()])).*[.?]$/);
  });

  test(`bug ${i + 1} is saved with the run, and the terminal reproduces it`, () => {
    const session = played(i + 1, run);
    const file = session.file();
    assert.match(file.split("\n----")[0], new RegExp(`^# bug: ${i + 1}$`, "m"));
    const nativeRun = natively(file, BOOK_BROKEN, { PLANTED: String(i + 1) });
    if (breaks !== "stops") assert.equal(nativeRun.text, file);
    else
      assert.match(
        nativeRun.printed,
        /broken invariant: [^]*stabilize: this is where the node stopped/,
      );
  });
});

test("an aborted node stays aborted until the step is undone", () => {
  const { run } = bugs.find(({ breaks }) => breaks === "stops");
  const number = bugs.findIndex(({ breaks }) => breaks === "stops") + 1;
  const session = played(number, run);
  const { length } = session.run;
  assert.match(session.act(length, ["campaign 2"]), /a node has aborted/);
  assert.equal(session.run.length, length);
  session.undo();
  assert.equal(violationOf(session), null);
  assert.equal(session.act(session.run.length, ["propose 1 b"]), "");
});

test("a request without a response may still have been applied", () => {
  const session = played(0, ["partition 1", "propose 1 a", "stabilize", "read-index 1 r"]);
  const summary = historyOf(session.run).map(({ what, value, end }) => [what, value, end]);
  assert.deepEqual(summary, [
    ["put", "a", undefined],
    ["get", undefined, undefined],
  ]);
});

test("the checker finds no violation in the book's node in any scenario", () => {
  for (const [name, text] of conversations()) {
    const run = new Run(new Planted(make, 0));
    run.play(text);
    const found = findViolation(run, (history) => run.core.judge(history));
    // That scene deliberately shows a stale read under a lease.
    assert.equal(found?.promise, name === "old_lease" ? "answers" : undefined, name);
  }
});
