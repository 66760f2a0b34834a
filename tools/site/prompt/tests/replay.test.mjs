// Tests how a script is read and limited. The check `exercises-prompt` tests the tasks.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { checkScript, play } from "../js/replay/check.js";

const module = await WebAssembly.compile(readFileSync(process.env.BOOK_SERVER));
const EXERCISE = { task: "StaleRead", varies: ["wall"], seed: 0 };
const LINES = [
  "cut c",
  "etcdctl put wall/color red",
  "etcdctl --endpoints $client_c get wall/color --consistency s",
];
const checked = (script) => checkScript(module, EXERCISE, { "answer.txt": script });

test("comments, empty lines, CRLF and a pasted prompt change nothing in the run", async () => {
  const plain = await checked(LINES.join("\n"));
  const pasted = await checked(
    `\ufeff${LINES.map((line) => `  $ ${line}\r\n\r\n# x\r\n`).join("")}`,
  );
  ok(plain.passed);
  deepEqual([pasted.said, pasted.run.cluster.now], [plain.said, plain.run.cluster.now]);
});

test("lines that are entered later give the same run as the whole script", async () => {
  const whole = await play(module, EXERCISE, {}, LINES.join("\n"));
  const typed = await play(module, EXERCISE, {}, "");
  for (const line of LINES) await typed.enter(line);
  deepEqual([typed.output, typed.looks], [whole.output, whole.looks]);
  equal(typed.cluster.now, whole.cluster.now);
});

test("a transaction may have its printed titles, and lack its last empty lines", async () => {
  const { said } = await checked("etcdctl txn -i\ncompares:\n\n# the write\nput k v");
  match(said, /^SUCCESS$/m);
});

test("a watch moves to the background, or ends at ^C", async () => {
  const [kept, ended] = ["", "^C\n"].map((key) => `etcdctl watch k\n${key}etcdctl put k v\n`);
  match((await checked(kept)).said, /^PUT$/m);
  match((await checked(ended)).said, /\^C\n\$ etcdctl put k v\nOK\n$/);
});

test("a failure has the line and the story of its request", async () => {
  const { passed, at, story } = await checked(`# first\n${LINES.slice(1).join("\n")}`);
  deepEqual([passed, at, story.member], [false, 2, "c"]);
});

for (const [limit, script] of [
  [/at most 300 lines/, "true\n".repeat(301)],
  [/answer.txt:2: A run may take at most 600 simulated seconds/, "true\nsleep 601\n"],
  [/at most 1000 commands/, `${"true;".repeat(1000)}true`],
  [/at most 1000 commands/, "etcdctl watch k -- etcdctl put k v &\netcdctl put k v\n"],
  [/lacks the memory for so long a text/, `x=1\n${"x=$x$x;".repeat(40)}true`],
  [/answer.txt:1: The script ends inside this command/, "etcdctl put k 'v\n"],
])
  test(`a script gets the verdict ${limit}`, async () => {
    const { passed, lines } = await checked(script);
    ok(!passed);
    match(lines.join("\n"), limit);
  });
