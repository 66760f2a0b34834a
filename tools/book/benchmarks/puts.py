"""Throughput, CPU time and latency of puts and linearizable reads: raftetcd beside etcd."""

import os
import tempfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, clusters, go_client, measuring, rounds
from book.benchmarks.api import Figures
from book.benchmarks.go_client import OURS
from book.common.refusal import Refusal
from book.common.tables import aligned

ROUNDS = 9
RECORD_BYTES = 320  # about one put in the write-ahead log
PREALLOCATED_BYTES = 64 << 20  # one log segment
DISK_SECONDS = 0.2
PLAIN, SECURE, DELAYED = "", "TLS and auth", f"{clusters.DELAY_MS} ms delay"
QUANTITIES = {  # the heading and the format of each field of Figures
    "rate": ("a second", ",.0f"),
    "cpu": ("CPU µs", ",.0f"),
    "p99": ("p99 ms", ".1f"),
}


@dataclass(frozen=True)
class Row:
    operation: str
    clients: int
    seconds: float
    cluster: str = PLAIN

    def __str__(self) -> str:
        clients = f"{self.clients:,} client" + "s" * (self.clients > 1)
        return ", ".join(filter(None, (self.operation, clients, self.cluster)))


WARM_UP = Row("put", 100, 0.5)
ROWS = (
    Row("put", 1, 2),
    Row("put", 100, 2),
    Row("put", 1000, 4),  # longer, because each of these clients completes few puts in a second
    Row("read", 1, 1),
    Row("read", 100, 1),
    Row("put", 100, 2, SECURE),
    Row("put", 100, 2, DELAYED),
)


@dataclass(frozen=True)
class Round:
    """One server's results in one round."""

    figures: dict[Row, Figures]
    fastest_delayed_ms: float
    syncs_per_second: float  # of the disk alone, just before the round


def measure_row(row: Row, cluster: clusters.Cluster, load: Path) -> tuple[Figures, float]:
    """Also returns the latency of the fastest request. The CPU time excludes connecting."""
    before: list[float] = []
    found = go_client.run(
        load,
        *cluster.options,
        *(row.operation, str(row.clients), str(row.seconds)),
        *(member.client for member in cluster.members),
        on_ready=lambda: before.append(api.cpu_seconds(cluster.members)),
    )
    cpu = (api.cpu_seconds(cluster.members) - before[0]) / found["count"] * 1e6
    return Figures(found["count"] / found["seconds"], cpu, found["p99"]), found["fastest"]


def require_delay(fastest_ms: float) -> None:
    """A put needs a round trip between two members, so no put can be faster than that."""
    if fastest_ms < 2 * clusters.DELAY_MS:
        raise Refusal(
            f"a put took {fastest_ms:.1f} ms, but a round trip between the members should take "
            f"{2 * clusters.DELAY_MS} ms",
            "check that the members use their advertised peer URLs, and wait for a majority",
        )


def _round(server: Path, load: Path) -> Round:
    """Starts a new cluster of each kind in turn, so that only one cluster runs at a time."""
    syncs, figures, fastest = disk_syncs_per_second(DISK_SECONDS), {}, {}
    for kind, started in (
        (PLAIN, clusters.plain(server)),
        (SECURE, clusters.secure(server)),
        (DELAYED, clusters.delayed(server, load)),
    ):
        with started as cluster:
            measure_row(WARM_UP, cluster, load)
            for row in (row for row in ROWS if row.cluster == kind):
                figures[row], fastest[row] = measure_row(row, cluster, load)
    fastest_delayed = min(latency for row, latency in fastest.items() if row.cluster == DELAYED)
    require_delay(fastest_delayed)
    return Round(figures, fastest_delayed, syncs)


def disk_syncs_per_second(seconds: float = 1) -> float:
    """Appends records to a preallocated file where the members keep their logs, and syncs each."""
    with tempfile.TemporaryFile() as file:
        os.posix_fallocate(file.fileno(), 0, PREALLOCATED_BYTES)
        start, count = time.monotonic(), 0
        while time.monotonic() - start < seconds:
            os.write(file.fileno(), b"x" * RECORD_BYTES)
            os.fdatasync(file.fileno())
            count += 1
        return count / (time.monotonic() - start)


def _series(found: Sequence[Round], row: Row, quantity: str) -> list[float]:
    return [getattr(each.figures[row], quantity) for each in found]


def report(results: Mapping[str, Sequence[Round]]) -> list[str]:
    """Formats the medians of every server, and then raftetcd's ratios to each other server."""
    every = [each for found in results.values() for each in found]
    syncs, count = [each.syncs_per_second for each in every], len(results[OURS])
    headings = [heading for heading, _ in QUANTITIES.values()]
    medians = {
        str(row): [
            format(median(_series(found, row, quantity)), form)
            for found in results.values()
            for quantity, (_, form) in QUANTITIES.items()
        ]
        for row in ROWS
    }
    lines = [
        f"the disk alone: {median(syncs):,.0f} fdatasync calls a second "
        f"(lowest {min(syncs):,.0f}, highest {max(syncs):,.0f})",
        f"the delay is {clusters.DELAY_MS} ms in each direction; the fastest delayed put took "
        f"{min(each.fastest_delayed_ms for each in every):.1f} ms",
        "",
        f"medians of {count} rounds",
        *rounds.side_by_side(list(results), headings, medians),
    ]
    for other in (name for name in results if name != OURS):
        ratios = [["", "requests a second", "CPU per request", "p99"]]
        for row in ROWS:
            pairs = (
                (_series(results[OURS], row, each), _series(results[other], row, each))
                for each in QUANTITIES
            )
            ratios.append([str(row), *(f"{rounds.ratio(*pair):.2f}" for pair in pairs)])
        caption = f"{OURS} divided by {other}: the median of {count} paired rounds, and its spread"
        lines += ["", caption, *aligned(ratios, left=[0])]
    return lines


def table(programs: go_client.Programs) -> list[str]:
    title = f"Measuring (about {3.5 * len(programs.servers):.0f} minutes)"
    results = rounds.alternate(
        title, programs.servers, ROUNDS, lambda server: _round(server, programs.load)
    )
    return [*measuring.conditions(with_go=True), *report(results)]
