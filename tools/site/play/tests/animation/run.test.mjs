// From a trace to steps, captions and frames, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { NARROW, svg } from "../../../../drawing/picture.js";
import { chartOf } from "../../js/animation/chart.js";
import { Frames } from "../../js/animation/frames.js";
import { Run } from "../../js/animation/run.js";
import { numberOf, storyOf } from "../../js/animation/story.js";
import { picture } from "../../js/animation/view.js";
import { arrive, committed, hostile, log, lostWrite, request, send, traceOf } from "./traces.mjs";

const framesOf = (size, events) => new Frames(new Run(traceOf(size, events)));
const lastFrame = (frames) => frames.at(frames.run.last.number);
const captions = (frames) =>
  frames.run.steps.slice(1).map(({ number }) => frames.at(number).caption);
const letters = ({ log: entries }) => entries.map(({ letter = "-" }) => letter).join("");
const timeout = (lane) => ({ kind: "timeout", lane });
const WRITE = { type: "write", value: 5 };

/** The HTML of both views, for every step and in the middle of every movement. */
function everything(trace) {
  const frames = new Frames(new Run(trace));
  const pictures = frames.run.steps.flatMap(({ number }) =>
    [0.25, 0.75, 1].map((phase) => picture(frames.at(number, phase), { legend: frames.legend })),
  );
  return [...pictures, svg(chartOf(frames, trace.title, Number), NARROW, "id", "")];
}

test("every committed trace of nodes plays, and ends with the logs of its last events", () => {
  const traces = committed();
  assert.ok(traces.length > 40);
  for (const [path, trace] of traces) {
    for (const html of everything(trace)) assert.doesNotMatch(html, /undefined|NaN|\{\w+\}/, path);
    const { nodes } = lastFrame(new Frames(new Run(trace)));
    trace.lanes
      .filter(({ kind }) => kind === "node")
      .forEach(({ id }, at) => {
        const event = trace.events.findLast(({ kind, lane }) => kind === "log" && lane === id);
        assert.deepEqual(
          nodes[at].log.map(({ term }) => term),
          event?.log ?? [],
          path,
        );
      });
  }
});

test("a write keeps its letter from the request through the logs to the reply", () => {
  const frames = new Frames(new Run(lostWrite()));
  assert.deepEqual(captions(frames).slice(1, 4), [
    "A client sends request A to n0: write 5 to key 1. n0 appends A and sends append to n1.",
    "n1 receives append from n0. n1 becomes follower in term 1 and appends 2 entries.",
    "n0 receives ok from n1. n0 commits 2 entries and answers A with “OK”.",
  ]);
  assert.deepEqual(lastFrame(frames).nodes.map(letters), ["-A", "-A", ""]);
  const outcome = (step) => frames.at(step).clients.outcomes.map(({ words }) => words);
  assert.deepEqual([1, 2, 4].map(outcome), [[], ["waiting"], ["OK"]]);
});

test("two leaders of one term give different letters to the same index and term", () => {
  const frames = framesOf(3, [
    [...request("n0", "1", WRITE), log("n0", [1])],
    [...request("n1", "2", { ...WRITE, msg_id: 2 }), log("n1", [1])],
    send("n1", "n2", "3", { type: "append" }),
    [arrive("n2", "3"), log("n2", [1])],
  ]);
  assert.deepEqual(lastFrame(frames).nodes.map(letters), ["A", "B", "B"]);
});

test("a retry has the letter of its request, and only the first result counts", () => {
  const reply = (id, body) => send("n0", "c1", id, { in_reply_to: 1, ...body });
  const frames = framesOf(1, [
    [...request("n0", "1", { type: "read" }), reply("2", { type: "error", code: 11 })],
    [...request("n0", "3", { type: "read" }), reply("4", { type: "read_ok", value: 7 })],
    [...request("n0", "5", { type: "read" }), reply("6", { type: "read_ok", value: 8 })],
  ]);
  const shown = (step) => frames.at(step).clients.outcomes.map((one) => one.letter + one.words);
  assert.deepEqual([1, 2, 3].map(shown), [["Anot leader"], ["Avalue 7"], ["Avalue 7"]]);
});

test("a reply that is lost is no result", () => {
  const reply = send("n0", "c1", "2", { type: "write_ok", in_reply_to: 1 });
  const frames = framesOf(1, [request("n0", "1", WRITE), reply, { kind: "drop", id: "2" }]);
  assert.match(lastFrame(frames).caption, /n0 answers A, but the reply is lost/);
  assert.equal(lastFrame(frames).clients.outcomes[0].words, "waiting");
});

test("a message is lost if it never arrives, and waits if it arrives later", () => {
  const frames = framesOf(3, [
    [timeout("n0"), send("n0", "n1", "1", { type: "a" }), send("n0", "n2", "2", { type: "a" })],
    timeout("n2"),
    arrive("n1", "1"),
    [arrive("n1", "1"), send("n1", "n0", "3", { type: "b" })],
  ]);
  const kinds = (step) => frames.at(step).messages.map(({ kind }) => kind);
  assert.deepEqual([1, 2, 4].map(kinds), [["ack", "lost"], ["waiting"], ["ack"]]);
  assert.match(frames.at(4).caption, /^n1 receives a duplicate of a from n0/);
});

test("a node without reports shows its disk, and a crash discards what was not synced", () => {
  const store = (key, body) => ({ kind: "store", lane: "n0", key, body });
  const frames = framesOf(1, [
    [timeout("n0"), store("term", "1"), store("old", "1"), store("old", "null")],
    [{ kind: "sync", lane: "n0" }, store("vote", '"n0"')],
    { kind: "crash", lane: "n0" },
  ]);
  const disk = (step) => frames.at(step).nodes[0].disk.map(({ key, isSynced }) => [key, isSynced]);
  assert.deepEqual(disk(1), [
    ["term", true],
    ["vote", false],
  ]);
  assert.deepEqual(disk(2), [["term", true]]);
  assert.equal(frames.at(2).caption, "n0 crashes, and loses what it has not synced: vote.");
  assert.equal(frames.at(2).nodes[0].state, "down");
});

test("a partition breaks the links between its sides, and marks the minority", () => {
  const partition = (groups) => ({ kind: "partition", groups });
  const frames = framesOf(5, [partition([["n0", "n3"]]), partition([])]);
  const cut = (step) =>
    frames
      .at(step)
      .nodes.map(({ isCut }) => Number(isCut))
      .join("");
  assert.deepEqual([cut(1), cut(2)], ["10010", "00000"]);
  const { link } = frames.at(1);
  assert.deepEqual([link(0, 3), link(0, 1), link(1, 2)], ["", "broken", ""]);
});

test("a snapshot is drawn, and only the entries after it count as deleted", () => {
  const follower = { kind: "state", lane: "n0", state: "follower", term: 1 };
  const before = [timeout("n0"), follower, log("n0", [1, 1, 1, 1])];
  const compacted = { ...log("n0", [1], 2), first: 3, snapshot: true };
  const frames = framesOf(3, [...before, timeout("n0"), compacted]);
  assert.match(lastFrame(frames).caption, /snapshot up to index 2.*deletes 1 entry/);
  assert.match(picture(lastFrame(frames), { legend: [] }), /is-snapshot">1–2</);
  assert.ok(frames.legend.includes("snapshot"));
});

test("a timer's bar shrinks with the clock", () => {
  const wound = { kind: "timer", lane: "n0", wake: 500, time: 100 };
  const frames = framesOf(3, [timeout("n0"), wound, { ...timeout("n1"), time: 400 }]);
  assert.deepEqual(
    [1, 2].map((step) => frames.at(step).nodes[0].timer),
    [1, 0.25],
  );
});

test("an item of the story covers the steps up to its last event", () => {
  const run = new Run(traceOf(1, [timeout("n0"), timeout("n0"), timeout("n0")]));
  const story = storyOf(run, [
    { text: "a", last: 3 },
    { text: "b", last: 4 },
  ]);
  assert.deepEqual(
    [0, 1, 2, 3].map((step) => numberOf(story, step)),
    [0, 1, 1, 2],
  );
});

test("the learner's text never becomes markup", () => {
  const pictures = everything(hostile());
  assert.ok(pictures.some((html) => html.includes("&lt;/script&gt;")));
  for (const html of pictures) assert.doesNotMatch(html, /<\/script|<img|<!--/);
});
