// Tests the source pane in a site that was built with etcd's source, opened from the disk:
//   BOOK_CHROMIUM=… [BOOK_FIREFOX=…] node etcd_source.mjs SITE [WORD…]
// test_etcd_pane.py runs it on a small book. On build/site, it plays every tour of the real book.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { axe } from "./axe.mjs";
import { drive } from "./driver.mjs";

const [site, ...wanted] = process.argv.slice(2);
const chapters = readdirSync(`${site}/chapters`).filter((name) => name.endsWith(".html"));
const address = (chapter) => pathToFileURL(`${site}/chapters/${chapter}`).href;
const DOOR = address("front-door.html");
const HEIGHTS = { 390: 844, 1366: 768, 1440: 900, 1920: 1080 };
const LINK = ":is(section, .b-in-etcd > div) > p > a[href*='node.go#L']";
const MARKED = ".pane .is-marked";
const { browser, check, end } = await drive(wanted);

/** Runs a check in a new window. A script error or a request to the network fails it. */
const visit = (name, width, body) =>
  check(name, async () => {
    const context = await browser.newContext({ viewport: { width, height: HEIGHTS[width] } });
    const page = await context.newPage();
    const faults = [];
    page.on("pageerror", (error) => faults.push(error.message));
    await context.route(/^https?:/, (route) => {
      faults.push(route.request().url());
      return route.abort();
    });
    try {
      await body(page);
    } finally {
      await context.close();
    }
    return faults.join("; ");
  });

/** Runs in the page. Plays every tour, and returns the faults and the times of steps in a file. */
async function playTours() {
  const find = (selector) => document.querySelector(selector);
  const isSeen = (element) => {
    const { left, top } = element.getClientRects()[0];
    return element.contains(document.elementFromPoint(left + 5, top + 6));
  };
  const result = { tours: 0, faults: [], times: [] };
  for (const walk of document.querySelectorAll(".b-walk")) {
    result.tours += 1;
    for (const [index, step] of walk.querySelectorAll("li").entries()) {
      const began = performance.now();
      (index ? find(".etcd-controls > :last-child") : walk.querySelector("button")).click();
      if (find(".pane .is-marked")) result.times.push(performance.now() - began);
      while (find(".etcd-code > p:not(:has(a))")) await new Promise((done) => setTimeout(done, 5));
      await new Promise(requestAnimationFrame);
      const link = step.querySelector("a");
      const marked = [...document.querySelectorAll(".pane .is-marked")];
      const [first, last = first] = link.hash.match(/\d+/g);
      const shown = find(".etcd-tour").textContent;
      const heading = marked[0]?.closest(".etcd-part")?.firstElementChild;
      const holds = {
        file: link.pathname.endsWith(`/${find(".pane header a").textContent}`),
        lines: marked[0]?.dataset.n === first && marked.at(-1).dataset.n === last,
        visible: marked.length && [marked[0], link, find(".etcd-caption")].every(isSeen),
        heading: !heading || [...heading.children].every((one) => !one.offsetParent || isSeen(one)),
        caption: shown.includes(step.firstElementChild.textContent),
        goroutine: shown.includes(step.closest(".walk-leg").firstElementChild.textContent),
        address: location.hash === `#${step.id}`,
      };
      for (const what in holds) if (!holds[what]) result.faults.push(`${step.id} ${what}`);
    }
  }
  return result;
}

for (const width of [390, 1366, 1920])
  await visit(`every tour at ${width} px`, width, async (page) => {
    const results = [];
    for (const chapter of chapters) {
      await page.goto(address(chapter));
      results.push({ chapter, ...(await page.evaluate(playTours)) });
    }
    const faults = results.flatMap((one) => one.faults.map((fault) => `${one.chapter} ${fault}`));
    const tours = results.reduce((sum, one) => sum + one.tours, 0);
    const slowest = Math.max(...results.flatMap((one) => one.times));
    console.log(`${tours} tours; the slowest step within a file took ${slowest.toFixed(0)} ms`);
    ok(tours > 0 && !faults.length, faults.join("; "));
  });

await visit("opening keeps the link's height and the width of the text", 1440, async (page) => {
  await page.goto(DOOR);
  equal(await page.locator("script[src*='_static/etcd']").count(), 0, "files load too early");
  const link = page.locator(LINK).first();
  await link.scrollIntoViewIfNeeded();
  const boxes = () =>
    Promise.all([link.boundingBox(), page.locator("h1").locator("..").boundingBox()]);
  const [before, textBefore] = await boxes();
  await link.click();
  await page.waitForSelector(MARKED);
  const [after, text] = await boxes();
  ok(Math.abs(after.y - before.y) < 1, `the link moved from ${before.y} to ${after.y}`);
  ok(text.width >= textBefore.width, "the text became narrower");
  ok(text.x + text.width <= (await page.locator(".pane").boundingBox()).x, "the text is covered");
  const [shown, lines] = await page.evaluate(() => [
    [...document.querySelectorAll(".etcd-line")].map((line) => line.textContent).join(""),
    new DOMParser().parseFromString(globalThis.BOOK_ETCD["node.go"].lines.join("\n"), "text/html")
      .body.textContent,
  ]);
  equal(shown, `${lines}\n`);
});

await visit("the keyboard, Back and a shared address", 1366, async (page) => {
  await page.goto(DOOR);
  await page.locator(".etcd-start").first().focus();
  for (const key of ["Enter", "Enter", "ArrowRight", "ArrowLeft"]) await page.keyboard.press(key);
  equal(await page.evaluate(() => location.hash), "#walk-1-step-2");
  await page.goBack();
  await page.waitForSelector(".pane", { state: "detached" });
  await page.goForward();
  await page.reload();
  match(await page.innerText(".etcd-controls"), /^2 /);
  await page.focus(".etcd-code");
  await page.keyboard.press("Escape");
  equal(await page.locator(".pane").count(), 0);
  equal(await page.evaluate(() => document.activeElement.closest("li").id), "walk-1-step-2");
});

await visit("both sides of a hand-off name it", 1366, async (page) => {
  await page.goto(DOOR);
  await page.locator(".walk-hand-off + .walk-leg li a").first().click();
  match(await page.innerText(".etcd-caption > :first-child"), /propc.*→/);
  await page.keyboard.press("ArrowLeft");
  match(await page.innerText(".etcd-caption > :last-child"), /propc.*→/);
});

await visit("Ctrl-click is left to the browser", 1366, async (page) => {
  await page.goto(DOOR);
  await page.evaluate(() =>
    addEventListener("click", (event) => {
      globalThis.wasHandled = event.defaultPrevented;
      event.preventDefault(); // the test must not contact GitHub
    }),
  );
  await page.click(LINK, { modifiers: ["Control"] });
  equal(await page.evaluate(() => globalThis.wasHandled), false);
});

await visit("a note opens its section with the file beside it", 1366, async (page) => {
  await page.goto(`${DOOR}?etcd=node.go`);
  await page.click(".etcd-note:has(b[title^='node.stepWithWaitOption']) a");
  await page.waitForURL(/front-door.html\?etcd=node.go:\d+&top=\d+#/);
  match(await page.innerText(MARKED), /^func .*stepWithWaitOption/);
});

await visit("the footer compares the function in view with older releases", 1366, async (page) => {
  await page.goto(`${DOOR}?etcd=node.go`);
  await page.click(".etcd-note:has(b[title^='node.stepWithWaitOption']) a");
  const older = page.locator(".etcd-older:has(b:text-is('node.stepWithWaitOption'))");
  match(await older.getByText("3.6: same code").getAttribute("href"), /blob\/v3\.6\.0\//);
  await page.locator('.etcd-line[data-n="200"]').evaluate((line) => line.scrollIntoView());
  await older.waitFor({ state: "detached" });
});

// test_functions.py runs this check, because its small book has a function page.
if (existsSync(`${site}/docs/functions`)) {
  await visit("a branch's commentary leads to its function's page", 1366, async (page) => {
    await page.goto(`${DOOR}?etcd=node.go`);
    const commentary = page.locator(".etcd-commentary").first();
    match(await commentary.innerText(), /\w.*\. whole function$/s);
    await commentary.locator("a").click();
    await page.waitForURL(/docs\/functions\/.+#/);
  });
}

// test_pane_headings.py runs these checks.
if (existsSync(`${site}/docs/functions`)) {
  const part = (page) => page.locator(`.etcd-part:has(.is-marked)`).first();
  const isUncovered = (element) => {
    const { left, bottom } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(left + 5, bottom - 5));
  };
  const openSend = async (page) => {
    await page.goto(DOOR);
    await page.click(".b-walk li:has(> p > a:first-child:has-text('stepWithWaitOption')) a");
    await page.waitForSelector(MARKED);
  };
  await visit("heading: marked lines are in view with their commentary", 1366, async (page) => {
    await openSend(page);
    ok(await part(page).locator(".etcd-commentary").evaluate(isUncovered));
    ok(await part(page).locator(".is-marked").last().evaluate(isUncovered));
  });

  await visit("heading: a phone shows the titles, and folds the commentary", 390, async (page) => {
    await openSend(page);
    ok(await part(page).locator(".is-marked").last().evaluate(isUncovered));
    const [name, section] = await part(page)
      .locator(".etcd-note > b, .etcd-section")
      .evaluateAll((all) => all.map((one) => [one.clientWidth, one.scrollWidth]));
    ok(name[0] >= name[1] && section[0] >= Math.min(section[1], 150), `${name} and ${section}`);
    ok(await part(page).locator(".etcd-commentary").isHidden());
    await part(page).getByRole("button", { name: "Commentary" }).click();
    ok(await part(page).locator(".etcd-commentary").evaluate(isUncovered));
  });

  await visit("heading: every long declaration has its own name above it", 1366, async (page) => {
    await page.goto(`${DOOR}?etcd=node.go`);
    await page.waitForSelector(".pane .etcd-line");
    const wrong = await page.evaluate(() =>
      globalThis.BOOK_ETCD["node.go"].declarations.filter(({ name, first, last }) => {
        const line = document.querySelector(`.pane [data-n="${(first + last) >> 1}"]`);
        const title = line.closest(".etcd-part")?.querySelector("b").textContent;
        return last - first > 8 && title?.split(" · ")[0] !== name;
      }),
    );
    equal(wrong.map((one) => one.name).join(), "");
  });
}

// The prompt needs a compiled server, so an element with its classes stands for a running cluster.
// prompt.mjs follows one of these links beside a real cluster.
await visit("no link of the pane ends a running cluster", 1440, async (page) => {
  await page.goto(`${DOOR}#walk-1-step-2`);
  await page.waitForSelector(MARKED);
  const loads = await page.evaluate(() => {
    document.body.insertAdjacentHTML("beforeend", '<div class="cluster prompt"></div>');
    const found = [];
    addEventListener("click", (event) => {
      const { href, target } = event.target;
      const isHere = href.includes("#") && href.split("#")[0] === location.href.split("#")[0];
      if (!event.defaultPrevented && !isHere && target !== "_blank") found.push(href);
      event.preventDefault();
    });
    for (const link of document.querySelectorAll(".pane a[href]:not(.x-name)")) link.click();
    return found;
  });
  equal(loads.join(), "");
});

// The small book has no pages of our source.
for (const target of ["chapters", "source"].filter((folder) => existsSync(`${site}/${folder}`)))
  await visit(`a note's link to ${target}, and Back, keep the line`, 1440, async (page) => {
    await page.goto(`${DOOR}?etcd=node.go`);
    const selector = '.etcd-line[data-n="425"]';
    const line = page.locator(selector);
    await line.evaluate((element) => element.scrollIntoView({ block: "center" }));
    const link = page.locator(`.etcd-code > :has(${selector}) a[href*='/${target}/']`);
    await link.hover();
    const before = await line.boundingBox();
    for (const leave of [() => link.click(), () => page.goBack()]) {
      const old = page.url();
      await Promise.all([page.waitForURL((url) => url.href !== old), leave()]);
      const { y } = await line.boundingBox();
      ok(Math.abs(y - before.y) < 2 * before.height, `the line moved from ${before.y} to ${y}`);
    }
  });

await visit("few lines of comments wrap", 1366, async (page) => {
  await page.goto(`${DOOR}?etcd=node.go:1-600`);
  await page.waitForSelector(MARKED);
  await page.evaluate(() => document.fonts.ready);
  const comments = page.locator(MARKED, { hasText: /^\s*\x2f\x2f/ });
  const heights = await comments.evaluateAll((lines) => lines.map((line) => line.offsetHeight));
  const { height } = await page.locator(MARKED, { hasText: "package raft" }).boundingBox();
  const wrapped = heights.filter((each) => each > 1.5 * height);
  ok(wrapped.length < heights.length / 4, `${wrapped.length} of ${heights.length} lines wrap`);
});

await visit("on a phone, listings wrap and a selected row repeats its lines", 390, async (page) => {
  await page.goto(DOOR);
  const isWide = (listings) => listings.some((pre) => pre.scrollWidth > pre.clientWidth);
  equal(await page.locator(".excerpt pre").evaluateAll(isWide), false);
  await page.locator(".b-compare input").nth(1).check();
  match(await page.innerText("tr:has(:checked) pre:visible"), /if wait/);
});

await visit("a wrong address shows a link to GitHub, or nothing", 1366, async (page) => {
  await page.goto(`${DOOR}?etcd=server/missing.go:3`);
  match(await page.getAttribute(".etcd-code a", "href"), /etcd-io.etcd.blob.*missing.go#L3/);
  await page.goto(`${DOOR}?etcd=../book`);
  equal(await page.locator(".pane").count(), 0);
});

await visit("every row of the table marks its branch in both functions", 1440, async (page) => {
  await page.goto(DOOR);
  const rows = await page.locator(".b-compare input").all();
  const seen = new Set();
  for (const row of rows) {
    await row.check();
    // Only the small book has our function beside the table.
    for (const ours of await page.locator(".b-compare > figure").all())
      ok(await ours.locator(".is-marked").count(), "our code has no mark");
    ok(await page.locator(".x-etcd .is-marked").count(), "etcd's code has no mark");
    seen.add(String(await page.locator(".x-etcd .is-marked").allInnerTexts()));
  }
  ok(rows.length > 1 && seen.size === rows.length);
});

for (const colorScheme of ["light", "dark"])
  await visit(`axe, ${colorScheme}`, 1440, async (page) => {
    await page.emulateMedia({ colorScheme });
    await page.goto(`${DOOR}#walk-1-step-2`);
    await page.waitForSelector(MARKED);
    for (const part of [".pane", ".b-compare", ".b-walk"]) {
      const violations = await axe(page, part);
      ok(!violations, violations);
    }
  });

if (process.env.BOOK_FIREFOX)
  await check("a tour in Firefox", async () => {
    const { Firefox } = await import("./bidi.mjs");
    const firefox = await Firefox.start(process.env.BOOK_FIREFOX);
    try {
      for (const width of [390, 1366]) {
        await firefox.wide(width);
        await firefox.goTo(DOOR);
        const { tours, faults } = await firefox.run(playTours);
        deepEqual([tours, faults], [1, []], faults.join("; "));
      }
    } finally {
      await firefox.end();
    }
  });

await end();
