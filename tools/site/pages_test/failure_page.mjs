// raftcheck's page in Chromium, opened from the disk. The template is filled as raftcheck fills it.
//
//   node tools/site/pages_test/failure_page.mjs
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { MARKUP, hostile, lostWrite } from "../play/tests/animation/traces.mjs";
import { axe } from "./axe.mjs";
import { drive } from "./driver.mjs";

const TEMPLATE = readFileSync(
  new URL("../../raftcheck/page/failure.html", import.meta.url),
  "utf8",
);
const TRACE = lostWrite();
const folder = mkdtempSync(join(tmpdir(), "book-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const { browser, check, end } = await drive([]);

/** Runs `body(page)`, which returns complaints. Errors and requests of the page are added. */
async function onPage(trace, { width = 1280, ...options }, body) {
  const file = join(folder, "failure.html");
  const json = JSON.stringify(trace).replaceAll("<", "\\u003c");
  writeFileSync(file, TEMPLATE.split("@TRACE@").join(json));
  const viewport = { width, height: 800 };
  const context = await browser.newContext({ viewport, reducedMotion: "reduce", ...options });
  const page = await context.newPage();
  const problems = [];
  page.on("pageerror", ({ message }) => problems.push(message));
  page.on("console", (line) => line.type() === "error" && problems.push(line.text()));
  page.on("request", (request) => {
    if (!request.isNavigationRequest() && !request.url().startsWith("data:"))
      problems.push(`it loads ${request.url()}`);
  });
  await page.goto(pathToFileURL(file).href);
  problems.push(...(await body(page)));
  await context.close();
  return problems.filter(Boolean).join("; ");
}

const position = async (page) => Number(await page.getByRole("slider").inputValue());
const expect = (actual, wanted, what) =>
  actual === wanted ? "" : `${what}: ${actual}, not ${wanted}`;
const sideways = (page) =>
  page.evaluate(() =>
    document.documentElement.scrollWidth > innerWidth ? "it scrolls sideways" : "",
  );

for (const [width, colorScheme] of [
  [1280, "light"],
  [390, "dark"],
])
  await check(`the page opens at the failure, ${colorScheme} at ${width} px`, () =>
    onPage(TRACE, { width, colorScheme }, async (page) => {
      const found = [
        expect(await page.locator("h1").textContent(), TRACE.title, "the title"),
        expect(await page.locator(".run-story li").count(), TRACE.story.length, "items"),
        expect(
          await page.getByRole("button", { name: "Step", exact: true }).isDisabled(),
          true,
          "end",
        ),
        await sideways(page),
        await axe(page),
      ];
      await page.getByRole("button", { name: "Message chart" }).click();
      await page.locator(".run-chart .is-now").first().waitFor();
      const [box, row] = await Promise.all(
        [".run-chart", ".run-chart .is-now"].map((one) => page.locator(one).first().boundingBox()),
      );
      found.push(expect(row.y > box.y && row.y < box.y + box.height, true, "the step is in view"));
      return [...found, await sideways(page), await axe(page)];
    }),
  );

await check("the story, the keyboard and the chart all move the run", () =>
  onPage(TRACE, {}, async (page) => {
    const number = () => page.locator(".cluster-number").textContent();
    const last = await position(page);
    await page.keyboard.press("ArrowLeft");
    const found = [expect(await position(page), last - 1, "after the left arrow")];
    await page.locator(".run-story li button").nth(2).focus();
    await page.keyboard.press("Enter");
    found.push(expect(await number(), "3", "after the third item"));
    await page.getByRole("button", { name: "Message chart" }).click();
    await page.locator('.run-chart [data-step="1"]').first().click();
    return [...found, expect(await position(page), 1, "after the chart's first step")];
  }),
);

for (const [reducedMotion, moves] of [
  ["no-preference", true],
  ["reduce", false],
])
  await check(
    `messages ${moves ? "move" : "jump"} if the motion preference is ${reducedMotion}`,
    () =>
      onPage(TRACE, { reducedMotion }, async (page) => {
        const shown = () => page.locator(".cluster").innerHTML();
        await page.clock.install();
        await page.clock.pauseAt(Date.now() + 1e6);
        await page.getByRole("slider").fill("0");
        await page.getByRole("button", { name: "Step", exact: true }).click();
        const first = await shown();
        await page.clock.runFor(2000);
        const found = [expect((await shown()) !== first, moves, "movement")];
        await page.getByRole("button", { name: "Play", exact: true }).click();
        await page.clock.runFor(5000);
        return [...found, expect(await position(page), 3, "after five seconds of playing")];
      }),
  );

await check("markup and very long lines stay text, at 390 px", () =>
  onPage(hostile(), { width: 390 }, async (page) => {
    const found = [];
    for (const view of ["Cluster", "Message chart"])
      for (const step of ["3", "2", "1"]) {
        await page.getByRole("button", { name: view, exact: true }).click();
        await page.getByRole("slider").fill(step);
        found.push(await sideways(page));
        found.push(expect(await page.locator("img, a").count(), 0, "images and links"));
      }
    const printed = await page.locator(".is-printed code").textContent();
    return [...found, expect(printed.slice(0, MARKUP.length), MARKUP, "the printed text")];
  }),
);

await end();
