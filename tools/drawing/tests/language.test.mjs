// Tests the translation of pictures and transcripts.
import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { _, addressOf, joinSentences, listed, ngettext, pgettext, speak } from "../language.js";
import { NARROW, svg } from "../picture.js";
import { widthOf, wrap } from "../shapes.js";
import { authored } from "../texts.js";
import { read } from "../trace.js";
import { transcript } from "../words.js";

const NOTE = "Node 2 hears nothing.";
const LONG = "节点 2 什么也没有听到，所以它发起选举（term 3）。";
const trace = read(
  JSON.stringify({
    title: "A vote",
    lanes: [1, 2].map((id) => ({ id: `${id}`, label: `node ${id}`, kind: "node" })),
    events: [
      { kind: "note", text: NOTE },
      { kind: "send", lane: "2", to: "1", text: "MsgVote t3 1/11" },
      { kind: "note", lane: "1", text: "commits 12" },
      { kind: "restart", lane: "1", text: "follower, term 3" },
      { kind: "call", lane: "1", text: "follower" },
    ].map((event, i) => ({ seq: i + 1, ...event })),
  }),
  "vote",
);
const WORDS = {
  "A vote": "一次投票",
  [NOTE]: LONG,
  "node {id}": "节点 {id}",
  "commits {index}": "提交到 {index}",
  follower: "跟随者",
  "{state}, term {term}": "{state}，任期 {term}",
  "{who} sends {text} to {to}": "{who} 向{to} 发送 {text}",
  "{what}: {remark}": "{what}：{remark}",
  "list\u0004{all}, {next}": "{all}、{next}",
  "{count} tick": "{count} 个 tick",
};

afterEach(() => speak(undefined));

test("a transcript uses the translations, and English where one is missing", () => {
  speak(WORDS);
  assert.deepEqual(transcript(trace).split("\n"), [
    "一次投票",
    "lanes: 节点 1、节点 2",
    `1  ${LONG}`,
    "2  节点 2 向节点 1 发送 MsgVote t3 11/t1",
    "3  节点 1: 提交到 12",
    "4  节点 1 restarts：跟随者，任期 3",
    "5  节点 1 calls follower",
    "",
  ]);
});

test("a picture uses the translations, on lines that fit a phone", () => {
  speak(WORDS);
  const picture = svg(trace, NARROW, "p", "");
  const lines = [...picture.matchAll(/<text[^>]*>([^<]+)/g)].map(([, words]) => words);
  assert.ok(lines.includes("节点 1") && lines.includes("提交到 12"));
  assert.ok(lines.some((line) => line.startsWith("节点 2 什么") && line.length < LONG.length));
});

test("only authored texts are extracted, and not those that the cluster generates", () => {
  assert.deepEqual(authored(trace), ["A vote", NOTE]);
});

test("lines break between Chinese characters, but punctuation stays with its word", () => {
  for (let limit = 8; limit < 40; limit += 1) {
    const lines = wrap(LONG, limit);
    assert.equal(lines.join("").replaceAll(" ", ""), LONG.replaceAll(" ", ""));
    for (const line of lines) {
      assert.ok(widthOf(line) <= limit, `${line} is wider than ${limit}`);
      assert.doesNotMatch(line, /^[，。）]|（$|^ /);
    }
  }
});

test("substituted values are not expanded again, and unknown placeholders stay", () => {
  assert.equal(_("{a} { … } {c}", { a: "{b} $&", b: "no" }), "{b} $& { … } {c}");
  speak({});
  assert.equal(_("constructor"), "constructor");
});

test("numbers, lists and contexts", () => {
  const ticks = (count) => ngettext("{count} tick", "{count} ticks", count);
  assert.deepEqual([0, 1, 2].map(ticks), ["0 ticks", "1 tick", "2 ticks"]);
  assert.equal(joinSentences("One.", "", "Two.") + listed([false, "a", "b"]), "One. Two.a, b");
  speak(WORDS);
  assert.equal(ticks(2), "2 个 tick");
  assert.equal(pgettext("room", "follower"), "follower");
});

test("a page that an edition lacks links to the English page", (t) => {
  assert.equal(addressOf("chapters/b"), "chapters/b.html");
  globalThis.BOOK_PAGES = ["chapters/a"];
  t.after(() => delete globalThis.BOOK_PAGES);
  assert.equal(addressOf("chapters/a"), "chapters/a.html");
  assert.equal(addressOf("chapters/b"), "../chapters/b.html");
});
