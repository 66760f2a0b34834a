"""How long small requests wait while one large request runs, with a million keys in the store."""

import json
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, go_client, measuring, rounds
from book.benchmarks.go_client import OURS
from book.cluster.members import Member
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.api import running

ROUNDS = 5
KEYS = 1_000_000
SETTLE_SECONDS = 2  # after the keys are written, while the followers catch up
HEADINGS = ("seconds", "read ms", "write ms", "terms")


@dataclass(frozen=True)
class Operation:
    # How long the probe runs on after the response. Followers apply a write later than the leader,
    # and a compaction is followed by a snapshot and by the deletion of files.
    aftermath_seconds: float


OPERATIONS = {  # in this order, on one cluster
    "range": Operation(0.5),
    "backup": Operation(0.5),
    "delete": Operation(2),
    "compact": Operation(5),
}


@dataclass(frozen=True)
class Stall:
    seconds: float  # of the large request
    read_ms: float  # the longest wait of a small linearizable read
    write_ms: float
    new_terms: int

    def cells(self) -> list[str]:
        waits = (f"{wait:.0f}" for wait in (self.read_ms, self.write_ms))
        return [f"{self.seconds:.1f}", *waits, str(self.new_terms)]


@dataclass(frozen=True)
class Run:
    megabytes: dict[str, int]  # the largest peak memory of a member, by phase
    stalls: dict[str, Stall]


def _term(cluster: Sequence[Member]) -> int:
    return max(int(running.post(m, "maintenance/status", {})["raftTerm"]) for m in cluster)


def _stall(operation: str, load: Path, cluster: Sequence[Member]) -> Stall:
    """Sends the large request and the small ones to the leader."""
    url, term = api.leader_first(cluster)[0].client, _term(cluster)
    pipe, command = subprocess.PIPE, [str(load), "probe", url]
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, text=True) as probe:
        if not probe.stdout or probe.stdout.readline() != "ready\n":
            raise Refusal(f"the probe could not connect to {url}")
        start = time.monotonic()
        count = go_client.run(load, "large", operation, url)["count"]
        seconds = time.monotonic() - start
        time.sleep(OPERATIONS[operation].aftermath_seconds)
        output, errors = probe.communicate()
    if probe.returncode:
        raise Refusal(f"a small request failed during the {operation}: {errors.strip()}")
    if operation == "range" and count != KEYS:
        raise Refusal(f"the {operation} covered {count:,.0f} keys instead of {KEYS:,}")
    longest = json.loads(output)
    return Stall(seconds, longest["read"], longest["write"], _term(cluster) - term)


def _run(server: Path, load: Path) -> Run:
    with api.three(server) as cluster:
        go_client.run(load, "fill", str(KEYS), cluster[0].client)
        time.sleep(SETTLE_SECONDS)
        megabytes, stalls = {"memory, filling": api.memory_of(cluster)}, {}
        for operation in OPERATIONS:
            api.reset_peak_memory(cluster)
            stalls[operation] = _stall(operation, load, cluster)
            if operation == "compact":
                megabytes["memory, compacting"] = api.memory_of(cluster)
        return Run(megabytes, stalls)


def summary(runs: Sequence[Run]) -> Run:
    """Takes the median of each figure, but counts the new terms of all runs."""
    stalls = {}
    for operation in OPERATIONS:
        found = [run.stalls[operation] for run in runs]
        stalls[operation] = Stall(
            median(each.seconds for each in found),
            median(each.read_ms for each in found),
            median(each.write_ms for each in found),
            sum(each.new_terms for each in found),
        )
    phases = runs[0].megabytes
    return Run({each: int(median(run.megabytes[each] for run in runs)) for each in phases}, stalls)


def rows(summaries: Mapping[str, Run]) -> list[str]:
    """Formats the waits and the memory of all servers side by side."""
    runs, gap = list(summaries.values()), [""] * (len(HEADINGS) - 1)
    cells = {name: [c for run in runs for c in run.stalls[name].cells()] for name in OPERATIONS}
    for phase in summaries[OURS].megabytes:
        cells[phase] = [cell for run in runs for cell in (*gap, f"{run.megabytes[phase]:,} MB")]
    return rounds.side_by_side(list(summaries), HEADINGS, cells)


def spreads(results: Mapping[str, Sequence[Run]]) -> list[str]:
    lines = [["", "server", "read ms", "write ms"]]
    for operation in OPERATIONS:
        for server, runs in results.items():
            reads = rounds.estimate(run.stalls[operation].read_ms for run in runs)
            writes = rounds.estimate(run.stalls[operation].write_ms for run in runs)
            lines.append([operation, server, f"{reads:.0f}", f"{writes:.0f}"])
    return aligned(lines, left=(0, 1))


def table(programs: go_client.Programs) -> list[str]:
    title = f"Measuring (about {6 + 5 * len(programs.servers)} minutes)"
    results = rounds.alternate(
        title, programs.servers, ROUNDS, lambda server: _run(server, programs.load)
    )
    return [
        *measuring.conditions(with_go=True),
        "",
        f"medians of {ROUNDS} rounds",
        *rows({server: summary(runs) for server, runs in results.items()}),
        "",
        "the longest waits: the median, and the lowest and highest round",
        *spreads(results),
    ]
