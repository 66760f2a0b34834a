// Works through "Raft in an evening" in Chromium. Each check continues from the previous one.
//
//   node tools/site/pages_test/evening.mjs http://localhost:8000/
import { readFile } from "node:fs/promises";
import { axe } from "./axe.mjs";
import { arrives, hands } from "./code_hands.mjs";
import { drive } from "./driver.mjs";

const root = process.argv[2].replace(/\/?$/, "/");
const addressOf = (name) => `${root}docs/evening/${name}.html`;
const TIMEOUT_MS = 600000; // milliseconds; other checks may be compiling at the same time
const MINE = "// A comment of my own.\n";

const { browser, check, end } = await drive([]);
const viewport = { width: 1366, height: 768 };
const { page, complaints, asked } = await arrives(browser, addressOf("store"), undefined, {
  viewport,
});
page.setDefaultTimeout(TIMEOUT_MS);
let it;

async function open(name) {
  await page.goto(addressOf(name));
  it = hands(page, await page.locator("article.exercise").getAttribute("id"), TIMEOUT_MS);
  await it.part(".cm-content").waitFor();
}

const press = (name) => it.part("").getByRole("button", { name, exact: true }).first().click();
const saved = (name) =>
  page.evaluate(
    (id) =>
      JSON.parse(localStorage.getItem("raft-step-by-step")).exercises[id]?.files?.["raft.cpp"],
    `evening/${name}`,
  );
const lacks = (text, wanted) => (text?.includes(wanted) ? "" : `"${wanted}" is not in: ${text}`);
const all = (...found) => [...complaints.splice(0), ...found].filter(Boolean).join("; ");

async function checkResult() {
  await press("Check");
  await it.part(".ex-busy").waitFor({ state: "hidden" });
  return it.settled();
}

async function takeSolution() {
  await it.part("details.solution > summary").click();
  await press("Show it");
  await press("Put these functions into my file");
}

/** Presses the live cluster's Step until the selector matches. */
async function stepUntil(selector) {
  for (let i = 0; i < 200 && !(await it.part(selector).count()); i += 1) await press("Step");
  await it.part(selector).first().waitFor();
}

await check(
  "the page stays at its top, and the compiler loads when the reader scrolls",
  async () => {
    await open("store");
    await page.waitForTimeout(1000);
    const jump = await page.evaluate(() => (scrollY > 0 ? "the editor has scrolled the page" : ""));
    const early = asked.some((address) => address.includes("llvm.wasm"));
    await page.mouse.wheel(0, 200);
    await page.getByText("Ready when you are.").waitFor();
    return all(jump, early ? "it was fetched before" : "");
  },
);

await check("a failing run plays beside the editor", async () => {
  const outcome = await checkResult();
  const [editor, run] = await Promise.all(
    [".ex-code", ".run"].map((one) => it.part(one).boundingBox()),
  );
  const layoutProblem =
    run.x + run.width <= editor.x && run.y < viewport.height / 2
      ? ""
      : "the run is not beside the editor";
  const shown = await it.part(".bench-side").innerText();
  const event = await it.part(".run-story [aria-current]").innerText();
  const explained = [lacks(shown, "The rule:"), lacks(event, "answers A with")];
  return all(
    lacks(outcome, "Not yet."),
    ...explained,
    layoutProblem,
    await axe(page, "raft-exercise"),
  );
});

await check("a compiler's error leads to its line", async () => {
  await page.evaluate(() =>
    document.querySelectorAll("details").forEach((one) => (one.open = false)),
  );
  const { "raft.cpp": starter } = await it.starter();
  await it.write(`nonsense;\n${starter}`);
  await checkResult();
  const found = lacks(await it.part(".ex-place").first().innerText(), "raft.cpp:1");
  await it.write(MINE + starter);
  return all(found);
});

await check(
  "the solution of one step keeps the reader's other code, and serves requests",
  async () => {
    await takeSolution();
    const outcome = await checkResult();
    await press("Write");
    await stepUntil(".cluster-writes .is-acknowledged");
    await press("Read");
    await stepUntil('.cluster-writes li:has-text("value 1")');
    await it.part(".pane .bench-next").click();
    await page.waitForURL(addressOf("elections"));
    return all(lacks(outcome, "passes"), lacks(await saved("store"), MINE));
  },
);

await check("a later step starts from the reader's file, and keeps it across visits", async () => {
  await open("persistence");
  await takeSolution();
  await open("persistence");
  const text = await saved("persistence");
  return all(lacks(text, MINE), lacks(text, "host.sync()"), lacks(await checkResult(), "passes"));
});

await check("the reader's cluster survives a crash and a partition", async () => {
  await stepUntil(".s-leader");
  await press("Write");
  await stepUntil(".cluster-writes .is-acknowledged");
  const first = await it.part(".cluster-card.s-leader").getAttribute("data-node");
  await it.part(".s-leader [data-does=power]").click();
  await stepUntil(`.cluster-card.s-leader:not([data-node="${first}"])`);
  await press("Restart");
  await it.part(".s-leader [data-does=cable]").click();
  await it.part(".is-cut").waitFor();
  await stepUntil(".cluster-card.s-leader:not(.is-cut)");
  await page.setViewportSize({ width: 390, height: 800 });
  const isWide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
  await page.setViewportSize(viewport);
  return all(isWide ? "the page scrolls sideways at 390 px" : "", await axe(page, "raft-exercise"));
});

await check("an endless loop and a crash get a run, and the reader's text stays", async () => {
  const solution = await saved("persistence");
  const found = [];
  for (const [code, description] of [
    ["while (true) {}", "endless loop, in Raft::becomeLeader"],
    ["currentTerm = log[9].term;", "index is out of range, in Raft::becomeLeader"],
  ]) {
    await it.write(solution.replace("void becomeLeader() {", `$& ${code}`));
    await press("Check");
    await it.part(".bench-side[inert]").getByText("The result of your previous check").waitFor();
    await it.settled();
    found.push(lacks(await it.part(".bench-detail").innerText(), description));
    found.push(lacks(await saved("persistence"), code));
  }
  return all(...found);
});

await check("the reader's file moves to another browser in a zip", async () => {
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save all as a zip" }).click(),
  ]);
  const other = await arrives(browser, addressOf("elections"));
  await other.page.locator(".cm-content").waitFor();
  const [chooser] = await Promise.all([
    other.page.waitForEvent("filechooser"),
    other.page.getByRole("button", { name: "Open a zip" }).click(),
  ]);
  await chooser.setFiles(await download.path());
  await other.page.getByText("Imported 2 exercises").waitFor();
  await other.page.locator(".cm-content").press("Control+Home");
  await other.page.locator(".cm-line", { hasText: MINE.trim() }).waitFor();
  await other.close();
  return all(...other.complaints);
});

await check(
  "the reader's own code is not called the book's after a look at the solution",
  async () => {
    await open("store");
    const solution = await saved("store");
    await it.write(solution.replace(/void onRequest\(.*\{/, "$& static_assert(true);"));
    const outcome = await checkResult();
    const title = await it.part(".bench-title").innerText();
    await open("store");
    return all(
      lacks(outcome, "Your code passes."),
      lacks(title, "Your code runs"),
      lacks(await it.mark(), "solution shown"),
      lacks(await it.part(".bench-links").innerText(), "Go to step 2"),
    );
  },
);

await check("the ending names the steps that the book supplied", async () => {
  const other = await arrives(browser, addressOf("exactly-once"));
  const last = hands(other.page, "exercise-exactly-once", TIMEOUT_MS);
  const { step } = JSON.parse(await last.part("raft-exercise > script").textContent());
  const heads = new RegExp(`^  \\S.* (${Object.keys(step.functions).join("|")})\\(.*\\{$`, "gm");
  await last.write(step.solution.replace(heads, "$& static_assert(true);"));
  await last.check();
  const ending = await last.part(".bench-side").innerText();
  await other.close();
  return all(
    lacks(ending, "Your code completes this Raft"),
    lacks(ending, "The book supplied code for steps 1, 2, 3, 4, 5."),
  );
});

await check("the last step ends with the cluster, the file and one way onward", async () => {
  await open("exactly-once");
  await takeSolution();
  await press("Replace my file with the book's");
  await checkResult();
  await stepUntil(".s-leader");
  const { width } = await it.part(".live").boundingBox();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    press("Download your raft.cpp"),
  ]);
  const links = page.locator(".bench-next, .next-page");
  const targets = new Set(await links.evaluateAll((found) => found.map(({ href }) => href)));
  return all(
    lacks(await it.part("h4.bench-title").innerText(), "The book's solution passes"),
    width < 0.85 * viewport.width && `the cluster is ${width} px wide`,
    lacks(await readFile(await download.path(), "utf8"), await saved("exactly-once")),
    [...targets].join() !== `${root}docs/break-it.html` && `the page leads to ${[...targets]}`,
    await axe(page, "raft-exercise"),
  );
});

await end();
