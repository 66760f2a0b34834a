// Tests Go twins in the small book of test_write_it.py: node write_it_etcd.mjs SITE
import { doesNotMatch, equal, match } from "node:assert/strict";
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
  const ours = page.locator(".pane").getByRole("link", { name: "Our C++" });
  equal(await ours.count(), 0, "a link leads to a page that shows both answers");
  await page.locator(".pane .write-it-notice button").click();
  await ours.first().waitFor();
  for (const part of [".pane", ".b-compare"])
    match(await page.locator(part).innerText(), /n\.mailbox/);
});

await end();
