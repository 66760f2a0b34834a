// Tests what a first-time visitor sees before scrolling or pressing anything.
import { equal, ok } from "node:assert/strict";
import { visitor } from "./visitor.mjs";

const LAPTOP = { viewport: { width: 1440, height: 900 } };
const MIN_PICTURE_PIXELS = 150;
const TEXTS = ["h1", ".chapter-time", ".chapter-needs", ".chapter-opening ~ p"];
/** The drawing or code of a figure, without its question, controls and caption. */
const PICTURE = ":is(.cluster, .scene-view, .picture-view, .x-code):visible";

/** Returns the bounding box of the picture in a page's first figure, once its player has loaded. */
async function firstPicture(page) {
  const figure = page.locator("article figure").first();
  await page.evaluate(() => document.fonts.ready);
  const { y } = await figure.boundingBox();
  ok(y < page.viewportSize().height, `the first figure starts at ${Math.round(y)} px`);
  if (await figure.locator("raft-scene").count()) await figure.locator(".alive").waitFor();
  return figure.locator(PICTURE).first().boundingBox();
}

async function invites(page) {
  const bottom = LAPTOP.viewport.height;
  const { y, height } = await firstPicture(page);
  const visible = Math.floor(bottom - y);
  const wanted = Math.min(MIN_PICTURE_PIXELS, height); // a lower picture must be visible in full
  ok(visible >= wanted, `only ${visible} px of the first picture are visible`);
  for (const selector of TEXTS) {
    const box = await page.locator(`article ${selector}`).first().boundingBox();
    ok(box && box.y + box.height <= bottom, `${selector} is not on the first screen`);
  }
  const empty = page.locator('raft-scene:is([until="0"], [until="1"])');
  equal(await empty.count(), 0, "a scene shows at most one line before it plays; set :until:");
}

async function restsOnLastFrame({ page, go }) {
  await go("docs/evening/commit");
  const run = page.locator("cluster-run.alive").last();
  const position = run.locator("input[type=range]");
  const last = await position.getAttribute("max");
  equal(await position.inputValue(), last);
  equal(await page.evaluate(() => scrollY), 0);
  await run.getByRole("button", { name: "Play" }).click();
  ok(Number(await position.inputValue()) < Number(last), "Play does not restart the run");
}

export async function checkFirstScreens(tools, chapters) {
  const visit = visitor(tools);
  for (const path of chapters) {
    const body = async ({ page }) => {
      await page.goto(tools.root + path);
      await invites(page);
    };
    await visit(`first screen: ${path}`, body, LAPTOP);
  }
  await visit("first screen: a recorded run rests on its last frame", restsOnLastFrame);
}
