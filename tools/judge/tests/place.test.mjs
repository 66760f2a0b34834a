// Tests that a crash is attributed to the reader's function instead of a library's.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fellIn } from "../place.js";

const FELL = "invalid memory access";

test("the reader's innermost function is named", () => {
  for (const [calls, place] of [
    [["raft::Log::term(unsigned long)", "raft::step(raft::Message)"], ", in raft::Log::term"],
    [["void std::__introsort<int*>(int*)", "bool __gnu_cxx::x(int)", "a::b()"], ", in a::b"],
    [["(anonymous namespace)::helper(int)"], ", in helper"],
    [["??", "Mine_Falls_Test::TestBody()", "testing::Test::Run()", "main"], ""],
    [[], ""],
  ])
    assert.equal(fellIn(FELL, calls), FELL + place);
});

test("endless recursion is reported as a stack overflow", () => {
  const turns = Array.from({ length: 60 }, (_, i) => (i % 2 ? "a::one(int)" : "a::two()"));
  assert.equal(fellIn(FELL, turns), "stack overflow, in a::two");
});
