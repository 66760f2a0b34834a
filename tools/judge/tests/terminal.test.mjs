// Tests running native programs: their output, crashes and timeouts. Shell scripts serve as the
// programs.
import assert from "node:assert/strict";
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { PATIENT, oneFails, runAll } from "../tests.js";
import { NativeNode } from "../terminal/native_node.mjs";
import { Program } from "../terminal/program.mjs";

const folder = mkdtempSync(join(tmpdir(), "book-"));
after(() => rmSync(folder, { recursive: true }));

function program(name, script) {
  const path = join(folder, name);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
  return new Program(path);
}

test("a program gets arguments, files and variables, and its output is captured", async () => {
  const { code, fell, said, left } = await program(
    "fine",
    'cat "$1"; echo "$BOOK_ANSWER" >&2; echo new > "$1"; exit 3',
  ).run(
    { args: ["answer.txt"], files: { "answer.txt": "mine\n" }, env: { BOOK_ANSWER: "here" } },
    10,
  );
  assert.deepEqual(
    [code, fell, said.split("\n").sort(), left["answer.txt"]],
    [3, "", ["", "here", "mine"], "new\n"],
  );
});

test("a fatal signal is described in words", async () => {
  for (const [sign, words] of [
    ["ABRT", "it aborted"],
    ["SEGV", "invalid memory access"],
    ["USR1", "it was ended by SIGUSR1"],
  ]) {
    assert.equal(
      (await program(`falls-${sign}`, `kill -${sign} $$`).run({ args: [] }, 10)).fell,
      words,
    );
  }
  assert.match((await new Program("/nowhere").run({ args: [] }, 10)).fell, /ENOENT/);
});

test("an address that cannot be resolved is not shown", async () => {
  const falls = program("falls", "echo before; echo; echo 'crashed at 12 ab' >&2; kill -SEGV $$");
  const { fell, said } = await falls.run({ args: [] }, 10);
  assert.deepEqual([fell, said.trim()], ["invalid memory access", "before"]);
});

test("a program that times out is killed with all its children", async () => {
  const survived = join(folder, "survived");
  const waits = program("waits", `(sleep 30; touch '${survived}') & wait`);
  assert.equal((await waits.run({ args: [] }, 0.2)).late, true);
  assert.ok(!existsSync(survived));
});

test("only the beginning of endless output is kept", async () => {
  const { said } = await program("talks", "head -c 30000000 /dev/zero | tr '\\\\0' x").run(
    { args: [] },
    20,
  );
  assert.ok(said.length < 10_000_100 && /… 2\d{7} more bytes of output are left out$/.test(said));
});

const TESTS = `case "$1" in
--gtest_list_tests) printf 'A.\\n  passes\\n  fails\\n  falls\\n  hangs\\n' ;;
--gtest_filter=A.passes) echo '{"testsuites":[{"testsuite":[{}]}]}' > report.json ;;
--gtest_filter=A.fails) printf '%s' '{"testsuites":[{"testsuite":[{"failures":[{"failure":"a.cpp:1\\nFailed\\nwhy"}]}]}]}' > report.json; exit 1 ;;
--gtest_filter=A.falls) echo "before"; kill -SEGV $$ ;;
*) sleep 30 ;;
esac`;

test("each test has its own result", async () => {
  const cases = await runAll(program("tests", TESTS), { ...PATIENT, test: 1 });
  assert.deepEqual(
    cases.map(({ name, how }) => `${name} ${how}`),
    ["A.passes passed", "A.fails failed", "A.falls crashed", "A.hangs hung"],
  );
  assert.deepEqual(
    cases.map(({ message }) => message),
    [
      "",
      "a.cpp:1\nFailed\nwhy",
      "crashed: invalid memory access\nbefore",
      "did not finish in 1 s: probably a deadlock or an infinite loop",
    ],
  );
  assert.equal(await oneFails(program("again", TESTS), PATIENT), true);
});

test("a node that aborts reports the violated invariant", async () => {
  const node = new NativeNode(
    program("stops", 'echo "a.cpp:1: broken invariant: it must hold (a < b)" >&2; kill -ABRT $$'),
  );
  await assert.rejects(node.rewrite("x"), /^Error: it must hold \(a < b\)$/);
  assert.deepEqual(
    await new NativeNode(program("refuses", 'echo "$2:1: no such thing"; exit 1')).rewrite("x"),
    { complaint: "answer.txt:1: no such thing" },
  );
});
