// Tests what a first-time visitor sees before scrolling or pressing anything.
import { doesNotMatch, equal, ok } from "node:assert/strict";
import { PHONE, visitor } from "./visitor.mjs";

export const LAPTOP = { width: 1440, height: 900 };
const MIN_PICTURE_PIXELS = 150;
const TEXTS = ["h1", ".chapter-time", ".chapter-needs", ".chapter-opening ~ p"];
/** The drawing or code of a figure or a session, without its question, controls and caption. */
const PICTURE = ":is(.cluster, .scene-view, .picture-view, .x-code, .b-session):visible";

/** Returns the bounding box of the picture in a page's first figure, once its player has loaded. */
async function firstPicture(page) {
  const figure = page.locator("article :is(figure, .b-shell):visible").first();
  await page.evaluate(() => document.fonts.ready);
  const { y } = await figure.boundingBox();
  ok(y < page.viewportSize().height, `the first figure starts at ${Math.round(y)} px`);
  if (await figure.locator("raft-scene").count()) await figure.locator(".alive").waitFor();
  return figure.locator(PICTURE).first().boundingBox();
}

async function invites(page) {
  const bottom = LAPTOP.height;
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

const setBlocks = (page, open) =>
  page.$$eval(".b-in-etcd", (all, state) => all.forEach((block) => (block.open = state)), open);

/** Leaves what a build without etcd's source has, and returns a function that undoes that. */
const removeEtcdSource = (page) =>
  page.evaluateHandle(() => {
    const parts = [...document.querySelectorAll(".b-etcd, .b-compare")];
    const parents = [...new Set(parts.map((part) => part.parentNode))];
    const before = [...parents, ...parts].map((parent) => [parent, [...parent.childNodes]]);
    for (const listing of document.querySelectorAll(".b-etcd")) listing.remove();
    for (const box of document.querySelectorAll(".b-compare")) box.replaceWith(...box.children);
    return () => {
      for (const [parent, children] of before)
        children.forEach((child, at) => {
          if (parent.childNodes[at] !== child)
            parent.insertBefore(child, parent.childNodes[at] ?? null);
        });
    };
  });

/** Tests a chapter that has just loaded in a laptop's window, and leaves it as it was. */
export async function invitesInEveryState(page) {
  await invites(page);
  await setBlocks(page, false);
  await invites(page);
  await setBlocks(page, true);
  const restore = await removeEtcdSource(page);
  await invites(page).finally(() => restore.evaluate((undo) => undo()));
}

/** The chapter on stepWithWaitOption gives a visitor the answer, and lets a learner hide it. */
async function answersOnAPhone(page) {
  const screen = PHONE.viewport.height;
  const block = page.locator(".b-in-etcd").first();
  const endsWithin = async (locator, screens) => {
    const { y, height } = await locator.boundingBox();
    ok(y >= 0 && y + height <= screens * screen, `${locator} ends at ${Math.round(y + height)} px`);
  };
  await page.evaluate(() => document.fonts.ready);
  const hasSource = await page.locator(".x-etcd").count();
  if (hasSource) await endsWithin(block.locator(".x-line").first(), 1);
  await endsWithin(block, 4);
  await block.getByRole("link").first().click();
  await endsWithin(page.locator("#the-problem > h2"), 1);
  equal(await page.locator(".b-in-etcd[open]").count(), 0, "the link leaves blocks open");
  const opening = page.locator(".chapter-opening, .chapter-opening ~ :not(section), #the-problem");
  doesNotMatch(String(await opening.allInnerTexts()), /buffer|缓冲|recvc|\bnil\b/);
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

export function checkFrontDoor(tools, edition = "") {
  const body = ({ page, go }) =>
    go(`${edition}chapters/front-door`).then(() => answersOnAPhone(page));
  return visitor(tools)(
    `${edition && "chinese: "}first screen: front-door on a phone`,
    body,
    PHONE,
  );
}

export async function checkFirstScreens(tools) {
  await checkFrontDoor(tools);
  await visitor(tools)("first screen: a recorded run rests on its last frame", restsOnLastFrame);
}
