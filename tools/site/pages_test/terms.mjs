// Tests the pop-ups that show the definitions of glossary terms.
import { equal, match, ok } from "node:assert/strict";
import { PHONE, visitor } from "./visitor.mjs";

const PAGE = "docs/parts/part-2";
const TERM = "article a[href$='#term-leader']";
const POPUP = ".term-popup";

export async function checkTerms(tools) {
  const visit = visitor(tools);

  await visit("terms: hover shows a definition that links to its entry", async ({ page, go }) => {
    await go(PAGE);
    await page.locator(TERM).hover();
    await page.locator(POPUP).waitFor();
    match(await page.locator(POPUP).innerText(), /^leader\n+\S.{20}/);
    equal(await tools.axe(page, POPUP), "");
    await page.locator("h1").hover();
    await page.locator(POPUP).waitFor({ state: "hidden" });
    await page.locator(TERM).hover();
    await page.getByRole("link", { name: "Open in the glossary" }).click();
    await page.waitForURL(`${tools.root}docs/glossary.html#term-leader`);
  });

  await visit("terms: focus opens, Escape closes and Enter follows", async ({ page, go }) => {
    await go(PAGE);
    await page.locator(TERM).focus();
    ok(await page.locator(POPUP).isVisible());
    equal(await page.locator(TERM).getAttribute("aria-describedby"), "term-popup");
    await page.keyboard.press("Escape");
    ok(await page.locator(POPUP).isHidden());
    await page.keyboard.press("Enter");
    await page.waitForURL(/glossary\.html#term-leader$/);
  });

  await visit(
    "terms: a tap opens a definition that fits a phone",
    async ({ page, go }) => {
      await go("chapters/log");
      const terms = await page.locator("article a:has(> .std-term):visible").all();
      ok(terms.length > 0);
      for (const term of terms.slice(0, 5)) {
        await term.tap();
        const { x, y, width, height } = await page.locator(POPUP).boundingBox();
        ok(x >= 0 && x + width <= 390 && y >= 0 && y + height <= 844, await term.innerText());
        await page.touchscreen.tap(2, 400);
        ok(await page.locator(POPUP).isHidden(), "a tap elsewhere does not close it");
      }
      match(page.url(), /log\.html$/);
    },
    PHONE,
  );

  await visit("terms: every entry of the glossary has a pop-up", async ({ page, go }) => {
    await go("docs/glossary");
    const missing = await page.evaluate(() => {
      const known = new Set(globalThis.BOOK_DEFINITIONS.flatMap((entry) => entry.anchors));
      const anchors = [...document.querySelectorAll("dl.glossary > dt")].map((term) => term.id);
      return anchors.length > 150 ? anchors.filter((id) => !known.has(id)) : ["all"];
    });
    equal(missing.join(), "");
  });
}

export const checkTranslatedTerms = (tools) =>
  visitor(tools)("chinese: a term's definition is Chinese", async ({ page, go }) => {
    await go(`zh/${PAGE}`);
    await page.locator(TERM).focus();
    match(await page.locator(`${POPUP} p`).innerText(), /\p{Script=Han}/u);
    await page.locator(`${POPUP} > a`).click();
    await page.waitForURL(/zh\/docs\/glossary\.html#term-leader$/);
  });
