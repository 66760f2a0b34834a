"""`./book cluster --migrate`: runs the test of a migration, and shows it on the cluster's page."""

import threading
import time
from contextlib import suppress
from functools import partial
from typing import Any

from book.cluster import revisions, show
from book.cluster.members import Member
from book.cluster.watching import Watch
from book.common import ports, terminal
from book.lab.cluster import etcds, migration, mixed
from book.lab.cluster.gateway import Failed
from book.lab.cluster.mixed import Cluster
from book.setup import install


def run(version: str, port: int | None, optimised: bool = False) -> None:
    """Migrates a temporary cluster. The page stays open until Ctrl-C."""
    install.ensure("cluster-etcd")
    etcd, etcdctl = etcds.for_command(version)
    raftetcd = mixed.Program(show.build("raftetcd", optimised))
    with suppress(KeyboardInterrupt), mixed.temporary(etcdctl) as cluster:
        watch = MigrationWatch(cluster)
        server = ports.open_at(port, show.PORT, partial(show.listen, watch))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        show.announce_page(server.server_port)
        watch.migration.round_trip(mixed.Program(etcd, version), raftetcd)
        watch.announce(f"Back on etcd {version}, with every acknowledged write")
        terminal.good(f"No violation: {watch.migration.load.summary()}.")
        while True:
            time.sleep(3600)
    terminal.line()
    terminal.line("All members have stopped, and their data is deleted.")


class MigrationWatch(Watch):
    """Follows a migration. `members` is empty, so that the page cannot kill a member. There is no
    message trace, because etcd does not report its messages."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__([])
        self.migration = migration.Migration(cluster, self.announce)
        self.step = ""

    def announce(self, step: str) -> None:
        self.step = step
        terminal.line(f"  {step}")

    def current_state(self) -> dict[str, Any]:
        cluster, load = self.migration.cluster, self.migration.load
        return {
            "members": [self._card(member) for member in cluster.members],
            "trace": self.trace(),
            "store": revisions.newest(cluster.serving),
            "migration": {
                "step": self.step,
                "replaced": self.migration.replaced,
                "replacements": 2 * migration.MEMBERS,
                "writes": len(load.acknowledged),
                "longestPause": round(load.longest_pause(), 1),
            },
        }

    def _card(self, member: Member) -> dict[str, Any]:
        cluster, status = self.migration.cluster, None
        with suppress(Failed):
            status = status_shown(cluster.root.call(member.client, "maintenance/status", {}, 0.5))
        card = {"name": member.name, "client": member.client, "isUp": member.is_up}
        return card | {"program": str(cluster.programs[member.name]), "status": status}


def status_shown(status: dict[str, Any]) -> dict[str, Any]:
    """Converts the response of etcd's Status call to the fields of raftetcd's /status."""
    leads = status.get("leader") == status["header"]["member_id"]
    return {
        "raftState": "StateLeader" if leads else "StateFollower",
        "isLearner": status.get("isLearner", False),
        "term": int(status.get("raftTerm", 0)),
        "commit": int(status.get("raftIndex", 0)),
        "applied": int(status.get("raftAppliedIndex", 0)),
    }
