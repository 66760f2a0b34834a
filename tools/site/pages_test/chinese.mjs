// Tests the Chinese edition in a real browser. The translation may lag behind the English text, so
// no test depends on a whole sentence.

import { oneOfEachWord } from "./axe.mjs";
import { hasProduct } from "./manifest.mjs";

const HAN = /[\u3400-\u9fff]/;
// These are terms of the glossary, so they find their chapter even if its translation is outdated.
const SEARCHES = {
  提交索引: "chapters/what-is-committed.html",
  选举超时: "chapters/elections.html",
  无缓冲: "chapters/channels.html",
  多数派: "chapters/majorities.html",
  任期: "chapters/elections.html",
};
const PAGES = ["index.html", "chapters/storage.html", "docs/glossary.html"];

const joinProblems = (...problems) => problems.flat().filter(Boolean).join("; ");
const unless = (holds, words) => (holds ? "" : words);

/** Runs `body` on a page, and returns its problems together with the page's errors. */
async function on(open, path, body) {
  const { page, complaints, close } = await open(path);
  try {
    return joinProblems(await body(page), complaints);
  } finally {
    await close();
  }
}

async function checkSearch(page, wanted) {
  // The search has finished when the summary shows the number of results.
  await page.waitForFunction(() =>
    /\S/.test(document.querySelector(".search-summary")?.innerText ?? ""),
  );
  const found = await page
    .locator("#search-results li > a")
    .evaluateAll((links) => links.map((link) => new URL(link.href).pathname));
  return unless(
    found.some((path) => path.endsWith(`/zh/${wanted}`)),
    `it finds ${found.join(", ") || "nothing"}`,
  );
}

async function checkLanguageLink(page) {
  const begin = page.url();
  const follow = async (address) => {
    await page.locator("a.other-language").click();
    await page.waitForURL(address);
    return page.locator("html").getAttribute("lang");
  };
  const languages = [await follow(/\/zh\/docs\/short-ways.html$/), await follow(begin)];
  return unless(languages.join() === "zh-CN,en", `the languages are ${languages.join(", ")}`);
}

async function checkScene(page) {
  const scene = page.locator("raft-scene").first();
  await scene.scrollIntoViewIfNeeded();
  await page.waitForSelector("raft-scene.alive");
  const rows = scene.locator(".play-story li");
  const before = await rows.count(); // the rows that are shown before the question is answered
  await scene.locator(".play-main").click();
  await rows.nth(before).waitFor();
  const words = {
    buttons: (await scene.locator("button").allTextContents()).join(" "),
    story: await rows.last().textContent(),
    picture: await scene.locator("svg.st").first().textContent(),
    transcript: await page.locator("details.transcript ol").first().textContent(),
  };
  return Object.entries(words).map(([what, text]) => unless(HAN.test(text), `English ${what}`));
}

async function checkExercise(page) {
  const part = (selector) => page.locator(`#exercise-the-shorter-log-leads ${selector}`);
  await part("textarea").fill(await part("details.solution pre").first().textContent());
  await part(".ex-main").click();
  await part(".ex-lines").filter({ hasText: /[✓✗]/ }).waitFor();
  const lines = await part(".ex-lines").innerText();
  const all = await part("raft-exercise .ex-main, .ex-outcome").allInnerTexts();
  return [
    unless(!lines.includes("✗"), `the solution's result is ${lines}`),
    unless(HAN.test(all.join() + lines), "the result is in English"),
  ];
}

export async function checkChinese({ check, open, axe, sideways, root }) {
  for (const path of PAGES)
    await check(`chinese: ${path} works in light, dark and narrow, and has its note`, () =>
      on(open, `zh/${path}`, async (page) => {
        await oneOfEachWord(page);
        const light = await axe(page);
        await page.evaluate(() => {
          document.body.dataset.theme = "dark";
        });
        const dark = await axe(page, "", { contrastOnly: true });
        await page.setViewportSize({ width: 390, height: 844 });
        const noted = await page.locator(".edition-note a").count();
        return [light, dark, await sideways(page), unless(noted === 1, "it has no note")];
      }),
    );
  for (const [words, wanted] of Object.entries(SEARCHES))
    await check(`chinese: a search for ${words}`, () =>
      on(open, `zh/search.html?q=${encodeURIComponent(words)}`, (page) =>
        checkSearch(page, wanted),
      ),
    );
  await check("chinese: a link leads to the other language, and back", () =>
    on(open, "docs/short-ways.html", checkLanguageLink),
  );
  await check("chinese: a scene plays", () => on(open, "zh/chapters/elections.html", checkScene));
  await check("chinese: an exercise is judged", () =>
    on(open, "zh/chapters/talking-to-a-cluster.html", async (page) =>
      (await hasProduct(root, "node")) ? checkExercise(page) : "",
    ),
  );
}
