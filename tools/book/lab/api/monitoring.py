"""Checks that raftetcd exports the metrics that etcd's dashboard and alert rules read."""

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.cluster import members
from book.common.paths import CACHE, ROOT
from book.lab.api import running
from book.lab.cluster import comparisons
from weave.etcd.links import PINNED

MANUAL = "docs/reference/metrics.rst"
MIXIN = CACHE / "etcd-source" / PINNED["etcd"].commit / "contrib" / "mixin"

# The metrics that etcd's monitoring mixin (its dashboard and alert rules) reads at the pinned
# commit. Used on a machine that has not downloaded etcd's source.
KNOWN = frozenset(
    {
        "etcd_disk_backend_commit_duration_seconds",
        "etcd_disk_wal_fsync_duration_seconds",
        "etcd_mvcc_db_total_size_in_bytes",
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "etcd_network_client_grpc_received_bytes_total",
        "etcd_network_client_grpc_sent_bytes_total",
        "etcd_network_peer_received_bytes_total",
        "etcd_network_peer_round_trip_time_seconds",
        "etcd_network_peer_sent_bytes_total",
        "etcd_network_peer_sent_failures_total",
        "etcd_server_has_leader",
        "etcd_server_leader_changes_seen_total",
        "etcd_server_proposals_applied_total",
        "etcd_server_proposals_committed_total",
        "etcd_server_proposals_failed_total",
        "etcd_server_proposals_pending",
        "etcd_server_quota_backend_bytes",
        "grpc_server_handled_total",
        "grpc_server_handling_seconds",
        "grpc_server_started_total",
        "process_resident_memory_bytes",
    }
)
_NAME = r"(?:etcd|grpc|process|raftkv)_[a-z_]+"


def _family(series: str) -> str:
    return re.sub(r"_(bucket|sum|count)$", "", series)


def wanted(mixin: Path = MIXIN) -> frozenset[str]:
    """Returns the metrics in the mixin's queries, where a label selector follows each name."""
    if not mixin.is_dir():
        return KNOWN
    text = "".join(path.read_text(encoding="utf-8") for path in mixin.rglob("*.libsonnet"))
    return frozenset(_family(name) for name in re.findall(rf"\b({_NAME})\{{", text))


def mismatches(needed: frozenset[str], metrics: str, manual: str) -> Iterator[str]:
    """Compares the body of GET /metrics with the needed metrics and with the manual."""
    exported = {_family(name) for name in re.findall(rf"^{_NAME}", metrics, flags=re.MULTILINE)}
    exempt = set(re.findall(rf"``({_NAME})`` is not exported", manual))
    documented = set(re.findall(rf"``({_NAME})``", manual))
    for name in sorted((needed | documented) - exported - exempt):
        yield f"{name} is not exported, and {MANUAL} does not say so"
    for name in sorted(exported & exempt):
        yield f"{name} is exported, but {MANUAL} says that it is not"
    for name in sorted(exported - documented):
        if not name.startswith("process_"):
            yield f"{name} is missing from {MANUAL}"


def differences(raftetcd: Path) -> Iterator[str]:
    """Scrapes a cluster of two, because a single member has no series for peers. Some of those
    series appear only after the members have compared their data."""
    flags = ("--metrics=extensive", *comparisons.FLAGS)
    with tempfile.TemporaryDirectory(prefix="book-metrics-") as folder:
        cluster = running.planned(raftetcd, Path(folder), *flags, count=2)
        with running.running(cluster):
            comparisons.Tally(cluster).await_all_pairs(running.TIMEOUT_SECONDS)
            metrics = members.request(cluster[0], "GET", "/metrics")
    yield from mismatches(wanted(), metrics, (ROOT / MANUAL).read_text(encoding="utf-8"))
