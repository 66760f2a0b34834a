// "Edit and run", "Try it" and "Run" in Chromium, with the page's own compiler. The checks share
// one reader, because the compiler takes most of a minute to start.
import assert from "node:assert/strict";
import { arrives } from "./code_hands.mjs";
import { resize } from "./driver.mjs";

const TIMEOUT_MS = 600000;
const COMMIT = "return raftLog_.maybeCommit({.term = term_, .index = candidate});";

/** Returns what a reader does with the editor. */
export function hands(page) {
  const part = (selector) => page.locator(`raft-listings ${selector}`);
  const it = {
    part,
    press: (name) => page.getByRole("button", { name, exact: true }).first().click(),
    async edit(scope) {
      const listing = page.locator("figure.excerpt:visible", { hasText: scope });
      await listing.getByRole("button", { name: "Edit and run" }).first().press("Enter");
      await part(".cm-content").waitFor({ timeout: TIMEOUT_MS });
    },
    /** Replaces the first occurrence of a text, with the editor's search. */
    async replace(text, replacement) {
      await part(".cm-content").press("Control+Home");
      await page.keyboard.press("Control+f");
      await part("[name=search]").fill(text);
      for (const key of ["End", "Enter", "Escape"]) await page.keyboard.press(key);
      await page.keyboard.insertText(replacement);
    },
    async result() {
      // A button is busy while it fetches the editor's scripts. Only then does Cancel appear.
      await page.locator(".listing-open[aria-busy]").waitFor({ state: "detached" });
      await part(".ex-cancel").waitFor({ state: "hidden", timeout: TIMEOUT_MS });
      await part(".ex-outcome").waitFor();
      return part(".ex-report").innerText();
    },
    async run() {
      await part(".cm-content").press("Control+Enter");
      return it.result();
    },
  };
  return it;
}

export async function checkListings({ check, axe, browser, root }) {
  const address = `${root}chapters/what-is-committed.html`;
  const options = { viewport: { width: 1366, height: 768 } };
  const { page, complaints, asked, close } = await arrives(browser, address, undefined, options);
  const it = hands(page);
  const repair = (attempt) => page.locator(`#repair-${attempt} button`).click();
  const solved = () =>
    page
      .locator(".b-repair", { hasText: "✓ solved" })
      .evaluateAll((all) => all.map(({ id }) => id));
  const step = (name, body) =>
    check(`listings: ${name}`, async () => {
      await body();
      return complaints.splice(0).join("; ");
    });

  await step("the first click, and nothing before it, downloads the compiler", async () => {
    await page.locator(".listing-open:visible").first().waitFor();
    assert.deepEqual(
      asked.filter((url) => /\/compiler\/|bench\.js/.test(url)),
      [],
    );
    await it.edit("maybeCommit");
    await page
      .locator("raft-listings")
      .getByText(/Downloads the compiler once, \d+ MB/)
      .waitFor();
    await it.result();
    assert.match(await it.run(), /^\d+ tests ran and passed\./);
  });

  await step("the result has what the reader's code printed", async () => {
    await it.replace(COMMIT, `std::printf("counting"); ${COMMIT}`);
    assert.match(await it.run(), /ran and passed.*What the program printed/s);
    assert.match(await it.part(".ex-said pre").textContent(), /^ +(counting)+$/m);
    await it.press("Reset");
  });

  await step("a compile error, a crash and an endless loop have their own results", async () => {
    for (const [code, expected] of [
      ["return nothing;", /does not compile.*raft_commit\.cpp:\d+: use of undeclared/s],
      ["__builtin_trap();", /tests fail.*crashed: .*maybeCommit/s],
      ["for (volatile bool on = true; on;) {}", /did not finish in 20 s.*Not run, because/s],
    ]) {
      await it.replace(COMMIT, `${code} ${COMMIT}`);
      assert.match(await it.run(), expected);
      await it.press("Reset");
    }
  });

  await step("the Fill's tests reject an edit that the chapter's tests accept", async () => {
    await it.replace("bcastAppend();", "if (from != id()) sendAppend(from, pr);");
    assert.match(await it.run(), /✗ CommitExercise\..*has not learned/s);
    await it.press("Reset");
  });

  await step("an edit survives a deliberate bug, a reload and an undone reset", async () => {
    await it.replace(COMMIT, `/* mine */ ${COMMIT}`);
    await page.locator("summary", { hasText: "Take the term check out" }).press("Enter");
    await it.press("Try it");
    const expected = /LogCabin.*✗ Figure8\.AnOld.*earlier term.*TEST_F\(Figure8/s;
    assert.match(await it.result(), expected);
    assert.match(await it.part(".cm-planted").innerText(), /raftLog_\.term\(candidate\)/);
    assert.match(await it.part(".run-story").textContent(), /S3 deletes 1 entry/);
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      assert.ifError((await axe(page, "raft-listings, .b-break, .b-run")) || null);
    }
    await it.press("Watch the failing run");
    await it.part(".listing-run input[type=range]").press("End");
    await page.waitForFunction(() => {
      const sentence = document.querySelector(".listing-run .run-failure");
      const { x, y, width, height } = sentence.getBoundingClientRect();
      return document.elementFromPoint(x + width / 2, y + height / 2) === sentence;
    });
    await page.reload();
    await it.edit("maybeCommit");
    for (const name of ["Reset", "Undo"]) await it.press(name);
    await it.press("Run");
    assert.match(await it.result(), /ran and passed.*your edits of raft\/raft_commit\.cpp/s);
  });

  await step("an attempt fails until it is repaired, and its edit has its own key", async () => {
    await page.goto(`${root}chapters/log.html`);
    await repair("keep-matching");
    assert.match(await it.result(), /✗ the run empty-message\n.*only up to index 2/);
    const [mine, books] = await it.part(".listing-example[open] pre").allInnerTexts();
    assert.match(mine, /committed 5\napply \[3\/t2/);
    assert.match(books, /committed 2\napply \[\]/);
    assert.deepEqual(await solved(), []);
    await it.replace("(committed, lastIndex())", "(committed, a.lastIndex())");
    assert.match(await it.run(), /ran and passed\..*empty-message ends as it should/s);
    assert.equal(await it.part(".listing-example mark").count(), 0);
    await it.part("summary").getByText("Compare with the book's repair").click();
    assert.match(await it.result(), /Compare with the book's repair.*RaftLog::maybeAppend/s);
    assert.equal(await it.part("summary.ex-bad").count(), 0);
    const keys = await page.evaluate(() => Object.keys(localStorage));
    assert.deepEqual(
      keys.filter((key) => key.includes("listings/log/")),
      ["raft-step-by-step.listings/log/attempt:keep-matching/code/raft/log.cpp"],
    );
  });

  await step("a repair that has passed has a mark, also after a reset and a reload", async () => {
    assert.deepEqual(await solved(), ["repair-keep-matching"]);
    await it.press("Reset");
    await page.reload();
    await page.locator("#repair-keep-matching button").waitFor();
    assert.deepEqual(await solved(), ["repair-keep-matching"]);
  });

  await step("a repair that does no work, crashes or loops gets a verdict", async () => {
    await repair("check-range");
    await it.result();
    for (const [code, expected] of [
      ["return;", /✗ Repair\.Drops.*must drop entries 4 to 6/s],
      ["entries_.drop(entries_[99].index);", /broken invariant.*log_unstable\.cpp:\d+/s],
      ["for (volatile bool on = true; on;) {}", /✗ the run late-report.*did not finish.*Not run/s],
    ]) {
      await it.replace("entries_.drop(id", `${code} entries_.drop(id`);
      assert.match(await it.run(), expected);
      await it.press("Reset");
    }
  });

  await step("after a reset, an attempt still leads back to the reader's code", async () => {
    await it.part(".ex-notice").getByRole("button", { name: "Back to my code" }).waitFor();
    await repair("check-range");
    await it.result();
    assert.match(await it.part(".ex-notice").innerText(), /This copy has the attempt/);
    await it.press("Back to my code");
    await it.result();
    assert.doesNotMatch(await it.run(), /Repair|Example/);
  });

  await step("a wrong line is marked even if the book's run prints it later", async () => {
    await page.goto(`${root}chapters/apply.html`);
    await repair("one-pass");
    await it.result();
    const marked = await it.part(".listing-example[open] pre").first().locator("mark");
    assert.deepEqual(await marked.allTextContents(), [
      "  keys: door=open lock=mine",
      "A retries: the lock is not free",
    ]);
  });

  await step("at 390 px, removing the result channel's buffer blocks the loop", async () => {
    await resize(page, 390, 800);
    await page.goto(`${root}chapters/front-door.html`);
    const loop = page.locator("pre", { hasText: "void eventLoop(" }).first();
    assert.ok(await loop.evaluate((pre) => pre.scrollWidth <= 390), "eventLoop is clipped");
    await it.edit("Error Node::stepWithWaitOption");
    await it.replace('make(1, "result")', 'make(0, "result")');
    assert.match(await it.run(), /the event loop blocks forever/);
    await it.part(".ex-order svg").first().waitFor();
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  });

  await step("a browser that cannot switch stacks gets commands instead of buttons", async () => {
    await page.addInitScript(() => delete WebAssembly.Suspending);
    await page.reload();
    await page.locator(".listing-note").waitFor();
    assert.equal(await page.locator(".listing-open").count(), 0);
    assert.equal(await page.locator(".b-break > .bug-commands").count(), 4);
  });
  await close();
}
