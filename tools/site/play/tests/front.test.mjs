// The front page's cluster without a browser: every caption agrees with the picture beside it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { letterOf, parts } from "../js/animation/view.js";
import { asLines } from "../js/broken/judge.js";
import { END, Replay, record, script } from "../js/front/replay.js";
import { READING, Show } from "../js/front/show.js";
import { frameOf, stage } from "../js/front/view.js";
import { CAPTIONS } from "../js/front/words.js";
import { core } from "./world.mjs";

const FRAME = 50;
const NODES = [1, 2, 3];

/** A repeatable sequence of numbers between 0 and 1. */
function seededRandom(seed) {
  let state = seed * 7919;
  return () => (state = (state * 48271) % 2147483647) / 2147483647;
}

/** Lets real time pass as the page does, and returns the names of the captions that were shown. */
function watch(show, milliseconds, onFrame = () => {}) {
  const names = [];
  for (let time = 0; time < milliseconds; time += FRAME) {
    if (names.at(-1) !== show.story.now.name) names.push(show.story.now.name);
    onFrame(time);
    show.pass(FRAME);
  }
  return names;
}

/** What a reader sees, parsed from the HTML and not from the state that the captions use. */
function seen(show) {
  const html = parts(frameOf(show));
  const all = (text, pattern) => [...text.matchAll(pattern)].map((match) => match.slice(1));
  const nodes = NODES.map((id) => ({
    id,
    role: /cluster-role">([\w-]+)/.exec(html[`heading${id}`])[1],
    term: Number(/term (\d+)/.exec(html[`heading${id}`])?.[1]),
    isCut: html[`cable${id}`] === "Reconnect",
    log: Object.fromEntries(all(html[`log${id}`], /is-(\w+)">(\w)/g).map((pair) => pair.reverse())),
  }));
  const reachable = nodes.filter(({ role, isCut }) => role !== "down" && !isCut);
  const [leader] = reachable
    .filter(({ role }) => role === "leader")
    .sort((a, b) => b.term - a.term);
  const client = Object.fromEntries(all(html.writes, /<b>(\w)<\/b> ([\w ]+)/g));
  return { nodes, reachable, leader, client, request: html.request };
}

/** For each caption, whether the picture shows what the caption says. */
function claims(picture, caption) {
  const { nodes, reachable, leader, client, request } = picture;
  const write = letterOf(caption.write);
  const node = nodes[caption.node - 1];
  const copies = nodes.filter(({ log }) => log[write]).length;
  const isNewest = Object.keys(client).at(-1) === write;
  const isPending = isNewest && client[write] === "waiting";
  const isUnanswered = client[write] === "no reply";
  const isBack = reachable.includes(node);
  const leads = leader && leader.id === caption.leader;
  return {
    idle: () => leads && !Object.values(client).includes("waiting"),
    sent: () => leads && isPending && copies === 0 && request.includes(`>${write}<`),
    appended: () => isPending && copies === 1 && leader.log[write] === "entries",
    copied: () => isPending && copies === caption.copies && leader.log[write] === "entries",
    committed: () => isNewest && copies >= 2 && (client[write] === "OK" || request.includes("OK")),
    waiting: () => isPending && node !== leader,
    noQuorum: () => reachable.length < 2,
    noLeader: () => nodes.every(({ role }) => role !== "leader"),
    staleLeader: () =>
      node.role === "leader" && (node.isCut || nodes.some((n) => n.term > node.term)),
    preVote: () => node.role === "pre-candidate",
    election: () => node.role === "candidate" && node.term === caption.term && node.term > 1,
    elected: () => leads && leader.term === caption.term,
    kept: () =>
      leads && Object.keys(client).every((key) => client[key] !== "OK" || leader.log[key]),
    undecided: () => isUnanswered && leader.log[write] === "entries",
    committedAnyway: () => isUnanswered && leader.log[write] === "committed",
    discarded: () => isUnanswered && nodes.every(({ log }) => log[write] !== "committed"),
    crashed: () => node.role === "down" && reachable.length === 2,
    partitioned: () => node.isCut && reachable.length === 2,
    twoLeaders: () => node.role === "leader" && node.isCut && node.term < leader.term,
    overwriting: () => isBack && node.log[write] === "entries" && !leader.log[write],
    catchingUp: () => isBack,
    back: () => node.role === "follower" && JSON.stringify(node.log) === JSON.stringify(leader.log),
  };
}

/** Presses a random button of a card. Repairs are more likely, so that writes can continue. */
function pressAtRandom({ cluster }, random) {
  const broken = NODES.filter((id) => !cluster.isReachable(id));
  const choices = broken.length && random() < 0.75 ? broken : NODES;
  const id = choices[Math.floor(random() * choices.length)];
  if (cluster.isOff(id)) cluster.switchOn(id);
  else if (cluster.cut.has(id)) cluster.reconnect(id);
  else if (random() < 0.5) cluster.switchOff(id);
  else cluster.cutOff(id);
}

test("every caption agrees with the picture, in every frame, whatever the reader presses", () => {
  const shown = new Set();
  for (let seed = 1; seed <= 12; seed += 1) {
    const show = new Show(core());
    const random = seededRandom(seed);
    show.cluster.shuffle(random);
    watch(show, 150000, () => {
      if (random() < FRAME / 10000) pressAtRandom(show, random);
      const [caption, picture] = [show.story.now, seen(show)];
      shown.add(caption.name);
      if (!claims(picture, caption)[caption.name]?.())
        assert.fail(`seed ${seed}: "${show.caption}" beside ${JSON.stringify(picture)}`);
      assert.doesNotMatch(show.caption, /undefined|[{\0]/);
    });
  }
  const rare = ["lost", "paused", "idle", "waiting", "undecided"];
  const missed = Object.keys(CAPTIONS).filter((name) => !shown.has(name) && !rare.includes(name));
  assert.deepEqual(missed, []);
});

test("every caption stays long enough to be read, and few messages are on the screen", () => {
  const show = new Show(core());
  script(show);
  let [caption, since] = [show.caption, 0];
  watch(show, 70000, (time) => {
    assert.ok(show.network.flights.length <= 4);
    if (show.caption === caption) return;
    assert.ok(time - since >= READING, `"${caption}" stayed for ${time - since} ms`);
    [caption, since] = [show.caption, time];
  });
});

test("a crashed leader has a successor within 15 seconds, which has every acknowledged write", () => {
  for (let seed = 1; seed <= 10; seed += 1) {
    const show = new Show(core());
    const random = seededRandom(seed);
    show.cluster.shuffle(random);
    watch(show, random() * 9000);
    show.cluster.switchOff(1);
    assert.ok(watch(show, 15000).includes("kept"), `seed ${seed}`);
  }
});

test("the captions account for a write that a partitioned leader never answered", () => {
  const show = new Show(core());
  show.cluster.run(4500);
  show.cluster.cutOff(1);
  const during = [
    "staleLeader",
    "preVote",
    "election",
    "elected",
    "kept",
    "discarded",
    "twoLeaders",
  ];
  assert.deepEqual(watch(show, 30000).slice(0, 7), during);
  show.cluster.reconnect(1);
  const after = watch(show, 12000);
  assert.deepEqual([after[0], after.includes("back")], ["overwriting", true]);
});

test("one node of three commits nothing, and writes resume when a second node is back", () => {
  const show = new Show(core());
  const acknowledged = () => show.client.writes.filter(({ index }) => index).length;
  const before = acknowledged();
  for (const id of [2, 3]) show.cluster.switchOff(id);
  assert.deepEqual(watch(show, 15000), ["noQuorum"]);
  assert.equal(acknowledged(), before);
  show.cluster.switchOn(2);
  watch(show, 30000);
  assert.ok(acknowledged() > before);
});

test("logs stay short, however long the cluster runs", () => {
  const { cluster, client } = new Show(core());
  cluster.run(180000);
  for (const { entries } of cluster.nodes.values()) assert.ok(entries.length < 60);
  assert.ok(client.writes.length > 90);
});

test("the checker finds a non-linearizable response, and rejects a malformed history", () => {
  const node = core();
  const history = [
    { what: "put", value: "1", call: 0, end: 10 },
    { what: "put", value: "2", call: 20, end: 30 },
    { what: "put", value: "3", call: 35 },
    { what: "get", value: "2", call: 40, end: 50 },
  ];
  assert.equal(node.judge(asLines(history)), "");
  history[3].value = "3"; // it had no response, so it may have been applied
  assert.equal(node.judge(asLines(history)), "");
  history[3].value = "1";
  assert.equal(node.judge(asLines(history)), "latest");
  assert.equal(node.judge(""), "");
  assert.throws(() => node.judge("put latest\nnonsense"), /history:2: nonsense: not a request/);
  assert.throws(() => node.judge("get latest call=-1"), /history:1: /);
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
    const [recorded, real] = [new Show(replay), new Show(core())];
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
  const show = new Show(new Replay(JSON.parse(RECORDING)));
  script(show);
  const names = new Set();
  while (show.cluster.now < END) {
    show.runToNextCaption(END - show.cluster.now);
    names.add(show.story.now.name);
  }
  for (const name of ["noLeader", "elected", "kept", "back"]) assert.ok(names.has(name), name);
});
