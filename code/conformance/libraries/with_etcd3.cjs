// Runs Node's etcd3 client against HOST PORT: watch, transaction, lease, lock and election.
const assert = require("node:assert");
const { once } = require("node:events");
const { Etcd3 } = require("etcd3");

async function main(host, port) {
  const client = new Etcd3({ hosts: `${host}:${port}` });
  const watcher = await client.watch().prefix("node/").withPreviousKV().create();
  const lease = client.lease(30);
  const put = once(watcher, "put");
  await lease.put("node/a").value("1");
  assert.equal((await put)[0].value.toString(), "1");
  assert.equal((await lease.keepaliveOnce()).TTL, "30");

  const ask = client.if("node/a", "Value", "==", "1").then(client.get("node/a"));
  assert.ok((await ask.commit()).succeeded);
  const gone = once(watcher, "delete");
  await lease.revoke();
  assert.equal((await gone)[1].value.toString(), "1");
  await watcher.cancel();

  await client.lock("node").do(() => assert.rejects(client.lock("node").acquire()));
  const election = client.election("node");
  const ada = election.campaign("Ada");
  await ada.wait();
  const bob = election.campaign("Bob");
  assert.equal(await election.leader(), "Ada");
  await ada.resign();
  await bob.wait();
  await bob.resign();
  client.close();
  console.log("all is well");
}

main(...process.argv.slice(2));
