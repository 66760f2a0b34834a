"""Runs Python's etcd3 client against HOST PORT: keys, transaction, watch, lease and lock."""

import sys

import etcd3

client = etcd3.client(sys.argv[1], int(sys.argv[2]), timeout=30)
first = client.put("python/a", "1").header.revision
events, cancel = client.watch_prefix("python/", start_revision=first)
steps = client.transactions
done, _ = client.transaction([steps.value("python/a") == "1"], [steps.put("python/a", "2")], [])
assert done

lease = client.lease(8)
client.put("python/b", "3", lease=lease)
assert lease.refresh()[0].TTL == 8
assert lease.keys == [b"python/b"]
heard = [next(events) for _ in range(4)]
assert [event.value for event in heard] == [b"1", b"2", b"3", b""]
assert isinstance(heard[-1], etcd3.events.DeleteEvent)
cancel()

with client.lock("python") as lock:
    assert lock.is_acquired()
assert len(list(client.members)) == 3

client.compact(heard[-1].mod_revision)
try:
    next(client.watch("python/a", start_revision=first)[0])
except etcd3.exceptions.RevisionCompactedError:
    print("all is well")
