// Interactive figures: every recorded state can be drawn, and the words match the recordings.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { FIGURES, initialPosition, show } from "../figures.js";

const FOLDER = new URL("../../../diagrams/recordings/", import.meta.url);
const recordingOf = (name) => JSON.parse(readFileSync(new URL(`${name}.json`, FOLDER), "utf8"));

function shownAt(name, changes) {
  const recording = recordingOf(name);
  return show(name, recording, { ...initialPosition(recording), ...changes }, "alt");
}

const positionsOf = ({ controls }) =>
  controls.reduce(
    (all, { name, values }) => all.flatMap((at) => values.map((it) => ({ ...at, [name]: it }))),
    [{}],
  );

test("every recording has a script, and every script a recording", () => {
  const files = Object.keys(FIGURES).map((name) => `${name}.json`);
  assert.deepEqual(readdirSync(FOLDER).sort(), files.sort());
});

for (const name of Object.keys(FIGURES))
  test(`${name} is drawn completely and at one size in every position`, () => {
    const recording = recordingOf(name);
    const sizes = new Set();
    for (const at of positionsOf(recording)) {
      const { wide, narrow, sentence, controls } = show(name, recording, at, "alt");
      const labels = Object.values(controls).flatMap(({ label, value = "", options = [] }) => [
        label + value,
        ...options.map((option) => `${option.label}`),
      ]);
      const all = [wide, narrow, sentence, ...labels].join();
      assert.doesNotMatch(all, /undefined|NaN|null|\{\w+\}|width="-/, JSON.stringify(at));
      const own = Object.keys(controls).filter((control) => !controls[control].sets);
      assert.deepEqual(own, Object.keys(at));
      for (const [control, { options, sets }] of Object.entries(controls)) {
        if (!options) continue;
        assert.equal(options.filter(({ checked }) => checked).length, 1);
        const offered = options.map(({ value }) => value);
        const { values } = recording.controls.find((it) => it.name === (sets ?? control));
        assert.deepEqual(offered, sets ? offered.filter((it) => values.includes(it)) : values);
      }
      for (const svg of [wide, narrow]) sizes.add(/viewBox="[^"]+"/.exec(svg)[0]);
    }
    assert.equal(sizes.size, 2, "the controls below the picture must not move");
  });

test("every slider selects a number, unless it moves through time", () => {
  const inTime = ["cache_progress step", "cluster_version step", "lock_waiters step"];
  for (const name of Object.keys(FIGURES))
    for (const { name: control, values } of recordingOf(name).controls) {
      const words = values.map((it) => shownAt(name, { [control]: it }).controls[control].value);
      if (words[0] === undefined || inTime.includes(`${name} ${control}`)) continue;
      const numbers = words.filter((each) => /\d/.test(each));
      assert.ok(values.length > 2 && numbers.length >= words.length - 2, `${name}: ${words}`);
    }
});

test("the linearizability figures draw each value in its colour", () => {
  for (const shown of [shownAt("history_points", {}), shownAt("search_steps", { step: 17 })])
    for (const colour of ["blue", "red", "green"])
      assert.match(
        shown.wide,
        new RegExp(`f-${colour}[^>]*>(<text[^>]*>[^<]*</text>)<text[^>]*>[^<]*${colour}<`),
      );
});

const SENTENCES = [
  ["slow_apply", {}, /no heartbeat.*the followers elect member [23]\./],
  ["slow_apply", { ms: 500 }, /no heartbeat.*remains the leader/],
  ["slow_apply", { applyThread: 1, ms: 3000 }, /keeps sending.*remains the leader/],
  ["zeroed_sector", {}, /from entry 4 on.*refuses to start/],
  ["zeroed_sector", { sector: 5 }, /discards them too/],
  ["shared_chunks", {}, /removed 100 records.*all 800.*share 2 /],
  ["unread_responses", {}, /holds 50 MiB.*holds 4 MiB.*not started 46/],
  ["unread_responses", { read: 20 }, /holds 30 MiB.*holds 4 MiB.*not started 26/],
  ["quorum_check", {}, /2 of 4 voters.*quorum is 3.*rejects/],
  ["quorum_check", { change: 2 }, /2 of 2 voters.*proposes/],
  ["lock_waiters", {}, /revision 16.*Ada holds.*Bob watches Ada.*Cyd watches Bob/],
  ["lock_waiters", { step: 3 }, /lease expires\. Ada holds .*7\. Cyd watches Ada/],
  ["lock_waiters", { step: 4 }, /Cyd holds the lock with the key printer\/9\.$/],
  ["cache_progress", { step: 2 }, /revision 43, and the cache at 41\. The list waits/],
  ["cache_progress", { step: 3 }, /cache at 43.*returns 1 Pod\./],
  ["cache_progress", { step: 3, pod: 1 }, /returns 2 Pods\./],
  [
    "cluster_version",
    { step: 3, minor: 5 },
    /is 3.6, and etcd 3.5 is locked out.*is 3.5, and etcd 3.5 can/,
  ],
  ["cluster_version", { step: 4, minor: 4 }, /only etcds count, the cluster version is 3.5/],
  ["wal_sectors", { sectors: 0b1001 }, /sectors 1 and 2 are lost.*unexpected EOF.*entry 1\./],
  ["wal_sectors", { sectors: 0b1110 }, /without an error and ends with entry 1\./],
  ["wal_sectors", { moment: 5, sectors: 0 }, /after the fsync.*entry 4\./],
  ["key_revisions", { read: 5, compact: 0 }, /colour = red and size = large\./],
  ["key_revisions", { read: 5, compact: 7 }, /has been compacted.*revisions 2, 3, 4, 5 and 6\./],
  ["btree_pages", { damaged: 0b10 }, /Meta page 0 is the only valid one/],
  ["btree_pages", { damaged: 0b11 }, /invalid database/],
  ["btree_pages", { records: 3, lookup: 9 }, /no branch page\. Revision 9 is not in leaf page 3/],
  ["kill_matrix", {}, /kills 2 of the 7.*value: 2 and 7\..*result: 3 and 6\..*accepts: 1\.$/],
  ["kill_matrix", { suite: 0b10 }, /kills 0 of the 7.*no test executes: 4, 5, 6 and 7\./],
  ["kill_matrix", { suite: 0b111111 }, /6 of the 7 mutants\. No test can kill mutant 7/],
  ["lease_countdown", { interval: 0 }, /on time, at minute 12\./],
  ["lease_countdown", { checkpoints: 0 }, /again at 12 minutes.*still exists/],
  ["lease_countdown", { interval: 4 }, /No leader lasts long enough.*still exists/],
  ["revoked_role", { atApply: 1 }, /revision 7, which every member rejects as old/],
  ["revoked_role", { atApply: 0 }, /follows the revocation in the log, yet every member applies/],
  ["revoked_role", { arrival: 0, replay: 1 }, /only member 3 rejects as old/],
  ["planted_bug", { bug: 0 }, /All 16 seeds pass/],
  ["planted_bug", { bug: 2, step: 0 }, /fails after 29 events.*without its vote\.$/],
  ["planted_bug", { bug: 2 }, /without its vote.*only 6 events remain/],
  ["search_runs", { run: 0 }, /bound 0 and the schedule 0\. The handler returns the granted/],
  ["search_runs", { run: 3 }, /Run 4 has the bound 1 and the schedule 1a\..*search stops/],
  ["slow_watchers", { revision: 17, kept: 6 }, /B is synced.*C was cancelled because revision 6/],
  ["slow_watchers", { revision: 17, kept: 4 }, /B was cancelled because revision 10/],
  ["slow_watchers", { revision: 17, kept: 0 }, /whole history.*C is unsynced/],
  ["stalled_log", {}, /1,000 ms of ten.*closed loop reports a p99 of 1.05 ms.*open loop 907 ms/],
  ["stalled_log", { stall: 0 }, /never stalls.*p99 of 1.01 ms, and the open loop 1.01 ms/],
  ["token_validity", { change: 1 }, /simple token, a read gets “allowed”.*JWT.*store is old/],
  ["token_validity", { change: 5 }, /“invalid auth token”.*JWT, a read gets “allowed”/],
  ["trace_steps", { run: 0, line: 31 }, /NoConflictAppendEntriesRequest and AppendEntriesAlready/],
  ["trace_steps", { run: 1, line: 34 }, /skips this line/],
  ["trace_steps", { run: 1, line: 39 }, /Rejected: .* no such message/],
  ["trace_steps", { run: 2, line: 33 }, /Rejected: .* different commit index/],
  ["history_points", {}, /not legal: E returned blue, but the key is green/],
  ["history_points", { C: 3 }, /C never takes effect.*D returned green, but the key is red/],
  ["history_points", { A: 2, B: 0, E: 0 }, /B at 11, A at 15, E at 29.*is a linearization/],
  ["history_points", { A: 2, B: 0, E: 0, late: 1 }, /not legal: E returned blue/],
  ["search_steps", { step: 10 }, /B, C, A.*skips/],
  ["search_steps", { step: 17 }, /Step 14.*B, A, E, C, D.*is linearizable/],
  ["search_steps", { step: 17, late: 1 }, /Step 17.*is not linearizable/],
];

for (const [name, changes, expected] of SENTENCES)
  test(`the sentence of ${name} describes ${JSON.stringify(changes)}`, () =>
    assert.match(shownAt(name, changes).sentence, expected));

test("only sectors that are written but not synced can be chosen", () => {
  const flagsAt = (moment) => shownAt("wal_sectors", { moment, sectors: 0 }).controls.sectors.flags;
  assert.deepEqual(
    flagsAt(2).map((flag) => flag.disabled),
    [false, false, true, true],
  );
  assert.ok(flagsAt(5).every((flag) => flag.checked && flag.disabled));
});

test("a flame graph fills its width with the selected frame and offers the callers", () => {
  const frames = [
    ["kernel: futex", 1, [10]],
    ["leader", 3, [40]],
    ["followers", 3, [60]],
    ["all", 3, [100]],
  ];
  const shared = { clients: [1], frames };
  const shown = (zoom) =>
    show("put_flames", { controls: [], shared, states: {} }, { zoom, clients: 1 }, "alt");
  const boxes = ({ wide }) =>
    [...wide.matchAll(/data-value="(\d)"><title>([^<]*)<.*? width="([\d.]+)"/g)].map((found) =>
      found.slice(1).join(" | "),
    );
  assert.deepEqual(boxes(shown(1)), [
    "0 | kernel: futex, 10.0% | 207.5",
    "3 | all, 100.0% | 830",
    "1 | leader, 40.0% | 830",
  ]);
  assert.match(shown(1).sentence, /40.0% of the samples are in leader.*futex”, with 10.0%/);
  assert.ok(boxes(shown(3)).includes("2 | followers, 60.0% | 498"));
  const targets = (zoom) => shown(zoom).controls.zoom.moves.map(({ value }) => value);
  assert.deepEqual(targets(1), [0, 2, 3, 3]);
  assert.deepEqual(targets(3), [2, undefined, undefined, undefined]);
});
