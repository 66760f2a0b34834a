// Presents an open deck with a clicker and the speaker's window, and prints it with plain Ctrl+P.
import assert from "node:assert/strict";

const RUNS = "section:has(lecture-run.plays, .s-stage)";
const STEP_MS = 2500;
const MAX_STEPS = 500;

export const show = (part) =>
  part.evaluate((shown) => {
    window.Reveal.slide(window.Reveal.getIndices(shown.closest("section")).h);
    return window.slideReady();
  });

export async function printedPages(page) {
  const pdf = await page.pdf({ preferCSSPageSize: true });
  return pdf.toString("latin1").match(/\/Type \/Page\b/g).length;
}

const isCurrent = (slide) => slide.evaluate((shown) => shown.matches(".present"));
const pauseButton = (slide) => slide.locator(".play-main", { hasText: /Pause|暂停/ });

/** Each run plays on the first press and ends on its slide's picture, also on a second visit. */
export async function clicks(page) {
  await page.clock.install();
  const slides = await page.locator(RUNS).all();
  assert(slides.length, "no slide has a run");
  for (const slide of [...slides, slides[0]]) {
    await show(slide);
    const cards = () => slide.locator(".cluster-cards").innerText();
    const picture = await cards();
    const play = async () => {
      await page.keyboard.press("PageDown");
      assert(await isCurrent(slide), "the clicker skips a run");
      await pauseButton(slide).waitFor();
    };
    await play();
    await page.keyboard.press("PageUp");
    await pauseButton(slide).waitFor({ state: "detached" });
    assert((await cards()) === picture, "going back does not restore the picture");
    await play();
    for (let step = 0; await pauseButton(slide).count(); step += 1) {
      assert(step < MAX_STEPS, "the run does not stop");
      await page.clock.fastForward(STEP_MS);
    }
    assert((await cards()) === picture, "the run ends on another picture");
    await page.keyboard.press("PageDown");
    assert(!(await isCurrent(slide)), "the second press turns no slide");
  }
}

/** The speaker's window has no buttons on its slides, and its keys play the projected run. */
export async function speaks(page) {
  const slide = page.locator(RUNS).first();
  await show(slide);
  const [speaker] = await Promise.all([page.waitForEvent("popup"), page.keyboard.press("s")]);
  const preview = speaker.frameLocator("#current-slide iframe").locator("section.present");
  await preview.locator(".play-main").waitFor({ state: "attached" });
  const controls = preview.locator(":is(button, input, summary):visible");
  assert(!(await controls.count()), "the speaker's window has controls");
  await speaker.keyboard.press("PageDown");
  await pauseButton(slide).waitFor();
  assert(await isCurrent(slide), "the speaker's window skips a run");
  await speaker.keyboard.press("PageDown");
  await slide.and(page.locator(".past")).waitFor({ state: "attached" });
  await speaker.close();
}

export async function printsHint(page) {
  const hint = page.getByText(/\.html\?print-pdf$/);
  assert(!(await hint.isVisible()), "the address for printing is on the screen");
  assert((await printedPages(page)) === 1, "plain printing gives several pages");
  await page.emulateMedia({ media: "print" });
  assert(await hint.isVisible(), "plain printing does not give the address");
}
