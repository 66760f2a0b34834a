"""Measures puts at several numbers of clients, with counters that show where the members wait."""

import re
import resource
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, go_client
from book.cluster import members
from book.cluster.members import Member
from book.common.refusal import Refusal

CLIENTS = (1, 4, 16, 64, 256, 1024)
SECONDS = 2
WARM_UP = ("64", "1")  # clients and seconds
FSYNCS = "etcd_disk_wal_fsync_duration_seconds"
REQUESTS = "etcd_server_request_duration_seconds"

Point = dict[str, float]  # the figures of one run, by name
Round = list[Point]  # one point for each of CLIENTS


@dataclass(frozen=True)
class Counters:
    """Totals at one instant. The difference of two such readings describes a run."""

    fsyncs: tuple[float, float]  # the leader's, as seconds and count
    requests: tuple[float, float]  # the leader's puts, likewise
    switches: dict[str, int]  # the context switches of each thread of all members
    members_cpu: float  # seconds
    load_cpu: float


def histogram_totals(metrics: str, name: str, label: str = "") -> tuple[float, float]:
    """Returns the sum and the count of a Prometheus histogram, over the series with `label`."""

    def total(suffix: str) -> float:
        series = re.findall(rf"^{name}_{suffix}(\S*) (\S+)$", metrics, re.MULTILINE)
        values = [float(value) for labels, value in series if label in labels]
        if not values:
            raise Refusal(f"the member does not report the metric {name}_{suffix}")
        return sum(values)

    return total("sum"), total("count")


def _switches(cluster: Sequence[Member]) -> dict[str, int]:
    found = {}
    for pid in (member.child.pid for member in cluster if member.child):
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(OSError):  # the thread has ended
                counts = re.findall(r"ctxt_switches:\s*(\d+)", (thread / "status").read_text())
                found[thread.name] = sum(map(int, counts))
    return found


def _read(cluster: Sequence[Member]) -> Counters:
    metrics = members.request(cluster[0], "GET", "/metrics")
    # The members are still running, so they do not count as children here.
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return Counters(
        histogram_totals(metrics, FSYNCS),
        histogram_totals(metrics, REQUESTS, 'type="Put"'),
        _switches(cluster),
        api.cpu_seconds(cluster),
        children.ru_utime + children.ru_stime,
    )


def point(before: Counters, after: Counters, load: dict[str, float]) -> Point:
    """Combines two readings with the report of the load generator that ran between them."""
    puts = load["count"]
    fsync_seconds, fsyncs = (new - old for old, new in zip(before.fsyncs, after.fsyncs))
    request_seconds, requests = (new - old for old, new in zip(before.requests, after.requests))
    switches = sum(new - before.switches.get(thread, 0) for thread, new in after.switches.items())
    figures = {
        "putsPerSecond": puts / load["seconds"],
        "meanMs": load["mean"],
        "p99Ms": load["p99"],
        "leaderMs": request_seconds / requests * 1e3,
        "fsyncMs": fsync_seconds / fsyncs * 1e3,
        "putsPerFsync": puts / fsyncs,
        "cpuMicros": (after.members_cpu - before.members_cpu) / puts * 1e6,
        "loadCpuMicros": (after.load_cpu - before.load_cpu) / puts * 1e6,
        "switches": switches / puts,
    }
    return {name: float(f"{value:.4g}") for name, value in figures.items()}


def warm_up(load: Path, leader: Member) -> None:
    """Sends puts that are not measured, so that the members start their threads and buffers."""
    go_client.run(load, "put", *WARM_UP, leader.client)


def measure_round(server: Path, load: Path) -> Round:
    """Measures a new cluster. All clients use the leader, whose metrics thus cover every put."""
    points = []
    with api.three(server) as cluster:
        warm_up(load, cluster[0])
        for clients in CLIENTS:
            before = _read(cluster)
            report = go_client.run(load, "put", str(clients), str(SECONDS), cluster[0].client)
            points.append(point(before, _read(cluster), report))
    return points


def medians(rounds: Sequence[Round]) -> Round:
    """Takes the median of each figure separately."""
    return [
        {name: median(each[name] for each in points) for name in points[0]}
        for points in zip(*rounds, strict=True)
    ]
