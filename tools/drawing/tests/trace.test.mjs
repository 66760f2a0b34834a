// What a trace says of its own beginning, and whose cards stand beside it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { told } from "../texts.js";
import { opening, standing } from "../trace.js";

const kinds = (...all) => all.map((kind) => ({ kind, lane: kind === "note" ? "" : "1" }));

test("an opening tells how things stand, and ends where somebody acts", () => {
  assert.equal(opening(kinds("state", "log", "log", "note", "state", "send")), 4);
  assert.equal(opening(kinds("note", "log")), 1);
  assert.equal(opening(kinds("send", "arrive")), 0);
  assert.equal(opening(kinds("log", "log")), 2);
  assert.equal(opening([{ kind: "note", lane: "1" }]), 0, "a node that does something");
});

test("whoever has a state or a log has a card", () => {
  const lanes = [{ id: "1", state: "leader" }, { id: "2" }, { id: "3" }];
  const events = [{ kind: "log", lane: "2", log: [] }];
  assert.deepEqual(
    standing({ lanes, events }).map(({ id }) => id),
    ["1", "2"],
  );
});

test("a MsgApp that names the entry it carries differs from one that names the entry before", () => {
  assert.equal(told("MsgApp 3/2"), "MsgApp [3/2]");
  assert.equal(told("MsgApp 1/11 +2"), "MsgApp 1/11 +2");
});
