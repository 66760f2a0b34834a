// Compares the sentences of the requests' paths with what the members and the clients really did.
// BOOK_PATH_SEEDS sets the number of runs.
import assert from "node:assert/strict";
import { test } from "node:test";

import { Recorder } from "../js/path/recorder.js";
import { Oracle } from "./path_oracle.mjs";
import { Run } from "./path_run.mjs";

const SEEDS = Number(process.env.BOOK_PATH_SEEDS ?? 20);
const STEPS = 100;

async function judged(seed, distort) {
  const run = await Run.boot(seed, new Recorder());
  const oracle = new Oracle(run.cluster, distort);
  for (let step = 0; step < STEPS; step++) await run.step(() => oracle.judge());
  await run.finish(() => oracle.judge());
  oracle.finish();
  return oracle;
}

test(`no sentence is false in ${SEEDS * STEPS} random steps, and nine in ten are definite`, async (t) => {
  const [outcomes, counts] = [[], new Map()];
  for (let seed = 1; seed <= SEEDS; seed++) {
    const oracle = await judged(seed).catch((error) => {
      throw new Error(`seed ${seed}: ${error.message}\n${error.cause?.stack}`);
    });
    outcomes.push(...oracle.isDefinite.values());
    for (const [text, count] of oracle.counts) counts.set(text, (counts.get(text) ?? 0) + count);
  }
  const definite = outcomes.filter(Boolean).length;
  t.diagnostic(`${definite} of ${outcomes.length} requests got a definite sentence`);
  for (const [text, count] of counts) t.diagnostic(`${count} times: ${text}`);
  assert.ok(definite >= 0.9 * outcomes.length);
  for (const outcome of [
    "may still be",
    "overwritten",
    "got no result",
    "withdrew",
    "rejected the request",
    "went down before Raft",
    "did not reach",
    "could not confirm",
    "had a vote",
    "lease expired",
    "notified the waiting",
  ])
    assert.ok(
      [...counts].some(([text, count]) => count > 0 && text.includes(outcome)),
      outcome,
    );
});

const next = (_all, before, number) => `${before}${Number(number) + 1}`;

for (const [name, wrong, planted] of [
  ["a disk too many", /(is on only )(\d)/, next],
  ["the next entry", /(as entry )(\d+)/, next],
  ["the next revision", /(created revision )(\d+)/, next],
  ["another leader", /leader, a, which/, "leader, c, which"],
  [
    "the other branch",
    /its success branch ran, and/,
    "a comparison failed, and the failure branch",
  ],
  [
    "a linearizable read as a local one",
    /^(Member .) got the commit.*revision (\d+)/,
    "$1 answered from its own store, at revision $2, without asking the leader",
  ],
  [
    "a guess that a timeout means failure",
    /^The client got no result.*/,
    "The request ended before Raft took it, so it is in no log.",
  ],
]) {
  test(`a planted wrong sentence fails: ${name}`, async () => {
    const runs = async () => {
      for (let seed = 1; seed <= SEEDS; seed++)
        await judged(seed, (text) => text.replace(wrong, planted));
    };
    await assert.rejects(
      runs,
      ({ message, cause }) => /^false: /.test(message) && !/does not know/.test(cause.message),
    );
  });
}

test("the members and the clients do the same with and without recording", async () => {
  const outputOf = async (recorder) => {
    const run = await Run.boot(3, recorder);
    const { cluster, reader } = run;
    const output = [];
    const observe = () =>
      output.push(
        cluster.now,
        [...cluster.members.keys()].map((name) => cluster.look(name)),
      );
    for (let step = 0; step < STEPS; step++) await run.step(observe);
    return [output, reader.events, [...cluster.members.values()]];
  };
  assert.deepEqual(await outputOf(new Recorder()), await outputOf(null));
});
