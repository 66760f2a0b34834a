"""Clients that watch keys and hold leases while faults are injected, and check the guarantees of
watches and leases."""

import http.client
import json
import random
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any
from urllib.parse import urlsplit

from book.cluster.members import Member

EVERY_KEY = {"key": "AA==", "range_end": "AA=="}
NETWORK_ERRORS = (OSError, ValueError, http.client.HTTPException)
Json = dict[str, Any]


@dataclass
class Findings:
    """The counts and violations of all clients together."""

    counts: Counter[str] = field(default_factory=Counter)
    violations: list[str] = field(default_factory=list)
    # The events of each revision, as first received by any watcher.
    revisions: dict[int, list[Json]] = field(default_factory=dict)


@dataclass
class Watcher:
    """Watches all keys. Every revision changes a key, so the revisions must be consecutive."""

    findings: Findings
    seen: int = 1

    def on_response(self, response: Json) -> None:
        current = int(response["header"].get("revision", 0))
        if "compact_revision" in response:
            self.findings.counts["watches compacted"] += 1
            self.seen = int(response["compact_revision"]) - 1
        elif "events" not in response and "created" not in response and current != self.seen:
            self.findings.violations.append(
                f"a watcher at revision {self.seen} received a progress notification for revision "
                f"{current}"
            )
        for number, group in groupby(response.get("events", []), lambda e: e["kv"]["mod_revision"]):
            revision, events = int(number), list(group)
            if revision != self.seen + 1:
                self.findings.violations.append(
                    f"a watcher received revision {revision} after revision {self.seen}"
                )
            elif self.findings.revisions.setdefault(revision, events) != events:
                self.findings.violations.append(f"two watchers disagree about revision {revision}")
            self.findings.counts["events"] += len(events)
            self.seen = revision

    def follow(self, link: http.client.HTTPConnection, stop: threading.Event) -> None:
        """Watches for about a second, so that the caller resumes at another member."""
        request = EVERY_KEY | {"start_revision": self.seen + 1, "progress_notify": True}
        link.request("POST", "/v3/watch", json.dumps({"create_request": request}))
        end = time.monotonic() + 1
        for line in link.getresponse():
            if not (response := json.loads(line).get("result")):
                return
            self.on_response(response)
            if "canceled" in response or stop.is_set() or time.monotonic() > end:
                return


@dataclass
class LeaseHolder:
    """Renews a lease for a while, and then waits for it to expire."""

    findings: Findings
    rng: random.Random
    lease: str = ""
    renewals: int = 0
    earliest_expiry: float = 0  # the earliest permitted expiry, in time.monotonic()

    def on_response(self, ttl: int, sent: float, received: float) -> None:
        """Records a response. `ttl` is a lower bound on the remaining time, or -1 if the lease has
        expired."""
        if ttl >= 0:
            self.earliest_expiry = max(self.earliest_expiry, sent + ttl)
            return
        if received < self.earliest_expiry:
            early = self.earliest_expiry - received
            self.findings.violations.append(f"lease {self.lease} expired {early:.3f} seconds early")
        self.findings.counts["leases ended"] += 1
        self.lease, self.earliest_expiry = "", 0

    def follow(self, link: http.client.HTTPConnection, stop: threading.Event) -> None:
        sent = time.monotonic()
        if not self.lease:
            response = _post(link, "lease/grant", {"TTL": self.rng.randint(1, 3)})
            self.lease, self.renewals = response.get("ID", ""), self.rng.randrange(20)
            if self.lease:
                self.on_response(int(response["TTL"]), sent, time.monotonic())
                _post(link, "kv/put", {"key": "bGVhc2Vk", "lease": self.lease})
        elif self.renewals:
            self.renewals -= 1
            if response := _post(link, "lease/keepalive", {"ID": self.lease}).get("result", {}):
                self.findings.counts["keep-alives"] += 1
                self.on_response(int(response.get("TTL", -1)), sent, time.monotonic())
        elif _post(link, "lease/timetolive", {"ID": self.lease}).get("TTL") == "-1":
            self.on_response(-1, sent, time.monotonic())
        elif self.rng.random() < 0.03:  # frequent elections may keep the lease from expiring
            self.renewals = self.rng.randrange(100)
        stop.wait(self.rng.uniform(0, 0.2))


def _post(link: http.client.HTTPConnection, path: str, request: Json) -> Json:
    link.request("POST", f"/v3/{path}", json.dumps(request))
    response: Json = json.loads(link.getresponse().readline())
    return response


def _run_client(client: Watcher | LeaseHolder, urls: Sequence[str], stop: threading.Event) -> None:
    while not stop.wait(0.01):
        link = http.client.HTTPConnection(urlsplit(random.choice(urls)).netloc, timeout=1)
        with closing(link), suppress(*NETWORK_ERRORS):
            client.follow(link, stop)


@contextmanager
def running(cluster: Sequence[Member], findings: Findings) -> Iterator[None]:
    """Runs two watchers and three lease holders, which connect to random members."""
    stop, urls = threading.Event(), [member.client for member in cluster]
    clients: list[Watcher | LeaseHolder] = [Watcher(findings), Watcher(findings)]
    clients += [LeaseHolder(findings, random.Random(seed)) for seed in range(3)]
    threads = [
        threading.Thread(target=_run_client, args=(c, urls, stop), daemon=True) for c in clients
    ]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stop.set()
        for thread in threads:
            thread.join()
