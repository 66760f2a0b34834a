// Tests Go twins in the small book of test_write_it.py: node write_it_etcd.mjs SITE
import { doesNotMatch, match } from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { drive } from "./driver.mjs";
import { visitor } from "./visitor.mjs";

const { browser, check, end } = await drive([]);
const visit = visitor({ check, browser, root: `${pathToFileURL(process.argv[2]).href}/` });

await visit("the twin is closed in the text and in the source pane", async ({ page, go }) => {
  await go("chapters/front-door");
  await page.locator(".write-it-switch input").check();
  await page.getByRole("link", { name: "line 9" }).click();
  await page.locator(".pane .write-it-notice").waitFor();
  doesNotMatch(await page.locator("body").innerText(), /mailbox/);
  await page.locator(".pane .write-it-notice button").click();
  for (const part of [".pane", ".b-compare"])
    match(await page.locator(part).innerText(), /n\.mailbox/);
});

await end();
