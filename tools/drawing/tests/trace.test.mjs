// Tests how a trace's initial state is recognized, and how its events are labelled.
import assert from "node:assert/strict";
import { test } from "node:test";
import { wrap } from "../shapes.js";
import { isCluster, opening } from "../trace.js";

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
