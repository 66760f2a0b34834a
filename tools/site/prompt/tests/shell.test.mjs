// What a comparison line by line cannot reach: input, jobs, signals, time and failing members.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Reader } from "./reader.mjs";

const alone = () => Reader.boot({ members: 1 });

test("an interactive transaction asks for its three parts", async () => {
  const reader = await alone();
  assert.deepEqual(await reader.run("./etcdctl txn -i"), ["compares:"]);
  assert.equal(reader.shell.state, "input");
  await reader.run('mod("k") = "0"\n\nput k "a b"\n');
  assert.deepEqual(await reader.run(""), ["SUCCESS", "", "OK"]);
  await reader.run("etcdctl put k\ntyped");
  reader.shell.endInput();
  await reader.shell.settle();
  assert.deepEqual(await reader.run("etcdctl get k"), ["k", "typed", ""]);
});

test("a password is asked for twice, and never shown", async () => {
  const reader = await alone();
  await reader.run("etcdctl user add root");
  assert.deepEqual([reader.shell.state, reader.shell.prompt], ["password", "Password of root: "]);
  assert.deepEqual(await reader.run("secret\nsecret"), ["User root created"]);
  assert.ok(!JSON.stringify(reader.events).includes("secret"));
  await reader.run("etcdctl auth enable");
  assert.deepEqual(await reader.run("etcdctl --user root put k v\nsecret"), ["OK"]);
  assert.deepEqual(await reader.run("leader"), ["a leads."]);
});

test("watch -i has several watchers on one stream, and asks for progress", async () => {
  const reader = await alone();
  await reader.run("sleep 1 && etcdctl put zoo 1 >/dev/null &");
  await reader.run("etcdctl watch -i\nwatch foo\nwatch zoo -- sh -c 'echo $ETCD_WATCH_KEY'");
  await reader.cluster.advance(2000);
  assert.deepEqual(reader.lines, ["PUT", "zoo", "1", '"zoo"']);
  await reader.run("progress");
  await reader.cluster.advance(500);
  assert.deepEqual(reader.lines, ["progress notify: 2", "progress notify: 2"]);
  await reader.interrupt();
  assert.equal(reader.status, 130);
});

test("a watch misses no event while its member restarts", async () => {
  const reader = await Reader.boot();
  await reader.run("etcdctl --endpoints localhost:22379 watch k", 500);
  reader.shell.background();
  assert.deepEqual(await reader.run("crash b; etcdctl put k 1"), ["OK"]);
  await reader.run("start b; sleep 3");
  assert.deepEqual(reader.lines, ["PUT", "k", "1"]);
  assert.equal(reader.events.at(-1).job, 1);
  await reader.run("kill %1");
  assert.deepEqual(reader.shell.jobs, []);
});

test("a lease lives while keep-alive runs, and expires afterwards", async () => {
  const reader = await alone();
  await reader.run("etcdctl lease grant 6; etcdctl put k v --lease $lease");
  await reader.run("etcdctl lease keep-alive $lease >/dev/null &");
  assert.deepEqual(await reader.run("sleep 20; etcdctl get k"), ["k", "v"]);
  assert.deepEqual(await reader.run("kill $!; sleep 8; etcdctl get k"), []);
});

test("kill releases a lock at once, and kill -9 leaves it to the lease", async () => {
  const reader = await alone();
  const holders = () => reader.events.filter(({ text }) => /^m\//.test(text)).map(({ job }) => job);
  for (let i = 0; i < 3; i++) await reader.run("etcdctl lock m &");
  assert.deepEqual(holders(), []);
  await reader.run("kill %1");
  assert.deepEqual(holders(), [2]);
  await reader.run("kill -9 %2; sleep 4");
  assert.deepEqual(holders(), []);
  await reader.run("sleep 8");
  assert.deepEqual(holders(), [3]);
  await reader.run("etcdctl lock m", 1000);
  assert.deepEqual(await reader.interrupt(), ["Error: context canceled"]);
});

test("a member that is cut off serves only stale reads until it is healed", async () => {
  const reader = await Reader.boot();
  await reader.run("etcdctl put k old; cut a");
  assert.match((await reader.run("leader"))[0], /^[bc] leads\.$/);
  await reader.run("ETCDCTL_ENDPOINTS=$client_b etcdctl put k new");
  assert.deepEqual(await reader.run("etcdctl get k --consistency=s"), ["k", "old"]);
  assert.deepEqual(await reader.run("etcdctl get k"), ["Error: context deadline exceeded"]);
  await reader.run("heal a; leader");
  assert.deepEqual(await reader.run("etcdctl get k"), ["k", "new"]);
  assert.deepEqual(await reader.run("stop b c; leader"), ["leader: no leader has a quorum"]);
});

test("an added member starts, and is promoted by its variable", async () => {
  const reader = await alone();
  assert.match((await reader.run("start b"))[0], /^start: b is not a member; first run: /);
  await reader.run("etcdctl member add b --learner --peer-urls $peer_b; start b");
  assert.match(
    (await reader.run("retry etcdctl member promote $id_b")).join(),
    /^Member .* promoted/,
  );
});

test("a full store raises an alarm, which disarm lists and clears", async () => {
  const reader = await Reader.boot({ members: 1, flags: ["--quota-backend-bytes", "65536"] });
  const [error] = await reader.run(`etcdctl put k ${"v".repeat(70_000)}`);
  assert.equal(error, "Error: etcdserver: mvcc: database space exceeded");
  assert.match((await reader.run("etcdctl endpoint health"))[0], /Active Alarm\(s\): NOSPACE $/);
  assert.match((await reader.run("etcdctl alarm disarm")).join(), /^memberID:\d+ alarm:NOSPACE$/);
  assert.deepEqual(await reader.run("etcdctl alarm list"), []);
});

test("what the page lacks is one line, and changes nothing", async () => {
  const reader = await alone();
  const lines = [
    ...["etcdctl put k v --cacert x", "etcdctl put k v -w protobuf", "etcdctl snapshot save x"],
    ...["ETCDCTL_DEBUG=true etcdctl put k v", "etcdctl --endpoints=example.org:2379 put k v"],
    ...["cat file | etcdctl put k", "etcdctl put k v | jq", "etcdctl put k v >file", "constructor"],
  ];
  for (const line of lines) {
    assert.match((await reader.run(line)).join("\n"), /^This page lacks [^\n]*$/, line);
  }
  assert.deepEqual(await reader.run("etcdctl get k"), []);
});
