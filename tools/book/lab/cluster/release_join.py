"""Tests that a cluster of the first raftetcd release can be updated under load and then admit an
etcd.

That release supports neither users nor etcd's snapshots, so both must be rejected until the last
member is updated.
"""

from functools import partial

from book.cluster.members import Member
from book.lab.cluster import invariants, mixed, users
from book.lab.cluster.gateway import Failed
from book.lab.cluster.migration import Migration
from book.lab.cluster.mixed import Cluster, Program, require, retry

MAX_PAUSE = 5.0  # seconds without an acknowledged write; an election may take 2
TOO_OLD = "a member may be too old to manage users and roles"
INCOMPATIBLE = "incompatible with current running cluster"
ADD_USER = ("user", "add", "ann", "--no-password")


def run(old: Program, new: Program, migration: Migration, etcd: Program) -> None:
    """Updates the cluster from `old` to `new`, and adds an etcd. Raises a Refusal at the first
    violation."""
    cluster = migration.cluster
    migration.begin(old)
    with migration.load.running():
        *others, last = cluster.members
        for member in others:
            _update(migration, member, new)
            _require_no_users(cluster, member)
        _require_no_etcd(cluster, etcd)
        _update(migration, last, new)
        if (pause := migration.load.longest_pause()) > MAX_PAUSE:
            require([f"no write was acknowledged for {pause:.1f} seconds during the update"])
        retry("add a user after the update", partial(cluster.ctl, *ADD_USER))
        migration.admit(etcd)
        migration.verify()
    require(invariants.missing_snapshots(migration.snapshots, (str(new), str(etcd))))
    users.compare_buckets(cluster, ("auth", "authUsers"))


def _update(migration: Migration, member: Member, program: Program) -> None:
    """Restarts `member` with `program`. The other members must serve the clients meanwhile."""
    cluster = migration.cluster
    migration.announce(f"Updating {member.name}")
    cluster.stop(member)
    migration.load.await_progress()
    member.command[0] = program.path
    member.start()
    cluster.await_ready(member)
    migration.verify()


def _require_no_users(cluster: Cluster, updated: Member) -> None:
    try:
        response = cluster.ctl(*ADD_USER, at=[updated])
    except Failed as failure:
        response = str(failure)
    if TOO_OLD not in response:
        require([f"{updated.name} did not reject a user while an old member was left: {response}"])


def _require_no_etcd(cluster: Cluster, etcd: Program) -> None:
    """Checks that an etcd cannot join. `member add` does not name a program, so the etcd can be
    rejected only when it starts."""
    learner = cluster.add_learner(etcd)
    if not mixed.exit_status(learner) or INCOMPATIBLE not in mixed.log_of(learner):
        require([f"{etcd} was not rejected while an old member was left"])
    cluster.remove(learner)
