"""Clients that put, run transactions, watch, hold leases and compact while members are replaced."""

import itertools
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial

from book.cluster.members import Member
from book.lab.cluster import invariants, mixed
from book.lab.cluster.gateway import NETWORK_ERRORS, Failed, Gateway, Json, decode, encode
from book.lab.cluster.invariants import Write
from book.lab.cluster.mixed import Cluster, require, retry
from book.lab.cluster.stream_clients import Findings, LeaseHolder, Watcher

PREFIX = "load/"  # of all keys, except the one that `stream_clients.LeaseHolder` writes
COUNTER, HELD = f"{PREFIX}counter", f"{PREFIX}held"
HELD_TTL, ABANDONED_TTL = 20, 3  # seconds
TIMEOUT = 2.0  # seconds until a client tries another member


class Workload:
    """The clients and their results. Each request goes to a random member of `Cluster.serving`."""

    def __init__(self, cluster: Cluster, user: Gateway) -> None:
        self.cluster, self.user = cluster, user
        self.findings = Findings()
        self.acknowledged: list[Write] = []
        self._times: list[float] = []  # when each write was acknowledged
        self._numbers = itertools.count(1)
        self._watchers: list[Watcher] = []
        self._compacting = threading.Lock()
        self._compacted = 0
        self._over = threading.Event()

    @contextmanager
    def running(self) -> Iterator[None]:
        revision = self.cluster.await_ready(self.cluster.serving[0])
        self._watchers = [Watcher(self.findings, revision) for _ in range(2)]
        held = retry("grant a lease", partial(self._lease_key, HELD, HELD_TTL))
        holders = [LeaseHolder(self.findings, random.Random(seed)) for seed in range(2)]
        holders.append(LeaseHolder(self.findings, random.Random(), held, renewals=sys.maxsize))
        clients: list[Watcher | LeaseHolder] = [*self._watchers, *holders]
        loops: list[tuple[Callable[[], None], float]] = [
            *((self._put, 0.05), (self._put, 0.05), (self._increment, 0.1), (self._compact, 2)),
            *((partial(self._follow, each), 0.1) for each in clients),
        ]
        threads = [threading.Thread(target=self._repeat, args=each, daemon=True) for each in loops]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            self._over.set()
            for thread in threads:
                thread.join()

    def longest_pause(self) -> float:
        """Returns the longest time without an acknowledged write, in seconds."""
        return invariants.downtime(self._times)

    def summary(self) -> str:
        counts = "".join(f", {n:,} {name}" for name, n in sorted(self.findings.counts.items()))
        pause = f"longest pause {self.longest_pause():.1f} s"
        return f"{len(self.acknowledged):,} acknowledged writes{counts}, {pause}"

    def await_progress(self) -> None:
        """Waits until each kind of client has succeeded again."""
        before = self.findings.counts.copy()

        def attempt() -> None:
            for name in ("puts", "transactions", "compactions", "events", "keep-alives"):
                if self.findings.counts[name] == before[name]:
                    raise Failed(f"no {name} succeed")

        retry("serve the clients", attempt)

    @contextmanager
    def abandoned_lease(self) -> Iterator[None]:
        """Grants a lease before the block, and afterwards checks that it expires, but not early."""
        key = f"{PREFIX}abandoned/{next(self._numbers)}"

        def grant() -> float:
            requested = time.monotonic()
            self._lease_key(key, ABANDONED_TTL)
            return requested

        requested, lifetime = retry("grant a lease", grant), None
        yield
        end = time.monotonic() + mixed.TIMEOUT_SECONDS
        while lifetime is None and time.monotonic() < end:
            with suppress(Failed):
                if not self._call("kv/range", {"key": encode(key)}).get("kvs"):
                    lifetime = time.monotonic() - requested
            time.sleep(0.1)
        require(invariants.wrong_expiry(ABANDONED_TTL, lifetime))

    def verify(self) -> None:
        """Compares every member with what the clients have seen so far. The clients continue."""
        self.await_progress()
        acknowledged, increments = list(self.acknowledged), self.findings.counts["transactions"]
        for member in self.cluster.serving:
            name = self.cluster.describe(member)
            stored = retry(f"read all keys from {name}", partial(self._read_all, member))
            require(invariants.lost_writes(name, acknowledged, list(stored.values())))
            require(invariants.wrong_counter(name, increments, stored.get(COUNTER)))
            require([] if HELD in stored else [f"{name} has lost the key of a renewed lease"])
        with self._compacting:
            cluster = self.cluster
            revision = mixed.compare_hashes(cluster.etcdctl, cluster.root, cluster.serving)
        retry("receive all events", partial(self._require_watched, revision))
        require(self.findings.violations + invariants.watch_gaps(acknowledged, self.findings))
        mixed.require_no_alarm(self.cluster.etcdctl, self.cluster.serving)

    def _read_all(self, member: Member) -> dict[str, Json]:
        keys = {"key": encode(PREFIX), "range_end": encode(PREFIX + "~")}
        pairs = self.user.call(member.client, "kv/range", keys, 20).get("kvs", [])
        return {decode(pair["key"]): pair for pair in pairs}

    def _require_watched(self, revision: int) -> None:
        if (seen := min(watcher.seen for watcher in self._watchers)) < revision:
            raise Failed(f"a watcher is at revision {seen} of {revision}")

    def _repeat(self, step: Callable[[], None], pause: float) -> None:
        while not self._over.wait(pause):
            try:
                step()
            except (Failed, *NETWORK_ERRORS):
                self.findings.counts["failed requests"] += 1

    def _call(self, path: str, request: Json, user: Gateway | None = None) -> Json:
        url = random.choice(self.cluster.serving).client
        return (user or self.user).call(url, path, request, TIMEOUT)

    def _follow(self, client: Watcher | LeaseHolder) -> None:
        with closing(
            self.user.connect(random.choice(self.cluster.serving).client, TIMEOUT)
        ) as link:
            client.follow(link, self._over)

    def _lease_key(self, key: str, ttl: int) -> str:
        lease: str = self._call("lease/grant", {"TTL": ttl})["ID"]
        self._call("kv/put", {"key": encode(key), "lease": lease})
        return lease

    def _acknowledge(self, kind: str, key: str, value: str, response: Json) -> None:
        self.acknowledged.append(Write(key, value, int(response["header"]["revision"])))
        self._times.append(time.monotonic())
        self.findings.counts[kind] += 1

    def _put(self) -> None:
        number = next(self._numbers)
        key, value = f"{PREFIX}put/{number}", f"value {number}"
        self._acknowledge("puts", key, value, self._call("kv/put", _pair(key, value)))

    def _increment(self) -> None:
        """Increments the counter if it is unchanged. The same transaction puts a key that stays,
        and replaces a temporary key, so that compactions find deletions."""
        [old] = self._call("kv/range", {"key": encode(COUNTER)}).get("kvs", [{}])
        count = int(decode(old.get("value", "")) or 0)
        key, value = f"{PREFIX}txn/{next(self._numbers)}", str(count + 1)
        unchanged = {"target": "MOD", "mod_revision": old.get("mod_revision", 0)}
        steps = [
            {"request_put": _pair(each, value)} for each in (COUNTER, key, f"{PREFIX}last/{value}")
        ]
        steps.append({"request_delete_range": {"key": encode(f"{PREFIX}last/{count}")}})
        request = {"compare": [{"key": encode(COUNTER)} | unchanged], "success": steps}
        if (response := self._call("kv/txn", request)).get("succeeded"):
            self._acknowledge("transactions", key, value, response)

    def _compact(self) -> None:
        """Compacts only the revisions that all watchers have received, so any gap is a
        violation."""
        with self._compacting:
            revision = min(watcher.seen for watcher in self._watchers)
            if revision > self._compacted:
                self._compacted = revision
                self._call("kv/compaction", {"revision": revision}, self.cluster.root)
                self.findings.counts["compactions"] += 1


def _pair(key: str, value: str) -> Json:
    return {"key": encode(key), "value": encode(value)}
