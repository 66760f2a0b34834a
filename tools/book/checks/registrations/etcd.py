"""Registers the checks of compatibility with etcd and Kubernetes."""

from functools import partial

from book.checks import (
    conformance,
    differential,
    etcd_names,
    etcd_recovery,
    etcd_stack,
    kubernetes,
    migration,
    porcupine,
    traces,
)
from book.checks.default import LAST_BUILD
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, TREE, WEAVE
from book.checks.registrations.common import OPTIMISED, long_check
from book.lab.cluster import etcds
from book.lab.remedies import etcd_operator


def among_etcds() -> list[Check]:
    inputs = TREE + WEAVE + ("tools/book/lab/cluster",)
    after = ("cluster", "seat")  # `seat` builds the same etcds
    pages = (etcd_operator.PAGE, etcd_operator.TROUBLESHOOTING, "chapters")
    recovery = (*inputs, "tools/book/lab/remedies", *pages)
    return [
        long_check(
            "migrate-secure",
            f"raftetcd replaces etcd {migration.NEWEST} live and back, with TLS and authentication",
            partial(migration.there_and_back, migration.NEWEST, True),
            inputs,
            needs=(OPTIMISED,),
            after=after,
        ),
        *(
            long_check(
                f"migrate-{version}",
                f"raftetcd replaces etcd {version} live and back, losing no write, event or lease",
                partial(migration.there_and_back, version, False),
                inputs,
                needs=(OPTIMISED,),
                after=(*after, "migrate-secure"),
            )
            for version in etcds.VERSIONS
        ),
        long_check(
            "etcd-stack",
            f"etcd {etcd_stack.VERSION} has the book's call path of a Put, symptoms and remedies",
            etcd_stack.check,
            (*recovery, etcd_stack.MAP),
            after=(*after, "migrate-secure"),
        ),
        long_check(
            "etcd-recovery",
            "the procedures of Recovering etcd keep their promises on etcd "
            + ", ".join(etcd_recovery.OLDER_VERSIONS)
            + " and, for a forced start that panics, 3.7.3",
            etcd_recovery.check_older,
            recovery,
            after=(*after, "etcd-stack"),
        ),
        long_check(
            "divergence",
            "a member with altered data is reported, and the manual's recovery works",
            migration.diverged_member,
            inputs,
            after=("cluster",),
        ),
        long_check(
            "release-join",
            "a cluster of release a0ba98ca is updated without downtime, and then admits an etcd",
            migration.after_update,
            inputs,
            needs=("release-update",),  # which builds both programs
            after=(*after, "migrate-secure"),
        ),
    ]


def generated_requests() -> list[Check]:
    folders = ("differential", "cluster", "kubernetes/messages.py")
    inputs = TREE + WEAVE + tuple(f"tools/book/lab/{name}" for name in folders)
    rows = [("differential", etcds.VERSIONS[0], differential.SHORT)]
    rows += [(f"differential-{v}", v, differential.LONG) for v in etcds.VERSIONS]
    return [
        long_check(
            name,
            f"raftetcd and etcd {version} stay equal during up to {requests:,} generated requests",
            partial(differential.check, version, requests),
            inputs,
            needs=(OPTIMISED,),
            after=("cluster", "seat"),  # `seat` builds the same etcds
        )
        for name, version, requests in rows
    ]


def under_kubernetes() -> list[Check]:
    inputs = TREE + WEAVE + ("tools/book/lab/kubernetes", "tools/book/lab/cluster")
    return [
        long_check(
            "kubeadm",
            "raftetcd starts with kubeadm's flags and Debian's variables, and passes the probes",
            kubernetes.kubeadm_check,
            (*inputs, "tools/book/lab/api", "tools/book/tests/lab/kubernetes/kubeadm"),
            depth=Depth.DEEP,
            needs=(LAST_BUILD,),
            after=("cluster",),
        ),
        long_check(
            "kubernetes",
            "a real control plane loses nothing to a killed leader, restarts or a restore",
            kubernetes.control_plane_check,
            inputs,
            needs=(OPTIMISED,),
            after=("cluster", "seat", "kubeadm"),  # `seat` builds the same etcd
        ),
    ]


def beside_etcd() -> list[Check]:
    return [
        long_check(
            "conformance",
            "the node's output equals that of etcd's raft in 2,000 random interaction tests",
            conformance.check,
            TREE + WEAVE + ("tools/book/lab/conformance", "docs/reference"),
            needs=(LAST_BUILD,),
            depth=Depth.DEEP,
        ),
        long_check(
            "etcd-files",
            f"etcd's packages and the book's write identical files for {conformance.SCRIPT_COUNT} "
            "logs with snapshots",
            conformance.files_check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=(LAST_BUILD,),
            after=("conformance",),
        ),
        long_check(
            "etcd-peers",
            f"{conformance.MESSAGE_COUNT:,} messages make a round trip to a peer that uses etcd's "
            "transport",
            conformance.transport_check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=("etcd-files",),
        ),
        long_check(
            "traces",
            "etcd's TLA+ specification accepts our core's traces, and rejects those of three bugs",
            traces.check,
            TREE + WEAVE + ("tools/book/lab/traces", "diagrams/recordings/trace_steps.json"),
            after=(LAST_BUILD,),  # which compiles the same object files
            tools="traces",
        ),
        long_check(
            "porcupine",
            f"the linearizability checker and Porcupine agree on {porcupine.COUNT:,} histories",
            porcupine.check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=(LAST_BUILD,),
        ),
        long_check(
            "etcd-names",
            "the lines, functions, calls and names that pages attribute to etcd are in its source",
            etcd_names.check,
            BOOK,
            depth=Depth.DEEP,
            tools="excerpts",
        ),
    ]
