// Opens the notice of `./book read` at an address with an anchor, and waits for the real page.
// tools/book/tests/serving/test_live.py runs it, and publishes the page after the first line.
//
//   BOOK_CHROMIUM=BROWSER node tools/site/pages_test/notice.mjs ADDRESS#ANCHOR
import { drive } from "./driver.mjs";

const address = process.argv[2];
const { browser, check, end } = await drive([]);
const page = await (await browser.newContext()).newPage();

await check("the notice gives way to the page, at the anchor", async () => {
  await page.goto(address);
  console.log(await page.title());
  await page.locator(new URL(address).hash).waitFor();
  await page.waitForLoadState();
  await page.evaluate(() => new Promise(requestAnimationFrame));
  if (page.url() !== address) return `the address is now ${page.url()}`;
  return (await page.evaluate(() => scrollY)) > 0 ? "" : "the page is at its top";
});

await end();
