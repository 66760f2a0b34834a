"""Configures and verifies the cluster of `./book endure --mixed`, which has both etcd and raftetcd
members."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.cluster import stock_etcd
from book.cluster.members import Address, Member
from book.lab.cluster import comparisons, mixed
from book.lab.cluster.gateway import Gateway
from book.lab.cluster.mixed import Program

PROGRESS = "--watch-progress-notify-interval"


@dataclass(frozen=True)
class Mix:
    """The first `count` members run etcd, and the others run raftetcd."""

    etcd: Program
    etcdctl: str
    count: int = 1

    def members(
        self, raftetcd: Path, addresses: Sequence[Address], folder: Path, *flags: str
    ) -> list[Member]:
        """Configures the members of the mixed cluster. The arguments are those of `members.of`."""
        etcd_members = stock_etcd.of(
            self.etcd.path, addresses, folder, *self._flags_for_etcd(flags)
        )
        ours = stock_etcd.of(raftetcd, addresses, folder, *flags, *comparisons.FLAGS)
        return etcd_members[: self.count] + ours[self.count :]

    def verify(self, cluster: Sequence[Member], counts: Counter[str]) -> None:
        """Compares the hashes after a round, and counts which program leads."""
        mixed.compare_hashes([self.etcdctl], Gateway(), cluster)
        mixed.require_no_alarm([self.etcdctl], cluster)
        counts["hash comparisons"] += 1
        statuses = [
            member.send_request("/v3/maintenance/status", "POST", "{}") for member in cluster
        ]
        for number, status in enumerate(statuses):
            if status and status.get("leader") == status["header"]["member_id"]:
                counts[f"rounds ended under {'etcd' if number < self.count else 'raftetcd'}"] += 1

    def _flags_for_etcd(self, flags: Sequence[str]) -> list[str]:
        """Adapts the flags to etcd's version. Debian's etcd 3.4 can send a progress notification
        before earlier events (etcd#15220), so it keeps its default interval of ten minutes."""
        at = flags.index(PROGRESS)
        progress = [] if self.etcd.etcd == "3.4" else [self.etcd.flag(PROGRESS[2:]), flags[at + 1]]
        return [*flags[:at], *progress, *flags[at + 2 :]]
