"""Tests a live migration: replaces three etcds with three raftetcds and back, one at a time, under
load."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from book.cluster.members import Member
from book.lab.cluster import comparisons, invariants, mixed, users
from book.lab.cluster.gateway import Failed, encode
from book.lab.cluster.mixed import Cluster, Program, require, retry
from book.lab.cluster.workload import Workload

MEMBERS = 3
RESTORED = "restored snapshot"  # both etcd and raftetcd log this text after installing a snapshot


class Migration:
    """Changes the members of a cluster, and raises a Refusal at the first violation."""

    def __init__(self, cluster: Cluster, announce: Callable[[str], None] = lambda _: None) -> None:
        self.cluster, self.announce = cluster, announce
        self.load = Workload(cluster, cluster.root)
        self.replaced = 0
        self.snapshots: set[tuple[str, str]] = set()  # the programs of sender and receiver

    def round_trip(self, etcd: Program, raftetcd: Program, has_auth: bool = False) -> None:
        self.begin(etcd, has_auth)
        with self.load.running():
            self.replace_all(raftetcd)
            self.replace_all(etcd)
        both_ways = (str(etcd), str(raftetcd)), (str(raftetcd), str(etcd))
        require(invariants.missing_snapshots(self.snapshots, *both_ways))

    def begin(self, program: Program, has_auth: bool = False) -> None:
        """Starts a new cluster, and writes until the log's first entries are compacted."""
        self.announce(f"Starting {MEMBERS} members of {program}")
        self.cluster.found(program, MEMBERS)
        count = 2 * int(mixed.SNAPSHOT_COUNT) + mixed.ETCD_34_CATCH_UP * (program.etcd == "3.4")
        url = self.cluster.serving[0].client
        put = partial(self.cluster.root.call, url, "kv/put", {"key": encode("filler")})
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda _: retry("put a key", put), range(count)))
        if has_auth:
            self.load.user = users.enable(self.cluster)

    def replace_all(self, program: Program) -> None:
        for old in self.cluster.members:
            self.admit(program)
            self.announce(f"Removing {self.cluster.describe(old)}")
            self.cluster.remove(old)
            self.verify()
            self.replaced += 1

    def admit(self, program: Program) -> Member:
        """Adds a learner, promotes it and makes it the leader."""
        cluster = self.cluster
        self.announce(f"Adding a learner that runs {program}")
        newcomer = cluster.add_learner(program)
        name = cluster.describe(newcomer)
        self.announce(f"Waiting for {name} to catch up")
        self._catch_up(newcomer)
        self.announce(f"Promoting {name}")
        cluster.promote(newcomer)
        if cluster.root.user:
            users.verify(cluster, newcomer)
        self._await_corruption_check()
        self.announce(f"Moving the leadership to {name}")
        with self.load.abandoned_lease():
            cluster.move_leader(newcomer)
        return newcomer

    def verify(self) -> None:
        self.announce("Comparing the members' keys and hashes")
        self._await_corruption_check()
        self.load.verify()
        require(comparisons.reports(self.cluster.members))

    def _catch_up(self, learner: Member) -> None:
        """Waits until the learner has caught up, and then restarts it, because etcd validates parts
        of a snapshot only at startup."""
        cluster = self.cluster
        leader = retry("find the leader", cluster.leader)
        cluster.await_learner(learner)
        if RESTORED in mixed.log_of(learner) and leader is retry("find the leader", cluster.leader):
            sender, receiver = (str(cluster.programs[each.name]) for each in (leader, learner))
            self.snapshots.add((sender, receiver))
        cluster.stop(learner)
        learner.start()
        cluster.await_learner(learner)

    def _await_corruption_check(self) -> None:
        """If an etcd leads, waits until it has compared its hash with those of all members."""
        cluster = self.cluster
        earlier = {member.name: len(mixed.log_of(member)) for member in cluster.members}

        def attempt() -> None:
            leader = cluster.leader()
            log = mixed.log_of(leader)[earlier[leader.name] :]
            is_etcd = cluster.programs[leader.name].etcd
            if is_etcd and not invariants.has_checked_peers(log, len(cluster.members) - 1):
                raise Failed(f"{cluster.describe(leader)} did not get a hash from every peer")

        retry("see etcd's corruption check finish", attempt)
