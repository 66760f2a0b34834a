// Follows a reader who opens the book while `./book read` is still compiling: recordings play at
// once, become live without a reload, and the first C++ exercise is built on demand.
//
//   BOOK_CHROMIUM=BROWSER node tools/site/pages_test/arriving.mjs http://localhost:8000/ [NAME…]
//
// Prints the seconds that each check took, and then `N passed, N failed`. It also passes on a
// server that has already built everything.
import { arrives, PAGE, solved } from "./code_hands.mjs";
import { drive, refuse } from "./driver.mjs";

const NODE_TIMEOUT = 10 * 60 * 1000;
const POSITION = 5;

const [base, ...wanted] = process.argv.slice(2);
if (!/^https?:\/\//.test(base ?? ""))
  refuse("usage: node tools/site/pages_test/arriving.mjs ADDRESS [NAME…]");
const root = base.replace(/\/?$/, "/");
const { browser, check, end } = await drive(wanted);
const joinProblems = (...problems) => problems.flat().filter(Boolean).join("; ");

async function open(path) {
  const page = await (await browser.newContext()).newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(root + path);
  return { page, errors };
}

const chapter = await open("chapters/elections.html");
const scene = chapter.page.locator("raft-scene:not([recorded])").first();
const range = scene.locator("input[type=range]");
const front = await open("index.html");
const playground = await open("docs/playground.html");

await check("a scene plays", async () => {
  await scene.scrollIntoViewIfNeeded();
  await scene.getByRole("button", { name: "Play", exact: true }).click();
  await scene.locator(".play-now", { hasText: /^\d+ of/ }).waitFor();
  await range.fill(String(POSITION));
  const notice = await scene.locator(".build-status").allInnerTexts();
  console.log(`  ${notice.length ? `as a recording: ${notice}` : "live"}`);
  return joinProblems(chapter.errors);
});

await check("the front page moves", async () => {
  const moved = () => document.querySelector(".cluster-caption").textContent;
  await front.page.waitForFunction(`(${moved})() !== "${await front.page.evaluate(moved)}"`);
  return joinProblems(front.errors);
});

await check("the scene becomes live at the same event", async () => {
  await scene.locator(".play-panel").waitFor({ timeout: NODE_TIMEOUT });
  const position = Number(await range.inputValue());
  const notices = await scene.locator(".build-status").count();
  return joinProblems(
    chapter.errors,
    position !== POSITION && `the position changed from ${POSITION} to ${position}`,
    notices && "the scene still says that it is a recording",
  );
});

await check("the front page becomes live", async () => {
  const { page } = front;
  await page.locator(".cluster-does button:enabled").first().waitFor({ timeout: NODE_TIMEOUT });
  await page.getByRole("button", { name: "Start again" }).click();
  await page.locator('[data-node="1"] [data-does=power]').click();
  await page.locator('.cluster-card.s-leader:not([data-node="1"])').waitFor();
  await page.context().close();
  return joinProblems(front.errors);
});

await check("the playground becomes live", async () => {
  const { page } = playground;
  await page.locator("raft-scene").scrollIntoViewIfNeeded();
  await page.getByRole("button", { name: "Crash node 1" }).click({ timeout: NODE_TIMEOUT });
  await page.locator(".cluster-card", { hasText: "down" }).waitFor();
  return joinProblems(playground.errors);
});

await check("a C++ exercise shows progress and gives its result", async () => {
  // `arrives` waits for an idle network, which a page that waits for a build does not have.
  const { page, it, complaints } = await arrives(browser, root + PAGE, undefined, {}, "load");
  await it.part(".ex-offer button").waitFor();
  const began = performance.now();
  const elapsed = () => performance.now() - began;
  const report = (what) => console.log(`  ${what} after ${(elapsed() / 1000).toFixed(1)} s`);
  await it.part(".ex-offer button").click();
  await it.part("progress:visible").first().waitFor();
  report("a progress bar");
  await it.part(".cm-content").waitFor({ timeout: NODE_TIMEOUT });
  report("the editor");
  await it.write(await solved(it));
  const outcome = await it.check();
  report("the result");
  await page.context().close();
  return joinProblems(complaints, !outcome.startsWith("Solved") && `the result is: ${outcome}`);
});

await end();
