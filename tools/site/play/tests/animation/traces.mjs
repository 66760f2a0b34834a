// Traces for the tests of the animated cluster: the committed ones, and small hand-made ones.
import { existsSync, readFileSync, readdirSync } from "node:fs";

const ROOT = new URL("../../../../../", import.meta.url);
const read = (path) => JSON.parse(readFileSync(new URL(path, ROOT), "utf8"));

/** [path, trace] of every scene with nodes, and of every recorded failure of the tutorial. */
export function committed() {
  const inside = (folder) =>
    existsSync(new URL(folder, ROOT))
      ? readdirSync(new URL(folder, ROOT)).map((name) => folder + name)
      : [];
  const runs = inside("exercises/evening/").flatMap((step) => inside(`${step}/runs/`));
  return [...inside("diagrams/traces/"), ...runs.filter((path) => path.endsWith(".trace.json"))]
    .map((path) => [path, read(path)])
    .filter(([, { lanes }]) => lanes.some(({ kind }) => kind === "node"));
}

export const send = (lane, to, id, body) => ({
  ...{ kind: "send", lane, to, id },
  ...{ text: body.type, body: JSON.stringify(body) },
});
export const arrive = (lane, id) => ({ kind: "arrive", lane, id });
export const state = (lane, role, term) => ({ kind: "state", lane, state: role, term });
export const log = (lane, terms, commit = 0) => ({ kind: "log", lane, log: terms, commit });
export const request = (to, id, fields) => [
  send("c1", to, id, { msg_id: 1, key: 1, ...fields }),
  arrive(to, id),
];

/** A trace of `size` nodes that start and then have these events. Each event takes 10 ms. */
export function traceOf(size, events, rest = {}) {
  const ids = Array.from({ length: size }, (none, i) => `n${i}`);
  const all = [...ids.map((lane) => ({ kind: "start", lane })), ...events.flat()];
  return {
    title: "A test",
    lanes: [...ids.map((id) => ({ id, kind: "node" })), { id: "c1", kind: "client" }],
    events: all.map((event, i) => ({ seq: i + 1, time: 10 * i, ...event })),
    ...rest,
  };
}

/** A leader replicates and commits a write. A later leader lacks it. */
export function lostWrite() {
  const steps = [
    [{ kind: "timeout", lane: "n0" }, state("n0", "leader", 1), log("n0", [1])],
    [
      ...request("n0", "1", { type: "write", value: 5 }),
      log("n0", [1, 1]),
      send("n0", "n1", "2", { type: "append" }),
    ],
    [
      arrive("n1", "2"),
      state("n1", "follower", 1),
      log("n1", [1, 1]),
      send("n1", "n0", "3", { type: "ok" }),
    ],
    [
      arrive("n0", "3"),
      log("n0", [1, 1], 2),
      send("n0", "c1", "4", { type: "write_ok", in_reply_to: 1 }),
      arrive("c1", "4"),
    ],
    ...[2, 3, 4, 5, 6, 7].map((term) => [
      { kind: "timeout", lane: "n2" },
      state("n2", term < 7 ? "candidate" : "leader", term),
    ]),
  ];
  let last = 3;
  const story = steps.map(({ length }, at) => ({
    text: `Item ${at + 1}.`,
    last: (last += length),
  }));
  const failure = {
    rule: "leader-completeness",
    detail: "n2 lacks A.",
    nodes: ["n2"],
    requests: ["1"],
    replay: "raftcheck",
  };
  return traceOf(3, steps, { story, failure });
}

export const MARKUP = '</script><img src=x onerror="document.title=1"><!-- @TRACE@ $& \u2028';

/** Every text that comes from a learner's program is markup, followed by a very long word. */
export function hostile() {
  const text = MARKUP + "x".repeat(3000);
  const events = [
    request("n0", "1", { type: "write", value: 5 }),
    { kind: "print", lane: "n0", text },
    { kind: "store", lane: "n0", key: text, body: JSON.stringify(text) },
    ["n1", "n2", "n3", "n4"].map((to) => send("n0", to, to, { type: text })),
    arrive("n1", "n1"),
    send("n1", "c1", "2", { type: text, in_reply_to: 1 }),
    send("n1", "c1", "3", { type: "error", in_reply_to: 1, code: text }),
    send("n1", "c1", "4", { type: "read_ok", in_reply_to: text, value: text }),
    { kind: "crash", lane: "n0" },
  ];
  const chapter = { title: MARKUP, url: "javascript:document.title=1" };
  const failure = { rule: "protocol", detail: text, replay: text, chapter, nodes: ["n0"] };
  return traceOf(5, events, {
    failure,
    story: [
      { text, last: 12 },
      { text, last: 99 },
    ],
  });
}
