// Tests that the book works when it is opened through file://, without a server. run.mjs runs these
// checks. They can also run alone on any folder with the site, such as an installed one:
//
//   node tools/site/pages_test/disk.mjs FOLDER [NAME…]
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { drive, refuse } from "./driver.mjs";

const press = (within, name) => within.getByRole("button", { name, exact: true }).click();
const waitForText = (within, selector, hasText) =>
  within.locator(selector, { hasText }).first().waitFor();

/** Submits an exercise's solution, and waits until it is accepted. */
async function solves(page, id) {
  const exercise = page.locator(`#exercise-${id}`);
  const solution = await exercise.locator("details.solution pre").first().textContent();
  await exercise.locator("textarea").fill(solution);
  await press(exercise, "Check");
  await waitForText(exercise, ".ex-outcome", /[^…]$/);
  const outcome = await exercise.locator(".ex-outcome").innerText();
  return outcome.startsWith("Solved") ? "" : outcome;
}

/** Each is {name, path, needs, does}. `does` waits for the expected state, or returns a problem. */
const VISITS = [
  {
    name: "the front page's nodes elect another leader",
    path: "index.html",
    async does(page) {
      await page.locator(".cluster-card.s-leader [data-does=power]").click();
      await waitForText(page, ".cluster-card.s-down", "Restart");
      await press(page, "Play"); // with reduced motion, it starts paused
      await waitForText(page, ".cluster-card.s-leader", "leader");
    },
  },
  {
    name: "search finds a chapter",
    path: "search.html?q=write+ahead+log",
    async does(page) {
      await waitForText(page, "#search-results li > a", "WAL");
    },
  },
  {
    name: "a recording plays",
    path: "chapters/what-is-committed.html#play=figure_8_overwritten&at=16",
    async does(page) {
      await waitForText(page, ".play-now", /^16 of/);
      await press(page, "Step");
      await waitForText(page, ".play-now", /^17 of/);
    },
  },
  {
    name: "the playground's nodes respond to the buttons",
    path: "docs/playground.html",
    async does(page) {
      await press(page, "Crash node 1");
      await waitForText(page, ".cluster-card", "down");
    },
  },
  {
    name: "the nodes of Break it have a bug",
    path: "docs/break-it.html",
    async does(page) {
      await press(page, "Bug 2");
      await waitForText(page, ".broken-strip", "Bug 2: all guarantees hold");
    },
  },
  {
    name: "the prompt runs a Put",
    path: "docs/try-etcd.html",
    needs: "raftetcd.wasm.gz",
    async does(page) {
      await page.locator(".prompt-next").click();
      await waitForText(page, ".prompt-output .is-out", "OK");
    },
  },
  {
    name: "a scenario is judged",
    path: "chapters/talking-to-a-cluster.html",
    does: (page) => solves(page, "the-shorter-log-leads"),
  },
  {
    name: "a program checks an answer, and C++ explains that it needs a server",
    path: "chapters/elections.html",
    needs: "compiler/compiler.json",
    async does(page, folder) {
      await waitForText(page, ".ex-unserved", `python3 -m http.server -b 127.0.0.1 in ${folder}/,`);
      return solves(page, "four-voters-no-leader");
    },
  },
  {
    name: "the reader can run another thread next",
    path: "chapters/channels.html#play=rendezvous&at=0",
    needs: "compiler/threads.tar.gz",
    async does(page) {
      await press(page.locator("[aria-label='Who goes on']").first(), "receiver");
      await waitForText(page, ".play-now", /receiver calls recv\(\)$/);
    },
  },
];

export async function checkDisk({ check, browser }, site) {
  const folder = realpathSync(site);
  for (const { name, path, needs = "", does } of VISITS) {
    if (needs && !existsSync(join(folder, "_static/play", needs))) continue; // not built here
    await check(`disk: ${name}`, async () => {
      if (!existsSync(join(folder, "_static/play/disk/pages.js")))
        return "the site has no _static/play/disk/pages.js — build it where npm's packages are";
      const context = await browser.newContext({ reducedMotion: "reduce" });
      try {
        const page = await context.newPage();
        const errors = [];
        page.on("pageerror", (error) => errors.push(error.message));
        await page.goto(`${pathToFileURL(folder)}/${path}`);
        return [await does(page, folder), ...errors].filter(Boolean).join("; ");
      } finally {
        await context.close();
      }
    });
  }
}

if (realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const [site, ...wanted] = process.argv.slice(2);
  if (!site || !existsSync(join(site, "index.html")))
    refuse("use: node tools/site/pages_test/disk.mjs FOLDER [NAME…] — FOLDER has index.html");
  const driver = await drive(wanted);
  await checkDisk(driver, site);
  await driver.end();
}
