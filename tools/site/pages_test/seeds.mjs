// Tests that a course's seed stays with the student: see play/js/exercises/seed.js.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { variedScript } from "../../judge/seeds.js";
import { hasProduct } from "./manifest.mjs";
import { exerciseOn, fileOf, opened, READ } from "./prompt_exercises.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const inClone = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const SHEET = inClone("docs/teaching/store-sheet.toml");
const LOCK = "locks/the-former-holder";

const PREDICT = "majorities/bars-and-blanks";

const hintsOf = ({ box }) => box.locator("details.hint").count();

/** Presses a button of the seed's notice, and returns the exercise on the reloaded page. */
async function press(page, id, name) {
  const { box } = await exerciseOn(page, id);
  await Promise.all([page.waitForEvent("load"), box.getByRole("button", { name }).click()]);
  return exerciseOn(page, id);
}

async function keepsAnswersApart({ page }, { root, axe, sideways }) {
  const first = await opened(page, root, READ, "?seed=2027");
  await first.sees(".brief", "wall_2027/color");
  await first.sees(".ex-seed", "your course's seed, 2027");
  equal((await sideways(page)) || (await axe(page, "#exercise-an-overwritten-value")), "");
  await first.answer.fill("leader\n");

  await opened(page, root, LOCK, "?seed=2028");
  match(await (await opened(page, root, READ)).answer.inputValue(), /^# Variant 2028\n/);
  equal(await (await opened(page, root, READ, "?seed=2027")).answer.inputValue(), "leader\n");

  const left = await press(page, READ, "Leave this seed");
  await left.sees(".brief", "wall/color");
  ok(!(await left.answer.inputValue()).includes("leader"));
  ok(await left.box.locator(".solution").isVisible());
  ok(await (await opened(page, root, LOCK)).box.locator(".ex-seed").isHidden());
  equal(await (await opened(page, root, READ, "?seed=2027")).answer.inputValue(), "leader\n");
}

async function followsLatestLink({ page, context }, { root }) {
  const reader = await opened(page, root, LOCK);
  const other = await context.newPage();
  await opened(other, root, READ, "?seed=2027");
  await reader.sees(".ex-seed", "This is the public exercise");
  await (await press(page, LOCK, "Use seed 2027")).sees(".brief", "printer_2027");

  await opened(page, root, READ, "?seed=2028");
  await other.reload();
  await (await exerciseOn(other, READ)).sees(".ex-seed", "seed 2027, but your latest");
  await (await opened(page, root, LOCK, "?seed=x")).sees(".brief", "printer_2028");
  await opened(page, root, READ, "?seed=0");
  await (await opened(page, root, LOCK)).sees(".brief", "printer/7a");
}

async function staysLeft({ page }, { root }) {
  await opened(page, root, READ, "?seed=2027");
  await opened(page, root, LOCK);
  await press(page, LOCK, "Leave this seed");
  for (const comeBack of [() => page.goBack(), () => page.reload()]) {
    await comeBack();
    await (await exerciseOn(page, READ)).sees(".ex-seed", "has not stored the seed");
  }
  await (await opened(page, root, LOCK)).sees(".brief", "printer/7a");
}

async function labelsPractice({ page }, { root, axe, sideways }) {
  const notices = () => page.locator(".ex-seed:not(:empty)").count();
  await opened(page, root, PREDICT);
  equal(await notices(), 0);
  await opened(page, root, READ, "?seed=2027");
  const reader = await opened(page, root, PREDICT);
  await reader.sees(".ex-seed", new RegExp(`only practice.*2027.*${PREDICT}.*handout`));
  equal(await page.locator("#exercise-the-middle-of-the-row .ex-seed").count(), 0);
  equal((await sideways(page)) || (await axe(page, "#exercise-bars-and-blanks")), "");
  await reader.answer.fill(fileOf(PREDICT, "solution.txt"));
  await reader.answer.press("Control+Enter");
  await reader.sees(".ex-outcome", "passes, but this is only practice");
  await press(page, PREDICT, "Leave this seed");
  equal(await notices(), 0);
}

async function limitsHints({ page }, { root }) {
  for (const [query, counts] of [
    ["", [3, 3]],
    ["?seed=2027", [2, 2]],
    ["?seed=2027&hints=0", [0, 0]],
    ["?seed=2027&hints=3&hints-the-former-holder=1", [3, 1]],
  ]) {
    const linked = await hintsOf(await opened(page, root, READ, query));
    deepEqual([linked, await hintsOf(await opened(page, root, LOCK))], counts, query);
  }
}

async function warnsWithoutStorage({ page, context }, { root }) {
  await context.addInitScript(() => {
    Storage.prototype.setItem = (key) => {
      if (key !== "theme") throw new DOMException("full", "QuotaExceededError");
    };
  });
  const reader = await opened(page, root, READ, "?seed=2027");
  await reader.sees(".brief", "wall_2027/color");
  await reader.sees(".ex-seed", "has not stored the seed");
}

/** Returns the points that ./book grade gives for a downloaded zip. */
async function pointsFor(download) {
  const cwd = mkdtempSync(join(tmpdir(), "book-"));
  try {
    await download.saveAs(join(cwd, "in", "Ada.zip"));
    const command = ["grade", "--submissions", "in", "--course", SHEET];
    await promisify(execFile)(inClone("book"), command, { cwd });
    const table = readFileSync(join(cwd, "in-grades", "grades.csv"), "utf8");
    const [names, row] = table.split(/\r?\n/).map((line) => line.split(","));
    return row[names.indexOf("points")];
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

async function solvesTheSheet({ page }, { root }) {
  const seed = Number(/^seed = (\d+)/m.exec(readFileSync(SHEET, "utf8"))[1]);
  const solve = async (id) => {
    await page.waitForURL(new RegExp(`chapters/${id.split("/")[0]}.html`));
    const reader = await exerciseOn(page, id);
    await reader.sees(".ex-seed", `seed, ${seed}`);
    const data = JSON.parse(await reader.box.locator("raft-exercise > script").textContent());
    await reader.answer.fill(variedScript(fileOf(id, "solution.txt"), { ...data, seed }));
    await reader.check();
    await reader.sees(".ex-mark", "solved");
  };
  const inSidebar = (chapter) => page.locator(`.sidebar-tree a[data-page="chapters/${chapter}"]`);
  const bySidebar = async (id) => {
    await inSidebar(id.split("/")[0]).click();
    await solve(id);
  };
  const bySearch = async (id, words) => {
    await page.locator("input.sidebar-search").fill(words);
    await page.keyboard.press("Enter");
    await page
      .locator(`#search-results a[href*="chapters/${id.split("/")[0]}.html"]`)
      .first()
      .click();
    await solve(id);
  };
  await opened(page, root, READ, `?seed=${seed}&hints=2`);
  await solve(READ);
  await bySidebar(LOCK);
  await bySearch("v3-api/two-timeouts", "v3 API");
  await bySidebar("watch/a-copy-without-a-gap");
  await bySearch("membership-api/replace-a-dead-member", "membership API");
  await bySidebar("v3-api/take-exactly-one");
  await inSidebar("v3-api")
    .getByText(/^3 of \d+ exercises/)
    .waitFor();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save all as a zip" }).click(),
  ]);
  equal(await pointsFor(download), "100");
}

export async function checkSeeds(tools) {
  if (!(await hasProduct(tools.root, "prompt"))) return;
  const visit = visitor(tools);
  for (const [name, body, options] of [
    ["replacing or leaving a seed deletes no answer", keepsAnswersApart, PHONE],
    ["an older tab offers the seed of the latest link, and does not replace it", followsLatestLink],
    ["going back to the course's link does not store a seed that was left", staysLeft],
    ["an exercise that the page cannot seed says that it is only practice", labelsPractice, PHONE],
    ["a link sets the number of hints for every exercise", limitsHints],
    ["an exercise warns if the browser cannot store the seed", warnsWithoutStorage],
    ["one link, the sidebar and the search lead to full marks for the sheet", solvesTheSheet],
  ])
    await visit(`seeds: ${name}`, (given) => body(given, tools), options);
}
