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
    ...["etcdctl lock k -- printenv ETCD_LOCK_REV", "etcdctl lock k -- sh -c printenv"],
    ...["etcdctl watch k -- printenv", "etcdctl watch k -- echo echo"],
    ...["printf '\\nput k v\\nget k -h\\n\\n\\n' | etcdctl txn"],
    ...['etcdctl --endpoints "$client_a, $client_a" endpoint health'],
    ...["etcdctl --user root endpoint status --cluster"],
  ];
  for (const line of lines) {
    assert.match((await reader.run(line)).join("\n"), /^This page lacks [^\n]*$/, line);
  }
  assert.deepEqual(await reader.run("etcdctl get k --prefix"), []);
});

test("lock refuses a missing program before it writes", async () => {
  const reader = await alone();
  const { commit } = reader.cluster.look("a");
  await reader.run("etcdctl lock printer -- printenv ETCD_LOCK_REV");
  assert.equal(reader.cluster.look("a").commit, commit);
});

test("the command of a lock has no input, and the variables of an outer lock", async () => {
  const reader = await alone();
  assert.deepEqual(await reader.run("etcdctl lock x -- grep hi <<<hi"), ["Error: exit status 1"]);
  const nested = "etcdctl lock x -- etcdctl lock y -- sh -c 'echo $ETCD_LOCK_KEY'";
  assert.match((await reader.run(nested)).join(), /^x\/\w+$/);
});

test("-h before a command shows that command's usage", async () => {
  const reader = await alone();
  assert.match((await reader.run("etcdctl -h put k v"))[0], /^Usage in this page: etcdctl put/);
  assert.equal(reader.status, 0);
});

test("endpoint health lists the endpoints in the order of their responses", async () => {
  const reader = await Reader.boot();
  await reader.run("crash a; leader");
  const [first, second] = await reader.run(
    "etcdctl --endpoints $client_a,$client_b endpoint health",
  );
  assert.match(`${first}|${second}`, /^\S+b:2379 is healthy.*\|\S+a:2379 is unhealthy/);
});

const ENABLE_AUTH = "etcdctl user add root:pw; etcdctl auth enable";

test("a watch logs in again after its member has restarted", async () => {
  const reader = await alone();
  await reader.run(`${ENABLE_AUTH}; etcdctl --user root:pw watch a &`);
  await reader.run("crash a; start a; leader; sleep 1");
  const lines = await reader.run("etcdctl --user root:pw put a 1");
  assert.deepEqual(lines.sort(), ["1", "OK", "PUT", "a"]);
});

test("a login that the server has failed is not repeated", async () => {
  const reader = await Reader.boot();
  await reader.run(`${ENABLE_AUTH}; cut a`);
  const began = reader.cluster.now;
  const [error] = await reader.run("etcdctl --user root:pw --dial-timeout=20s get k");
  assert.match(error, /^Error: etcdserver: /);
  assert.ok(reader.cluster.now - began < 10_000);
});

for (const name of ["c", "a"]) {
  test(`${name} is removed and added again, and joins with an empty disk`, async () => {
    const reader = await Reader.boot();
    await reader.run("etcdctl put k v; export ETCDCTL_ENDPOINTS=$client_b");
    await reader.run(`crash ${name}; leader; retry etcdctl member remove $id_${name}`);
    assert.match((await reader.run(`start ${name}`)).join(), /^start: . is not a member; first/);
    await reader.run(`retry etcdctl member add ${name} --peer-urls $peer_${name}`);
    assert.deepEqual(await reader.run(`start ${name}`), []);
    assert.deepEqual(await reader.run(`etcdctl --endpoints $client_${name} get k`), ["k", "v"]);
    assert.equal(reader.cluster.look(name).id, reader.shell.variables.get(`id_${name}`));
    assert.deepEqual(await reader.run(`crash ${name}; start ${name}`), []);
    assert.equal(reader.cluster.look(name).revision, 2);
  });
}

test("a member that removes itself is known as removed", async () => {
  const reader = await Reader.boot();
  await reader.run("etcdctl member remove $id_a; sleep 5");
  assert.match((await reader.run("start a")).join(), /^start: a is not a member; first/);
});

test("a line behind a watch is echoed with a hint, and the background discards it", async () => {
  const reader = await alone();
  await reader.run("etcdctl put x 1; etcdctl watch x", 500);
  const [echo, hint, ...rest] = await reader.run("etcdctl del x", 3000);
  assert.deepEqual([echo, rest], ["etcdctl del x", []]);
  assert.match(hint, /To the background/);
  reader.shell.background();
  assert.deepEqual(await reader.run("etcdctl get x"), ["x", "1"]);
});

test("pasted lines wait for short commands and for sleep without a hint", async () => {
  const reader = await alone();
  assert.deepEqual(await reader.run("etcdctl put x 1\nsleep 3\necho done"), ["OK", "done"]);
});

test("wait returns the status of a job that has already ended", async () => {
  const reader = await alone();
  await reader.run("true & p=$!; false & q=$!; sleep 0.2");
  assert.deepEqual(await reader.run("wait $p && echo ok; wait $q; echo $?"), ["ok", "1"]);
  assert.deepEqual(await reader.run("wait 7; echo $?"), ["wait: 7: no such job", "127"]);
});

test("retry prints the errors of its command as output", async () => {
  const reader = await alone();
  assert.deepEqual(await reader.run("retry sh -c 'echo oops >&2' 2>/dev/null"), ["oops"]);
});
