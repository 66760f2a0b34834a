// Tests the scenes' animated cluster: its frames, and its captions for beginners.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { picture } from "../js/animation/view.js";
import { Beginner } from "../js/beginner.js";
import { Notation, frameOf } from "../js/frame.js";
import { unabridged } from "../js/plain.js";
import { Session } from "../js/session.js";
import { Time } from "../js/time.js";
import { conversations, core } from "./world.mjs";

const SCENARIOS = new Map(conversations(false));
const JARGON = /Ready|Msg[A-Z]|\br\d|\d\/\d|\b1[12]\b|undefined|NaN|[{}]/;

const session = (name) => new Session(core, unabridged(SCENARIOS.get(name)));
const story = (run) => new Beginner(run).story(run.length, Infinity).map(([, words]) => words);
const logs = ({ nodes }) => nodes.map(({ log }) => log.map((e) => `${e.index} ${e.value}`).join());

function played(...lines) {
  const readersSession = session("free_cluster");
  for (const line of lines) assert.equal(readersSession.act(readersSession.run.length, [line]), "");
  return readersSession;
}

test("every node ends with lemon at index 1 and plum at index 2", () => {
  const { run } = session("intro_same_order");
  const frame = frameOf(new Beginner(run), run.length, run.length);
  assert.deepEqual(logs(frame), Array(3).fill("1 lemon,2 plum"));
  const replies = frame.clients.outcomes.map(({ letter, words }) => `${letter} ${words}`);
  assert.deepEqual(replies, ["write lemon: OK", "write plum: OK"]);
});

test("the still picture of the partition shows the wall, two leaders and their logs", () => {
  const notation = new Beginner(session("intro_partition").run);
  const frame = frameOf(notation, notation.poster, notation.poster);
  assert.deepEqual(
    frame.nodes.map(({ state, isCut, hasWall }) => [state, isCut, hasWall]),
    [
      ["leader", true, false],
      ["leader", false, true],
      ["follower", false, false],
    ],
  );
  assert.deepEqual(logs(frame), ["1 lemon", "1 ,2 plum", "1 ,2 plum"]);
});

test("paper shows the underline, the commit notice, and both states of the partition", () => {
  const path = (name) => fileURLToPath(new URL(name, import.meta.url));
  const names = ["intro_three_servers", "intro_partition"];
  const files = names.map((name) => path(`../../../../diagrams/scenarios/${name}.txt`));
  const command = [path("../still_cluster.mjs"), process.env.BOOK_MODULE, "", ...files];
  const [write, partition] = JSON.parse(execFileSync(process.execPath, command));
  const boxes = write.pictures[0].match(/<[^>]*><text[^>]*>apple</g);
  assert.deepEqual(
    boxes.map((box) => box.includes('class="commit"')),
    [true, false, false],
  );
  assert.match(write.pictures[0], />commit notice/);
  assert.deepEqual(write.story, story(session(names[0]).run));
  assert.deepEqual(
    partition.pictures.map((svg) => svg.includes(">lemon<")),
    [true, false],
  );
});

test("a write is described in plain sentences", () => {
  assert.deepEqual(story(played("partition 3", "propose 1 fig", "stabilize").run).slice(2), [
    "Node 3 is cut off from the other nodes.",
    "A client writes fig at node 1. Node 1 stores fig. Node 1 sends fig to nodes 2 and 3.",
    "Node 2 stores fig. Nothing reaches node 3.",
    "Node 1 commits fig.",
    "Node 2 marks fig as committed.",
  ]);
});

test("the story of three servers ends with the client's OK, and shows no terms", () => {
  const { run } = session("intro_three_servers");
  const { nodes, clients } = frameOf(new Beginner(run), run.length, run.length);
  assert.equal(clients.outcomes[0].words, "OK");
  assert.deepEqual(
    nodes.map(({ log, term }) => [log[0].isCommitted, term]),
    [true, false, false].map((isCommitted) => [isCommitted, undefined]),
  );
});

test("a forwarded write is in the leader's log at the end of the step in which it arrives", () => {
  const notation = new Beginner(session("intro_same_order").run);
  const { from, to } = notation.steps[2];
  assert.equal(logs(frameOf(notation, from, to))[0], "1 lemon,2 plum");
});

test("a lost election is described with the reason for each rejected vote", () => {
  const missed = ["partition 3", "propose 1 fig", "stabilize", "heal"];
  assert.deepEqual(story(played(...missed, "campaign 3", "stabilize").run).slice(-2), [
    "Node 1 learns of term 2, and becomes a follower. " +
      "Nodes 1 and 2 refuse to vote for node 3, whose log is less up to date.",
    "Node 3 has lost the election, and becomes a follower again.",
  ]);
  const rivals = story(played("campaign 2", "campaign 3", "stabilize").run).join(" ");
  assert.match(rivals, /refuses? to vote for node 3, having chosen another node in this term/);
  assert.doesNotMatch(rivals, /less up to date|Node 3 learns/);
});

test("a label stays above the label of a shorter arc from the same node", () => {
  const { run } = played("propose 1 fig", "process-ready 1");
  const html = picture(frameOf(new Beginner(run), run.length, run.length), { legend: [] });
  const tops = [...html.matchAll(/top:([^"]*)"/g)].map(([, top]) => top);
  assert.deepEqual(tops.sort(), ["55.0%", "min(15.0%,55.0% - 1.5rem)"]);
});

test("no caption or label for beginners has the notation of the code", () => {
  const readersSession = played(
    "propose 2 fig",
    "read-index 3 r1",
    "stabilize",
    "partition 1",
    "crash 3",
  );
  assert.equal(new Time(readersSession).pass(9000), "");
  const intros = [...SCENARIOS.keys()].filter((name) => name.startsWith("intro_"));
  assert.equal(intros.length, 5);
  for (const { run } of [readersSession, ...intros.map(session)]) {
    const notation = new Beginner(run);
    for (const words of story(run)) assert.doesNotMatch(words, JARGON);
    for (const message of run.messages.values())
      assert.doesNotMatch(notation.chip(message).label, JARGON);
  }
});

test("the story of a growing run equals the story of its replay", () => {
  const readersSession = played("crash 1");
  const time = new Time(readersSession);
  for (let i = 0; i < 80; i += 1) {
    time.pass(100);
    if (i === 60) readersSession.act(readersSession.run.length, ["restart 1", "propose 2 fig"]);
    story(readersSession.run);
  }
  const again = session("free_cluster");
  assert.equal(again.restore(readersSession.at, readersSession.lines), "");
  assert.deepEqual(story(readersSession.run), story(again.run));
});

test("a value is escaped in the picture", () => {
  const { run } = played("propose 1 <b>x", "stabilize");
  const html = picture(frameOf(new Beginner(run), run.length, run.length), { legend: [] });
  assert.ok(html.includes("&lt;b&gt;x") && !html.includes("<b>x"));
});

test("every step of every scenario can be drawn in both notations", () => {
  for (const [name, text] of conversations()) {
    const { run } = new Session(core, text);
    for (const notation of [new Notation(run), new Beginner(run)])
      for (let at = 0; at < run.length;) {
        const next = notation.after(at);
        assert.ok(next > at, name);
        for (const phase of [0.25, 1]) {
          const html = picture(frameOf(notation, notation.before(next), next, phase), notation);
          assert.doesNotMatch(html, /undefined|NaN/, `${name} at ${next}`);
        }
        at = next;
      }
  }
});
