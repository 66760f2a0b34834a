"""Checks of clusters in which etcd and raftetcd are members at the same time."""

from collections.abc import Callable
from functools import partial

from book.checks import code
from book.checks.outcome import Context, Outcome
from book.common.refusal import Refusal
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.cluster import divergence, etcds, mixed, older, release_join
from book.lab.cluster.migration import Migration
from book.lab.cluster.mixed import Program
from book.lab.conformance import peers

OLDEST, NEWEST = etcds.VERSIONS[0], etcds.VERSIONS[-1]


def there_and_back(version: str, is_secure: bool, _: Context) -> Outcome:
    def scenario(migration: Migration, etcd: Program) -> None:
        migration.round_trip(etcd, Program(code.program("raftetcd")), is_secure)

    return _run(scenario, version, is_secure)


def after_update(_: Context) -> Outcome:
    """Uses the same unoptimised programs as the check `release-update`."""
    old = older.unoptimised_program(older.SECOND, "raftetcd")
    if not old:
        return Outcome(skipped=f"this clone lacks commit {older.SECOND[:8]}")
    new = shared_build.program(stage_tree(), "raftetcd")
    return _run(partial(release_join.run, Program(old), Program(new)), NEWEST, has_tls=False)


def diverged_member(_: Context) -> Outcome:
    """Needs only Debian's etcd and an unoptimised raftetcd."""
    try:
        etcd, etcdctl = etcds.programs_for_version(OLDEST)
    except peers.Absent as reason:
        return Outcome(skipped=f"no etcd {OLDEST}: {reason}")
    raftetcd = Program(shared_build.program(stage_tree(), "raftetcd"))
    try:
        with mixed.temporary(etcdctl) as cluster:
            divergence.among_raftetcds(cluster, raftetcd)
        with mixed.temporary(etcdctl) as cluster:
            divergence.beside_etcds(cluster, raftetcd, Program(etcd, OLDEST))
    except Refusal as refusal:
        return Outcome(0, 1, str(refusal))
    return Outcome(2)


def _run(scenario: Callable[[Migration, Program], None], version: str, has_tls: bool) -> Outcome:
    try:
        etcd, etcdctl = etcds.programs_for_version(version)
    except peers.Absent as reason:
        return Outcome(skipped=f"no etcd {version}: {reason}")
    log: list[str] = []
    try:
        with mixed.temporary(etcdctl, has_tls) as cluster:
            migration = Migration(cluster, log.append)
            scenario(migration, Program(etcd, version))
    except Refusal as refusal:
        return Outcome(0, 1, "\n".join([*log, str(refusal)]))
    return Outcome(1, 0, "\n".join([*log, migration.load.summary()]))
