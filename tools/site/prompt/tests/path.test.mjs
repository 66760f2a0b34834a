// Tests the stories and the rows of js/path/ in chosen situations. path_truth.test.mjs tests the
// sentences in random ones. BOOK_PATH_ROWS has the sentences of path.toml, as JSON.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { MAX_STEPS, MAX_STORIES, Recorder } from "../js/path/recorder.js";
import { rowsOf } from "../js/path/rows.js";
import { MAX_NOTES } from "../js/path/story.js";
import { Run } from "./path_run.mjs";
import { Reader } from "./reader.mjs";

const SAYS = JSON.parse(process.env.BOOK_PATH_ROWS);
const SINGULAR = /^\{who\}.*\b(its?|became an?)\b/; // a sentence that fits only one member

/** Runs the lines, and returns the reader with `last(label)`, the latest story of that label. */
async function after(...lines) {
  const recorder = new Recorder();
  const reader = await Reader.boot({}, { recorder });
  const type = async (...more) => {
    for (const line of more) {
      await reader.run(line);
      await reader.cluster.advance(200);
    }
  };
  await type(...lines);
  const last = (label) => recorder.stories.findLast((story) => story.label.startsWith(label));
  return { ...reader, recorder, type, last };
}

/** Returns each row as its name and its members, in brackets if the outcome did not need it. */
const outline = (story) =>
  rowsOf(story).map(({ name, marks }) => {
    const names = (key) => [...new Set(marks.map((mark) => mark[key]))].sort().join("");
    const text = `${name} ${names("who")}${names("to") && `>${names("to")}`}`.trim();
    return marks.some(({ isNeeded }) => isNeeded) ? text : `(${text})`;
  });

const rowOf = (story, name) => rowsOf(story).find((row) => row.name === name);

test("a Put at the leader goes through the states of the first chapter", async () => {
  const { last } = await after("etcdctl put color blue");
  assert.deepEqual(outline(last("put")), [
    ...["receivePut a", "offer a", "take a", "append a", "verdict a", "sendEntry a>bc"],
    ...["write abc", "acknowledge bc>a", "quorum a", "apply a", "wake a"],
    ...["(commit a>bc)", "(apply bc)"],
  ]);
  const needed = rowOf(last("put"), "acknowledge").marks.map(({ isNeeded }) => isNeeded);
  assert.deepEqual(needed, [true, false]);
});

test("a read at a follower waits for a quorum and for its applied index", async () => {
  const { last } = await after("etcdctl --endpoints $client_b get color");
  assert.deepEqual(outline(last("get")), [
    ...["receiveRead b", "hold b", "askLeader b>a", "noteIndexAside a", "heartbeatAside a>bc"],
    ...["answerHeartbeat bc>a", "confirmAside a", "sendIndexAside a>b", "mayRead b", "read b"],
    "respond b",
  ]);
});

test("another client's write and read stay out of a chart", async () => {
  const alone = outline((await after("etcdctl put color blue")).last("put"));
  const { cluster, type, last } = await after();
  for (const path of ["/kv/put", "/kv/range"]) cluster.call("a", path, { key: btoa("other") });
  await type("etcdctl put color blue");
  assert.deepEqual(outline(last("put")).toSorted(), alone.toSorted());
});

test("a chart counts lost messages, and shows changes of role and pauses", async () => {
  const { last } = await after("cut c; etcdctl --endpoints $client_c get color");
  assert.equal(
    last("get").sentence,
    "Member c did not reach a leader in time, so it did not read.",
  );
  const [asked] = rowOf(last("get"), "askLeader").marks;
  assert.ok(asked.fate === "lost" && asked.count > 1);
  assert.ok(rowOf(last("get"), "preCandidate").pauseMs > 900);
});

test("the sentence of a write that timed out changes with its fate", async () => {
  const { type, last } = await after("cut b c; etcdctl put color red");
  assert.match(last("put").sentence, /is on only 1 of 3 disks.* may still be committed later/);
  await type("heal b", "leader");
  assert.match(last("put").sentence, /^The client got no result, but member a committed/);
  assert.match(last("Election").sentence, /^Member a became the leader .* votes of a and b\.$/);
});

test("a message that a cut has held back is late, and not lost", async () => {
  const { last } = await after(
    "cut a; etcdctl put color red --command-timeout 3s",
    "heal a",
    "sleep 2",
  );
  assert.match(last("put").sentence, /was overwritten by a newer leader/);
  assert.ok(rowOf(last("put"), "sendEntry").marks.every(({ fate }) => fate === "late"));
  const rows = outline(last("put"));
  assert.ok(rows.indexOf("heal a") > 0 && rows.indexOf("heal a") < rows.indexOf("store a"));
});

test("the error of a lost write has a row of its own, because etcd reports it later", async () => {
  const put = "etcdctl --endpoints $client_b put color red";
  const { last } = await after(`crash a; ${put}`);
  assert.match(rowOf(last("put"), "failLost").values.error, /previous leader failure/);
});

test("a Put whose client gives up before there is a leader is withdrawn", async () => {
  const { last } = await after("crash b c", "sleep 3", "etcdctl put color green");
  const own = outline(last("put")).filter((row) => !row.startsWith("preCandidate"));
  assert.deepEqual(own, ["receivePut a", "offerWithoutLeader a", "timeOut", "withdraw a"]);
});

// The requests of the table in docs/functions/index.rst that the tests above lack, and some others.
for (const [line, label, sentence] of [
  [
    "etcdctl --endpoints $client_b put k v",
    "put",
    /^Member b forwarded the request to the leader, a/,
  ],
  [`printf 'mod("x") > "0"\\n\\n\\nput k v\\n\\n' | etcdctl txn`, "txn", /failure branch created/],
  ["etcdctl put k v; etcdctl compaction 2", "compaction", /history before revision 2/],
  ...["", "--consistency s"].map((flag) => [
    `etcdctl put k 1; etcdctl put k 2; etcdctl get k --rev 2 ${flag}`,
    "get",
    /; it read the keys as they were at revision 2, and its store was at revision 3\.$/,
  ]),
  [
    `etcdctl put k 1; etcdctl put k 2; printf '\\nget k --rev 2\\n\\n\\n' | etcdctl txn`,
    "txn",
    /; the transaction only read, so/,
  ],
  ["etcdctl lease grant 3; sleep 5", "Lease", /^The lease expired on member a.*had no keys/],
  ["etcdctl watch k & sleep 1; etcdctl put k v", "watch", /revision 2, and then notified/],
  [
    "etcdctl put k 1; etcdctl put k 2; etcdctl compaction 3; etcdctl watch k --rev 2",
    "watch",
    /canceled the watch, because a compaction had discarded the history before revision 3/,
  ],
  ["etcdctl lock l & sleep 1; etcdctl lock l &", "lock", /^An older key is ahead in the queue/],
  ["etcdctl member add d --peer-urls $peer_d --learner", "member", /3 of 4 members had a vote/],
  ["crash a; leader", "Election", /became the leader of term \d, with the votes of b and c/],
  ["etcdctl put '' v", "put", /rejected the request before Raft/],
  ["crash a; etcdctl get k", "get", /^No member took the request/],
  ["etcdctl endpoint status", "endpoint", /no path/],
]) {
  test(`the sentence after ${line}`, async () => {
    assert.match((await after(line)).last(label).sentence, sentence);
  });
}

test("a watch's event gets a story long after the watch has begun", async () => {
  const others = Array(MAX_STORIES + 1).fill("etcdctl get k");
  const { last } = await after(
    "etcdctl watch k &",
    "etcdctl put k 1",
    ...others,
    "etcdctl put k 2",
  );
  assert.match(last("watch").sentence, /which created revision 3, and then notified the watcher/);
  assert.deepEqual(outline(last("watch")).slice(0, 2), ["keepWatch a", "offerOther a"]);
  assert.ok(outline(last("watch")).includes("quorum a"));
});

test("a sentence calls a member a member, because the name a is also an article", () => {
  const source = readFileSync(new URL("../js/path/sentences.js", import.meta.url), "utf8");
  assert.equal(source.match(/.*(?<![Mm]ember |leader, )\{(member|leader|to)\}.*/g), null);
});

test("a login and the shell's own calls get no story", async () => {
  const { recorder } = await after("leader", "etcdctl --user ann:secret put k v");
  assert.deepEqual(
    recorder.stories.map(({ label }) => label),
    ["put k v --user=ann"],
  );
});

const labelsAfter = async (...lines) =>
  (await after(...lines)).recorder.stories.map(({ label }) => label);

test("a label has the command's flags, even after a long key, but no password", async () => {
  const labels = await labelsAfter(
    "etcdctl watch color &",
    "etcdctl watch color --rev 3 &",
    `etcdctl get ${"k".repeat(80)} --prefix -w json`,
    "etcdctl --user ann --password secret del k --prev-kv=false",
  );
  assert.deepEqual(labels, [
    "watch color",
    "watch color --rev=3",
    `get ${"k".repeat(55)}… --prefix --write-out=json`,
    "del k --user=ann --password --prev-kv=false",
  ]);
});

test("two clients with one lock keep all their requests, each under its client's number", async () => {
  const { recorder } = await after(
    ...["etcdctl lock x &", "etcdctl lock x &", "etcdctl get x/ --prefix", "kill %1"],
  );
  const titles = (client, first, ...kinds) =>
    kinds.map((kind, at) => `[${client}] lock x (request ${first + at}: ${kind})`);
  assert.deepEqual(
    recorder.stories.map(({ title }) => title),
    [
      ...titles(1, 1, "lease grant", "txn", "get"),
      ...titles(2, 1, "lease grant", "txn", "get", "watch"),
      "get x/ --prefix",
      ...titles(1, 4, "del"),
      ...titles(2, 5, "get", "get", "get"),
    ],
  );
});

test("an election checks for older keys with a get, and resigns with a transaction", async () => {
  const kinds = ["1: lease grant", "2: txn", "3: get", "4: get", "5: txn"];
  assert.deepEqual(
    await labelsAfter("etcdctl elect x me &", "kill %1"),
    kinds.map((kind) => `elect x me (request ${kind})`),
  );
});

test("the chart of a watch begins and ends with its stream", async () => {
  const { last } = await after("etcdctl watch color &", "kill $!");
  assert.deepEqual(outline(last("watch")), ["receiveWatch a", "watch a", "leaveWatch"]);
});

test("a chart counts a partitioned leader's heartbeats across the others' election", async () => {
  const { last } = await after("cut a; etcdctl get color");
  const rows = rowsOf(last("get"));
  assert.ok(rowOf(last("get"), "leader"));
  const heartbeats = rows.filter(({ name }) => name.startsWith("heartbeat"));
  assert.equal(new Set(heartbeats.map(({ name }) => SAYS[name])).size, heartbeats.length);
  assert.equal(rows.filter(({ name }) => name === "noteIndex").length, 1);
  assert.ok(heartbeats.at(-1).marks.every(({ count }) => count > 5));
});

test("recording is bounded, and keeps an open outcome and the open chart", async () => {
  const { recorder, cluster, type, last } = await after(
    "etcdctl put first 1",
    "cut b c; etcdctl put open 1",
  );
  recorder.pinned = last("put first");
  for (let i = 0; i < MAX_STORIES; i++) await type("etcdctl get k --consistency s");
  assert.ok(last("put first") && last("put open") && recorder.stories.length === MAX_STORIES);
  for (let i = 0; i < 5 * MAX_NOTES; i++) [cluster.cut("a"), cluster.heal("a")];
  assert.equal(last("put open").notes.length, MAX_NOTES);
  assert.ok(recorder.steps.length <= 2 * MAX_STEPS);
});

test("an idle cluster records next to nothing", async () => {
  const { recorder, cluster } = await after();
  const before = recorder.steps.at(-1).order;
  await cluster.advance(60_000);
  assert.ok(recorder.steps.at(-1).order - before < 60, `${recorder.steps.at(-1).order - before}`);
});

test("every row of a random run is in the table, and its sentence fits its marks", async () => {
  const run = await Run.boot(3, new Recorder());
  const observe = () => {
    for (const { name, values, marks } of run.cluster.recorder.stories.flatMap(rowsOf)) {
      assert.ok(SAYS[name], name);
      if (marks.some(({ who }) => who !== marks[0].who))
        assert.doesNotMatch(SAYS[name], SINGULAR, `several members share the row ${name}`);
      for (const [, blank] of SAYS[name].matchAll(/\{(\w+)\}/g))
        assert.ok(
          marks.every((mark) => values[blank] ?? mark[blank]),
          `${name} lacks ${blank}`,
        );
    }
  };
  for (let step = 0; step < 300; step++) await run.step(observe);
});
