// Tests the notice that static/old_browser.js shows.
import { equal, match } from "node:assert/strict";
import { visitor } from "./visitor.mjs";

export async function checkOldBrowser(tools) {
  await visitor(tools)("only an old browser gets a notice", async ({ page, go }) => {
    await go("chapters/log");
    equal(await page.locator(".old-browser").count(), 0);
    await page.addInitScript(() => delete globalThis.DecompressionStream);
    await page.reload();
    for (const part of ["h1", "raft-exercise"])
      match(await page.locator(`${part} + .old-browser`).first().innerText(), /Safari 16\.4/);
  });
}
