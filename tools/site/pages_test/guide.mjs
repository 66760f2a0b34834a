// Routes, reading progress, the sidebar, the Background fold and a chapter on a phone.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { PHONE, visitor } from "./visitor.mjs";

const READING = "raft-step-by-step.reading";
const ANSWERS = "raft-step-by-step";
const SOLVED = JSON.stringify({
  exercises: {
    "majorities/the-middle-of-the-row": { state: "passed", tries: 1, files: { "a.hpp": "mine" } },
    "elections/four-voters-no-leader": { state: "shown", tries: 1 },
    "removed/from-the-book": { state: "passed" },
  },
});
const BOOK_ORDER = ["entries-and-messages", "storage"]; // the neighbours of the chapter "log"
const LEARN_ORDER = ["part-2", "storage"];

const IN_BLOCK = "#resuming-and-reporting-progress"; // in the chapter "watch"
const IN_STEP = "section[id^='step-5'] > p:last-of-type";

const store = (page, key, value) =>
  page.evaluate((item) => localStorage.setItem(...item), [key, value]);
const stored = (page, key) => page.evaluate((name) => localStorage.getItem(name), key);
const entry = (page, name) => page.locator(`.sidebar-tree a[data-page="${name}"]`);
const mark = (page, name) => entry(page, name).locator(".finished-mark");
const choose = (page, route) => page.locator(".sidebar-route select").selectOption(route);
const toEnd = (page) => page.locator("footer .related-pages").scrollIntoViewIfNeeded();
const frames = (page) =>
  page.evaluate(
    () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))),
  );

/** A headless browser keeps all tabs visible, so this function imitates a switch to another tab. */
const hide = (page) =>
  page.evaluate(() => {
    Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"));
  });

/** The file names to which "Previous" and "Next" lead. */
const neighbours = (page) =>
  Promise.all(
    [".prev-page", ".next-page"].map(
      async (link) => /([\w-]+)\.html$/.exec(await page.locator(link).getAttribute("href"))[1],
    ),
  );

async function readUpTo(page, section) {
  await page.locator(`#${section}`).evaluate((element) => element.scrollIntoView());
  await page.waitForFunction(
    ([key, id]) => JSON.parse(localStorage.getItem(key))?.position.section === id,
    [READING, section],
  );
}

/** Scrolls to a passage of a block "In etcd" that the reader has opened, against the route. */
async function readInBlock({ page, go }) {
  await go("chapters/watch");
  await page.evaluate(() => globalThis.BOOK_PROGRESS.update((all) => (all.route = "learn")));
  await page.locator(`.b-in-etcd:has(${IN_BLOCK}) > summary`).click();
  await page.locator(IN_BLOCK).evaluate((element) => element.scrollIntoView());
  await frames(page);
}

async function isAtTop(page, selector) {
  await page.evaluate(() => document.fonts.ready);
  await frames(page);
  ok(await page.locator(selector).isVisible(), `${selector} is in a closed fold`);
  const { y } = await page.locator(selector).boundingBox();
  ok(y > -100 && y < 200, `${selector} is at ${y} px`);
}

async function checkRoutes(visit, { root }) {
  await visit("guide: Next and Previous follow the chosen route", async ({ page, go }) => {
    await go("index");
    await page.locator(".ways").getByRole("link", { name: "Learn Raft" }).click();
    await page.waitForURL(/what-raft-is-for/);
    deepEqual(await neighbours(page), ["index", "store"]);
    await go("chapters/log");
    deepEqual(await neighbours(page), LEARN_ORDER);
    match(await page.locator(".route-status").innerText(), /^Page \d+ of \d+$/);
    await go("chapters/entries-and-messages");
    deepEqual(await neighbours(page), ["part-2", "log"]);
    match(await page.locator(".route-status").innerText(), /not on your route/);
    await go("docs/where-next");
    ok(await page.locator(".next-page").isHidden(), "the route continues after its last page");
  });

  await visit("guide: the first chapter ends with the choice", async ({ page, go }) => {
    await go("chapters/life-of-a-put");
    await choose(page, "learn");
    await page.locator(".route-choice").getByRole("link", { name: "Operate etcd" }).click();
    await page.waitForURL(/majorities/);
    deepEqual(await neighbours(page), ["life-of-a-put", "elections"]);
    await page.locator(".onward a").click();
    await page.waitForURL(/elections/);
    match(await page.locator(".onward a").getAttribute("href"), /^handing-over/);
    ok(await page.locator(".preview").isHidden(), "the preview describes another page than Next");
    await page.locator(".page-progress select").selectOption("");
    deepEqual(await neighbours(page), ["majorities", "replication"]);
    ok(await page.locator(".onward .preview").isVisible());
  });

  await visit("guide: every page of a route is in the sidebar", async ({ page, go }) => {
    await go("index");
    const routes = await page.evaluate(() => globalThis.BOOK_OUTLINE.routes);
    for (const name of new Set(Object.values(routes).flat()))
      equal(await entry(page, name).count(), 1, name);
  });

  await visit("guide: a site under a path prefix", async ({ page, context }) => {
    const moved = `${root}some/prefix/`;
    await context.route(`${moved}**`, async (route) =>
      route.fulfill({
        response: await route.fetch({ url: route.request().url().replace(moved, root) }),
      }),
    );
    await page.goto(`${moved}chapters/log.html`);
    await choose(page, "learn");
    await page.locator(".prev-page").click();
    await page.waitForURL(`${moved}docs/parts/part-2.html`);
    await page.goto(moved);
    await page.locator(".resume a").click();
    await page.waitForURL(`${moved}docs/parts/part-2.html`);
    await context.unrouteAll({ behavior: "ignoreErrors" });
  });
}

async function checkProgress(visit, { axe }) {
  await visit("guide: the front page offers to continue", async ({ page, go }) => {
    await go("index");
    ok(await page.locator(".resume").isHidden(), "a new visitor is asked to continue");
    await go("chapters/log");
    await readUpTo(page, "the-problem");
    await go("docs/glossary");
    await go("index");
    match(await page.locator(".resume a").innerText(), /^The Raft log.* › The problem$/);
    equal(await axe(page, ".resume"), "");
    await page.locator(".resume a").click();
    await page.waitForURL(/chapters\/log\.html#the-problem$/);
  });

  await visit("guide: a finished chapter is marked, and can be unmarked", async ({ page, go }) => {
    await go("chapters/log");
    equal(await mark(page, "chapters/log").count(), 0);
    await toEnd(page);
    await mark(page, "chapters/log").waitFor();
    match(await entry(page, "docs/parts/part-2").innerText(), /1 of \d+ chapters/);
    await page.getByLabel("I have finished this page").uncheck();
    await go("chapters/log");
    await toEnd(page);
    await frames(page);
    equal(await mark(page, "chapters/log").count(), 0);
  });

  await visit("guide: a link to the last section finishes nothing", async ({ page, go }) => {
    await go("chapters/log#references");
    await toEnd(page);
    await frames(page);
    equal(await mark(page, "chapters/log").count(), 0);
  });

  await visit("guide: solving an exercise marks the sidebar at once", async ({ page, go }) => {
    await go("chapters/majorities");
    const exercise = page.locator("#exercise-bars-and-blanks");
    const solution = await exercise.locator("details.solution pre").first().textContent();
    await exercise.locator("textarea").fill(solution);
    await exercise.locator(".ex-main").click();
    await entry(page, "chapters/majorities")
      .getByText(/^1 of \d+ exercises$/)
      .waitFor();
  });

  await visit("guide: forgetting the progress keeps the answers", async ({ page, go }) => {
    await go("index");
    await store(page, ANSWERS, SOLVED);
    await go("docs/parts/part-2");
    await choose(page, "learn");
    match(await entry(page, "chapters/majorities").innerText(), /1 of \d+ exercises/);
    equal(await entry(page, "chapters/elections").locator(".progress-count").count(), 0);
    await go("index");
    match(await page.locator(".resume span").innerText(), /Exercises: 1$/);
    page.once("dialog", (dialog) => dialog.accept());
    await page.getByRole("button", { name: "Forget my progress" }).click();
    await page.locator(".resume").waitFor({ state: "hidden" });
    equal(await stored(page, READING), null);
    equal(await stored(page, ANSWERS), SOLVED);
  });

  await visit("guide: two tabs keep each other's changes", async ({ page, context, go }) => {
    const other = await context.newPage();
    await go("chapters/log");
    await go("chapters/majorities", other);
    await toEnd(other);
    await choose(other, "learn");
    await mark(page, "chapters/majorities").waitFor();
    await page.locator(".prev-page[href$='part-2.html']").waitFor();
    await hide(other);
    await page.bringToFront();
    await toEnd(page);
    await mark(other, "chapters/log").waitFor();
    equal(await mark(other, "chapters/majorities").count(), 1);
  });

  await visit("guide: leaving a tab saves its position at once", async ({ page, go }) => {
    await go("chapters/log");
    await page.evaluate(() => {
      globalThis.setTimeout = () => -1; // the delayed save never runs
      document.getElementById("exercises").scrollIntoView();
    });
    await frames(page);
    await hide(page);
    match(JSON.parse(await stored(page, READING)).position.section, /^exercise/);
  });
}

/** Scrolls as a reader does, by less than a screen at a time. */
async function scrollOn(page, screens) {
  for (let step = 0; step < screens / 0.8; step += 1) {
    await page.evaluate(() => scrollBy(0, 0.8 * innerHeight));
    await frames(page);
  }
}

async function checkPlace(visit) {
  const position = async (page) => {
    await frames(page);
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange"))); // saves now
    return JSON.parse(await stored(page, READING)).position;
  };

  await visit("guide: place: a look-up keeps the position", async ({ page, go }) => {
    await go("chapters/log");
    await choose(page, "learn");
    await readUpTo(page, "the-problem");
    const before = await position(page);
    for (const other of [
      "docs/troubleshooting-etcd",
      "chapters/log#symptoms",
      "chapters/storage#symptoms",
      "chapters/leases",
    ]) {
      await go(other);
      await scrollOn(page, 1);
      deepEqual(await position(page), before, `${other} has moved the position`);
    }
    await scrollOn(page, 3);
    equal((await position(page)).page, "chapters/leases");
  });

  await visit("guide: place: a jump to Symptoms finishes nothing", async ({ page, go }) => {
    const leavesNoMark = async (how) => {
      await frames(page);
      for (const end of [".chapter-end", ".content > footer"]) {
        await page.locator(end).evaluate((element) => element.scrollIntoView());
        await frames(page);
      }
      equal(await mark(page, "chapters/front-door").count(), 0, `${how} marks the chapter`);
    };
    await go("chapters/front-door");
    await page.locator("article a[href^='#symptom']:visible").first().click();
    await leavesNoMark("a link");
    await page.reload();
    await leavesNoMark("a reload");
    await page.locator(".chapter-end").evaluate((end) => {
      end.scrollIntoView();
      scrollBy(0, -4 * innerHeight);
    });
    await frames(page);
    await scrollOn(page, 4);
    await mark(page, "chapters/front-door").waitFor();
  });

  await visit("guide: place: reading continues at the passage, in its open block", async (it) => {
    const { page, go } = it;
    async function continuesAt(selector) {
      await position(page);
      await go("index");
      await page.locator(".resume a").click();
      await page.waitForURL(/watch\.html#/);
      await isAtTop(page, selector);
      await page.keyboard.press("Shift"); // the page stops following the passage
    }
    await readInBlock(it);
    await continuesAt(IN_BLOCK);
    await page.locator(IN_STEP).evaluate((element) => element.scrollIntoView());
    const before = await position(page);
    await page.setViewportSize(PHONE.viewport);
    await page.locator(IN_STEP).evaluate((element) => element.scrollIntoView());
    equal((await position(page)).section, before.section);
    await continuesAt(IN_STEP);
    const resumed = await position(page);
    await continuesAt(IN_STEP);
    deepEqual(await position(page), resumed, "continuing has moved the position");
  });

  await visit("guide: place: a position without a valid block leads to its heading", async (it) => {
    const { page, go } = it;
    const ofRelease180 =
      '{"format":1,"route":"","finished":{},"position":{"page":"chapters/log","section":"the-problem","heading":"The problem","language":"en"}}';
    const withBlock = (block) => ofRelease180.replace('"language"', `"block":${block},$&`);
    for (const value of [ofRelease180, ...[999, -1, 1.5, '"x"'].map(withBlock)]) {
      await go("index");
      await store(page, READING, value);
      await page.reload();
      await page.locator(".resume a").click();
      await page.waitForURL(/log\.html#the-problem$/);
      await isAtTop(page, "#the-problem > h2");
    }
  });

  await visit("guide: place: a position with an old anchor continues", async ({ page, go }) => {
    const name = "chapters/a-disk-that-forgets";
    const section = "step-5-replace-a-file-atomically";
    await go("index");
    await store(page, READING, JSON.stringify({ format: 1, position: { page: name, section } }));
    await page.reload();
    await page.locator(".resume a").click();
    await page.waitForURL(new RegExp(`#${section}$`));
    const today = page.locator(`section:has(> #${section})`);
    const { y } = await today.locator("> :is(h2, h3)").boundingBox();
    ok(y >= 0 && y < 100, `the heading is at ${y} px`);
    equal((await position(page)).section, await today.getAttribute("id"));
  });

  for (const [width, options] of [
    [390, PHONE],
    [1280, {}],
  ])
    await visit(
      `guide: place: On this page closes and marks its section, ${width} px`,
      async ({ page, go }) => {
        await go("chapters/front-door");
        await page.evaluate(() => globalThis.BOOK_PROGRESS.update((all) => (all.route = "learn")));
        // The second section has only a closed block.
        for (const href of ["#exercises", "#etcd-s-call-path"]) {
          await page.locator(".toc-overlay-icon:visible").click();
          await page.locator(`.toc-tree a[href="${href}"]`).click();
          await frames(page);
          const marked = await page.$$eval(".scroll-current > a", (all) => all.map((a) => a.hash));
          deepEqual(marked, [href]);
          ok(!(await page.locator("#__toc").isChecked()), "the drawer is open");
        }
      },
      options,
    );
}

async function checkStorageFailures(visit) {
  await visit("guide: corrupt progress is replaced", async ({ page, go }) => {
    const malformed = {
      route: "constructor",
      finished: [1],
      position: { page: "gone", section: 7 },
    };
    await go("index");
    for (const value of ["{", "null", JSON.stringify({ format: 1, ...malformed })]) {
      await store(page, READING, value);
      await store(page, ANSWERS, value);
      await go("index");
      ok(await page.locator(".resume").isHidden(), value);
    }
    await go("chapters/log");
    deepEqual(await neighbours(page), BOOK_ORDER);
    await choose(page, "learn");
    deepEqual(await neighbours(page), LEARN_ORDER);
  });

  await visit("guide: a newer format is left intact", async ({ page, go }) => {
    const newer = '{"format":2,"route":"learn"}';
    await go("index");
    await store(page, READING, newer);
    await go("chapters/log");
    deepEqual(await neighbours(page), BOOK_ORDER);
    equal(await stored(page, READING), newer);
  });

  async function hasBookOrder({ page, go }) {
    await go("index");
    await page.locator(".ways").getByRole("link", { name: "Learn Raft" }).click();
    await page.waitForURL(/what-raft-is-for/);
    await go("chapters/log");
    deepEqual(await neighbours(page), BOOK_ORDER);
    equal(await page.locator(".route-select:visible, .page-progress:visible").count(), 0);
  }
  await visit("guide: without scripts", hasBookOrder, { javaScriptEnabled: false });
  await visit("guide: with full storage", async (tools) => {
    await tools.context.addInitScript(() => {
      const { setItem } = Storage.prototype;
      Storage.prototype.setItem = function (key, value) {
        if (key !== "theme") throw new DOMException("full", "QuotaExceededError"); // Furo's key
        setItem.call(this, key, value);
      };
    });
    await hasBookOrder(tools);
  });
  await visit("guide: with denied storage", async (tools) => {
    await tools.context.addInitScript(() => {
      const real = localStorage;
      Object.defineProperty(window, "localStorage", {
        get() {
          // Furo's scripts do not catch the error, so only ours get it.
          if (!/guide\/|book\.js/.test(new Error().stack)) return real;
          throw new DOMException("denied", "SecurityError");
        },
      });
    });
    await hasBookOrder(tools);
  });
}

async function checkLayout(visit) {
  await visit("guide: only the current part is open", async ({ page, go }) => {
    await go("chapters/log");
    const open = page.locator(".sidebar-tree a[data-number]:visible");
    equal(await open.first().getAttribute("data-number"), "7");
    ok(await entry(page, "chapters/mvcc").isHidden());
    await entry(page, "docs/parts/part-5").focus();
    await page.keyboard.press("Tab");
    await page.keyboard.press("Space");
    ok(await entry(page, "chapters/mvcc").isVisible(), "the keyboard cannot open a part");
    match(await page.locator(".chapter-needs").innerText(), /7 \(Entries and messages\)/);
  });

  await visit("guide: Background is closed until the reader opens it", async ({ page, go }) => {
    const fold = page.locator("details.background");
    await go("chapters/log");
    ok(await fold.locator(".folded").isHidden(), "it is open for a new visitor");
    await fold.locator("summary").click();
    ok(await fold.locator(".folded").isVisible(), "it does not open");
  });

  await visit(
    "guide: a chapter on a phone",
    async ({ page, go }) => {
      await go("chapters/log");
      await page.evaluate(() => document.fonts.ready);
      const needs = await page.locator(".chapter-needs").boundingBox();
      ok(needs.y + needs.height < 450, `the opening ends at ${needs.y + needs.height} px`);
      const columns = await page
        .locator("section > figure.excerpt .x-line:not(.x-gap) span")
        .first()
        .evaluate((word) => {
          const gutter = parseFloat(getComputedStyle(word.closest(".x-line"), "::before").width);
          const character = word.getBoundingClientRect().width / word.textContent.length;
          return (word.closest("pre").clientWidth - gutter) / character;
        });
      ok(columns >= 50, `code has ${columns} columns`);
    },
    PHONE,
  );
}

export async function checkGuide(tools) {
  for (const group of [checkRoutes, checkProgress, checkPlace, checkStorageFailures, checkLayout])
    await group(visitor(tools), tools);
}

async function checkSwitch(visit) {
  const follow = async (page) => {
    const { x, y, width, height } = await page.locator("a.other-language").boundingBox();
    ok(y >= 0, "the switch is above the window");
    const title = await page.locator(".mobile-header .brand").boundingBox();
    ok(!title || title.x + title.width <= x, "the switch covers the book's title");
    const loaded = page.waitForEvent("load");
    await page.mouse.click(x + width / 2, y + height / 2); // fails if something covers the link
    await loaded;
    return page.url();
  };
  await visit("chinese: the switch keeps the passage, in its open block", async (it) => {
    const { page } = it;
    await readInBlock(it);
    match(await follow(page), /zh\/chapters\/watch/);
    await isAtTop(page, IN_BLOCK);
    await page.keyboard.press("Shift"); // the page stops following the passage
    await page.locator(IN_STEP).evaluate((element) => element.scrollIntoView());
    await follow(page);
    await isAtTop(page, IN_STEP);
  });
  await visit("chinese: a query in the other language links to that edition", async (it) => {
    const { page, go } = it;
    for (const [from, query, to] of [
      ["search", "快照 压缩", /zh\/search/],
      ["zh/search", "straggler colleague", /(?<!zh)\/search/],
    ]) {
      await go(from);
      await page.locator(".search-field input").fill(query);
      await page.locator(".search-summary a").waitFor();
      await page.reload(); // the query now comes from the address
      await page.locator(".search-summary a").click();
      await page.waitForURL((url) => to.test(url.pathname));
      equal(await page.locator(".search-field input").inputValue(), query);
    }
  });
  for (const [width, options] of [
    [390, PHONE],
    [1440, { viewport: { width: 1440, height: 900 } }],
  ])
    await visit(
      `chinese: the switch keeps the section and the query, ${width} px`,
      async ({ page, go }) => {
        await go("chapters/elections#the-problem");
        const step = await page.locator("section[id^='step-5']").getAttribute("id");
        await readUpTo(page, step);
        match(await follow(page), new RegExp(`/zh/chapters/elections.html#${step}$`));
        await go("zh/search");
        await page.locator(".search-field input").fill("PreVote");
        await page.waitForURL(/q=PreVote/);
        match(await follow(page), /(?<!zh)\/search.html\?q=PreVote$/);
      },
      options,
    );
}

export async function checkSharedProgress(tools) {
  await checkSwitch(visitor(tools));
  await visitor(tools)("chinese: both editions share the progress", async ({ page, go }) => {
    await go("chapters/log");
    await choose(page, "learn");
    await readUpTo(page, "the-problem");
    await go("zh/index");
    match(await page.locator(".resume a").innerText(), /^[^›]*\p{Script=Han}[^›]*$/u);
    await page.locator(".resume a").click();
    await page.waitForURL(/zh\/chapters\/log\.html#the-problem$/);
    await page.locator(".prev-page").click();
    await page.waitForURL(/zh\/docs\/parts\/part-2\.html$/);
    await go("zh/chapters/log");
    match(await page.locator(".chapter-needs").innerText(), /7\s章（/);
  });
}
