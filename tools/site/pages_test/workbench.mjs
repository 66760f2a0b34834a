// The tutorial's layout and the reader's file, in Chromium. Nothing is compiled; evening.mjs tests
// what follows a check.
//
//   node tools/site/pages_test/workbench.mjs http://localhost:8000/ [WORDS OF A CHECK'S NAME]
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { unzip } from "../play/js/exercises/zip.js";
import { axe } from "./axe.mjs";
import { arrives } from "./code_hands.mjs";
import { drive, resize } from "./driver.mjs";

const root = process.argv[2].replace(/\/?$/, "/");
const KEY = "raft-step-by-step";
const OLD_ZIP = new URL("../../book/tests/exercises/evening-25c5b3bd.zip", import.meta.url);
const { browser, check, end } = await drive(process.argv.slice(3));

/** Runs a check as a new reader, whose compiler never arrives. */
const asReader = (name, body) =>
  check(name, async () => {
    const stall = (page) =>
      page
        .context()
        .route("**/compiler/worker.js*", (route) =>
          route.fulfill({ contentType: "text/javascript", body: "" }),
        );
    const options = { viewport: { width: 1366, height: 768 }, serviceWorkers: "block" };
    const { page, complaints, close } = await arrives(browser, "about:blank", stall, options);
    await body(page).finally(close);
    return complaints.join("; ");
  });

async function open(page, step) {
  await page.goto(`${root}docs/evening/${step}.html`);
  await page.locator(".cm-content").waitFor();
}

async function prepend(page, text) {
  await page.locator(".cm-content").press("Control+Home");
  await page.keyboard.insertText(text);
}

const press = (page, name) => page.getByRole("button", { name }).click();
const entries = (page) => page.evaluate((key) => JSON.parse(localStorage[key]).exercises, KEY);
const focused = (page) => page.evaluate(() => document.activeElement.textContent);

async function editorText(page) {
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, /^Download$/)]);
  return readFileSync(await download.path(), "utf8");
}

/** Waits until the current rule and the first lines of its function are in view, and uncovered. */
const seesBoth = (page, name) =>
  page.waitForFunction((wanted) => {
    const isSeen = (element) => {
      const { left, top, bottom } = element.getBoundingClientRect();
      const at = (y) => element.contains(document.elementFromPoint(left + 20, y));
      return at(top + 3) && at(bottom - 3);
    };
    const term = document.querySelector("dt.is-current");
    const todo = document.querySelector(".cm-activeLine");
    const head = todo?.previousElementSibling;
    if (!head?.textContent.includes(` ${wanted}(`) || !todo.textContent.includes("TODO"))
      return false;
    return [term, head, todo, innerWidth > 390 ? term.nextElementSibling : term].every(isSeen);
  }, name);

await asReader("every rule is seen together with its marked function", async (page) => {
  for (const step of "store elections replication commit persistence exactly-once".split(" ")) {
    await open(page, step);
    const data = JSON.parse(await page.locator("raft-exercise > script").textContent());
    for (const name of Object.keys(data.step.functions)) {
      await page.locator(".bench-functions").getByText(name, { exact: true }).click();
      await seesBoth(page, name);
    }
    assert.ok((await page.locator(".ex-code").boundingBox()).height > 550, `${step}: short editor`);
  }
});

await asReader("the keyboard leads from a rule to the editor and back", async (page) => {
  await open(page, "commit");
  await page.locator(".bench-rule", { hasText: "applyCommitted" }).press("Enter");
  await seesBoth(page, "applyCommitted");
  await page.keyboard.type("\nx;");
  assert.equal(await page.locator(".is-edited").innerText(), "applyCommitted");
  for (const key of ["Escape", "Tab"]) await page.keyboard.press(key);
  assert.equal(await focused(page), "Check");
  await page.keyboard.press("Escape");
  assert.match(await focused(page), /^applyCommitted/);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    assert.ifError((await axe(page, ".pane, .bench-steps, dt")) || null);
  }
  await press(page, "Close");
  await page.locator(".sidebar-tree").waitFor();
  await press(page, "Show the editor beside the text");
  await page.locator(".pane .cm-focused").waitFor();
});

await asReader("the sidebar lists step 1, and a link opens the other languages", async (page) => {
  await open(page, "elections");
  await press(page, "Close");
  await page.locator(".sidebar-tree").getByText("Step 1:").click();
  await page.locator(":target > h2", { hasText: "Step 1:" }).waitFor();
  const notes = page.locator("#in-python-or-go p").first();
  assert.equal(await notes.isVisible(), false);
  await page.goto(`${root}docs/evening/store.html#in-python-or-go`);
  await notes.waitFor();
});

await asReader("loading the compiler does not replace a message", async (page) => {
  await open(page, "store");
  await page.getByText("Put these functions into my file").dispatchEvent("click");
  assert.match(await page.locator(".ex-outcome").innerText(), /The solution is in the editor/);
});

await asReader("at 390 px, a rule opens the editor below it", async (page) => {
  await resize(page, 390, 800);
  await open(page, "commit");
  assert.equal(await page.locator(".pane").count(), 0);
  await page.locator(".bench-rule", { hasText: "onRequestVote" }).click();
  await seesBoth(page, "onRequestVote");
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});

await asReader("a change to an earlier step is offered once, and can be undone", async (page) => {
  await open(page, "elections");
  await prepend(page, "/* later */ ");
  const before = await editorText(page);
  await open(page, "store");
  await prepend(page, "// my fix\n");
  await open(page, "elections");
  await press(page, "Bring it over");
  assert.equal(await editorText(page), `// my fix\n${before}`);
  await open(page, "elections");
  assert.equal(await page.locator(".bench-notice").innerText(), "");
  await press(page, "Restore my text");
  assert.equal(await editorText(page), before);
});

await asReader("a second tab says what happened, and discards nothing", async (page) => {
  const other = await page.context().newPage();
  for (const tab of [page, other]) await open(tab, "store");
  await prepend(other, "// first\n");
  await press(page, "Load that text");
  await prepend(page, "// second\n");
  await other.getByText("You have changed this answer in another tab.").waitFor();
  await prepend(other, "// third\n");
  await other.getByText("Your edit replaced the text from another tab.").waitFor();
  await page.getByText("You have changed this answer in another tab.").waitFor();
  await press(page, "Start again");
  const kept = JSON.stringify(await entries(page));
  for (const word of ["second", "third"]) assert.ok(kept.includes(`// ${word}\\n// first`), word);
});

for (const place of ["the browser", "a zip"])
  await asReader(`what release 25c5b3bd saved in ${place} opens unchanged`, async (page) => {
    const files = await unzip("old.zip", new Uint8Array(readFileSync(OLD_ZIP)), () => true);
    const old = JSON.parse(files["practice/progress.json"]);
    for (const [id, entry] of Object.entries(old.exercises))
      entry.files = { "raft.cpp": files[`practice/${id}/raft.cpp`] };
    await open(page, "store");
    if (place === "a zip") {
      page.on("filechooser", (chooser) => chooser.setFiles(fileURLToPath(OLD_ZIP)));
      await press(page, "Open a zip");
      await page.getByText("Imported 2 exercises").waitFor();
    } else await page.evaluate((all) => localStorage.setItem(...all), [KEY, JSON.stringify(old)]);
    for (const [id, entry] of Object.entries(old.exercises)) {
      await open(page, id.split("/")[1]);
      assert.equal(await editorText(page), entry.files["raft.cpp"]);
      assert.equal(await page.locator(".bench-notice").innerText(), "");
      const now = (await entries(page))[id];
      for (const field of ["state", "hints", "tries"]) assert.equal(now[field], entry[field]);
    }
  });

await asReader("a chapter shows the reader's function, and its exercise's editor", async (page) => {
  await open(page, "elections");
  await page.locator(".bench-rule", { hasText: "startElection" }).click();
  await page.keyboard.insertText("\nmyOwnLine();");
  await page.goto(`${root}chapters/elections.html`);
  await page.locator(".ex-offer button").first().click();
  await page.locator(".pane .cm-content").waitFor();
  await page.locator("details:has(.small-raft) > summary").click();
  await press(page, /^Show your startElection$/); // onRequestVote is still empty
  assert.match(await page.locator(".pane").innerText(), /startElection\(\) \{\nmyOwnLine/);
  await page.locator("article.exercise .cm-content").waitFor();
});

await end();
