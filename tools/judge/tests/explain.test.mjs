// Tests the explanations of compiler, linker and GoogleTest output.
import assert from "node:assert/strict";
import { test } from "node:test";
import { compiler, diagnostics, failure, renamed } from "../explain.js";
import { printed } from "../tests.js";

const BROKEN = `code/raft/log.cpp:12:3: warning: unused variable 'a' [-Wunused-variable]
   12 |   int a = 1;
      |       ^
code/raft/log.cpp:14:10: error: use of undeclared identifier 'entris'
   14 |   return entris.size();
      |          ^~~~~~
1 warning and 1 error generated.
`;

test("the first errors are shown with their lines of code", () => {
  assert.deepEqual(compiler(BROKEN), [
    "code/raft/log.cpp:14: use of undeclared identifier 'entris'",
    "   14 |   return entris.size();",
    "      |          ^~~~~~",
  ]);
});

test("errors after the fourth are only counted", () => {
  const many = Array.from({ length: 6 }, (_, i) => `a.cpp:${i + 1}:1: error: wrong ${i}`).join(
    "\n",
  );
  assert.equal(compiler(many).length, 5);
  assert.equal(
    compiler(many)[4],
    "… and 2 more; fix the first error, which often causes the others",
  );
});

test("a missing function body is reported once, however often it is used", () => {
  const output =
    "wasm-ld: error: rest.o: undefined symbol: raft::Unstable::restore(int)\nwasm-ld: error: rest.o: undefined symbol: raft::Unstable::restore(int)\n";
  assert.deepEqual(compiler(output), [
    "nothing defines raft::Unstable::restore(int): it is declared and used, but its body is missing",
  ]);
});

test("a build that fails in an unknown way shows its last lines", () => {
  assert.deepEqual(compiler("ld: no space left\n"), ["ld: no space left"]);
});

test("warnings and errors have their locations", () => {
  assert.deepEqual(
    diagnostics(BROKEN).map(({ line, column, severity }) => [line, column, severity]),
    [
      [12, 3, "warning"],
      [14, 10, "error"],
    ],
  );
});

const GCC = `/t/tree/code/node/node.cpp: In member function 'int f()':
/t/tree/code/node/node.cpp:12:10: error: 'foo' was not declared in this scope
   12 |   return foo;
      |          ^~~
/t/tree/code/csp/a.hpp:3:1: warning: unused
/t/tree/exercise/exercise.cpp:4:2: error: expected ';'
    4 |   x
`;
const NAMES = {
  "/t/tree/exercise/exercise.cpp": "practice/p/test.cpp",
  "/t/tree/code/node/node.cpp": "practice/p/code/node/node.cpp",
  "/t/tree/": "",
};

test("errors name the reader's own files", () => {
  assert.deepEqual(compiler(renamed(GCC, NAMES)), [
    "practice/p/code/node/node.cpp:12: 'foo' was not declared in this scope",
    "   12 |   return foo;",
    "      |          ^~~",
    "practice/p/test.cpp:4: expected ';'",
    "    4 |   x",
  ]);
});

test("a missing body is also recognized in the native linker's output", () => {
  assert.deepEqual(
    compiler("x.o: in function `main':\nx.cpp:1: undefined reference to `a::f(int)'\n"),
    ["nothing defines a::f(int): it is declared and used, but its body is missing"],
  );
});

for (const [what, output, lines] of [
  [
    "an equality",
    "t.cpp:9\nExpected equality of these values:\n  ch.size()\n    Which is: 0\n  2\nboth values wait",
    ["t.cpp:9", "`ch.size()` is 0, but should equal 2", "both values wait"],
  ],
  [
    "a truth",
    "a.cpp:3\nValue of: ok\n  Actual: false\nExpected: true\nwhy",
    ["a.cpp:3", "`ok` is false; it should be true", "why"],
  ],
  [
    "an order",
    "a.cpp:3\nExpected: (a) < (b), actual: 3 vs 2",
    ["a.cpp:3", "a < b should be true; actual values: 3 vs 2"],
  ],
  [
    "a comparison of calls",
    "a.cpp:3\nExpected: (firstWords(2)) != (log.term(f(1))), actual: 1 vs 1",
    ["a.cpp:3", "firstWords(2) != log.term(f(1)) should be true; actual values: 1 vs 1"],
  ],
  [
    "a comparison whose operand contains a comparison",
    "a.cpp:3\nExpected: ((a) < (b)) != ((c) + 1), actual: 1 vs 1",
    ["a.cpp:3", "(a) < (b) != (c) + 1 should be true; actual values: 1 vs 1"],
  ],
  [
    "a comparison with a parenthesis in a literal",
    `a.cpp:3\nExpected: (text.find("1)")) < (text.find('(')), actual: 3 vs 2`,
    ["a.cpp:3", `text.find("1)") < text.find('(') should be true; actual values: 3 vs 2`],
  ],
  [
    "an unsigned literal",
    "a.cpp:3\nExpected equality of these values:\n  f()\n    Which is: 2\n  0u\n    Which is: 0",
    ["a.cpp:3", "`f()` is 2, but should equal 0"],
  ],
  ["the test's own words", "a.cpp:3\nFailed\nnobody answered", ["a.cpp:3", "nobody answered"]],
  [
    "bytes of an object and the empty error code",
    "a.cpp:3\nExpected equality of these values:\n  f()\n    Which is: system:0\n  timeout\n    Which is: 4-byte object <01-00 00-00>",
    ["a.cpp:3", "`f()` is no error, but should equal `timeout`"],
  ],
  [
    "bytes in a list",
    "a.cpp:3\nExpected equality of these values:\n  f()\n    Which is: { 4-byte object <01-00 00-00> }\n  wanted\n    Which is: { 4-byte object <02-00 00-00> }\nanother entry",
    ["a.cpp:3", "`f()` should equal `wanted`, but does not", "another entry"],
  ],
  [
    "several failures",
    "a.cpp:9\nFailed\none\na.cpp:12: Failure\nFailed\ntwo",
    ["a.cpp:9", "one", "a.cpp:12", "two"],
  ],
]) {
  test(`a GoogleTest failure is explained: ${what}`, () =>
    assert.deepEqual(failure(output), lines));
}

test("a path may contain any character", () => {
  for (const path of ["a b/x.cpp", "/a:1/x.cpp", "/ü & 'q' (2)/x.cpp"]) {
    const output = `In file included from ${path}:1:\n${path}:3:5: error: no name\n    3 | int\n`;
    assert.deepEqual(compiler(output), [`${path}:3: no name`, "    3 | int"]);
    assert.deepEqual(
      diagnostics(output).map(({ file, line }) => [file, line]),
      [[path, 3]],
    );
    const failures = `${path}:7: Failure\nFailed\none\n${path}:9: Failure\nFailed\nratio 1:2`;
    assert.deepEqual(failure(failures), [`${path}:7`, "one", `${path}:9`, "ratio 1:2"]);
    const reported = [`${path}:7\nFailed\none`, `${path}:9\nFailed\nratio 1:2`];
    const said = `[ RUN      ] A.B\nhere\n${failures}\n[  FAILED  ] A.B\n`;
    assert.deepEqual(printed(said, reported), ["here"]);
  }
});

test("an error in a template or macro names and marks the line that uses it", () => {
  const error = "book.hpp:6:1: error: no call operator";
  const requested = "note: in instantiation of function template specialization 'f' requested here";
  for (const lines of [
    [error, `/usr/include/a:1:1: ${requested}`, `mine.cpp:4:2: ${requested}`],
    ["book.hpp:9:1:   required from 'void g()'", "mine.cpp:4:2:   required from here", error],
    [error, "mine.cpp:4:2: note: in expansion of macro 'F'", "b.hpp:1:1: note: declared here"],
  ]) {
    const output = lines.join("\n");
    assert.deepEqual(compiler(output), [
      "book.hpp:6: no call operator",
      "mine.cpp:4: this line leads to the error above",
    ]);
    assert.equal(diagnostics(output).at(-1).file, "mine.cpp");
  }
});
