// Tests the pop-ups that show the definitions of the names in listings.
import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { PHONE, visitor } from "./visitor.mjs";

const PAGE = "chapters/elections";
const POPUP = ".name-popup";
const DEFINITIONS = /\.names\.js/;

const name = (page, text = "commitTo") =>
  page.locator(`a[data-name]:text-is("${text}"):visible`).first();
const code = (page) => page.locator(`${POPUP} pre`).innerText();
const isFocused = (element) => element.evaluate((one) => one === document.activeElement);

async function hover({ page, go }) {
  let requests = 0;
  page.on("request", (request) => (requests += DEFINITIONS.test(request.url())));
  await go(PAGE);
  equal(requests, 0);
  await name(page).hover();
  match(await code(page), /RaftLog::commitTo.*committed_/s);
  await page.mouse.move(0, 0);
  await page.locator(POPUP).waitFor({ state: "hidden" });
  await name(page).click();
  await page.locator(`${POPUP} a`).click();
  await page.waitForURL(/#x-/);
  match(await page.locator(":target").innerText(), /void RaftLog::commitTo/);
  equal(requests, 1);
}

async function overContents({ page, go }) {
  await page.setViewportSize({ width: 1366, height: 768 });
  await go("chapters/what-is-committed");
  await name(page, "committedIndex").click();
  const [top, ...below] = await page.locator(POPUP).evaluate((popup) => {
    const { right, y } = popup.getBoundingClientRect();
    return document.elementsFromPoint(right - 5, y + 10).map((one) => one.className);
  });
  match(below.join(), /toc-drawer/);
  match(top, /name-popup/);
}

async function keyboard({ page, go }) {
  await go(PAGE);
  const listing = page.locator("pre:has([data-name]:text-is('commitTo')):visible").first();
  await listing.focus();
  await page.keyboard.press("Tab");
  equal(await page.locator(".x-name:focus").count(), 0);
  await listing.focus();
  for (const key of ["Right", "Right", "Left"]) await page.keyboard.press(`Arrow${key}`);
  const first = listing.locator(".x-name:visible").first();
  ok(await isFocused(first));
  ok((await code(page)).includes(await first.innerText()));
  await page.keyboard.press("Escape");
  ok(await page.locator(POPUP).isHidden());
  await name(page).press("Enter");
  await page.waitForURL(/#x-/);
}

async function select({ page, go }) {
  await go(PAGE);
  await name(page).hover();
  const { x, y, width, height } = await name(page).boundingBox();
  await page.mouse.move(x + 1, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width - 1, y + height / 2, { steps: 4 });
  await page.mouse.up();
  equal(await page.evaluate(() => String(getSelection())), "commitTo");
  await page.mouse.click(0, 0);
  await name(page).dblclick();
  equal(await page.evaluate(() => String(getSelection())), "commitTo");
}

async function tap({ page, go }) {
  await go(PAGE);
  for (const text of ["commitTo", "Message"]) {
    await name(page, text).tap();
    const { x, y, width, height } = await page.locator(POPUP).boundingBox();
    ok(x >= 0 && x + width <= 390 && y >= 0 && y + height <= 844, text);
    await page.touchscreen.tap(2, y > 200 ? 100 : 800); // far from the pop-up
    ok(await page.locator(POPUP).isHidden());
  }
  match(page.url(), /elections\.html$/);
}

async function withhold({ page, go }) {
  const definition = async () => {
    await page.keyboard.press("Escape");
    await page
      .locator(".x-name:text-is('handleVote')")
      .first()
      .evaluate((link) => {
        for (let box = link; box; box = box.parentElement) box.open = true;
      });
    await name(page, "handleVote").click();
    return code(page);
  };
  await go(PAGE);
  await page.locator("article .write-it-switch input").check();
  match(await definition(), /^void Raft::handleVote\([^{]*\)\s*$/);
  match(await page.locator(`${POPUP} a`).getAttribute("href"), /^#exercise-/);
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Show the answer" }).first().click();
  match(await definition(), /canVoteFor/);
  await go("chapters/ready");
  doesNotMatch(await definition(), /canVoteFor/);
}

async function retry({ page, go }) {
  await go(PAGE);
  await page.route(DEFINITIONS, (route) => route.abort(), { times: 1 });
  await name(page).click();
  match(await page.locator(POPUP).innerText(), /could not be loaded/);
  await page.keyboard.press("Escape");
  await name(page).click();
  match(await code(page), /commitTo/);
}

async function offline({ page, context, go }) {
  await go(PAGE);
  await page.evaluate(() => navigator.serviceWorker.register("../sw.js"));
  await page.waitForFunction(() => globalThis.BOOK_NAMES);
  await context.setOffline(true);
  await name(page).click();
  match(await code(page), /commitTo/);
}

async function plainLink({ page, go }) {
  await go(PAGE);
  await name(page).click();
  match(await page.locator(":target").innerText(), /void RaftLog::commitTo/);
}

export async function checkNames(tools) {
  const visit = visitor(tools);
  await visit("names: hover loads a definition that links to its step", hover);
  await visit("names: the table of contents does not cover a wide pop-up", overContents);
  await visit("names: Tab passes them, and the arrow keys visit them", keyboard);
  await visit("names: the mouse can select a name", select);
  await visit("names: a tap opens a definition that fits a phone", tap, PHONE);
  await visit("names: a closed answer shows only its signature", withhold);
  await visit("names: a failed download is reported and retried", retry);
  await visit("names: a page that is kept for offline reading has its definitions", offline);
  await visit("names: the links work without JavaScript", plainLink, { javaScriptEnabled: false });
  const accessible = async ({ page, go }) => {
    await go(PAGE);
    await name(page, "Message").click();
    await page.locator(POPUP).waitFor();
    equal(await tools.axe(page, `:is(${POPUP}, figure:has(.x-name[aria-describedby]))`), "");
  };
  for (const colorScheme of ["light", "dark"])
    await visit(`names: axe accepts the ${colorScheme} pop-up`, accessible, { colorScheme });
}

export const checkTranslatedNames = (tools) =>
  visitor(tools)("chinese: a name in a listing links to a Chinese step", async ({ page, go }) => {
    await go(`zh/${PAGE}`);
    await name(page).click();
    match(await page.locator(`${POPUP} a`).innerText(), /\p{Script=Han}/u);
    await page.locator(`${POPUP} a`).click();
    await page.waitForURL(/zh\/chapters\/.*#x-/);
  });
