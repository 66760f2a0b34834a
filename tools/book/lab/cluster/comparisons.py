"""Observes how raftetcd members compare their data with their peers. Tested by
tests/lab/cluster/test_comparisons.py."""

import re
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from book.cluster import members
from book.cluster.members import Address, Member
from book.common import local_http
from book.lab.cluster import mixed
from book.lab.cluster.gateway import NETWORK_ERRORS, Failed

# Enables all four corruption checks, with short intervals because members are killed frequently.
FLAGS = (
    "--peer-comparison-interval=500ms",
    "--corrupt-check-time=1s",
    "--compact-hash-check-time=1s",
    "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true",
)
REPORT = re.compile(r"data mismatch with member .*|alarm CORRUPT of member \w+ is raised")
EQUAL = re.compile(r'^raftkv_peer_comparisons_total\{To="(\w+)",result="equal"\} (\d+)$', re.M)
MISMATCH = re.compile(r'^raftkv_peer_data_mismatch\{To="(\w+)"\} 1$', re.M)


def of(raftetcd: Path, addresses: Sequence[Address], folder: Path, *flags: str) -> list[Member]:
    """Configures members like `members.of`, with frequent corruption checks."""
    return members.of(raftetcd, addresses, folder, *flags, *FLAGS)


def metrics_of(member: Member) -> str:
    """Returns the body of GET /metrics, or an empty string if the member does not respond."""
    with suppress(*NETWORK_ERRORS):
        with local_http.urlopen(f"{member.client}/metrics", timeout=1) as response:
            return str(response.read().decode())
    return ""


def reports(cluster: Sequence[Member]) -> list[str]:
    """Returns each member's first mismatch or CORRUPT alarm. The log outlives a restart, which
    resets the metrics."""
    found = ((member.name, REPORT.search(mixed.log_of(member))) for member in cluster)
    return [f"{name} reports: {report[0]}" for name, report in found if report]


class Tally:
    """Counts the comparisons that found equal data, on the members that have FLAGS."""

    def __init__(self, cluster: Sequence[Member]) -> None:
        self.peers = len(cluster) - 1
        self.members = [member for member in cluster if FLAGS[0] in member.command]
        self._counted: dict[tuple[str, int, str], int] = {}  # by member, process and peer

    def count(self) -> int:
        """Returns the number of comparisons since the previous call."""
        return sum(self._new_comparisons(member).total() for member in self.members)

    def await_all_pairs(self, timeout: float) -> None:
        """Waits until each member has completed a new comparison with each peer and found equal
        data. Raises a Refusal after `timeout` seconds."""
        found = {member.name: Counter[str]() for member in self.members}

        def attempt() -> None:
            for member in self.members:
                found[member.name] += self._new_comparisons(member)
            if silent := [name for name, peers in found.items() if len(peers) < self.peers]:
                raise Failed(f"{silent[0]} has compared itself only with {list(found[silent[0]])}")

        self.count()
        mixed.retry("see every member compare itself with every peer", attempt, timeout)

    def _new_comparisons(self, member: Member) -> Counter[str]:
        new = Counter[str]()
        for peer, total in EQUAL.findall(metrics_of(member)):
            key = (member.name, member.child.pid if member.child else 0, peer)
            new[peer] = int(total) - self._counted.get(key, 0)
            self._counted[key] = int(total)
        return +new
