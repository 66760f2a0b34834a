// Tests which function the page names for a crash.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCrash } from "../../../../judge/place.js";
import { callsIn } from "../../js/compiler/traps.js";

test("a failed assert is attributed to the function that contains it", () => {
  const stack = ["abort", "__assert_fail", "raft::term(int)"]
    .map((name) => `    at program.wasm.${name} (wasm://wasm/1:wasm-function[2]:0x3)`)
    .join("\n");
  assert.equal(describeCrash("it aborted", callsIn(stack)), "it aborted, in raft::term");
});
