"""How long small requests wait while one large request runs, with a million keys in the store."""

from __future__ import annotations

import json
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, go_client, measuring
from book.common import terminal
from book.common.refusal import Refusal
from book.lab.api import running
from book.lab.cluster.members import Member

KEYS = 1_000_000
OPERATIONS = ("range", "backup", "delete", "compact")  # in this order, on one cluster
SETTLE_SECONDS = 2  # the probe runs on after the response, while the followers catch up


@dataclass(frozen=True)
class Stall:
    seconds: float  # of the large request
    read_ms: float  # the longest wait of a small linearizable read
    write_ms: float
    new_terms: int

    def __str__(self) -> str:
        return f"{self.seconds:>10.1f}{self.read_ms:>9.0f}{self.write_ms:>9.0f}{self.new_terms:>7}"


@dataclass(frozen=True)
class Run:
    megabytes: int  # the largest peak memory of a member, once the keys are written
    stalls: dict[str, Stall]


def _term(cluster: Sequence[Member]) -> int:
    return max(int(running.post(m, "maintenance/status", {})["raftTerm"]) for m in cluster)


def _stall(operation: str, load: Path, cluster: Sequence[Member]) -> Stall:
    """Sends the large request and the small ones to the leader."""
    url, term = cluster[0].client, _term(cluster)
    pipe, quiet, command = subprocess.PIPE, subprocess.DEVNULL, [str(load), "probe", url]
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=quiet, text=True) as probe:
        if not probe.stdout or probe.stdout.readline() != "ready\n":
            raise Refusal(f"the probe could not connect to {url}")
        start = time.monotonic()
        count = go_client.run(load, "large", operation, url)["count"]
        seconds = time.monotonic() - start
        time.sleep(SETTLE_SECONDS)
        longest = json.loads(probe.communicate()[0])
    if operation == "range" and count != KEYS:
        raise Refusal(f"the {operation} covered {count:,.0f} keys instead of {KEYS:,}")
    return Stall(seconds, longest["read"], longest["write"], _term(cluster) - term)


def _run(server: Path, load: Path) -> Run:
    with api.three(server) as cluster:
        go_client.run(load, "fill", str(KEYS), cluster[0].client)
        time.sleep(SETTLE_SECONDS)
        megabytes = api.memory_of(cluster)
        return Run(megabytes, {each: _stall(each, load, cluster) for each in OPERATIONS})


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
    return Run(int(median(run.megabytes for run in runs)), stalls)


def rows(theirs: Run, ours: Run) -> list[str]:
    lines = [" " * 8 + f"{'seconds':>10}{'read ms':>9}{'write ms':>9}{'terms':>7}" * 2 + "  met"]
    for operation in OPERATIONS:
        etcd, own = theirs.stalls[operation], ours.stalls[operation]
        met = not own.new_terms and own.read_ms <= etcd.read_ms and own.write_ms <= etcd.write_ms
        lines.append(f"{operation:<8}{etcd}{own}  {'yes' if met else 'no'}")
    sizes = "".join(f"{f'{run.megabytes:,} MB':>35}" for run in (theirs, ours))
    return [
        *lines,
        f"{'memory':<8}{sizes}  {'yes' if ours.megabytes <= theirs.megabytes else 'no'}",
    ]


def table() -> list[str]:
    programs = go_client.build()
    runs: dict[Path, list[Run]] = {programs.etcd: [], programs.raftetcd: []}
    with terminal.Step("Measuring (about ten minutes)"):
        for _ in range(go_client.ROUNDS):
            for server, found in runs.items():
                found.append(_run(server, programs.load))
    return [
        *measuring.conditions(with_go=True),
        "",
        " " * 8 + "".join(f"{go_client.title(server):>35}" for server in runs),
        *rows(*(summary(found) for found in runs.values())),
    ]
