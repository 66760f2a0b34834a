// Tests the export of a reader's answers in the layout of practice/, and the merging of imports.
import assert from "node:assert/strict";
import { test } from "node:test";
import { textOf } from "../../js/exercises/texts.js";
import { entriesOf, filesOf, isWork, joined } from "../../js/exercises/work.js";
import { unzip, zip } from "../../js/exercises/zip.js";

const STARTED = { state: "started", hints: 1, tries: 2 };
const local = { ...STARTED, files: { "answer.txt": "mine\n" } };
const imported = { ...STARTED, state: "passed", hints: 0, files: { "answer.txt": "theirs\n" } };

test("what is saved in one browser is opened in another", () => {
  const entries = {
    "log/one": { ...local, others: [{ "answer.txt": "older" }] },
    "raft/two": { ...imported, files: { "code/a/b.cpp": "int ü;\n", "answer.txt": "" } },
    "raft/seen": { state: "shown", hints: 3, tries: 0 },
  };
  const files = unzip("x.zip", zip(filesOf(entries)), isWork);
  assert.deepEqual(Object.keys(files), [
    "practice/log/one/answer.txt",
    "practice/raft/two/code/a/b.cpp",
    "practice/raft/two/answer.txt",
    "practice/progress.json",
  ]);
  const { others: _, ...one } = entries["log/one"];
  assert.deepEqual(entriesOf(files, Object.keys(entries)), { ...entries, "log/one": one });
  assert.deepEqual(Object.keys(entriesOf(files, ["log/one", "gone/by"])), ["log/one"]);
});

test("only the reader's own files are imported from a manually zipped folder", () => {
  for (const path of ["log/one/answer.txt", "me/practice/log/one/code/a/b.hpp", "progress.json"])
    assert.ok(isWork(path), path);
  for (const path of [
    "practice/log/one/BRIEF.txt",
    "practice/log/one/test.cpp",
    "practice/log/one/answer.txt.bak",
    "practice/own/README.md",
  ])
    assert.ok(!isWork(path), path);
});

test("invalid progress entries are ignored", () => {
  const marks = (value) =>
    entriesOf({ "progress.json": JSON.stringify({ exercises: { "a/b": value } }) }, ["a/b"])["a/b"];
  const none = { state: "", hints: 0, tries: 0 };
  for (const value of [null, 7, { state: "best", hints: -1, tries: "x" }, { state: ["passed"] }])
    assert.deepEqual(marks(value), none);
  assert.throws(
    () => entriesOf({ "progress.json": "{" }, []),
    /progress.json contains no exercise progress/,
  );
});

test("merging keeps both texts, and does not replace a solved text", () => {
  const both = joined(local, imported);
  assert.deepEqual(both, { ...imported, hints: 1, others: [local.files] });
  assert.deepEqual(joined(both, imported), both); // merging again changes nothing
  assert.deepEqual(joined(imported, local), { ...imported, hints: 1, others: [local.files] });
  const third = { ...local, files: { "answer.txt": "third" } };
  assert.deepEqual(joined(joined(local, third), { ...local, files: imported.files }).others, [
    local.files,
    third.files,
  ]);
  assert.deepEqual(joined({}, local), local);
  assert.deepEqual(joined(local, { ...STARTED, state: "shown" }), { ...local, state: "shown" });
});

test("a file that is not a zip, is truncated or is not text gets a readable error", () => {
  const whole = zip({ "log/one/answer.txt": "mine ".repeat(400) });
  for (const bytes of [
    new Uint8Array(),
    new TextEncoder().encode("PK but no zip"),
    whole.slice(0, 60),
  ])
    assert.throws(
      () => unzip("x.zip", bytes, isWork),
      /^Error: x.zip is not a zip file, or is incomplete$/,
    );
  assert.throws(
    () => unzip("x.zip", zip({ "log/one/answer.txt": "a".repeat(1_000_001) }), isWork),
    /answer.txt is larger than 1 MB/,
  );
  assert.throws(() => textOf("a.txt", Uint8Array.of(0xff, 0x41)), /a.txt is not text in UTF-8/);
  assert.throws(() => textOf("a.txt", Uint8Array.of(0x41, 0)), /a.txt is not text in UTF-8/);
  assert.equal(textOf("a.txt", new TextEncoder().encode("\uFEFFa\r\nb")), "a\nb");
});
