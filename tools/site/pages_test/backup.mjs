// The zip as a backup of everything that a reader wrote, and the marks that travel with the texts.
// page-fc0b77000.zip and .json are the zip and the localStorage that this release's pages wrote.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { checksumOfCode } from "../play/js/exercises/checksums.js";
import { unzip, zip as zipBytes } from "../play/js/exercises/zip.js";
import { ID as FILL_ID, PAGE as FILL_PAGE, arrives, hands } from "./code_hands.mjs";
import { resize } from "./driver.mjs";
import { hands as benchOf } from "./listings.mjs";
import { hasProduct } from "./manifest.mjs";

const PAGE = "chapters/three-processes.html";
const [ORDER, READS] = ["is-there-an-order", "when-may-they-read"];
const FILL = "majorities/the-middle-of-the-row";
const REPAIR = "elections/attempt:fixed-timeout/";
const COMPILER_TIMEOUT_MS = 600000;
const OLD = "../../book/tests/exercises/page-fc0b77000";

const fileOf = (path) => readFileSync(new URL(path, import.meta.url));
const pathOf = (name) => `practice/three-processes/${name}/answer.txt`;
const zipOf = async (files) => Buffer.from(await zipBytes(files));
const textsIn = (zip) => unzip("work.zip", new Uint8Array(zip), () => true);
const press = (within, name) => within.getByRole("button", { name, exact: true }).click();
const boxOf = (page) => page.locator("raft-work");
const storageOf = (page) => page.evaluate(() => ({ ...localStorage }));

async function saveZip(page) {
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    press(boxOf(page), "Save all as a zip"),
  ]);
  return readFileSync(await file.path());
}

/** Opens a zip, and returns the page's message. */
async function openZip(page, buffer) {
  const status = page.locator("raft-work [role=status]");
  await status.evaluate((element) => element.replaceChildren());
  const [chooser] = await Promise.all([
    page.waitForEvent("filechooser"),
    press(boxOf(page), "Open a zip"),
  ]);
  await chooser.setFiles({ name: "work.zip", mimeType: "application/zip", buffer });
  return status.filter({ hasText: /work\.zip|nothing was changed/ }).innerText();
}

function exercise(page, name) {
  const card = page.locator(`#exercise-${name}`);
  const [text, mark] = [card.locator("textarea"), card.locator(".ex-mark")];
  const solution = String(fileOf(`../../../exercises/three-processes/${name}/solution.txt`));
  return {
    card,
    solution,
    write: (answer) => text.fill(answer),
    press: (button) => press(card, button),
    shows: async (...expected) =>
      assert.deepEqual([await text.inputValue(), await mark.innerText()], expected),
    async solve() {
      await text.fill(solution);
      await press(card, "Check");
      await card.locator(".ex-outcome", { hasText: /Solved|passes/ }).waitFor();
    },
  };
}

/** Returns a function that runs a check. Its body gets a function that opens a new browser. */
const withBrowsers =
  ({ check, browser, root }, group) =>
  (name, body) =>
    check(`${group}: backup: ${name}`, async () => {
      const readers = [];
      const newBrowser = async (path = PAGE, before = undefined) => {
        const options = { viewport: { width: 1280, height: 800 } };
        readers.push(await arrives(browser, root + path, before, options, "load"));
        return readers.at(-1);
      };
      try {
        await body(newBrowser);
      } catch (error) {
        return error.message.replace(/\s+/g, " ");
      } finally {
        for (const { close } of readers) await close();
      }
      return readers.flatMap(({ complaints }) => complaints).join("; ");
    });

export async function checkBackup(tools) {
  if (!(await hasProduct(tools.root, "scripts"))) return;
  const step = withBrowsers(tools, "exercises");

  await step("a solved text returns with its mark, also in another browser", async (newBrowser) => {
    const { page } = await newBrowser();
    await exercise(page, ORDER).solve();
    await exercise(page, ORDER).press("Start again");
    const other = (await newBrowser()).page;
    const message = await openZip(other, await saveZip(page));
    assert.equal(message, "Imported 1 text to restore from work.zip.");
    for (const it of [exercise(page, ORDER), exercise(other, ORDER)]) {
      await it.write("a draft");
      await it.press("Restore my text");
      await it.shows(it.solution, "✓ solved");
      await it.press("Restore my text");
      await it.shows("a draft", "started");
    }
  });

  await step("an answer that was edited since it passed says so", async (newBrowser) => {
    const { page } = await newBrowser();
    const it = exercise(page, ORDER);
    await it.solve();
    await it.write("spoiled");
    await it.shows("spoiled", "edited since it passed");
    const zip = await saveZip(page);
    await boxOf(page).getByText(`since they passed: three-processes/${ORDER}.`).waitFor();
    assert.match((await textsIn(zip))["practice/progress.json"], /"state": "passed"/);
    await it.write(it.solution);
    assert.match(await openZip(page, zip), /solved answers were kept/);
    await it.shows(it.solution, "✓ solved");
    await press(boxOf(page), "Take the zip's answers");
    await it.shows("spoiled", "edited since it passed");
  });

  await step("replacing the text during a check drops the verdict", async (newBrowser) => {
    const { page } = await newBrowser();
    const it = exercise(page, ORDER);
    await it.solve();
    await it.press("Start again");
    await it.write(it.solution);
    await it.card.evaluate(async (card) => {
      const { Reader } = await import(
        document.querySelector('script[src*="exercises/start.js"]').src.replace("start", "referee")
      );
      const { verdict } = Reader.prototype;
      Reader.prototype.verdict = async function (files) {
        [...card.querySelectorAll("button")].find((one) => one.innerText === "Start again").click();
        globalThis.lastVerdict = verdict.call(this, files);
        return globalThis.lastVerdict;
      };
    });
    await it.press("Check");
    await page.waitForFunction(() => globalThis.lastVerdict);
    const said = [".ex-mark", ".ex-outcome"].map((part) => it.card.locator(part).innerText());
    assert.deepEqual(await Promise.all(said), ["started", ""]);
  });

  await step("Start again keeps the mark of a shown solution", async (newBrowser) => {
    const it = exercise((await newBrowser()).page, ORDER);
    await it.card.locator("details.solution > summary").click();
    for (const button of ["Show it", "Start again"]) await it.press(button);
    await it.solve();
    await it.shows(it.solution, "solution shown");
    assert.equal(await it.card.locator(".ex-outcome").innerText(), "Your answer passes.");
  });

  await step("a second student can hand in only her own answers", async (newBrowser) => {
    const { page } = await newBrowser();
    const [order, reads] = [exercise(page, ORDER), exercise(page, READS)];
    for (const it of [order, reads]) await it.solve();
    const litter = { "__MACOSX/practice/log/one/code/._a.cpp": "\0", "practice/a/b/raft.cpp": "" };
    const message = await openZip(page, await zipOf({ [pathOf(ORDER)]: "hers", ...litter }));
    assert.match(
      message,
      /^Imported 1 exercise .*left out: a\/b.*were kept.*order.*lacks.*they-read/s,
    );
    assert.doesNotMatch(message, /replaced/);
    await order.shows(order.solution, "✓ solved");
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme });
      assert.ifError((await tools.axe(page, "raft-work")) || null);
    }
    await resize(page, 390, 800);
    assert.equal(await tools.sideways(page), "");
    await press(boxOf(page), "Take the zip's answers");
    await press(boxOf(page), "Start those exercises again");
    await order.shows("hers", "started");
    const files = await textsIn(await saveZip(page));
    assert.deepEqual([files[pathOf(ORDER)], files[pathOf(READS)]], ["hers", undefined]);
    assert.doesNotMatch(files["practice/progress.json"], /"state": "passed"/);
    for (const it of [order, reads]) {
      await it.press("Restore my text");
      await it.shows(it.solution, "✓ solved");
    }
  });

  await step("a zip that does not fit changes nothing", async (newBrowser) => {
    const { page } = await newBrowser();
    await page.evaluate(() => {
      localStorage.setItem("spare", "x".repeat(200)); // enough for the win, but not the answer
      for (let size = 1 << 23; size > 0; size >>= 1) {
        try {
          localStorage.setItem(`filler${size}`, "x".repeat(size));
        } catch {
          /* A smaller one may fit. */
        }
      }
      localStorage.removeItem("spare");
    });
    const it = exercise(page, ORDER);
    const typed = "mine ".repeat(1000);
    await it.write(typed);
    const before = await storageOf(page);
    const win = { "practice/.browser/break-it/1.json": '{"format": 1, "level": 1}' };
    const message = await openZip(page, await zipOf({ [pathOf(ORDER)]: it.solution, ...win }));
    assert.match(message, /full or unavailable; nothing was changed/);
    assert.deepEqual(Object.keys(await storageOf(page)).sort(), Object.keys(before).sort());
    await it.press("Check");
    await it.shows(typed, "started");
    const { "practice/progress.json": _, ...files } = await textsIn(await saveZip(page));
    assert.deepEqual(files, { [pathOf(ORDER)]: typed });
  });

  await step("with blocked storage, nothing throws and a zip can be saved", async (newBrowser) => {
    const block = (page) =>
      page.addInitScript(() => {
        const get = () => {
          throw new DOMException("denied", "SecurityError");
        };
        for (const name of ["localStorage", "sessionStorage"])
          Object.defineProperty(globalThis, name, { get });
      });
    const { page } = await newBrowser(PAGE, block);
    await page.locator(".theme-toggle:visible").first().click();
    await exercise(page, ORDER).write("mine");
    await page.getByText("This browser cannot store your text").waitFor();
    assert.equal((await textsIn(await saveZip(page)))[pathOf(ORDER)], "mine");
  });
}

/** The checks that need the page's compiler. */
export async function checkBackupOfCode(tools) {
  const { root } = tools;
  if (!(await hasProduct(root, "listings/elections"))) return;
  const step = withBrowsers(tools, "listings");
  const stored = JSON.parse(fileOf(`${OLD}.json`));
  const entries = JSON.parse(stored["raft-step-by-step"]).exercises;

  async function showsOldAnswers(page) {
    const { files, state } = entries[`three-processes/${ORDER}`];
    assert.equal(state, "passed");
    await exercise(page, ORDER).shows(files["answer.txt"], "✓ solved");
    const texts = await textsIn(await saveZip(page));
    const { "practice/progress.json": marks, ...answers } = await textsIn(fileOf(`${OLD}.zip`));
    assert.deepEqual(JSON.parse(texts["practice/progress.json"]), JSON.parse(marks));
    for (const [path, text] of Object.entries(answers)) assert.equal(texts[path], text, path);
  }

  await step("the zip of release fc0b77000 opens unchanged", async (newBrowser) => {
    const { page } = await newBrowser();
    assert.equal(await openZip(page, fileOf(`${OLD}.zip`)), "Imported 3 exercises from work.zip.");
    await showsOldAnswers(page);
  });

  await step("all that release fc0b77000 stored opens, and moves in a zip", async (newBrowser) => {
    const { page } = await newBrowser();
    await page.evaluate((items) => Object.assign(localStorage, items), stored);
    await page.reload();
    await showsOldAnswers(page);
    const zip = await saveZip(page);
    const contents = "3 exercises, 1 text to restore, 2 repairs or edited files, 1 win in Break it";
    await page.getByText(`${contents} saved.`).waitFor();

    const other = (await newBrowser("chapters/elections.html")).page;
    const bench = benchOf(other);
    await other.locator("#repair-fixed-timeout button").click();
    assert.match(await bench.result(), /✗ the run silence/);
    const wraps = (row) => row.offsetHeight > 1.5 * parseFloat(getComputedStyle(row).lineHeight);
    for (const row of await bench.part(".listing-example[open] pre > *").all())
      assert.equal(await row.evaluate(wraps), false, "a row of the runs wraps");
    await bench.replace("electionElapsed_ < config_", "/* another */ electionElapsed_ < config_");
    assert.match(await openZip(other, zip), /1 repair or edited file.*were kept.*elections/s);
    assert.match(JSON.stringify(await storageOf(other)), /another \*\//);
    await press(boxOf(other), "Overwrite them with the zip's");
    assert.match(await bench.run(), /ran and passed/);
    const moved = await storageOf(other);
    assert.ok(Object.keys(stored).some((key) => key.includes(REPAIR)));
    for (const key of Object.keys(stored).filter((each) => /listings|break-it/.test(each)))
      assert.equal(moved[key], stored[key], key);
    await other.goto(root + PAGE);
    await exercise(other, READS).press("Restore my text");
    const [earlier] = entries[`three-processes/${READS}`].others;
    await exercise(other, READS).shows(earlier["answer.txt"], "started");
  });

  await step("an opened zip shows its answers and hints without a reload", async (newBrowser) => {
    const { page } = await newBrowser(FILL_PAGE);
    const it = hands(page, FILL_ID);
    const [[path, starter]] = Object.entries(await it.starter());
    const files = {
      [`practice/${FILL}/${path}`]: `${starter}// mine\n`,
      "practice/progress.json": JSON.stringify({ exercises: { [FILL]: { hints: 1 } } }),
    };
    await openZip(page, await zipOf(files));
    assert.equal(await it.part(".ex-offer button").innerText(), "Continue here");
    assert.equal(await it.part("details.hint:visible").count(), 2);
  });

  await step("an opened zip shows the marks of its repairs", async (newBrowser) => {
    const { page } = await newBrowser("chapters/elections.html");
    const part = JSON.stringify({ format: 1, name: "elections/fixed-timeout" });
    const zip = await zipOf({ "practice/.browser/repaired/elections-0.json": part });
    assert.equal(await openZip(page, zip), "Imported 1 mark for a repair from work.zip.");
    assert.equal(await page.locator("#repair-fixed-timeout .ex-mark").textContent(), "✓ solved");
  });

  await step("the zip says whether the page has compiled exactly its text", async (newBrowser) => {
    const { page } = await newBrowser(FILL_PAGE);
    const it = hands(page, FILL_ID, COMPILER_TIMEOUT_MS);
    const [[path, starter]] = Object.entries(await it.starter());
    const isRecorded = async () => {
      const files = await textsIn(await saveZip(page));
      const { compiled = [] } = JSON.parse(files["practice/progress.json"]).exercises[FILL];
      return compiled.includes(checksumOfCode({ [path]: files[`practice/${FILL}/${path}`] }));
    };
    await it.begin();
    const found = [];
    for (const line of ["// compiles, but fails", "does not compile"]) {
      await it.write(`${starter}${line}\n`);
      found.push(await isRecorded());
      await it.part(".cm-content").focus();
      assert.match(await it.check(), /^Not yet/);
      found.push(await isRecorded());
    }
    await it.write(`${starter}// compiles, but fails\n`);
    assert.deepEqual([...found, await isRecorded()], [false, true, false, false, true]);
  });
}
