// Tests that a crash is attributed to the reader's function instead of a library's.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCrash } from "../place.js";

const CRASH = "invalid memory access";

test("the reader's innermost function is named", () => {
  for (const [calls, location] of [
    [["raft::Log::term(unsigned long)", "raft::step(raft::Message)"], ", in raft::Log::term"],
    [["void std::__introsort<int*>(int*)", "bool __gnu_cxx::x(int)", "a::b()"], ", in a::b"],
    [["(anonymous namespace)::helper(int)"], ", in helper"],
    [["??", "Mine_Falls_Test::TestBody()", "testing::Test::Run()", "main"], ""],
    [[], ""],
  ])
    assert.equal(describeCrash(CRASH, calls), CRASH + location);
});

test("endless recursion is reported as a stack overflow", () => {
  const turns = Array.from({ length: 60 }, (_, i) => (i % 2 ? "a::one(int)" : "a::two()"));
  assert.equal(describeCrash(CRASH, turns), "stack overflow, in a::two");
});
