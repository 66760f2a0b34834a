// Tests how much of a program's output the page keeps.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Output } from "../../js/compiler/output.js";

function kept(...texts) {
  const output = new Output();
  for (const text of texts) output.write(new TextEncoder().encode(text));
  return output.text;
}

test("an output that fits is kept whole", () => {
  for (const text of ["", "任期".repeat(12000), "x".repeat(81920)]) assert.equal(kept(text), text);
});

test("a failed check's message survives any amount of debug output", () => {
  for (const size of [81920, 122872, 1000000]) {
    const text = kept("first", "x".repeat(size), "任期 is wrong").replace(/x+/g, "x");
    const gap = `… ${size + 20 - 81920} more bytes of output are left out`;
    assert.equal(text, `firstx\n${gap}\nx任期 is wrong`);
  }
});
