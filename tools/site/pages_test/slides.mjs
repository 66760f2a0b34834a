// Checks in every deck that each slide holds its content at a readable size, and that runs play.
import { axe } from "./axe.mjs";
import { clicks, speaks } from "./presenting.mjs";

/** The smallest type in pixels, and the share of its box's width or height that a drawing fills. */
const LEAST = { text: 20, code: 15, label: 9, filled: 0.6 };
const STEPS = ["store", "elections", "replication", "commit", "persistence", "exactly-once"];
const PRIMERS = ["what-raft-is-for", ...STEPS.map((step) => `evening-${step}`)].map(
  (name) => `slides/${name}.html`,
);
const LECTURE = "slides/using-a-replicated-store.html"; // lecture.mjs tests the opening lecture

export async function checkSlides({ check, open }, chapters) {
  for (const chapter of [...chapters, ...PRIMERS, LECTURE]) {
    const path = chapter.replace("chapters/", "slides/");
    await check(`slides of ${path.replace(/^slides\/|\.html$/g, "")}`, async () => {
      const { page, complaints, close } = await open(path);
      await page.waitForFunction(() => window.Reveal?.isReady());
      await page.setViewportSize({ width: 1280, height: 720 });
      const found = (await page.evaluate(measureSlides)).flatMap(faultsOf);
      if (chapter === PRIMERS[0]) await crashNode(page);
      if (chapter === chapters[0]) complaints.push(await axe(page), await notes(page));
      await close();
      return [...complaints, ...found].filter(Boolean).slice(0, 3).join("; ");
    });
  }
  // The first of these decks has scenes, and the second has recorded runs.
  for (const path of ["slides/what-raft-is-for.html", "slides/evening-elections.html"])
    await check(`presenting ${path}`, async () => {
      const { page, complaints, close } = await open(path);
      await page.waitForFunction(() => window.Reveal?.isReady());
      await speaks(page);
      await clicks(page);
      await close();
      return complaints.join("; ");
    });
}

/** The lecturer crashes a node on a slide, and can then turn the slide with the space bar. */
async function crashNode(page) {
  const slide = page.locator("section.s-scene").nth(1);
  await slide.evaluate((shown) => window.Reveal.slide(window.Reveal.getIndices(shown).h));
  if (await slide.locator(".stand-in").count()) return; // the site has no WebAssembly
  await slide.locator(".play-panel > summary").click();
  await slide.getByRole("button", { name: "Crash node 1" }).click();
  await slide.locator(".cluster-card.s-down").waitFor();
  await page.keyboard.press("Space");
  await slide.and(page.locator(".past")).waitFor({ state: "attached" });
}

function faultsOf(measured, at) {
  const small = Object.keys(LEAST).filter((name) => measured[name] < LEAST[name]);
  return [
    measured.overflows && "overflows",
    measured.isStuck && "has a run without controls",
    ...small.map((name) => `has ${name} = ${measured[name].toFixed(1)}, below ${LEAST[name]}`),
  ].flatMap((fault) => (fault ? `slide ${at + 1} ${fault}` : []));
}

/** Runs in the page: steps through the deck, and measures each slide. */
export async function measureSlides() {
  const { Reveal } = window;
  const size = (element) => parseFloat(getComputedStyle(element).fontSize);
  const scale = (part) => Number(getComputedStyle(part.closest(".s-stage > *") ?? part).scale) || 1;
  const found = [];
  for (const [number, slide] of Reveal.getSlides().entries()) {
    Reveal.slide(number);
    await window.slideReady();
    const all = (css) => [...slide.querySelectorAll(css)].filter((part) => part.checkVisibility());
    const least = (css, measure) => Math.min(...all(css).map(measure));
    found.push({
      overflows: [slide, ...all(".s-body, .s-stage, pre")].some(
        (box) => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1,
      ),
      isStuck: all(".s-stage").length > all(".s-stage .play-bar").length,
      text: least("h2, .s-body p:not(figure *)", size),
      code: least("pre", size),
      label: Math.min(
        least(".picture-view text:not(.seq)", (text) => size(text) * text.getScreenCTM().a),
        least(".cluster-name", (name) => size(name) * scale(name)),
      ),
      filled: least(".picture-view > svg", (svg) => {
        const [ink, box] = [svg.getBBox(), svg.parentNode.getBoundingClientRect()];
        return svg.getScreenCTM().a * Math.max(ink.width / box.width, ink.height / box.height);
      }),
    });
  }
  return found;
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
