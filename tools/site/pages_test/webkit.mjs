// The complete site in WebKitGTK, which has the engine of Safari and of every browser on an iPhone.
//
//   BOOK_SITE=build/site node tools/site/pages_test/webkit.mjs http://localhost:8000/ [WORD…]
//
// Prints what run.mjs prints. The words select checks by name.
import { deepEqual, match, ok } from "node:assert/strict";
import { checker } from "./driver.mjs";
import { reader } from "./evening_hands.mjs";
import { runsFirstLine } from "./prompt.mjs";
import { relays } from "./relay.mjs";
import { exists, longestChapters, press, styleFaults } from "./style_cost.mjs";
import { WebKit } from "./webdriver.mjs";

const [WIDE, PHONE] = [1280, 390];
const PATIENCE = 150; // seconds

const [site, ...wanted] = process.argv.slice(2);
const roots = await relays(site);
const tab = await WebKit.start();
const checks = checker(wanted, () => tab.end());
const open = (page) => tab.goTo(roots.whole + page);
const seen = (selector) => tab.until(exists, PATIENCE, selector);

/** A script error on any page of the check fails it. The errors are stored for each address. */
const check = (name, root, body) =>
  checks.check(`webkit: ${name}`, async () => {
    await tab.goTo(`${root}404.html`);
    await tab.run(() => sessionStorage.clear());
    return (await body()) || tab.run(() => sessionStorage.errors);
  });

/** Runs in the page. Returns the Latin words of the title that are split between two lines. */
function splitWords() {
  const texts = [...document.querySelector("h1").childNodes].filter((node) => node.data);
  const range = new Range();
  return texts.flatMap((node) =>
    [...node.data.matchAll(/\w+/g)].filter(({ 0: word, index }) => {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      return range.getClientRects().length > 1;
    }),
  );
}

/** Runs in the page. Returns the indentation of a run's numbered lines in em, and the run's fit. */
function measureRun() {
  const { paddingLeft, fontSize } = getComputedStyle(document.querySelector(".present .s-lines"));
  const fit = document.querySelector(".present .s-stage").style.getPropertyValue("--fit");
  return { indentation: parseFloat(paddingLeft) / parseFloat(fontSize), fit: Number(fit) };
}

// Both widths meet both positions of the switch, one pair in each edition.
for (const page of longestChapters(process.env.BOOK_SITE))
  for (const edition of ["", "zh/"])
    await check(`${edition}${page} does not freeze`, roots.styled, () =>
      styleFaults(tab, roots, edition + page, [
        [WIDE, Boolean(edition)],
        [PHONE, !edition],
      ]),
    );

for (const width of [WIDE, PHONE]) {
  const checkAt = (name, body) =>
    check(`${name}, at ${width} px`, roots.whole, () => tab.wide(width).then(body));

  await checkAt("a leader that is switched off has a successor", async () => {
    const leader = ".cluster-card.s-leader";
    await open("index.html");
    await seen(`${leader} [data-does=power]`);
    const old = await tab.run((card) => document.querySelector(card).dataset.node, leader);
    await tab.until(press, PATIENCE, `${leader} [data-does=power]`);
    await seen(`${leader}:not([data-node="${old}"])`);
  });

  await checkAt("the prompt runs a Put", () => runsFirstLine(tab, roots.whole, PATIENCE));

  await checkAt("the search finds a chapter", async () => {
    await open("search.html?q=ReadIndex");
    await seen("#search-results a[href*='reading-without-writing']");
  });

  await checkAt("a Chinese title keeps its names whole", async () => {
    await open("zh/chapters/front-door.html");
    deepEqual(await tab.run(splitWords), []);
  });

  await checkAt("a deck advances to a run", async () => {
    await open("slides/elections.html");
    await seen(".reveal.ready");
    await tab.until(() => {
      if (document.querySelector(".present raft-scene")) return true;
      globalThis.Reveal.next();
    }, PATIENCE);
    await seen(".present .s-lines li");
    const { indentation, fit } = await tab.run(measureRun);
    ok(indentation > 2, "the numbers of the run's lines are clipped");
    ok(fit > 0.8, `the run has shrunk to ${fit} of its size`);
  });

  await checkAt("the tutorial explains a crash, and accepts the solution", async () => {
    const it = reader(tab, roots.whole);
    await it.open("store");
    await it.press(".bench-solution button:last-child");
    const solution = await it.saved("store");
    await it.write(solution.replace(/void onRequest.*\{/, "$& __builtin_trap();"));
    await it.check();
    match(await it.text(".bench-detail"), /null pointer, in Raft::onRequest/);
    await it.write(solution);
    match(await it.check(), /^Solved/);
  });
}

await checks.end();
