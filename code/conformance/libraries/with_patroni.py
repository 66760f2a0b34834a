"""Runs Patroni's own etcd client, which uses the JSON API, against HOST PORT. One of two databases
becomes the leader, and loses the leadership when it stops renewing its lease."""

import sys
import time
from typing import Any

from patroni.dcs.etcd3 import Etcd3
from patroni.postgresql.mpp import get_mpp


def database(name: str, ttl: int) -> Any:
    config = {"host": f"{sys.argv[1]}:{sys.argv[2]}", "namespace": "/patroni/", "scope": "book"}
    times = {"ttl": ttl, "retry_timeout": 10, "loop_wait": 1}
    return Etcd3(config | times | {"name": name}, get_mpp({}))


def leader_at(other: Any, name: str | None) -> None:
    """Patroni learns of changes through its watch, so they appear after a delay."""
    end = time.monotonic() + 60
    while getattr(other.get_cluster().leader, "name", None) != name:
        assert time.monotonic() < end, name
        time.sleep(0.1)


two, one = database("two", 120), database("one", 10)
assert one.initialize(sysid="7")
assert one.touch_member({"state": "running"})
assert one.attempt_to_acquire_leader()
leader_at(two, "one")
assert not two.attempt_to_acquire_leader()
leader_at(two, None)
assert two.attempt_to_acquire_leader()
leader_at(two, "two")
assert two.update_leader(two.get_cluster(), 1)
assert two.delete_cluster()
print("all is well")
