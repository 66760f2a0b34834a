// Edits of a reader's raft.cpp that is not formatted like the book's.

import assert from "node:assert/strict";
import test from "node:test";
import { Unbalanced, withNewSection, solved } from "../steps.js";

const STEP = {
  section: "\n  int term = 0;\n\n  // Votes.\n  void vote(int to) {\n    // TODO\n  }\n",
  functions: { vote: "  void vote(int to) {\n    term = to;\n  }" },
};
const BOOKS = STEP.functions.vote;
const struct = (members) => `#include "node.hpp"\nstruct Raft {\n${members}\n};\n// }\n`;

test("a new section goes to the end of the struct", () => {
  assert.equal(
    withNewSection(struct("  int a;"), STEP),
    struct(`  int a;\n${STEP.section.trimEnd()}`),
  );
  assert.equal(
    withNewSection("struct Raft { int a; };", STEP),
    `struct Raft { int a;\n${STEP.section}};`,
  );
});

test("a function that the reader has already written gets no second definition", () => {
  const text = withNewSection(struct("  void vote(int whom) { mine(); }"), STEP);
  assert.equal(text, struct("  void vote(int whom) { mine(); }\n\n  int term = 0;"));
});

for (const [what, before, own, after] of [
  ["braces on their own lines", "", "\tvoid\nvote( int x )\n{\nif (x)\n{\n}\n}", ""],
  ["braces in literals", "", `  void vote(int) { f("}", '}', R"x(})")x", 1'000); /* } */ }`, ""],
  ["a comment that names it", "  // void vote(int) {\n", "  void vote(int) {}", " // mine"],
  ["a call before it", "  void a() { vote(1); }\n", "  void vote(int) {}", "\n  void b() {}"],
  ["initializers", "  V<E> log{E{}};\n  int n = vote(1);\n", "  void vote(int) {}", ""],
  ["a lambda as a member", "  F f = [](int) { return 1; };\n", "  void vote(int) {}", ""],
  ["a nested struct", "  struct S { void vote() {} };\n", "  void vote(int) {}", ""],
  ["an access label", " public:\n", "  auto vote(int to) -> void {}", ""],
  ["an overload", "  void vote() {}\n", "  void vote(int to) { f(); }", ""],
  ["a macro", "#define OPEN {\n", "  void vote(int) {}", ""],
  ["a replacement pattern", "  // $& $1\n", "  void vote(int) {}", ""],
]) {
  test(`a solution replaces only its function in a file with ${what}`, () => {
    assert.equal(solved(struct(before + own + after), STEP), struct(before + BOOKS + after));
  });
}

test("a solution restores a function that was deleted", () => {
  assert.equal(solved(struct("  int a;"), STEP), struct(`  int a;\n\n${BOOKS}`));
});

test("a file whose braces do not match is not edited", () => {
  for (const text of ["", "struct Rafter {};", struct("  void vote() {"), struct("  void a() {}}")])
    for (const edit of [withNewSection, solved]) assert.throws(() => edit(text, STEP), Unbalanced);
});
