// Gives "Raft in 80 minutes" as a lecturer would: on a projector, without a network, and on paper.
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { hasProduct } from "./manifest.mjs";
import { clicks, printedPages, printsHint, show, speaks } from "./presenting.mjs";

const DECK = "slides/raft-in-80-minutes.html";
const SMALLEST_TEXT = 21; // pixels on a slide

export async function checkLecture({ check, open, browser, root }, edition = "") {
  const name = edition ? "chinese lecture" : "lecture";
  const served = (what, query, body) =>
    check(`${name}: ${what}`, async () => {
      const { page, complaints, close } = await open(edition + DECK + query);
      await page.waitForFunction(() => window.Reveal?.isReady());
      await body(page).finally(close);
      return complaints.join("; ");
    });
  await served("every slide fits, in large type", "", fits);
  await served("every run steps to the picture on its slide", "", steps);
  await served("a clicker plays every run", "", clicks);
  await served("the speaker's window drives the projector", "", speaks);
  await served("plain printing says how to print", "", printsHint);
  await served("it prints one page per slide", "?print-pdf", prints);
  if (!(await hasProduct(root, "node"))) return;
  await served("a crashed leader is replaced", "", crashes);
  if (!process.env.BOOK_SITE) return;
  await check(`${name}: it plays from the disk, without a network`, async () => {
    const context = await browser.newContext({ offline: true, reducedMotion: "reduce" });
    const page = await context.newPage();
    await page.goto(pathToFileURL(`${process.env.BOOK_SITE}/${edition}${DECK}`).href);
    await page.waitForFunction(() => window.Reveal?.isReady());
    await steps(page);
    await crashes(page);
    await context.close();
  });
}

async function fits(page) {
  for (const slide of await page.locator(".slides > section").all()) {
    await show(slide);
    const faults = await slide.evaluate((shown, smallest) => {
      const edge = shown.getBoundingClientRect();
      const isFaulty = (part) => {
        const { bottom, right } = part.getBoundingClientRect();
        const size = parseFloat(getComputedStyle(part).fontSize);
        return bottom > edge.bottom || right > edge.right || size < smallest;
      };
      return [...shown.querySelectorAll("h2, p, li, span")]
        .filter((part) => part.checkVisibility() && part.innerText && isFaulty(part))
        .map((part) => part.innerText);
    }, SMALLEST_TEXT);
    assert(!faults.length, `too small, or outside its slide: ${faults[0]}`);
  }
}

async function steps(page) {
  const runs = await page.locator("lecture-run.plays").all();
  assert(runs.length, "no run plays");
  for (const run of runs) {
    await show(run);
    const cards = () => run.locator(".cluster-cards").innerText();
    const outcome = await cards();
    await run.locator(".play-main").click();
    assert((await cards()) !== outcome, "Play does not go back to the start");
    await run.locator("button:last-child").evaluate((step) => {
      while (!step.disabled) step.click();
    });
    assert((await cards()) === outcome, "the run ends on another picture");
    await page.keyboard.press("Space");
    assert(await run.evaluate((left) => !left.closest(".present")), "Space turns no slide");
  }
}

async function crashes(page) {
  const stage = page.locator("front-stage");
  await show(stage);
  await stage.locator(".cluster-name", { hasText: "n0" }).waitFor();
  await stage.locator(".s-leader [data-does=power]").click();
  await stage.locator(".cluster-card.s-down").waitFor();
  for (let step = 0; !(await stage.locator(".cluster-card.s-leader").count()); step += 1) {
    assert(step < 30, "no other node is elected");
    await stage.locator("[data-does=step]").click();
  }
}

async function prints(page) {
  await page.locator(".pdf-page").first().waitFor();
  const pages = await printedPages(page);
  const slides = await page.locator(".slides section").count();
  assert(pages === slides, `${slides} slides take ${pages} pages`);
}
