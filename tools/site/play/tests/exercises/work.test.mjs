// Tests the export of a reader's answers in the layout of practice/, and the merging of imports.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checksumOf, checksumOfCode, joinedChecksums } from "../../js/exercises/checksums.js";
import { isEdited, joined, setAside, stateWith } from "../../js/exercises/entries.js";
import { textOf } from "../../js/exercises/texts.js";
import { filesOf, isWork, workOf } from "../../js/exercises/work.js";
import { unzip, zip } from "../../js/exercises/zip.js";

const STARTED = { state: "started", hints: 1, tries: 2 };
const local = { ...STARTED, files: { "answer.txt": "mine\n" } };
const imported = { ...STARTED, state: "passed", hints: 0, files: { "answer.txt": "theirs\n" } };

const NOTHING = { entries: {}, edits: {}, repaired: [], wins: [] };
const reopened = async (work) => workOf(await unzip("x.zip", await zip(filesOf(work)), isWork));

test("what is saved in one browser is opened in another", async () => {
  const others = Array.from({ length: 12 }, (_, at) => ({ "answer.txt": `text ${at}` }));
  const work = {
    entries: {
      "log/one": { ...local, others, passed: [checksumOf(others[3])] },
      "raft/two": { ...imported, files: { "code/a/b.cpp": "int ü;\n" }, compiled: ["0a1b2c3d"] },
      "seed-2027/log/one": { ...imported, others: [local.files] },
      "raft/seen": { state: "shown", hints: 3, tries: 0 },
      "raft/again": { ...STARTED, others: [local.files] },
    },
    edits: {
      "log/attempt:keep-matching/code/raft/log.cpp": { format: 1, base: -7, text: "// 修复\n" },
      "log/Log/Kinds.Appends/0#2/code/raft/log.cpp": { format: 1, base: 8, text: "" },
    },
    repaired: ["log/keep-matching"],
    wins: [1, 8],
  };
  assert.deepEqual(await reopened(work), work);
  const paths = Object.keys(filesOf(work));
  for (const path of paths) assert.match(path, /^[\w./-]+$/);
  assert.deepEqual(
    paths.filter((path) => !path.startsWith("practice/.browser/")),
    [
      ...["practice/log/one/answer.txt", "practice/raft/two/code/a/b.cpp"],
      ...["practice/seed-2027/log/one/answer.txt", "practice/progress.json"],
    ],
  );
});

test("the checksum of compiled code is zlib's CRC-32 of the C++ files", () => {
  assert.equal(checksumOfCode({ "raft.cpp": "123456789" }), "cbf43926");
  const files = { "code/b.cpp": "int ü;\n", "answer.txt": "x", "code/a.hpp": "// a\n" };
  assert.equal(checksumOfCode(files), "718885a1");
  const many = Array.from({ length: 100 }, (_, at) => String(at));
  assert.deepEqual(joinedChecksums(many, 7, "0", "new"), [...many.slice(2), "0", "new"]);
});

test("a damaged or newer part makes the whole zip invalid", () => {
  const [path] = Object.keys(filesOf({ ...NOTHING, wins: [1] }));
  for (const text of ["{", "null", '{"format": 2, "level": 1}', '{"format": 1, "level": "x"}'])
    assert.throws(() => workOf({ [path]: text }), /1.json is damaged, or needs a newer copy/);
});

test("only the reader's own files are imported from a manually zipped folder", () => {
  for (const path of ["log/one/answer.txt", "me/practice/log/one/code/a/b.hpp", "progress.json"])
    assert.ok(isWork(path), path);
  for (const path of [
    "practice/log/one/BRIEF.txt",
    "practice/log/one/test.cpp",
    "practice/log/one/answer.txt.bak",
    "practice/own/README.md",
    "__MACOSX/practice/log/one/code/a/._b.hpp",
    "practice/log/one/code/a/._b.hpp",
    "practice/.browser/break-it/._1.json",
    "practice/.browser/break-it/1.json.bak",
  ])
    assert.ok(!isWork(path), path);
});

test("invalid progress entries are ignored", () => {
  const marks = (value) =>
    workOf({ "progress.json": JSON.stringify({ exercises: { "a/b": value } }) }).entries["a/b"];
  const none = { state: "", hints: 0, tries: 0 };
  for (const value of [
    null,
    7,
    { state: "best", hints: -1, tries: "x" },
    { state: ["passed"], compiled: [7] },
  ])
    assert.deepEqual(marks(value), none);
  assert.throws(
    () => workOf({ "progress.json": "{" }),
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

test("after merging, only a text that has passed has the mark", () => {
  const { files: _, ...markOnly } = imported;
  assert.equal(joined(markOnly, local).state, "started");
  assert.equal(joined(local, markOnly).state, "started");
  assert.equal(joined(local, { ...imported, files: local.files }).state, "passed");
  const both = joined({ ...local, state: "passed" }, imported);
  assert.deepEqual([both.files, stateWith(both, local.files)], [imported.files, "passed"]);
  assert.equal(stateWith(joined(imported, local), local.files), "started");
});

const RIGHT = { "answer.txt": "right\n" };
const SOLVED = { ...STARTED, state: "passed", files: RIGHT, passed: [checksumOf(RIGHT)] };
const SPOILED = { ...SOLVED, files: { "answer.txt": "spoiled\n" } };

test("an answer counts as edited only if its entry lists other texts as passed", () => {
  const entries = [SOLVED, SPOILED, setAside(SOLVED), imported, local, null];
  assert.deepEqual(
    entries.map((entry) => isEdited(entry)),
    [false, true, true, false, false, false],
  );
});

test("a text that was edited since it passed never replaces a solved text", () => {
  for (const solved of [SOLVED, imported])
    for (const both of [joined(solved, SPOILED), joined(SPOILED, solved)]) {
      assert.deepEqual([both.files, both.state, isEdited(both)], [solved.files, "passed", false]);
      assert.deepEqual(both.others, [SPOILED.files]);
      assert.equal(stateWith(both, SPOILED.files), "started");
    }
});

test("a text that was edited since it passed does not return as solved", () => {
  assert.equal(stateWith(setAside(SPOILED), SPOILED.files), "started");
  assert.equal(stateWith(setAside(imported), imported.files), "passed");
});

test("a file that is not a zip, is truncated or is not text gets a readable error", async () => {
  const whole = await zip({ "log/one/answer.txt": "mine ".repeat(400) });
  for (const bytes of [
    new Uint8Array(),
    new TextEncoder().encode("PK but no zip"),
    whole.slice(0, 60),
  ])
    await assert.rejects(
      unzip("x.zip", bytes, isWork),
      /^Error: x.zip is not a zip file, or is incomplete$/,
    );
  await assert.rejects(
    unzip("x.zip", await zip({ "log/one/answer.txt": "a".repeat(1_000_001) }), isWork),
    /answer.txt is larger than 1 MB/,
  );
  assert.throws(() => textOf("a.txt", Uint8Array.of(0xff, 0x41)), /a.txt is not text in UTF-8/);
  assert.throws(() => textOf("a.txt", Uint8Array.of(0x41, 0)), /a.txt is not text in UTF-8/);
  assert.equal(textOf("a.txt", new TextEncoder().encode("\uFEFFa\r\nb")), "a\nb");
});

test("a zip with a flipped bit is rejected, or still has the same texts", async () => {
  const files = { "log/one/answer.txt": "mine ".repeat(9), "progress.json": "{}" };
  const whole = await zip(files);
  const refusal = /^x.zip is (not a zip file|damaged)|is larger than 1 MB$/;
  for (let bit = 0; bit < 8 * whole.length; bit += 1) {
    const flipped = whole.with(bit >> 3, whole[bit >> 3] ^ (1 << (bit % 8)));
    await unzip("x.zip", flipped, isWork).then(
      (texts) => assert.deepEqual(texts, files, `bit ${bit}`),
      ({ message }) => assert.match(message, refusal, `bit ${bit}`),
    );
  }
});
