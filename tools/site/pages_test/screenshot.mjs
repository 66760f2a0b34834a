// Rewrites the README's screenshot of the front page, tools/site/readme-screenshot.png:
//
//   node tools/site/pages_test/screenshot.mjs http://localhost:8000/
//
// The site must be served at that address, for example by ./book read. BOOK_CHROMIUM names the
// browser if it is not /usr/bin/chromium-headless-shell.
import { fileURLToPath } from "node:url";
import { drive, refuse } from "./driver.mjs";

const PICTURE = fileURLToPath(new URL("../readme-screenshot.png", import.meta.url));
const [address] = process.argv.slice(2);
if (!/^https?:\/\//.test(address ?? ""))
  refuse("usage: node tools/site/pages_test/screenshot.mjs URL, where URL serves the built site");

process.env.BOOK_CHROMIUM ??= "/usr/bin/chromium-headless-shell";
const { browser, check, end } = await drive([]);
await check("the screenshot is written", async () => {
  // With reduced motion, the cluster stays at its first frame, so every run gives the same picture.
  const viewport = { width: 1180, height: 700 };
  const page = await (await browser.newContext({ viewport, reducedMotion: "reduce" })).newPage();
  await page.goto(address);
  await page.getByRole("button", { name: "Play" }).waitFor();
  await page.evaluate(() => document.fonts.ready);
  await page.screenshot({ path: PICTURE });
});
await end();
