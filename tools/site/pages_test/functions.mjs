// The function pages: their listings, their first lines, and the reader's place in them.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { readdirSync } from "node:fs";
import { unfold } from "./axe.mjs";
import { resize } from "./driver.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const PAGES = readdirSync(new URL("../../../docs/functions", import.meta.url))
  .filter((file) => file.endsWith(".rst") && file !== "index.rst")
  .map((file) => `docs/functions/${file.replace(".rst", "")}`);
const LEADER = "docs/functions/stepleader";
const BRANCH = "start-a-linearizable-read";
const WIDE = { viewport: { width: 1280, height: 800 } };

const topOf = (locator) => locator.evaluate((one) => one.getBoundingClientRect().top);
const openFolds = (page) =>
  page.$$eval("article details[open]:not(.b-in-etcd, .for-reference)", (folds) =>
    folds.map((fold) => fold.querySelector("summary").textContent),
  );

/** Returns the listings that scroll sideways, are cut off, or reach beyond the window. */
const clipped = (page) =>
  page.$$eval("article figure.excerpt", (figures) =>
    figures
      .filter(
        (figure) =>
          figure.getBoundingClientRect().right > innerWidth + 1 ||
          [figure, ...figure.querySelectorAll(".x-code, pre, .branch-go")].some(
            (box) => box.scrollWidth > box.clientWidth + 1,
          ),
      )
      .map((figure) => figure.id || figure.closest("section").id),
  );

export async function checkFunctions(tools) {
  const visit = (name, ...rest) => visitor(tools)(`functions: ${name}`, ...rest);

  for (const name of PAGES)
    await visit(`no listing of ${name} is clipped`, async ({ page, go }) => {
      await go(name);
      await unfold(page);
      await page.evaluate(() => document.fonts.ready);
      for (const width of [390, 768, 1280]) {
        await resize(page, width, 800);
        const found = await clipped(page);
        ok(!found.length, `${found.length} at ${width} px, such as ${found[0]}`);
      }
    });

  for (const [name, fold] of [
    [LEADER, ".branch-code > details"],
    ["chapters/log", "section > details:is(.fold, .x-fold)"],
  ]) {
    const body = async ({ page, go }) => {
      await go(name);
      const folds = page.locator(fold);
      for (let at = 0; at < 6; at += 1) await folds.nth(at).locator("summary").first().click();
      const [opened, top] = [await openFolds(page), await topOf(folds.nth(5))];
      const goAwayAndBack = () => go("docs/errata").then(() => page.goBack());
      for (const leave of [goAwayAndBack, () => page.reload()]) {
        await leave();
        deepEqual(await openFolds(page), opened);
        await page.waitForFunction(
          ([selector, y]) =>
            Math.abs(document.querySelectorAll(selector)[5].getBoundingClientRect().top - y) < 60,
          [fold, top],
        );
      }
      await go("docs/errata");
      await go(name);
      equal((await openFolds(page)).length, opened.length - 6, "a new visit has open folds");
    };
    await visit(`Back and a reload keep the folds of ${name}`, body, WIDE);
  }

  await visit("Continue reading leads to the branch", async ({ page, go }) => {
    await go("chapters/log");
    await go(LEADER);
    const current = page.locator(".sidebar-tree a.current");
    deepEqual(await current.evaluateAll((all) => all.map((one) => one.getAttribute("href"))), [
      "index.html",
    ]);
    const position = () => page.evaluate(() => globalThis.BOOK_PROGRESS.read().position);
    equal((await position()).page, "chapters/log", "a glance has moved the position");
    while ((await topOf(page.locator(`#${BRANCH}`))) > 100)
      await page.evaluate((id) => {
        const left = document.getElementById(id).getBoundingClientRect().top - 50;
        scrollBy(0, Math.min(innerHeight - 50, left));
        return new Promise(requestAnimationFrame);
      }, BRANCH);
    await go("index");
    const link = page.locator(".resume a");
    match(await link.textContent(), /stepLeader › Start a linearizable read$/);
    await link.click();
    await page.waitForURL(`**/${LEADER}.html#${BRANCH}`);
  });

  await visit("an opened solution opens the listings", async ({ page, go }) => {
    const id = "what-is-committed/who-has-not-heard";
    await go(LEADER);
    await page.getByLabel("Write it yourself").check();
    const notice = page.locator(`.write-it-notice[data-exercise="${id}"]:not([hidden])`);
    const title = await notice.locator("a").first().textContent();
    await go("chapters/what-is-committed");
    const exercise = page.locator("#exercise-who-has-not-heard");
    equal(title, await exercise.locator("h3").first().textContent());
    await page.evaluate((key) => {
      const exercises = { [key]: { state: "shown", tries: 1 } };
      localStorage.setItem("raft-step-by-step", JSON.stringify({ exercises }));
    }, id);
    await go(LEADER);
    equal(await notice.count(), 0);
  });

  const firstLines = async ({ page, go }) => {
    await go("docs/functions/etcdserver-processinternalraftrequestonce");
    const starts = await page.$eval("h1", (title) => {
      const walker = document.createTreeWalker(title, NodeFilter.SHOW_TEXT);
      const range = document.createRange();
      let [letters, top] = ["", -Infinity];
      for (let text; (text = walker.nextNode()) && !text.parentElement.closest("a");)
        for (let at = 0; at < text.length; at += 1) {
          range.setStart(text, at);
          range.setEnd(text, at + 1);
          const box = range.getBoundingClientRect();
          letters += (box.top > top + 5 ? "\n" : "") + text.data[at];
          top = Math.max(top, box.top);
        }
      return letters;
    });
    ok(!/[a-zA-Z]\n[a-z]/.test(starts), `the title breaks inside a word: ${starts}`);
    await go(LEADER);
    const releases = await topOf(page.locator(".function-place .etcd-releases"));
    ok(releases < (await topOf(page.locator(".write-it-switch"))), "the switch divides the facts");
  };
  await visit("the first lines stay whole on a phone", firstLines, PHONE);
}

export async function checkTranslatedFunctions(tools) {
  const body = async ({ page, go }) => {
    await go(LEADER);
    const comment = page.locator(".branch-go details").last();
    if (!(await page.locator(".branch-go").count())) return; // the site lacks etcd's source
    await comment.locator("summary").click();
    const line = comment.locator(".etcd-line").nth(12);
    const selector = `.branch-go [data-n="${await line.getAttribute("data-n")}"]`;
    await line.evaluate((one) => scrollBy(0, one.getBoundingClientRect().top - 110));
    await page
      .locator("a.other-language")
      .first()
      .evaluate((link) => link.click());
    await page.waitForURL("**/zh/**");
    ok(await page.locator(selector).isVisible(), "the comment is closed");
    await page.waitForFunction(
      (wanted) => Math.abs(document.querySelector(wanted).getBoundingClientRect().top - 110) < 60,
      selector,
    );
  };
  await visitor(tools)("functions: the other edition shows the same line of Go", body, WIDE);
}
