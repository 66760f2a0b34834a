// How far a reader is, as the browser keeps it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Marks } from "../../js/exercises/marks.js";

const RIGHT = { "answer.txt": "123456789" };

function storage(text = null) {
  return {
    text,
    aside: {},
    getItem(key) {
      return key.includes("damaged") ? this.aside[key] : this.text;
    },
    setItem(key, value) {
      if (key.includes("damaged")) this.aside[key] = value;
      else this.text = value;
    },
  };
}

test("an exercise's marks are kept, and others' with them", () => {
  const kept = storage();
  const [one, other] = [new Marks("a/one", kept), new Marks("a/other", kept)];
  one.tried(false);
  other.note({ hints: 2 });
  one.tried(true, RIGHT);
  one.tried(false); // solved is solved
  assert.deepEqual(JSON.parse(kept.text).exercises, {
    "a/one": { state: "passed", hints: 0, tries: 3, passed: ["cbf43926"] },
    "a/other": { state: "", hints: 2, tries: 0 },
  });
});

test("the reader's files are kept, if they are still the exercise's", () => {
  const kept = storage();
  const marks = new Marks("a/one", kept);
  const starter = { "code/a.cpp": "hole", "answer.txt": "?" };
  assert.deepEqual(marks.filesLike(starter), starter);
  marks.note({ files: { "answer.txt": "!", "code/a.cpp": "mine" } });
  assert.deepEqual(Object.entries(marks.filesLike(starter)), [
    ["code/a.cpp", "mine"],
    ["answer.txt", "!"],
  ]); // in the starter's order
  assert.deepEqual(marks.filesLike({ "code/b.cpp": "hole" }), { "code/b.cpp": "hole" }); // the book has changed
  for (const files of [null, "x", { "code/a.cpp": 3, "answer.txt": "" }]) {
    marks.note({ files });
    assert.deepEqual(marks.filesLike(starter), starter);
  }
});

test("who has seen the solution has not solved it", () => {
  const marks = new Marks("a/one", storage());
  marks.note({ state: "shown" });
  marks.tried(true, RIGHT);
  assert.equal(marks.entry.state, "shown");
});

test("what is not ours, or can't be kept, does no harm", () => {
  for (const text of ["{", "[]", "null", '{"exercises": 3}'])
    assert.equal(new Marks("a/one", storage(text)).entry.tries, 0);
  const full = {
    getItem: () => null,
    setItem() {
      throw new Error("full");
    },
  };
  new Marks("a/one", full).tried(true, RIGHT);
  assert.equal(new Marks("a/one", full).entry.state, "passed"); // as long as the page
  new Marks("a/one", undefined).tried(true, RIGHT);
});

test("marks that are damaged are set aside, the second time too", (t) => {
  t.mock?.method(console, "warn", () => {});
  const kept = storage();
  const damaged = ['{"exercises": {"a/one": {"files": {"answer.txt": "min', '{"exercises": []}'];
  for (const text of damaged) {
    kept.text = text;
    new Marks("a/one", kept).tried(true, RIGHT);
    new Marks("a/other", kept).tried(true, RIGHT);
  }
  assert.deepEqual(Object.values(kept.aside), damaged);
  assert.deepEqual(Object.keys(JSON.parse(kept.text).exercises), ["a/one", "a/other"]);
});

const ID = "three-processes/one-question-for-many";
const [OLD, NEW] = ["code/server/reads.cpp", "code/server/driver/reads.cpp"];
const MOVED = { [OLD]: NEW, "code/server/reads.hpp": "code/server/driver/reads.hpp" };
const STARTER = { [NEW]: "starter" };
const SAVED = new URL("../../../../book/tests/exercises/saved_practice.json", import.meta.url);
const ANSWER = JSON.parse(readFileSync(SAVED, "utf8")).a0ba98ca[`${ID}/${OLD}`];
const MIGRATED = ANSWER.replace('"server/reads.hpp"', '"server/driver/reads.hpp"');
const marksWith = (entry) => new Marks(ID, storage(JSON.stringify({ exercises: { [ID]: entry } })));

test("an answer that was stored before its file moved opens with the new paths", () => {
  const marks = marksWith({ files: { [OLD]: ANSWER }, others: [{ [OLD]: "older" }] });
  assert.notEqual(MIGRATED, ANSWER);
  assert.deepEqual(marks.filesLike(STARTER, MOVED), { [NEW]: MIGRATED });
  assert.deepEqual(marks.othersLike(STARTER, MOVED), [{ [NEW]: "older" }]);
});

test("with texts at the old and the new path, neither answer is lost", () => {
  const both = marksWith({ files: { [OLD]: ANSWER, [NEW]: "newer" } });
  assert.deepEqual(both.filesLike(STARTER, MOVED), { [NEW]: "newer" });
  assert.deepEqual(both.othersLike(STARTER, MOVED), [{ [NEW]: MIGRATED }]);
  const untouched = marksWith({ files: { [OLD]: ANSWER, ...STARTER } });
  assert.deepEqual(untouched.filesLike(STARTER, MOVED), { [NEW]: MIGRATED });
});

test("texts that this copy of the book cannot show stay among the others, once", () => {
  const [unknown, longer] = [{ "code/later.cpp": "a" }, { [NEW]: "b", "code/more.cpp": "c" }];
  const marks = marksWith({ files: unknown, others: [longer, { [OLD]: "known" }, null] });
  assert.deepEqual(marks.withForeign([unknown, STARTER], STARTER, MOVED), [
    longer,
    unknown,
    STARTER,
  ]);
});

test("persistent storage is requested once, and never where that opens a dialog", (t) => {
  const persist = t.mock.fn(async () => true);
  for (const [userAgent, requests] of [
    ["Gecko/20100101 Firefox/140.0", 0],
    ["Version/18.0 Safari/605.1.15", 1],
    ["Version/18.0 Safari/605.1.15", 1],
  ]) {
    const value = { userAgent, storage: { persist } };
    Object.defineProperty(globalThis, "navigator", { value, configurable: true });
    new Marks(ID, storage()).note({ files: STARTER });
    assert.equal(persist.mock.callCount(), requests);
  }
});
