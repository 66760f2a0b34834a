// Checks that the content of every slide fits on its slide, in every deck.
import { axe } from "./axe.mjs";

const EDGE = 8; // pixels of tolerance for the padding of a picture or a font
const STEPS = ["store", "elections", "replication", "commit", "persistence", "exactly-once"];
const PRIMERS = ["what-raft-is-for", ...STEPS.map((step) => `evening-${step}`)].map(
  (name) => `slides/${name}.html`,
);

export async function checkSlides({ check, open }, chapters) {
  for (const chapter of [...chapters, ...PRIMERS]) {
    const path = chapter.replace("chapters/", "slides/");
    await check(`slides of ${path.replace(/^slides\/|\.html$/g, "")}`, async () => {
      const { page, complaints, close } = await open(path);
      await page.waitForFunction(() => window.Reveal?.isReady());
      await page.setViewportSize({ width: 1280, height: 720 });
      await playRuns(page);
      const found = await page.evaluate(outside, EDGE);
      if (chapter === chapters[0]) complaints.push(await axe(page), await notes(page));
      await close();
      return [...complaints, ...found].filter(Boolean).slice(0, 3).join("; ");
    });
  }
}

/** Starts every run of a deck, and fails if a run gets no controls. */
async function playRuns(page) {
  for (const slide of await page.locator("section.s-run").all()) {
    await slide.evaluate((shown) => window.Reveal.slide(window.Reveal.getIndices(shown).h));
    await slide.locator(".play-main").click();
  }
}

/** Runs in the page: steps through the deck, and lists the elements that overflow their slide. */
function outside(edge) {
  const { Reveal } = window;
  const overflowing = [];
  const selector = "h1, h2, p, li, pre, svg.st, .s-picture svg, figure";
  for (let number = 0; number < Reveal.getTotalSlides(); number++) {
    Reveal.slide(number);
    const slide = Reveal.getCurrentSlide();
    const shown = [...slide.querySelectorAll(selector)].filter((part) => part.checkVisibility());
    const boxes = shown.map((part) => part.getBoundingClientRect()).filter((box) => box.height);
    const code = [...slide.querySelectorAll("pre")];
    if (!boxes.length) overflowing.push(`slide ${number + 1} is empty`);
    else if (
      Math.min(...boxes.map((box) => box.top)) < 0 ||
      Math.max(...boxes.map((box) => box.bottom)) > innerHeight - edge ||
      Math.max(...boxes.map((box) => box.right)) > innerWidth - edge ||
      code.some((listing) => listing.scrollWidth > listing.clientWidth + edge)
    )
      overflowing.push(`slide ${number + 1} overflows`);
  }
  return overflowing;
}

/** The speaker's window opens, and shows the first slide's notes. */
async function notes(page) {
  await page.evaluate(() => window.Reveal.slide(0));
  const opened = page.waitForEvent("popup");
  await page.keyboard.press("s");
  const speaker = await opened;
  const text = speaker.locator(".speaker-controls-notes .value");
  await text.filter({ hasText: "minutes" }).waitFor();
  await speaker.close();
}
