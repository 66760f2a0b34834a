// Tests the status line that says what a cluster is waiting for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Session } from "../js/session.js";
import { Time } from "../js/time.js";
import { why } from "../js/why.js";
import { conversations, core } from "./world.mjs";

const [, FREE] = conversations(false).find(([name]) => name === "free_cluster");

// Each row: the directives, the milliseconds that pass, whether time keeps passing, the status.
const TABLE = [
  [[], 0, false, "Nothing moves until time passes."],
  [[], 0, true, "Node 1 leads. The cluster is idle, apart from heartbeats."],
  [["propose 1 x"], 0, false, "Node 1 has something to save or send. Let time pass, or step."],
  [["propose 1 x", "process-ready 1"], 0, true, "2 messages are in flight."],
  [
    ["crash 1"],
    0,
    false,
    "There is no leader. Node 2 waits for its election timeout: 3 to 5 ticks more.",
  ],
  [
    ["crash 1", "tick-heartbeat 3"],
    0,
    true,
    "There is no leader. Node 3 waits for its election timeout: 2 to 4 ticks more.",
  ],
  [
    ["partition 3"],
    0,
    true,
    "Node 3 receives no heartbeats, and waits for its election timeout: 3 to 5 ticks more.",
  ],
  [
    ["set-randomized-election-timeout 3 timeout=1", "partition 3"],
    0,
    true,
    "Node 3 receives no heartbeats, and waits for its election timeout: 1 tick more.",
  ],
  [["partition 1"], 6000, true, "Node 1 still leads term 1: it has not yet learned of term 2."],
  [["crash 1", "crash 3"], 9000, true, "Two of three are down: no node can get a majority."],
  [
    ["partition 1", "partition 2"],
    0,
    true,
    "No two nodes reach each other: no node can get a majority.",
  ],
  [["crash 1", "crash 2", "crash 3"], 0, false, "All nodes are down. Restart one."],
];

for (const [lines, ms, isPassing, words] of TABLE) {
  test(`${lines.join(", ") || "at first"}: ${words}`, () => {
    const session = new Session(core, FREE);
    if (lines.length) assert.equal(session.act(session.run.length, lines), "");
    if (ms) assert.equal(new Time(session).pass(ms), "");
    assert.equal(why(session.run, isPassing), words);
  });
}
