// Tests that the compiler is downloaded once, whatever the browser's two caches keep.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Downloads } from "../../js/compiler/downloads.js";

const EMPTY_MODULE = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);

for (const [where, canStore, expected] of [
  ["is stored", true, 1],
  ["cannot be stored", false, 2],
])
  test(`two visits without an HTTP cache download a compiler that ${where} ${expected} times`, async () => {
    let [downloads, kept] = [0];
    globalThis.fetch = async (address, { cache } = {}) => {
      if (cache === "only-if-cached") throw new TypeError("Failed to fetch");
      downloads += 1;
      return new Response(EMPTY_MODULE, { headers: { "content-type": "application/wasm" } });
    };
    const store = {
      match: async () => kept && new Response(kept),
      async put(address, response) {
        if (canStore) kept = await response.arrayBuffer();
      },
    };
    const visit = () => new Downloads(store).module("llvm.wasm", () => {});
    for (const module of [await visit(), await visit()])
      assert.ok(module instanceof WebAssembly.Module);
    assert.equal(downloads, expected);
  });
