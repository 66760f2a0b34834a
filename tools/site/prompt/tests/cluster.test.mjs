// Tests js/cluster.js, and with it the C++ in server/. BOOK_SERVER names the built module.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { CODES, Cluster, peerUrl } from "../js/cluster.js";

const module = new WebAssembly.Module(readFileSync(process.env.BOOK_SERVER));

async function booted(settings, options) {
  const cluster = await Cluster.load(module, options);
  await cluster.boot(settings);
  return cluster;
}

const until = async (cluster, isDone) => assert.ok(await cluster.advance(30_000, isDone));

/** Resolves to the response, to the Failure, or to undefined after five simulated seconds. */
async function ask(cluster, ...call) {
  let outcome;
  const keep = (given) => (outcome = given);
  cluster.call(...call).then(keep, keep);
  await cluster.advance(5000, () => outcome !== undefined);
  return outcome;
}

const put = (cluster, name, key, value) =>
  ask(cluster, name, "/kv/put", { key: btoa(key), value: btoa(value) });
const lastEntry = (cluster, name) => cluster.look(name).entries.at(-1).text;

for (const members of [1, 2, 3, 5]) {
  test(`a leads a new cluster of ${members}, and every member gets a write`, async () => {
    const cluster = await booted({ members });
    assert.equal((await put(cluster, "a", "owner", "Bob")).header.revision, "2");
    await cluster.advance(200);
    assert.equal(cluster.members.size, members);
    for (const name of cluster.members.keys()) {
      const { role, revision, commit, entries } = cluster.look(name);
      assert.deepEqual([role, revision], [name === "a" ? "leader" : "follower", 2]);
      assert.deepEqual([entries.at(-1).text, entries.at(-1).index], ["put owner Bob", commit]);
    }
  });
}

test("a flag reaches the members, and an unknown flag is named", async () => {
  const cluster = await booted({ flags: ["--quota-backend-bytes", "1000"] });
  assert.match((await put(cluster, "a", "k", "v".repeat(2000))).message, /space exceeded/);
  await assert.rejects(booted({ flags: ["--auto-tls"] }), /this page lacks --auto-tls/);
});

test("a leader that is cut off cannot commit, and its entry is replaced", async () => {
  const cluster = await booted();
  cluster.cut("a");
  await put(cluster, "a", "owner", "Ada");
  const { commit, entries } = cluster.look("a");
  assert.deepEqual([entries.at(-1).text, entries.at(-1).index], ["put owner Ada", commit + 1]);
  assert.equal((await put(cluster, "b", "owner", "Bob")).header.revision, "2");
  cluster.heal("a");
  await until(cluster, () => lastEntry(cluster, "a") === "put owner Bob");
  assert.ok(cluster.look("a").entries.every(({ text }) => text !== "put owner Ada"));
});

test("a stream takes further requests, and ends when its member crashes", async () => {
  const cluster = await booted();
  const seen = [];
  const note = (message) => seen.push(message);
  const watch = (key) => ({ create_request: { key: btoa(key) } });
  cluster.open("b", "/watch", watch("x"), { onMessage: note, onEnd: note }).send(watch("y"));
  await until(cluster, () => seen.length === 2);
  await put(cluster, "a", "y", "1");
  await until(cluster, () => seen.length === 3);
  assert.equal(atob(seen[2].events[0].kv.key), "y");
  cluster.crash("b");
  assert.ok((await put(cluster, "b", "y", "2")).isRefused);
  assert.deepEqual([seen[3].code, seen[3].isRefused], [CODES.unavailable, false]);
  assert.equal(cluster.look("b").role, "down");
});

test("a leader that is stopped hands over, and restarts with its data", async () => {
  const cluster = await booted();
  await put(cluster, "a", "owner", "Bob");
  cluster.stop("a");
  await until(cluster, () => !cluster.members.get("a").isUp);
  assert.ok(["b", "c"].some((name) => cluster.look(name).role === "leader"));
  assert.match(cluster.members.get("a").lines.join("\n"), /INFO +received SIGTERM/);
  cluster.start("a");
  await until(cluster, () => cluster.look("a").role === "follower");
  assert.equal(cluster.look("a").revision, 2);
});

test("the server's own checks admit only a member that was added", async () => {
  const cluster = await booted({ members: 1 });
  const exits = [];
  cluster.onExit = (name, status, line) => exits.push(`${name} ${status} ${line}`);
  const list = `a=${peerUrl("a")},b=${peerUrl("b")}`;
  cluster.start("b", list);
  await until(cluster, () => exits.length === 1);
  assert.match(exits[0], /^b 1 .*the cluster has no member with the peer URL/);

  const learner = { peerURLs: [peerUrl("b")], isLearner: true };
  const { member } = await ask(cluster, "a", "/cluster/member/add", learner);
  assert.match(lastEntry(cluster, "a"), /^member add \w+ --learner$/);
  cluster.start("b", list);
  await until(cluster, () => cluster.look("b").role === "learner");
  await ask(cluster, "a", "/cluster/member/remove", { ID: member.ID });
  await until(cluster, () => exits.length === 2);
  assert.match(exits[1], /^b 65 .*removed/);
});

test("entries are short lines in etcdctl's words, without passwords", async () => {
  const cluster = await booted({ members: 1 });
  const [key, value] = [btoa("k"), btoa("a b")];
  for (const [path, request, text] of [
    ["/kv/put", { key, value: btoa("\n".repeat(99)) }, `put k ${"\ufffd".repeat(53)}…`],
    ["/kv/deleterange", { key, range_end: btoa("l") }, "del k --prefix"],
    ["/kv/txn", { success: [{ request_put: { key, value } }] }, 'txn put k "a b"'],
    ["/kv/compaction", { revision: 2 }, "compaction 2"],
    ["/lease/grant", { TTL: 60 }, "lease grant 60"],
    ["/auth/user/add", { name: "root", password: "secret" }, "user add root"],
    ["/auth/user/grant", { user: "root", role: "root" }, "user grant-role root root"],
    ["/auth/enable", {}, "auth enable"],
    ["/auth/authenticate", { name: "root", password: "secret" }, "authenticate root"],
  ]) {
    assert.ok((await ask(cluster, "a", path, request)).header, path);
    assert.equal(lastEntry(cluster, "a"), text);
  }
});

test("the limit of memory halts the cluster with its own reason", async () => {
  const cluster = await booted({}, { maxMemoryBytes: 64 << 20 });
  await assert.rejects(async () => {
    for (let i = 0; i < 100; i++) await put(cluster, "a", "k", "v".repeat(1e6));
  }, /need more than 64 MiB/);
  assert.equal(cluster.halted.reason, "memory");
  cluster.crash("a");
  assert.ok(cluster.members.get("a").isUp, "the module is not entered again");
});

test("a trap halts the cluster", async () => {
  const cluster = await booted({ members: 1 });
  cluster.open("a", "/kv/put", {}, { token: 7 }); // not a string, so the JSON library aborts
  await assert.rejects(cluster.advance(10), { reason: "trap" });
});

test("2,000 random steps with crashes and cuts lose no acknowledged write", async (t) => {
  let seed = Number(process.env.BOOK_SEED ?? 1);
  const flags = ["--snapshot-count=20", "--snapshot-catchup-entries=5"];
  const cluster = await booted({ flags }, { seed });
  const pick = (from) => from[(seed = (seed * 48271) % 2147483647) % from.length];
  const steps = "put put put put put crash stop start start start cut heal heal heal".split(" ");
  const names = ["a", "b", "c"];
  const acknowledged = [];
  const exits = [];
  cluster.onExit = (...exit) => exits.push(exit);
  for (let step = 0; step < 2000; step++) {
    const [what, name, key] = [pick(steps), pick(names), btoa(`k${step}`)];
    if (what === "put") {
      // The next steps do not wait for the response, so a fault can strike during the write.
      cluster.open(name, "/kv/put", { key }, { onMessage: () => acknowledged.push(key) });
    } else {
      cluster[what](name);
    }
    await cluster.advance(pick([0, 1, 3, 50, 1500]));
  }
  names.forEach((name) => cluster.heal(name));
  await cluster.advance(15_000); // for the members that are stopping
  names.forEach((name) => cluster.start(name));
  await cluster.advance(15_000);

  assert.deepEqual(exits, []);
  assert.ok(acknowledged.length > 100, `only ${acknowledged.length} writes were acknowledged`);
  for (const name of names) {
    const { kvs } = await ask(cluster, name, "/kv/range", { key: btoa("k"), range_end: btoa("l") });
    const lost = acknowledged.filter((key) => !kvs.some((kv) => kv.key === key));
    assert.deepEqual(lost, [], `${name} has lost writes`);
  }
  t.diagnostic(`${acknowledged.length} writes acknowledged; ${cluster.memoryBytes >> 20} MiB`);
});
