// The rules of the ranking, on a few made-up pages.
import assert from "node:assert/strict";
import test from "node:test";
import { SiteSearch } from "./engine.mjs";

const page = (url, { kind = "chapter", title = "Untitled", terms, heading = "", text = "" }) => ({
  url,
  kind,
  title,
  terms,
  sections: [{ heading, text }],
});

function found(query, records, synonyms = []) {
  const { pages } = new SiteSearch({ records, synonyms }).search(query);
  return pages.map(({ record }) => record.url);
}

test("a title counts more than a key term, a heading, and a mention, in that order", () => {
  const records = [
    page("mention", { text: "quorum" }),
    page("heading", { heading: "Quorum" }),
    page("term", { terms: ["quorum"] }),
    page("title", { title: "Quorums" }),
    page("other", { text: "lease" }),
  ];
  assert.deepEqual(found("quorum", records), ["title", "term", "heading", "mention"]);
});

test("a page that uses a word often comes first", () => {
  const records = [page("once", { text: "lease" }), page("often", { text: "lease ".repeat(9) })];
  assert.deepEqual(found("lease", records), ["often", "once"]);
});

test("a chapter comes before a page of the docs with the same words", () => {
  const records = [page("doc", { kind: "doc", text: "lease" }), page("chapter", { text: "lease" })];
  assert.deepEqual(found("lease", records), ["chapter", "doc"]);
});

test("a chapter is found by the terms of the glossary that link to it", () => {
  const entry = { kind: "term", title: "split brain", terms: [], chapter: "teaches" };
  const records = [page("mentions", { text: "split brain" }), page("teaches", {}), entry];
  assert.deepEqual(found("split brain", records), ["teaches", "mentions"]);
});

test("adjacent words rank higher, and are required inside quotes", () => {
  const records = [page("apart", { text: "index read" }), page("phrase", { text: "read index" })];
  assert.deepEqual(found("read index", records), ["phrase", "apart"]);
  assert.deepEqual(found('"read index"', records), ["phrase"]);
});

test("every spelling of a term finds every other", () => {
  const groups = [
    ["PreVote", "pre-vote", "prevote", "pre votes"],
    ["B+tree", "b-tree", "B+ tree"],
    ["checksum", "check sum", "Checksums"],
    ["gRPC", "grpc", "GRPC"],
    ["linearizable", "linearizability", "linearisable"],
  ];
  for (const spellings of groups)
    for (const text of spellings)
      for (const query of spellings)
        assert.deepEqual(found(query, [page("it", { text })]), ["it"], `${query} in ${text}`);
});

test("a synonym is found, after the word that was typed", () => {
  const records = [page("long", { text: "write-ahead log" }), page("short", { text: "WAL" })];
  assert.deepEqual(found("wal", records, [["WAL", "write-ahead log"]])[0], "short");
  assert.deepEqual(found("wal", records.slice(0, 1), [["WAL", "write-ahead log"]]), ["long"]);
});

test("a prefix and a typing mistake are repaired", () => {
  for (const query of ["tomb", "tombstine"])
    assert.deepEqual(found(query, [page("it", { text: "tombstone" })]), ["it"]);
});

test("Chinese words are found inside a sentence", () => {
  const records = [
    page("it", { text: "领导者推进提交索引。" }),
    page("other", { text: "选举超时" }),
  ];
  for (const query of ["提交索引", "索引", "提"]) assert.deepEqual(found(query, records), ["it"]);
});

test("the words that turn a Chinese term into a question are ignored", () => {
  const records = [page("it", { text: "租约" }), page("other", { text: "这是什么原理？如何做？" })];
  for (const query of ["租约是什么", "什么是租约", "租约的原理", "租约机制源码解析"])
    assert.deepEqual(found(query, records), ["it"], query);
});

test("a Chinese title's subject ends at its full-width colon", () => {
  const records = [page("late", { title: "压缩：快照" }), page("it", { title: "快照：压缩" })];
  assert.deepEqual(found("快照", records), ["it", "late"]);
});

test("a query without a known word finds nothing", () => {
  for (const query of ["", "  ", "the", '"', "(*+[", "zzzzqq", "constructor", "__proto__"])
    assert.deepEqual(found(query, [page("it", { text: "lease" })]), [], query);
});

const manual = (terms) => page("manual", { kind: "manual", terms });

test("a task finds the manual in any order and wording, and a concept finds the chapter", () => {
  const chapter = page("chapter", { title: "Members", text: "replace failed member ".repeat(9) });
  const records = [chapter, manual(["replace a failed member"])];
  const synonyms = ["member node", "failed dead"].map((group) => group.split(" "));
  for (const query of ["member failed, how to replace it", "replace a dead etcd node"])
    assert.equal(found(query, records, synonyms)[0], "manual", query);
  assert.equal(found("member", records)[0], "chapter");
});

test("our manual follows etcd's only for a task of both, unless the query names our program", () => {
  const terms = ["restore a backup", "add a member"];
  const records = [
    { ...page("ours", { kind: "manual", terms, title: "Backup" }), ours: true },
    page("etcd", { kind: "manual", terms: [terms[0], "add a learner member"], text: "raftetcd" }),
  ];
  assert.deepEqual(found("restore a backup", records), ["etcd", "ours"]);
  assert.deepEqual(found("add a member", records), ["ours", "etcd"]);
  assert.deepEqual(found("restore a raftetcd backup", records), ["ours", "etcd"]);
});

test("Chinese words are found in another order", () => {
  const records = [page("it", { text: "数据：先备份，再恢复" })];
  assert.deepEqual(found("把数据备份恢复", records), ["it"]);
});

test("a Chinese query of stop words alone finds the page that lists it", () => {
  assert.deepEqual(found("源码解析", [manual(["源码解析"])]), ["manual"]);
});

test("a typing mistake in an ending is repaired", () => {
  const records = [page("it", { text: "linearizability" }), page("no", { text: "linearizably" })];
  assert.equal(found("linearizabilty", records)[0], "it");
});

/** Searches one chapter, whose sections are given as {anchor: text}. */
function hitsIn(texts, query) {
  const sections = Object.entries(texts).map(([anchor, text]) => ({ anchor, heading: "", text }));
  const records = [{ ...page("it", {}), sections }];
  return new SiteSearch({ records, synonyms: [] }).search(query).pages;
}

test("the exercises come after a section that explains the query", () => {
  const texts = { exercises: "nextIndex nextIndex quiz", how: "nextIndex" };
  assert.equal(hitsIn(texts, "nextIndex")[0].anchor, "how");
  assert.equal(hitsIn(texts, "quiz")[0].anchor, "exercises");
});

test("a rare word decides the section and the passage", () => {
  const common = "The database file grows.";
  const texts = { a: common, b: common, c: common, limit: `${common}\nStay below 8 GB.` };
  const [{ anchor, passage }] = hitsIn(texts, "Why should a database file have 8GB?");
  assert.deepEqual([anchor, passage], ["limit", "Stay below 8 GB."]);
});

test("words in one passage rank higher than the same words in two", () => {
  const texts = { apart: "lease x\nclock y", together: "lease x clock\ny" };
  assert.equal(hitsIn(texts, "clock lease")[0].anchor, "together");
});

test("a stop word inside a name counts", () => {
  const texts = { verb: "voted for, voted for", name: "Clear votedFor." };
  assert.equal(hitsIn(texts, "votedFor")[0].anchor, "name");
});

test("a quotation inside a question is required of each section", () => {
  const texts = { apart: "lease clock drift step back down", phrase: "must step down" };
  for (const query of ['lease clock "must step down"', "lease clock “step down”"])
    assert.deepEqual(
      hitsIn(texts, query).map(({ anchor }) => anchor),
      ["phrase"],
    );
});
