// Opens every kind of page in the system's Chromium and asks what a reader would notice.
//
//   node tools/site/pages_test/run.mjs http://localhost:8000/ [NAME…]
//
// Prints `ok NAME, SECONDS s` or `not ok NAME: why`, then `N passed, N failed`; exits 1 when
// something failed.
// NAME… restricts the run to the checks whose name contains one of them.
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { axe, oneOfEachWord, unfold } from "./axe.mjs";
import { checkBackup, checkBackupOfCode } from "./backup.mjs";
import { checkChinese } from "./chinese.mjs";
import { checkCompiler } from "./compiler.mjs";
import { checkListings } from "./listings.mjs";
import { checkDisk } from "./disk.mjs";
import { drive, refuse } from "./driver.mjs";
import { checkExercises } from "./exercises.mjs";
import { operated } from "./figures.mjs";
import { checkFirstScreens, checkFrontDoor, invitesInEveryState, LAPTOP } from "./first_screen.mjs";
import { compareFonts } from "./fonts.mjs";
import { checkFront } from "./front.mjs";
import { checkFunctions, checkTranslatedFunctions } from "./functions.mjs";
import { checkGuide, checkSharedProgress } from "./guide.mjs";
import { checkLecture } from "./lecture.mjs";
import { hasProduct } from "./manifest.mjs";
import { checkWriteIt, checkWriteItEditors } from "./write_it.mjs";
import { checkNames, checkTranslatedNames } from "./names.mjs";
import { checkOffline } from "./offline.mjs";
import { checkOldBrowser } from "./old_browser.mjs";
import { checkPlayer } from "./play.mjs";
import { checkPrompt } from "./prompt.mjs";
import { checkPromptExercises } from "./prompt_exercises.mjs";
import { checkScenes, enlivened, unpictured } from "./scenes.mjs";
import { checkSeeds } from "./seeds.mjs";
import { checkSlides } from "./slides.mjs";
import { checkTerms, checkTranslatedTerms } from "./terms.mjs";

const [base, ...wanted] = process.argv.slice(2);
if (!base || !/^https?:\/\//.test(base))
  refuse(
    "use: node tools/site/pages_test/run.mjs BASE_URL [NAME…] — BASE_URL is where the built site is served",
  );
const root = base.endsWith("/") ? base : base + "/";
const { browser, check, end } = await drive(wanted);

// A page with its theme, its size, and everything it complained about or asked for.
async function open(
  path,
  {
    theme = "light",
    width = 1280,
    javaScriptEnabled = true,
    missing = false,
    serviceWorkers = "allow",
    reducedMotion = "reduce",
    view = "", // "chart": as a reader who has chosen the message chart before
  } = {},
) {
  const context = await browser.newContext({
    viewport: { width, height: 900 },
    javaScriptEnabled,
    serviceWorkers,
    reducedMotion,
    colorScheme: theme,
    permissions: ["clipboard-read", "clipboard-write"],
  });
  if (view)
    await context.addInitScript((chosen) => localStorage.setItem("book-run-view", chosen), view);
  const page = await context.newPage();
  const complaints = [];
  page.on("console", (message) => {
    if (message.type() === "error" && !(missing && message.text().includes("404")))
      complaints.push(message.text());
  });
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("request", (request) => {
    const url = request.url();
    if (!url.startsWith(new URL(root).origin) && !/^(data|blob):/.test(url))
      complaints.push(`asks for ${url}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400 && !(missing && response.url() === root + path))
      complaints.push(`${response.status()} for ${response.url()}`);
  });
  if (!path) throw new Error("there is no such page");
  await page.goto(root + path, { waitUntil: "load" });
  await page.evaluate(() => document.fonts.ready);
  return { page, complaints, close: () => context.close() };
}

// One h1, and words for every picture.
async function headings(page) {
  const found = await page.evaluate(() => ({
    h1: document.querySelectorAll("h1").length,
    bare: [...document.querySelectorAll("article svg, article img")].filter(
      (p) =>
        !p.closest("[aria-hidden=true]") &&
        p.getAttribute("aria-hidden") !== "true" &&
        !p.closest("button") &&
        !p.getAttribute("aria-labelledby") &&
        !p.getAttribute("alt") &&
        !p.getAttribute("aria-label"),
    ).length,
  }));
  return [
    found.h1 === 1 ? "" : `it has ${found.h1} h1`,
    found.bare ? `${found.bare} pictures have no words` : "",
  ];
}

// The second theme differs in its colours. A narrow window differs in how the same things are laid
// out, and in the header that only it has: one page of each kind is looked at.
const COLOURS = { contrastOnly: true };

// What sticks out of a 390 px screen; what scrolls inside its own box does not.
const sideways = (page) =>
  page.evaluate(() => {
    const wide = document.documentElement.scrollWidth - document.documentElement.clientWidth;
    if (wide <= 0) return "";
    const inBox = (el) => {
      for (let p = el.parentElement; p; p = p.parentElement)
        if (/auto|scroll|hidden|clip/.test(getComputedStyle(p).overflowX)) return true;
      return false;
    };
    const out = [...document.querySelectorAll("body *")].find(
      (el) =>
        el.getBoundingClientRect().right > innerWidth + 1 &&
        !inBox(el) &&
        getComputedStyle(el).position !== "fixed",
    );
    return (
      `scrolls sideways by ${wide} px` +
      (out
        ? `, because of ${out.tagName.toLowerCase()}.${out.className?.baseVal ?? out.className}`
        : "")
    );
  });

// The pages: all chapters from the front page's navigation, one of every other kind.
const { page: front, close: closeFront } = await open("index.html");
const links = await front.evaluate(() =>
  [...document.querySelectorAll(".sidebar-tree a.internal")].map(
    (a) => new URL(a.getAttribute("href"), location.href).href,
  ),
);
await closeFront();
const paths = [...new Set(links.map((link) => link.slice(root.length).replace(/#.*/, "")))];
const chapters = paths.filter((path) => path.startsWith("chapters/"));
const source = await (async () => {
  const { page, close } = await open(chapters[0] ?? "index.html");
  const found = await page.evaluate(() =>
    [...document.querySelectorAll("article a")]
      .map((a) => a.href)
      .find((href) => /\/source\/\w+\.html/.test(href)),
  );
  await close();
  return found?.replace(/#.*/, "").slice(root.length);
})();
const pages = {
  front: "index.html",
  ...Object.fromEntries(chapters.map((path) => [path.replace(/^chapters\/|\.html$/g, ""), path])),
  "reference index": "docs/reference/index.html",
  api: "docs/reference/api/csp-channel.html",
  "source of a stage": source,
  glossary: "docs/glossary.html",
  "overview of functions": "docs/functions/index.html",
  "page of a function": "docs/functions/stepleader.html",
  "page of a type": "docs/functions/raftlog.html",
  playground: "docs/playground.html",
  "opening page": "docs/what-raft-is-for.html",
  "opening of a part": "docs/parts/part-5.html",
  "Break it": "docs/break-it.html",
  "Try etcd": "docs/try-etcd.html",
  teaching: "docs/teaching/index.html",
  contributing: "docs/contributing/index.html",
  search: "search.html?q=channel",
  404: "404.html",
};
if (chapters.length === 0) await check("chapters", () => "the front page links to no chapter");

// All chapters share their styles and their markup without scripts, so three stand for the others.
const SAMPLE_CHAPTERS = ["life-of-a-put", "elections", "watch"];

async function checkPage(name, path) {
  if (!path) return check(name, () => "there is no such page");
  const states = ["light", "dark", "at 390 px"].map((state) => `${name} ${state}`);
  const others = ["first screen", "plays", "figures", "without scripts"].map((s) => `${name} ${s}`);
  if (wanted.length && ![...states, ...others].some((s) => wanted.some((word) => s.includes(word))))
    return;
  const isChapter = chapters.includes(path);
  const isSample = !isChapter || SAMPLE_CHAPTERS.includes(name);
  const opened = await open(path, isChapter ? { width: LAPTOP.width } : {});
  const { page, complaints, close } = opened;
  if (isChapter) await check(others[0], () => invitesInEveryState(page));
  await check(states[0], async () => {
    await oneOfEachWord(page);
    return [...complaints.splice(0), ...(await headings(page)), await axe(page)]
      .filter(Boolean)
      .join("; ");
  });
  if (isSample)
    await check(states[1], async () => {
      await page.evaluate(() => {
        document.body.dataset.theme = "dark";
      });
      return [...complaints.splice(0), await axe(page, "", COLOURS)].filter(Boolean).join("; ");
    });
  if (await page.locator("raft-scene").count())
    await check(`${name} plays`, async () =>
      [...(await enlivened(opened)), ...complaints.splice(0)].join("; "),
    );
  if (await page.locator("raft-figure").count())
    await check(`${name} figures`, async () =>
      [...(await operated(page)), ...complaints.splice(0)].join("; "),
    );
  // Other chapters are made of the same things: they stay as they are, unfolded.
  const anew = path === chapters[0] || !chapters.includes(path);
  await check(states[2], async () => {
    await page.setViewportSize({ width: 390, height: 844 });
    if (anew) await page.goto(root + path, { waitUntil: "load" });
    let why = await sideways(page);
    if (!why && anew) {
      await unfold(page);
      why = await sideways(page);
      if (why) why += " when its folds are open";
    }
    if (!why && anew) {
      await oneOfEachWord(page);
      why = await axe(page);
    }
    return [...complaints.splice(0), why].filter(Boolean).join("; ");
  });
  await close();
  if (name === "search" || !isSample) return;
  await check(`${name} without scripts`, async () => {
    const plain = await open(path, { javaScriptEnabled: false });
    const text = await plain.page.locator("article[role=main]").innerText();
    const hidden = await plain.page
      .locator("figure.excerpt pre")
      .evaluateAll(
        (all) => all.filter((pre) => !pre.closest("details") && !pre.offsetHeight).length,
      );
    const bare = await unpictured(plain.page);
    await plain.close();
    if (text.length < 40) return "the article is empty";
    return [...plain.complaints, ...bare, hidden ? `${hidden} excerpts are hidden` : ""]
      .filter(Boolean)
      .join("; ");
  });
}

const among = (group) =>
  !wanted.length || wanted.some((word) => group.includes(word) || word.startsWith(group));

async function checkPlaying() {
  if (!among("player")) return;
  await checkPlayer({ check, open, axe, sideways, browser, root });
  await checkScenes({ check, open, axe, sideways, browser, root });
}

async function checkPractice() {
  if (!among("exercises")) return;
  await checkExercises({ check, open, axe, sideways, root });
  await checkBackup({ check, axe, sideways, browser, root });
  await checkOffline({ check, browser, root });
}

async function checkCompiling() {
  if (among("compiler")) await checkCompiler({ check, axe, sideways, browser, root });
  if (among("listings")) await checkListings({ check, axe, browser, root });
  await checkBackupOfCode({ check, browser, root });
  await checkWriteItEditors({ check, browser, root });
}

async function checkStage() {
  if (among("front") && (await hasProduct(root, "node")))
    await checkFront({ check, open, axe, sideways });
}

async function checkDecks() {
  if (among("lecture")) await checkLecture({ check, open, browser, root });
  if (among("slides")) await checkSlides({ check, open }, chapters);
}

// BOOK_SITE is the folder that is served.
async function checkWithoutServer() {
  const site = process.env.BOOK_SITE;
  if (site && existsSync(`${site}/_static/play/core.wasm`))
    await checkDisk({ check, browser }, site);
}

// Only a site that was built with it has it.
async function checkEdition() {
  if (!wanted.some((word) => word.startsWith("chinese"))) return;
  await checkChinese({ check, open, axe, sideways, root });
  await checkLecture({ check, open, browser, root }, "zh/");
  await checkFrontDoor({ check, browser, root }, "zh/");
  await checkSharedProgress({ check, browser, root });
  await checkTranslatedFunctions({ check, browser, root });
  await checkTranslatedNames({ check, browser, root });
  await checkTranslatedTerms({ check, browser, root });
}

async function checkReading() {
  await checkGuide({ check, axe, browser, root });
  await checkFunctions({ check, browser, root });
  await checkNames({ check, axe, browser, root });
  await checkOldBrowser({ check, browser, root });
  await checkTerms({ check, axe, browser, root });
  await checkWriteIt({ check, axe, browser, root });
}

// What is asked of one page or another, each on its own.
const singles = [];
const later = (name, body) => singles.push(() => check(name, body));

later("search lists the chapter, then the glossary, then the API reference", async () => {
  const { page, complaints, close } = await open("search.html?q=majority");
  const firsts = await page
    .locator("#search-results section > ul > li:first-child > a")
    .evaluateAll((links) => links.map((link) => link.getAttribute("href")).join(" "));
  await close();
  const wanted =
    /^chapters\/majorities.html\S* docs\/glossary.html#term-majority docs\/reference\/api/;
  return wanted.test(firsts) ? complaints.join("; ") : `the lists start with ${firsts}`;
});

later("search leaves room for the arrow before the number of further results", async () => {
  const { page, close } = await open("search.html?q=stepLeader");
  const gap = await page
    .locator("#search-results summary")
    .first()
    .evaluate((summary) => {
      const { left, width } = getComputedStyle(summary, "::before");
      return (
        parseFloat(getComputedStyle(summary).paddingLeft) - parseFloat(left) - parseFloat(width)
      );
    });
  await close();
  return gap > 4 ? "" : `the gap after the arrow is ${gap} px`;
});

later("Back returns to the open list of further results", async () => {
  const { page, close } = await open("search.html?q=leader");
  await page.locator("#search-results summary").first().click();
  const result = page.locator("#search-results details li > a").nth(20);
  await result.click();
  await page.waitForURL((url) => !url.pathname.endsWith("search.html"));
  await page.goBack();
  await page.reload(); // as if the browser had not kept the page in memory
  const isShown = await result.isVisible();
  await close();
  return isShown ? "" : "the list is closed";
});

later("search loads the declarations only for a name, and names the release", async () => {
  const { page, close } = await open("search.html?q=why+a+leader+steps+down");
  await page.locator("#search-results li").first().waitFor();
  const isEager = await page.evaluate(() => "SEARCH_DECLARATIONS" in globalThis);
  await page.locator(".search-field input").fill("backend.newBatchTxBuffered");
  await page.locator("#search-results section:first-of-type li code").first().waitFor();
  const text = await page.locator("#search-results").innerText();
  await close();
  if (isEager) return "a question loaded the declarations";
  return /etcd v3\.[^]*backend\.newBatchTxBuffered\s+\S+batch_tx\.go:\d/.test(text) ? "" : text;
});

later("search says that a query is in Chinese", async () => {
  const { page, close } = await open(`search.html?q=${encodeURIComponent("快照 压缩")}`);
  const summary = await page.locator(".search-summary").innerText();
  await close();
  return summary.includes("is in Chinese") ? "" : `the summary is ${summary}`;
});

later("search follows typing and updates the address", async () => {
  const { page, close } = await open("search.html");
  await page.locator(".search-field input").fill("tombstone");
  await page
    .locator("#search-results mark", { hasText: /tombstone/i })
    .first()
    .waitFor();
  const address = page.url();
  await close();
  return address.endsWith("?q=tombstone") ? "" : `the address is ${address}`;
});

later("a search result leads to its passage, marked and unfolded", async () => {
  const { page, close } = await open("search.html?q=voter+grant+repeated+request+already+voted");
  // A late script postpones the browser's own jump to the section's heading.
  await page.route(/\/book\.js/, (route) => setTimeout(() => route.continue(), 2000));
  await page.locator("#search-results li > a[href$='#self-check']").first().click();
  await page.waitForFunction(() => {
    const box = document.querySelector("details[open].search-passage")?.getBoundingClientRect();
    return document.readyState === "complete" && box?.top > 0 && box.bottom < innerHeight;
  });
  const text = await page.locator(".search-passage").innerText();
  await close();
  return text.includes("repeated request") ? "" : `the marked passage is ${text}`;
});

later("search leads from a very long pasted line to its entry in Symptoms", async () => {
  const { page, close } = await open("docs/troubleshooting-etcd.html");
  const fields = { error: "etcdserver: requested lease not found", stack: "a.go:7 ".repeat(10000) };
  await page.locator(".sidebar-search").fill(JSON.stringify(fields));
  await page.locator(".sidebar-search").press("Enter");
  await page.locator("#search-results li > a").first().click();
  const title = await page.locator(".symptom:target > .symptom-title").innerText();
  await close();
  return title.includes(fields.error) ? "" : `the entry is ${title}`;
});

later("404 at any depth", async () => {
  const { page, complaints, close } = await open("404.html");
  const bad = await page.evaluate(
    (site) =>
      [...document.querySelectorAll("link[rel=stylesheet], script[src], article a")]
        .map((el) => el.href || el.src)
        .filter((url) => url && !url.startsWith(site)),
    root,
  );
  const based = await page.evaluate(() => document.querySelector("base")?.getAttribute("href"));
  await close();
  if (!based || !based.startsWith("/")) return "it has no absolute base";
  return [...complaints, ...bad.map((url) => `leads to ${url}`)].slice(0, 3).join("; ");
});

later("old addresses of chapters lead to the new ones", async () => {
  const moved = {
    "11-elections": "elections",
    "05-the-front-door": "front-door",
    "01-the-life-of-a-put": "life-of-a-put",
    "08-the-log": "log",
  };
  const context = await browser.newContext();
  const page = await context.newPage();
  const lost = [];
  for (const [before, now] of Object.entries(moved)) {
    await page.goto(`${root}chapters/${before}.html?q=1#map`, { waitUntil: "commit" });
    await page
      .waitForURL(`${root}chapters/${now}.html?q=1#map`)
      .catch(() => lost.push(`${before} ends at ${page.url()}`));
  }
  // An address that never was is said to be none, and not looked for again.
  await page.goto(`${root}chapters/99-the-end.html`, { waitUntil: "commit" });
  await page
    .waitForURL(`${root}chapters/end.html`)
    .catch(() => lost.push(`99-the-end ends at ${page.url()}`));
  const said = await page.locator("h1").first().textContent();
  await context.close();
  return [...lost, ...(said.startsWith("No such page") ? [] : [`99-the-end: ${said}`])].join("; ");
});

// The theme's button goes through light, dark and auto.
later("theme button", async () => {
  const { page, close } = await open("index.html");
  const seen = new Set();
  for (let i = 0; i < 3; i += 1) {
    await page.locator(".theme-toggle:visible").first().click();
    seen.add(await page.evaluate(() => document.body.dataset.theme));
  }
  await close();
  return seen.size === 3 ? "" : `only ${[...seen].join(", ")}`;
});

// A short chapter with excerpts of every kind.
const EXCERPTS = "chapters/handing-over.html";

async function withExcerpt(selector, body) {
  const { page, close } = await open(EXCERPTS);
  await unfold(page);
  const figure = page.locator(selector).first();
  const why = (await figure.count()) ? await body(page, figure) : `${EXCERPTS} has no ${selector}`;
  await close();
  return why;
}

later("excerpt tabs by mouse", () =>
  withExcerpt("figure.excerpt:has([role=tab])", async (page, figure) => {
    for (const view of ["diff", "before", "after", "build"]) {
      await figure.locator(`[role=tab][data-view=${view}]`).click();
      if ((await figure.getAttribute("data-view")) !== view)
        return `a click on ${view} shows ${await figure.getAttribute("data-view")}`;
      if ((await figure.locator("[role=tab][aria-selected=true]").count()) !== 1)
        return `${view}: not exactly one tab is selected`;
    }
    return "";
  }),
);

later("excerpt tabs by keyboard", () =>
  withExcerpt("figure.excerpt:has([role=tab])", async (page, figure) => {
    await figure.locator("[role=tab][aria-selected=true]").focus();
    const seen = [];
    for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "Home", "End", "ArrowLeft"]) {
      await page.keyboard.press(key);
      seen.push(await figure.getAttribute("data-view"));
    }
    const expected = ["diff", "before", "after", "build", "after", "before"];
    return seen.join() === expected.join()
      ? ""
      : `shows ${seen.join(", ")} instead of ${expected.join(", ")}`;
  }),
);

later("removed lines visible", () =>
  withExcerpt("figure.excerpt:has(.x-del)", async (page, figure) =>
    (await figure.locator(".x-del").first().isVisible())
      ? ""
      : "the build view hides a removed line",
  ),
);

later("folded comments", () =>
  withExcerpt("figure.excerpt:has(.x-comment)", async (page, figure) => {
    const comment = figure.locator(".x-comment").first();
    if (await comment.isVisible()) return "the comment is not folded";
    await figure.getByRole("button", { name: "Show hidden comments" }).click();
    return (await comment.isVisible()) ? "" : "the button does not show the comment";
  }),
);

later("folded log calls", () =>
  withExcerpt("figure.excerpt:has(.x-log-rest)", async (page, figure) => {
    const line = figure.locator(".x-log-rest").first();
    if (await line.isVisible()) return "the log call is not folded";
    await figure.locator(".x-log:has(+ .x-log-rest) button").first().click();
    return (await line.isVisible()) ? "" : "the marker does not show the log call";
  }),
);

// There is one clipboard. What is copied comes into it a moment later.
async function copied(page, button, click) {
  await page.evaluate(() => navigator.clipboard.writeText(""));
  await button.click(click);
  const there = () => navigator.clipboard.readText();
  await page.waitForFunction(there);
  return page.evaluate(there);
}

singles.push(async () => {
  await check("copy gives code only", () =>
    withExcerpt("figure.excerpt", async (page, figure) => {
      const text = await copied(page, figure.locator(".x-copy"));
      const lines = await figure.locator(".x-line:not(.x-gap):not(.x-del)").allTextContents();
      const expected = lines.join("");
      if (text.trim() !== expected.trim()) return `copied ${JSON.stringify(text.slice(0, 60))}`;
      return /^\s*[+−]|⋯/m.test(text) ? "marks are copied too" : "";
    }),
  );
  await check("copy of a command leaves the prompt out", async () => {
    const { page, close } = await open("index.html");
    const button = page.locator("div.highlight-console button.copybtn").first();
    const text = await copied(page, button, { force: true });
    await close();
    return text.trim() === "./book read" ? "" : `copied ${JSON.stringify(text)}`;
  });
});

later("picture by keyboard", async () => {
  const { page, close } = await open("chapters/life-of-a-put.html");
  const scene = page.locator("raft-scene:not(details *)").first();
  await scene.scrollIntoViewIfNeeded();
  await page.waitForSelector("raft-scene.alive");
  for (const tab of await scene.getByRole("button", { name: "Message chart" }).all())
    await tab.click();
  await scene.locator("svg.st:visible .ev:visible").first().focus();
  await page.keyboard.press("ArrowDown");
  const at = await page.evaluate(() => document.activeElement.getAttribute("aria-label"));
  const said = await page.locator(".play-now:not(details *)").first().innerText();
  const steps = await page.locator("details.transcript li").count();
  await close();
  if (!at) return "the arrow key leaves the picture";
  if (at !== said) return "the words below are not the row's";
  return steps ? "" : "there is no transcript";
});

later("nothing moves while loading", async () => {
  const { page, close } = await open(chapters[0] ?? "index.html");
  const shift = await page.evaluate(
    () =>
      new Promise((done) => {
        let sum = 0;
        new PerformanceObserver((list) => {
          for (const entry of list.getEntries()) sum += entry.value;
        }).observe({ type: "layout-shift", buffered: true });
        setTimeout(() => done(sum), 600);
      }),
  );
  await close();
  return shift <= 0.05 ? "" : `layout shift ${shift.toFixed(3)}`;
});

later("print", async () => {
  const { page, close } = await open(chapters[0] ?? "index.html");
  await page.emulateMedia({ media: "print" });
  const shown = await page.evaluate(() =>
    [".sidebar-drawer", ".toc-drawer", ".mobile-header"].filter((s) => {
      const e = document.querySelector(s);
      return e && getComputedStyle(e).display !== "none";
    }),
  );
  await close();
  return shown.length ? `${shown.join(", ")} would be printed` : "";
});

later("fonts", () => compareFonts(fileURLToPath(new URL("../../../", import.meta.url))));

// Two things at a time: one waits while the other computes. The longest begin.
const queue = [
  checkCompiling,
  checkPlaying,
  checkPractice,
  checkStage,
  checkDecks,
  checkWithoutServer,
  checkEdition,
  checkReading,
  () => checkPrompt({ check, axe, sideways, browser, root }),
  () => checkPromptExercises({ check, axe, sideways, browser, root }),
  () => checkSeeds({ check, axe, sideways, browser, root }),
  () => checkFirstScreens({ check, browser, root }),
  ...Object.entries(pages).map((page) => () => checkPage(...page)),
  ...singles,
];
await Promise.all(
  [1, 2].map(async () => {
    for (let next = queue.shift(); next; next = queue.shift())
      await next().catch((error) => check("a page opens", () => Promise.reject(error)));
  }),
);

await end();
