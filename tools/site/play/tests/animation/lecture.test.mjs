// The lecture's wrong rules do the harm that its slides claim, and its right rules do not.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { LectureFrames } from "../../js/lecture/frames.js";

function still(name, at, ...more) {
  const file = new URL(`../../../../../diagrams/lecture/${name}.json`, import.meta.url);
  const show = ["roles", "terms", "commits", "votes", ...more].join(" ");
  return new LectureFrames({ trace: JSON.parse(readFileSync(file, "utf8")), show, at }).still;
}

const commands = ({ log }) => log.map(({ letter }) => letter.split("\n")[0]).join(" ");
const logsDiffer = ({ nodes }) => new Set(nodes.map(commands)).size > 1;
const hasTwoLeaders = ({ nodes }) =>
  nodes.filter(({ state, term }) => state === "leader" && term === 1).length === 2;
const lacksCommitted = ({ nodes }) =>
  nodes
    .flatMap(({ log }) => log.filter(({ isCommitted }) => isCommitted))
    .some(({ index, letter }) => nodes[1].log[index - 1]?.letter !== letter);
const reads = (words) => (frame) => frame.clients.outcomes.at(-1).words === words;
const confirmsOneCopy = ({ nodes, clients }) =>
  clients.outcomes[0].words === "“OK”" && nodes.filter((n) => commands(n) === "x=1").length < 2;

for (const [name, isHarmed, right = name] of [
  ["order", logsDiffer, "leader"],
  ["votes", hasTwoLeaders],
  ["reply", confirmsOneCopy],
  ["append", logsDiffer],
  ["late", lacksCommitted],
  ["unchecked", lacksCommitted],
  ["stale", (frame) => !reads("“value 4”")(frame)],
  ["restriction", lacksCommitted],
  ["commit", lacksCommitted],
  ["restart", hasTwoLeaders],
  ["retry", reads("“value 1”")],
])
  test(`only the wrong rule does harm in the run ${name}`, () => {
    assert(isHarmed(still(`${name}-wrong`)));
    assert(!isHarmed(still(`${right}-right`)));
  });

test("entries with the same index and term show the commands that each node reported", () => {
  assert.deepEqual(still("order-wrong").nodes.map(commands), ["x=1 x=2", "x=1 x=2", "x=2 x=1"]);
});

test("the election opens on the leader's crash", () => {
  assert.equal(still("election-right", "start").nodes[0].state, "down");
});

test("a question shows the state before the deciding message, and that message", () => {
  const { nodes, caption } = still("restart-wrong", "question", "disk", "message");
  assert.equal(nodes[1].note, "voted for n0 in term 1\ndisk: no vote");
  assert.match(caption, /n2 → n1 .* term 1/);
});
