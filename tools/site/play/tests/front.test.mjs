// The front page's cluster without a page: whoever is switched off, nothing that was saved is lost,
// and the story says so in time.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { asLines, latestOf, numberIn } from "../js/front/clients.js";
import { END, Replay, record, script } from "../js/front/replay.js";
import { show } from "../js/front/show.js";
import { stage } from "../js/front/view.js";
import { SENTENCES, STATES, linked, spoken } from "../js/front/words.js";
import { core } from "./world.mjs";

/** Always the same numbers between 0 and 1. */
function dice(seed) {
  let state = seed;
  return () => (state = (state * 48271) % 2147483647) / 2147483647;
}

/** Lets time pass as the page does, and returns the sentences that were told. */
function watch({ cluster, story }, milliseconds) {
  const told = [];
  for (const end = cluster.now + milliseconds; cluster.now < end;) {
    cluster.run(cluster.now + 33);
    if (story.moves()) told.push(story.now.name);
  }
  return told;
}

const numbersOf = ({ entries }) => entries.map(numberIn).filter(Boolean);

test("whoever leads is switched off, forty times: a successor in time, and nothing is lost", () => {
  const waited = [];
  for (let seed = 1; seed <= 10; seed += 1) {
    const now = show(core());
    const { cluster, clients, story } = now;
    const random = dice(seed);
    cluster.shuffle(random);
    for (let round = 0; round < 4; round += 1) {
      watch(now, 2000 + random() * 2000);
      const { id, term } = cluster.leader;
      const since = cluster.now;
      cluster.switchOff(id);
      story.away(id, true);
      while (!(cluster.leader?.term > term)) cluster.run(cluster.now + 33);
      waited.push(cluster.now - since);
      assert.ok(
        watch(now, 7000).includes("kept"),
        `seed ${seed}: nobody says that nothing is lost`,
      );
      story.back(id);
      cluster.switchOn(id);
      assert.ok(watch(now, 4000).includes("back"), `seed ${seed}: nobody says that ${id} is back`);
    }
    assert.equal(clients.wrong, null);
    const kept = numbersOf(cluster.leader);
    const first = Number(kept[0]);
    for (const number of clients.saved.filter((n) => Number(n) >= first))
      assert.ok(kept.includes(number), `seed ${seed}: ${number} was saved, and is gone`);
  }
  waited.sort((a, b) => a - b);
  assert.ok(waited.at(-1) <= 9000, `a successor after ${waited.at(-1)} ms`);
  assert.ok(waited[20] <= 4000, `half of the successors take more than ${waited[20]} ms`);
});

test("a leader that is cut off saves nothing, and follows when it is back", () => {
  const now = show(core());
  const { cluster, clients, story } = now;
  cluster.cutOff(1);
  story.away(1, false);
  const told = watch(now, 12000);
  assert.deepEqual(told, ["leaderCut", "asks", "elected", "rival", "kept"]);
  const [alone, leader] = [cluster.nodes.get(1), cluster.leader];
  assert.equal(alone.state, "leader");
  assert.ok(leader.term > alone.term && leader.applied > alone.applied);
  story.back(1);
  cluster.reconnect(1);
  assert.deepEqual(watch(now, 6000), ["back", "overwritten"]); // what it wrote alone
  assert.equal(cluster.nodes.get(1).state, "follower");
  assert.deepEqual(numbersOf(cluster.nodes.get(1)), numbersOf(cluster.leader));
  assert.equal(clients.wrong, null);
});

test("one of three saves nothing, and says so", () => {
  const now = show(core());
  const { cluster, clients, story } = now;
  for (const id of [2, 3]) {
    cluster.switchOff(id);
    story.away(id, true);
  }
  watch(now, 1000);
  const { length } = clients.saved;
  assert.equal(story.now.name, "alone");
  watch(now, 10000);
  assert.equal(clients.saved.length, length);
  cluster.switchOn(2);
  watch(now, 10000);
  assert.ok(clients.saved.length > length);
});

test("logs stay short, however long it plays", () => {
  const { cluster, clients } = show(core());
  cluster.run(180000);
  for (const { entries } of cluster.nodes.values()) assert.ok(entries.length < 60);
  assert.ok(clients.answers.length > 200);
  assert.equal(clients.wrong, null);
});

test("the judge finds an answer that can't be true, and refuses what is no history", () => {
  const node = core();
  const history = [
    { what: "put", value: "1", call: 0, end: 10 },
    { what: "put", value: "2", call: 20, end: 30 },
    { what: "put", value: "3", call: 35 },
    { what: "get", value: "2", call: 40, end: 50 },
  ];
  assert.equal(node.judge(asLines(history)), "");
  history[3].value = "3"; // it had no answer, and may have been carried out
  assert.equal(node.judge(asLines(history)), "");
  history[3].value = "1";
  assert.equal(node.judge(asLines(history)), "latest");
  assert.equal(node.judge(""), "");
  assert.throws(() => node.judge("put latest\nnonsense"), /history:2: nonsense: not a request/);
  assert.throws(() => node.judge("get latest call=-1"), /history:1: /);
});

test("a machine that was cut off answers nothing that is old", () => {
  const { cluster, clients } = show(core());
  cluster.cutOff(1);
  cluster.run(cluster.now + 15000);
  const old = latestOf(cluster.nodes.get(1));
  assert.ok(Number(old) < Number(latestOf(cluster.leader)));
  assert.equal(clients.wrong, null);
  const late = clients.answers.filter(({ node, call }) => node === 1 && call > 8000);
  assert.deepEqual(late, []);
});

test("the same moment is drawn the same, and in both languages every word is there", () => {
  assert.equal(stage(show(core())), stage(show(core())));
  const glossary = readFileSync(new URL("../../../../docs/glossary.rst", import.meta.url), "utf8");
  const facts = { node: 1, leader: 2, number: "3", copies: 2, votes: 2, silence: 2400, all: 4 };
  for (const [name, sentence] of Object.entries(SENTENCES)) {
    const both = sentence({ ...facts, term: 2, lacked: 1, isOff: true });
    assert.equal(both.length, 2, name);
    for (const words of both) assert.doesNotMatch(spoken(words), /undefined|NaN|[[\]|]/, name);
    for (const [, term] of linked(both[1]).matchAll(/#term-([^"]+)"/g))
      assert.match(glossary, new RegExp(`^   ${term.replaceAll("-", ".")}$`, "m"), name);
  }
  assert.equal(Object.values(STATES).flat().length, 10);
  assert.equal(
    linked("[Followers|follower] ask"),
    '<a href="docs/glossary.html#term-follower">Followers</a> ask',
  );
});

const RECORDING = readFileSync(new URL("../js/front/recording.json", import.meta.url), "utf8");

test("the committed recording matches a run of the module", () => {
  assert.ok(
    record(core()) === RECORDING,
    "if the new run is right: node tools/site/play/front.mjs --record build/play/core.wasm",
  );
});

test("a replay draws the same stage as the module, before and after the module takes over", () => {
  for (const moment of [5000, 12000, END]) {
    const replay = new Replay(JSON.parse(RECORDING));
    const [recorded, real] = [show(replay), show(core())];
    const runUntil = (time) => {
      for (const each of [recorded, real]) each.cluster.run(time);
      assert.equal(stage(recorded), stage(real));
    };
    for (const each of [recorded, real]) script(each);
    runUntil(moment);
    replay.handOver(core());
    runUntil(END + 5000);
  }
});

test("the recording shows an election and the old leader's return", () => {
  const replayed = show(new Replay(JSON.parse(RECORDING)));
  script(replayed);
  const told = watch(replayed, END - replayed.cluster.now - 100);
  for (const name of ["leaderOff", "elected", "back"]) assert.ok(told.includes(name), `${told}`);
});
