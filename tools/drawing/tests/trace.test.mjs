// Tests how a trace's initial state is recognized, and how its events are labelled.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { wrap } from "../shapes.js";
import { isCluster, opening, read } from "../trace.js";
import { sentence, transcript } from "../words.js";

const kinds = (...all) => all.map((kind) => ({ kind, lane: kind === "note" ? "" : "1" }));

test("the opening describes the initial state, and ends at the first action", () => {
  assert.equal(opening(kinds("state", "log", "log", "note", "state", "send")), 4);
  assert.equal(opening(kinds("note", "log")), 1);
  assert.equal(opening(kinds("send", "arrive")), 0);
  assert.equal(opening(kinds("log", "log")), 2);
  assert.equal(opening([{ kind: "note", lane: "1" }]), 0, "a node that does something");
});

test("a trace is a cluster only if every lane is a node with a role", () => {
  const node = { id: "1", kind: "node", state: "leader" };
  assert.ok(isCluster({ lanes: [node, { ...node, id: "2" }] }));
  assert.ok(!isCluster({ lanes: [node, { id: "disk", kind: "thread" }] }));
  assert.ok(!isCluster({ lanes: [node, { id: "2", kind: "node", state: "" }] }));
});

test("a term stays on one line with its number", () => {
  assert.deepEqual(wrap("leader, term 1", 12), ["leader,", "term 1"]);
});

const shown = (text) => sentence({ lanes: [] }, { kind: "note", text });

test("a label names an entry by its index, and then its term", () => {
  for (const [label, expected] of [
    ["MsgApp 3/8 +1", "MsgApp 8/t3 +1"],
    ["MsgAppResp no 12, hint 1/11", "MsgAppResp no 12, hint 11/t1"],
    ["MsgPreVote t5 4/3", "MsgPreVote t5 3/t4"],
    ["MsgSnap 10/200", "MsgSnap 200/t10"],
    ["writes 1/12 to 2/14 snapshot 11", "writes 12/t1 to 14/t2 snapshot 11"],
    ["report t3 1/12", "report t3 12/t1"],
  ]) {
    assert.equal(shown(label), expected);
    assert.equal(shown(expected), expected);
  }
});

test("values and output in etcd's format keep their slashes", () => {
  const texts = ["MsgProp 1/2", "proposes 1/2", "MsgReadIndex 1/2", "1->2 MsgApp Term:5 Log:5/301"];
  assert.deepEqual(texts.map(shown), texts);
});

test("no scene of the book puts the term first, except in etcd's format", () => {
  const folder = new URL("../../../diagrams/traces/", import.meta.url);
  for (const name of readdirSync(folder).filter((file) => file.endsWith(".json"))) {
    const trace = read(readFileSync(new URL(name, folder), "utf8"), name);
    assert.doesNotMatch(transcript(trace).replace(/ Log:.*/g, ""), /\d\/\d/, name);
  }
});
