// Tests which cause and which function the page names for a crash.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCrash } from "../../../../judge/place.js";
import { callsIn, describeTrap } from "../../js/compiler/traps.js";

test("a failed assert is attributed to the function that contains it", () => {
  const stack = ["abort", "__assert_fail", "raft::term(int)"]
    .map((name) => `    at program.wasm.${name} (wasm://wasm/1:wasm-function[2]:0x3)`)
    .join("\n");
  assert.equal(describeCrash("it aborted", callsIn(stack)), "it aborted, in raft::term");
});

test("an abort in the standard library is not called a null pointer", () => {
  const thrown = (name) => `${name} was thrown in -fno-exceptions mode`;
  const violated = (rule) => `/usr/a.h:1: libc++ Hardening assertion x failed: ${rule}\n`;
  for (const [said, expected] of [
    [thrown("bad_alloc"), /memory is used up/],
    [`${thrown("length_error")} with message "vector"`, /too large/],
    [`${thrown("out_of_range")} with message "map::at:  key not found"`, /the key/],
    [thrown("invalid_argument"), /library rejected/],
    [violated("vector[] index out of bounds"), /index is out of range/],
    [violated("optional operator* called on a disengaged value"), /empty std::optional/],
    ["Assertion failed: !out_of_range (a.cpp: f: 3)\n", /an assert failed/],
    ["debug: bad_alloc\n", /null pointer/],
  ])
    assert.match(describeTrap("unreachable", `[ RUN ] A.B\n${said}`), expected);
});

test("a trap has the same description in every engine", () => {
  const inWebKit = (trap) => `${trap} (evaluating 'this.#exports.step()')`;
  for (const [trap, expected] of [
    [inWebKit("Unreachable code should not be executed"), /null pointer$/],
    [inWebKit("call_indirect to a null table entry"), /null pointer$/],
    ["null function or function signature mismatch", /null pointer$/],
    ["indirect call to null", /null pointer$/],
    [inWebKit("Division by zero"), /divided by zero$/],
    ["remainder by zero", /divided by zero$/],
    [inWebKit("Out of bounds memory access"), /^invalid memory access$/],
    [inWebKit("Integer overflow"), /^Integer overflow$/],
  ])
    assert.match(describeTrap(trap), expected);
});

test("exhausted memory is attributed to the function that allocates", () => {
  assert.equal(describeCrash("full", ["operator new(unsigned long)", "a::b()"]), "full, in a::b");
});
