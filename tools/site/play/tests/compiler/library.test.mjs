// Tests the explanation of standard names that the page's library lacks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnostics } from "../../../../judge/explain.js";
import { aboutLibrary } from "../../js/compiler/library.js";

const linesFor = (...errors) =>
  aboutLibrary(diagnostics(errors.map((error) => `x.cpp:5:34: ${error}`).join("\n")));

test("each missing standard name and header is named once", () => {
  const [line, ...more] = linesFor(
    "error: no member named 'enumerate' in namespace 'std::ranges::views'",
    "error: no member named 'fold_left_first' in namespace 'std::ranges'",
    "error: no member named 'enumerate' in namespace 'std::ranges::views'",
    "fatal error: 'generator' file not found",
  );
  assert.match(line, /lacks std::views::enumerate, std::ranges::fold_left_first, <generator>\./);
  assert.deepEqual(more, []);
});

test("the library is not blamed for the book's names and headers", () => {
  const errors = [
    "error: no member named 'commit' in namespace 'raft'",
    "error: no member named 'lenght' in 'std::vector<int>'",
    "fatal error: 'raft/lgo.hpp' file not found",
  ];
  assert.deepEqual(linesFor(...errors), []);
});
