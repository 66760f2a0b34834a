// Tests the choice "Write it yourself" in the book's chapters.
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { unfold } from "./axe.mjs";
import { hands, solved } from "./code_hands.mjs";
import { hasProduct } from "./manifest.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const SWITCH = "article .write-it-switch input";
const CHAPTER = "chapters/what-is-committed";
const ID = "what-is-committed/who-has-not-heard";
const ANCHOR = "exercise-who-has-not-heard";
const FILE = "code/raft/raft_commit.cpp";
const LAPTOP = { viewport: { width: 1366, height: 768 } };
const TIMEOUT_MS = 600000;

const turnOn = (page) =>
  page.addInitScript(() => localStorage.setItem("raft-step-by-step.write-it", "on"));
const store = (page, key, value) =>
  page.evaluate((item) => localStorage.setItem(...item), [key, JSON.stringify(value)]);
const answerIn = (page) => page.locator("figure[data-stage][data-answers]").first();
const isInWindow = (page, selector) =>
  page.waitForFunction((wanted) => {
    const box = document.querySelector(wanted)?.getBoundingClientRect();
    return box?.height > 0 && box.top > -1 && box.top < innerHeight;
  }, selector);

/** Returns the long lines of the Fills' solutions that the text shows, and no starter has. */
const shownLines = (page) =>
  page.evaluate(() => {
    const plain = (text) => text.replace(/\s/g, "");
    const all = (selector) => [...document.querySelectorAll(selector)];
    const shown = all("article :is(pre, p, td):not(.exercise *)")
      .filter((one) => one.checkVisibility())
      .map((one) => plain(one.innerText));
    const starters = all(".exercise:has(.k-fill) script")
      .flatMap((script) => Object.values(JSON.parse(script.textContent).files))
      .map(plain);
    const has = (texts, line) => texts.some((text) => text.includes(line));
    return all(".exercise:has(.k-fill) .solution pre")
      .flatMap((block) => block.textContent.split("\n"))
      .map((line) => plain(line.split("//")[0]))
      .filter((line) => line.length > 24 && has(shown, line) && !has(starters, line));
  });

export async function checkWriteIt({ axe, ...tools }) {
  const visit = (name, ...rest) => visitor(tools)(`write it: ${name}`, ...rest);

  for (const slug of ["front-door", "elections", "replication", "mvcc"]) {
    const body = async ({ page, go }) => {
      await go(`chapters/${slug}`);
      await unfold(page);
      const lines = await shownLines(page);
      ok(lines.length, "the choice is not off by default");
      await page.locator(SWITCH).check();
      deepEqual(await shownLines(page), []);
      equal(await page.locator("section[id^=step-] .exercise[data-withholds]").count(), 1);
      equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
      await page.emulateMedia({ media: "print" });
      ok((await shownLines(page)).length >= lines.length, "the printed page lacks the answer");
    };
    await visit(`${slug} shows its answer only on paper`, body, PHONE);
  }

  await visit("a function's page closes the answer and its Go", async ({ page, go }) => {
    await go("docs/functions/stepleader");
    await unfold(page);
    const closed = page.locator(`figure[data-answers="${ID}"]`);
    const shown = () => closed.filter({ visible: true }).count();
    ok(await shown());
    await page.getByLabel("Write it yourself").check();
    equal(await shown(), 0);
    await page.locator(`.write-it-notice[data-exercise="${ID}"] a`).first().click();
    await isInWindow(page, `#${ANCHOR}`);
  });

  await visit("the only switch links to the exercise", async ({ page, go }) => {
    await go(CHAPTER);
    await page.getByLabel("Write it yourself").check();
    await page.locator(".write-it-switch").getByRole("link", { name: "spreadCommit" }).click();
    await isInWindow(page, `#${ANCHOR}`);
  });

  await visit("an exercise that runs in the page folds its commands", async ({ page, go }) => {
    await go("chapters/log");
    equal(await page.locator(".exercise:has(.alive) > .highlight-console").count(), 0);
    const exercise = page.locator("#exercise-three-cursors"); // needs no compiler
    doesNotMatch(await exercise.innerText(), /book start/);
    await exercise.getByText("Solve it in a terminal").click();
    match(await exercise.innerText(), /book start/);
  });

  await visit("a chapter without a Fill says so while the choice is on", async ({ page, go }) => {
    await go("chapters/changing-the-members");
    equal(await page.locator(SWITCH).count(), 0);
    await turnOn(page);
    await page.reload();
    match(await page.locator(".write-it-switch").innerText(), /nothing to write/);
  });

  await visit("the answer is closed while the page is parsed", async ({ page, go }) => {
    await turnOn(page);
    await page.addInitScript(() => {
      const look = () =>
        (globalThis.wasShown = document.querySelector("figure[data-answers]").checkVisibility());
      document.addEventListener("readystatechange", look, { once: true });
    });
    await go(CHAPTER);
    equal(await page.evaluate(() => globalThis.wasShown), false);
  });

  await visit("a key reveals the answer until the choice changes", async ({ page, go }) => {
    await go(CHAPTER);
    await page.locator(SWITCH).press("Space");
    await page.reload();
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme });
      equal(await axe(page, ":is(.chapter-number, .write-it-notice, .write-it-moved)"), "");
    }
    await page.locator(".write-it-step + .write-it-notice button").press("Enter");
    equal(await page.locator("[data-answers] pre:focus").count(), 1);
    await page.reload();
    equal(await page.locator("[data-withholds], .write-it-notice:visible").count(), 0);
    await page.locator(SWITCH).uncheck();
    equal(await page.locator(`#exercises #${ANCHOR}`).count(), 1);
    await page.locator(SWITCH).check();
    ok(await answerIn(page).isHidden());
    await store(page, "raft-step-by-step", { exercises: { [ID]: { state: "passed" } } });
    await page.reload();
    ok(await answerIn(page).isVisible());
  });

  await visit("no name links into the file of a closed answer", async ({ page, go }) => {
    const names = ["spreadCommit", "openTerm", "sendHeartbeat"]; // the last is in another file
    const links = (name) => page.locator(`a[href*="source/"]:has(> .sym:has-text("${name}"))`);
    const counts = () => Promise.all(names.map((name) => links(name).count()));
    await go(CHAPTER);
    const before = await counts();
    ok(before.every(Boolean));
    await page.locator(SWITCH).check();
    deepEqual(await counts(), [0, 0, before[2]]);
    await page.locator(".write-it-notice button:visible").first().click();
    deepEqual(await counts(), before);
  });

  await visit("links and search results lead to the exercise or notice", async ({ page, go }) => {
    await turnOn(page);
    await go(CHAPTER);
    await page.locator("#exercises .write-it-moved a").click();
    await isInWindow(page, `#${ANCHOR}`);
    const quote = async (part) => encodeURIComponent((await part.textContent()).slice(0, 80));
    const brief = await quote(page.locator(`#${ANCHOR} .brief p`).first());
    const code = await quote(answerIn(page).locator("pre").first());
    for (const [suffix, target] of [
      [`#${ANCHOR}`, `#${ANCHOR}`],
      [`#${await answerIn(page).getAttribute("id")}`, ".write-it-notice:focus"],
      [`?passage=${code}`, ".write-it-notice.search-passage"],
      [`?passage=${brief}#exercises`, ".brief .search-passage"],
    ]) {
      await go("404");
      await page.goto(`${tools.root}${CHAPTER}.html${suffix}`);
      await isInWindow(page, target);
      ok(await answerIn(page).isHidden());
    }
  });

  await visit("the choice works without storage and WebAssembly", async ({ page, go }) => {
    await page.addInitScript(() => {
      delete globalThis.WebAssembly;
      for (const name of ["localStorage", "sessionStorage"])
        Object.defineProperty(globalThis, name, {
          value: { getItem: () => null, removeItem() {} },
        });
    });
    await go(CHAPTER);
    await page.locator(SWITCH).check();
    match(await page.locator(".write-it-step").innerText(), /\.\/book start/);
    await page.locator(".write-it-notice button:visible").first().click();
    ok(await answerIn(page).isVisible());
  });

  const withoutScripts = async ({ page, go }) => {
    await go(CHAPTER);
    equal(await page.locator(".write-it-switch:visible").count(), 0);
    const link = answerIn(page).getByRole("link", { name: "Write it yourself" });
    equal(await link.getAttribute("href"), `#${ANCHOR}`);
  };
  await visit("without scripts, the listing has a link", withoutScripts, {
    javaScriptEnabled: false,
  });
}

/** Stores an answer and an edit of a listing in the formats of the release 1b5a9bb7. */
async function storeReleasedWork(page, starter) {
  const files = { [FILE]: starter.replace("Your turn", "My answer") };
  const entry = { state: "started", hints: 0, tries: 0, files, others: [] };
  await store(page, "raft-step-by-step", { exercises: { [ID]: entry } });
  const edit = { format: 1, base: 1, text: "// My edit\n" };
  await store(page, `raft-step-by-step.listings/what-is-committed/own/${FILE}`, edit);
}

export async function checkWriteItEditors(tools) {
  if (!(await hasProduct(tools.root, "compiler"))) return;
  const body = async ({ page, go }) => {
    const it = hands(page, ANCHOR, TIMEOUT_MS);
    const toggle = () => page.locator(SWITCH).click();
    const editListing = () =>
      page.locator(`figure[data-file="${FILE}"] .listing-open:visible`).first().click();
    await go(CHAPTER);
    await storeReleasedWork(page, Object.values(await it.starter())[0]);
    await toggle();
    await page.reload();
    await it.begin();
    await it.part(".cm-content").getByText("My answer").waitFor();
    await it.write(await solved(it));
    await toggle();
    await toggle();
    equal(await it.part(":is(.cm-content, .ex-offer)").count(), 1);

    await editListing();
    await page.locator("raft-listings .write-it-notice").waitFor({ timeout: TIMEOUT_MS });
    ok(await page.locator("raft-listings .cm-content").isHidden());

    await it.part(".dock-open").click();
    match(await it.check(), /^Solved/);
    ok(await answerIn(page).isVisible());
    await editListing();
    await page.locator("raft-listings").getByText("My edit").waitFor();
  };
  await visitor(tools)("write it: saved work opens, and a pass reveals the answer", body, LAPTOP);

  // The answer, truncateAndAppend, shares its file with stableTo, the function of check-range.
  await visitor(tools)(
    "write it: Repair it opens an editor, or is absent",
    async ({ page, go }) => {
      const button = (attempt) => page.locator(`#repair-${attempt} button`);
      await go("chapters/log");
      const key =
        "raft-step-by-step.listings/log/attempt:cut-and-append/code/raft/log_unstable.cpp";
      await store(page, key, { format: 1, base: 1, text: "// My repair\n" });
      await button("check-range").waitFor();
      await page.locator(SWITCH).check();
      ok(await button("check-range").isHidden(), "the button leads to the answer's file");
      ok(await button("always-replace").isVisible());
      await button("cut-and-append").click();
      await page.locator("raft-listings").getByText("My repair").waitFor({ timeout: TIMEOUT_MS });
    },
  );

  // "Run" names no file, so the editor opens its first file, which has this chapter's answer.
  await visitor(tools)("write it: Run does not show the answer's file", async ({ page, go }) => {
    await turnOn(page);
    await go("chapters/snapshot-files");
    await page.locator("details:not([open]):has(.b-run) > summary").first().click();
    await page.locator(".b-run .listing-open:visible").first().click();
    const editor = page.locator("raft-listings .cm-content");
    await editor.waitFor({ state: "attached", timeout: TIMEOUT_MS });
    ok(await editor.isHidden(), "the editor shows the file");
    ok(await page.locator("raft-listings .write-it-notice").isVisible());
  });
}
