"""The invariants of a cluster of etcd and raftetcd. Each function returns the violations in data
that the caller has collected. Tested by tests/lab/cluster/test_invariants.py."""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from book.lab.cluster.bolt import Buckets
from book.lab.cluster.gateway import Json, decode
from book.lab.cluster.stream_clients import Findings

EXAMPLES = 3  # how many violations of one kind are reported
PEERS_CHECKED = re.compile(r'finished peer corruption check.*"number-of-peers-checked":(\d+)')


@dataclass(frozen=True)
class Write:
    """A value and the revision that stored it."""

    key: str
    value: str
    revision: int

    @staticmethod
    def of(pair: Json) -> Write:
        return Write(decode(pair["key"]), decode(pair.get("value", "")), int(pair["mod_revision"]))


def lost_writes(member: str, acknowledged: Sequence[Write], stored: Sequence[Json]) -> list[str]:
    """Reports the acknowledged writes that are not stored unchanged. No key is written twice."""
    present = set(map(Write.of, stored))
    lost = [write for write in acknowledged if write not in present]
    return [f"{member} has lost the acknowledged {write}" for write in lost[:EXAMPLES]]


def wrong_counter(member: str, increments: int, counter: Json | None) -> list[str]:
    """Reports a lost or repeated increment. Transactions increment the counter by compare-and-swap,
    so its value must equal its version."""
    value, version = (int(decode(counter["value"])), int(counter["version"])) if counter else (0, 0)
    if value == version and value >= increments:
        return []
    return [f"{member}'s counter is {value} at version {version} after {increments} increments"]


def watch_gaps(acknowledged: Sequence[Write], findings: Findings) -> list[str]:
    """`stream_clients.Watcher` checks that revisions are consecutive. This function checks that
    they contain every write, and that no watcher had to skip compacted revisions."""
    events = (event for each in list(findings.revisions.values()) for event in each)
    delivered = {Write.of(event["kv"]) for event in events}
    missed = [write for write in acknowledged if write not in delivered]
    violations = [f"no watcher received {write}" for write in missed[:EXAMPLES]]
    if findings.counts["watches compacted"]:
        violations.append("a watch was cancelled as compacted, although its next revision was not")
    return violations


def wrong_expiry(ttl: int, lifetime: float | None) -> list[str]:
    """Reports a lease that expired early or never. `lifetime` is the time from the request for the
    lease until its key was seen to be deleted, or None if the key remained."""
    if lifetime is None:
        return [f"an abandoned lease of {ttl} seconds did not expire"]
    return (
        [f"a lease of {ttl} seconds expired after {lifetime:.2f} seconds"] if lifetime < ttl else []
    )


def unequal_hashes(hashes: Mapping[str, Json]) -> list[str]:
    """Reports a difference among `hashes`, the members' HashKV responses for one revision."""
    found = {name: (each["hash"], each.get("compact_revision")) for name, each in hashes.items()}
    if len(set(found.values())) == 1:
        return []
    return [f"the members' hashes and compacted revisions differ: {found}"]


def raised_alarms(listed: str) -> list[str]:
    """Reports each alarm in `listed`, the output of `etcdctl alarm list`."""
    found = re.findall(r"memberID:(\d+) +alarm:(\w+)", listed)
    return [f"member {int(member):x} has the alarm {alarm}" for member, alarm in found]


def has_checked_peers(log: str, peers: int) -> bool:
    """Returns whether an etcd's corruption check got a hash from all its peers. The absence of an
    alarm proves nothing, because etcd raises none for a peer that does not respond."""
    return any(int(count) >= peers for count in PEERS_CHECKED.findall(log))


def unequal_buckets(databases: Mapping[str, Buckets], names: Sequence[str]) -> list[str]:
    """HashKV does not cover users and roles, so the members' buckets are compared row by row."""
    mismatches = [
        f"{member} has no rows in the bucket {name}"
        for member, buckets in databases.items()
        for name in names
        if not buckets.get(name)
    ]
    for (left, left_db), (right, right_db) in pairwise(databases.items()):
        for name in names:
            rows = left_db.get(name, {}).items() ^ right_db.get(name, {}).items()
            if keys := sorted({key.decode() for key, _ in rows}):
                mismatches.append(
                    f"{left} and {right} differ in the bucket {name} at {', '.join(keys)}"
                )
    return mismatches


def missing_snapshots(
    transfers: Collection[tuple[str, str]], *wanted: tuple[str, str]
) -> list[str]:
    """Reports the `wanted` snapshot transfers that did not happen. Each pair names the sending
    program and the receiving program."""
    return [
        f"no {receiver} caught up by a snapshot from {sender}"
        for sender, receiver in wanted
        if (sender, receiver) not in transfers
    ]


def downtime(times: Sequence[float]) -> float:
    """Returns the longest interval between these moments, in seconds."""
    return max((later - earlier for earlier, later in pairwise(sorted(times))), default=0)
