import assert from "node:assert/strict";
import { test } from "node:test";

import { compose } from "../compose.js";

test("invisible characters in a scenario do not reach the node", async () => {
  const node = { rewrite: (text) => ({ text }) };
  const answer = "campaign\t2\u200b \n---- \n\nstabilize\u00a01\u00a0\n----\n";
  const { said } = await compose(node, { expects: [] }, { "answer.txt": answer });
  assert.equal(said, "campaign 2\n----\n\nstabilize 1\n----\n");
});

test("a comment in a scenario neither meets nor violates a goal", async () => {
  const node = { rewrite: (text) => ({ text }) };
  const expects = [
    { name: "finds", finds: ["leader", "m"], lacks: [] },
    { name: "lacks", finds: [], lacks: ["drop=", "m"] },
  ];
  const files = { "answer.txt": "# The leader must not use drop=(2).\nstabilize\n----\n" };
  assert.deepEqual((await compose(node, { expects }, files)).parts, { finds: false, lacks: true });
});
