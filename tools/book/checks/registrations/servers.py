"""Registers the checks of clusters of the book's own servers."""

from book.checks import (
    api,
    cluster,
    code,
    configuration,
    remedies,
)
from book.checks.default import LAST_BUILD
from book.checks.outcome import Check, Depth
from book.checks.places import TREE, WEAVE
from book.checks.registrations.common import OPTIMISED, long_check
from book.lab.remedies import flag_values

IN_BROWSERS = (
    *("glance", "pages", "firefox", "webkit", "chinese", "paper", "reading", "published"),
    *("readme-container", "readme-publish"),
    *("compiled", "listings", "player", "verdicts"),
)
REMEDIES = TREE + WEAVE + tuple(f"tools/book/lab/{name}" for name in ("api", "cluster", "remedies"))


def of_members() -> list[Check]:
    return [
        long_check(
            "power-cuts",
            f"every member recovers after each of {code.POWER_CUTS:,} simulated power cuts",
            code.power_cuts,
            TREE + WEAVE,
            counts=code.last_tree,
            needs=(OPTIMISED,),
            tools="stages",
        ),
        long_check(
            "cluster",
            f"three processes, killed {cluster.KILLS} times while clients write, lose no data",
            cluster.check,
            TREE + WEAVE + ("tools/book/lab/cluster", "tools/book/tests/lab/cluster/raftkv"),
            depth=Depth.DEEP,
            needs=(LAST_BUILD,),
        ),
        long_check(
            "outages",
            "members lose no data in power cuts or network partitions",
            cluster.outages_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            # It creates networks, and a browser aborts its requests when a network comes or goes.
            after=("cluster", *IN_BROWSERS),
        ),
        long_check(
            "update",
            "a rolling upgrade from an older version works, and a downgrade is then rejected",
            cluster.update_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        long_check(
            "release-update",
            "raftkv and raftetcd take over the clusters and directories of earlier releases",
            cluster.release_update_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            after=("cluster",),
        ),
        long_check(
            "seat",
            "a witness in an etcd cluster votes, leads, restarts, and restores a member",
            cluster.witness_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        long_check(
            "hashkv",
            "etcd computes the same hashes that the MVCC store's tests expect",
            cluster.hashkv_check,
            ("code/mvcc/hashes_test.hpp", "tools/book/lab/cluster"),
        ),
    ]


def of_the_api() -> list[Check]:
    return [
        long_check(
            "api",
            "raftetcd responds like etcd, reads etcd's logs, and exchanges data files with etcd",
            api.check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster", *api.PAGES),
            needs=(OPTIMISED, "seat"),  # `seat` builds the etcds
        ),
        long_check(
            "api-clients",
            "Python and Node clients and Patroni work with raftetcd; with --only, so does "
            "Kubernetes' client",
            api.clients_check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster"),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        long_check(
            "api-faults",
            "raftetcd loses no write, event or lease when members are killed, paused or wiped",
            api.faults_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("api",),
        ),
        long_check(
            "configuration",
            "raftetcd reads configuration files, logs JSON, and treats flags as the manual says",
            configuration.check,
            (*REMEDIES, flag_values.PAGE),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        long_check(
            "remedies",
            "the recovery commands in error messages and in the manual bring the keys back",
            remedies.check,
            (*REMEDIES, *remedies.PAGES),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
    ]
