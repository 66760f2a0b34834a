// Tests that a zip carries all the work that the site stores in a browser.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { keepWon } from "../../js/broken/wins.js";
import { Marks } from "../../js/exercises/marks.js";
import { addWork, storedWork } from "../../js/exercises/stored_work.js";
import { filesOf, isWork, workOf } from "../../js/exercises/work.js";
import { unzip, zip } from "../../js/exercises/zip.js";
import { Edits } from "../../js/listings/edits.js";
import { keepRepaired } from "../../js/listings/repair_marks.js";

const SITE = join(import.meta.dirname, "../../..");
const ID = "log/one";

// The scripts that store work. Each has a function that stores every kind of its items.
const WORK = {
  "play/js/broken/wins.js": () => keepWon(3),
  "play/js/listings/edits.js": () => new Edits("log", "own", { "a.cpp": "" }).save("a.cpp", "mine"),
  "play/js/listings/repair_marks.js": () => keepRepaired("log", "keep-matching"),
  "play/js/exercises/marks.js"() {
    const files = { "answer.cpp": "right" };
    const marks = new Marks(ID);
    marks.note({ files, others: [{ "answer.cpp": "earlier" }], hints: 2 });
    marks.compiled(files);
    marks.tried(true, files);
  },
};
// The number of statements with which each script writes to the browser's permanent storage.
const WRITES = {
  "play/js/broken/wins.js": 1,
  "play/js/listings/edits.js": 1,
  "play/js/listings/repair_marks.js": 1,
  "play/js/exercises/marks.js": 4,
  // These scripts store no work, but settings, a course's seed, and the progress of reading.
  "play/js/animation/views.js": 1,
  "static/guide/in_etcd.js": 1,
  "static/guide/progress.js": 3,
  "static/guide/write_it.js": 1,
};
const WRITE =
  /(?<!sessionStorage)\.setItem\(|localStorage(\.\w+|\[.*?\]) = |indexedDB|document\.cookie/g;

/** Installs an empty localStorage. As in a browser, its items are its only own properties. */
function newBrowser() {
  const value = Object.create({
    getItem: (key) => (Object.hasOwn(value, key) ? value[key] : null),
    setItem: (key, text) => (value[key] = String(text)),
    removeItem: (key) => delete value[key],
  });
  Object.defineProperty(globalThis, "localStorage", { value, configurable: true });
  return value;
}

const parsed = (storage) =>
  Object.fromEntries(
    Object.entries(storage).map(([key, text]) => [key, text[0] === "{" ? JSON.parse(text) : text]),
  );

test("this test knows every statement that writes to the browser's storage", () => {
  const scripts = globSync("**/*.{js,html}", { cwd: SITE, exclude: ["**/tests", "*_test"] });
  const counts = scripts.map((path) => [
    path,
    readFileSync(join(SITE, path), "utf8").match(WRITE)?.length,
  ]);
  assert.deepEqual(
    Object.fromEntries(counts.filter(([, count]) => count)),
    WRITES,
    "Update WRITES. If the new item is a reader's work, also add it to WORK and to stored_work.js.",
  );
});

for (const [script, store] of Object.entries(WORK))
  test(`what ${script} stores moves to another browser in a zip`, async () => {
    const first = newBrowser();
    store();
    const bytes = await zip(filesOf(storedWork()));
    const second = newBrowser();
    addWork(workOf(await unzip("x.zip", bytes, isWork)), [ID]);
    assert.ok(Object.keys(first).length);
    assert.deepEqual(parsed(second), { "raft-step-by-step": { exercises: {} }, ...parsed(first) });
  });
