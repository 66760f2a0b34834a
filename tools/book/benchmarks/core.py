"""Measures the cost of a proposal in our Raft core, etcd's (Go) and canonical/raft (C).

The loops are single-threaded and never wait, so CPU time is compared instead of wall time. Go gets
one processor, and its CPU time includes garbage collection. Allocations are calls of operator new,
Go's allocator or malloc. They get no ratio, because their sizes differ."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path

from book.benchmarks import measuring
from book.common import process, terminal
from book.common.paths import ROOT
from book.common.tables import aligned
from book.cpp import cmake

GO = ROOT / "code" / "bench" / "go" / "raft"
C = "canonical_bench"
HEAD = (
    "per proposal",
    "cpu",
    "allocs",
    "Go cpu",
    "allocs",
    "C cpu",
    "allocs",
    "Go ÷",
    "C ÷",
)


def build_peer(where: Path) -> None:
    """Builds the C benchmark. Its target exists only if canonical/raft is installed."""
    done = cmake.build(where, [C])
    if not done.ok and not re.search(r"unknown target", done.output):
        terminal.warn("the loop in C does not compile; its columns stay empty:\n" + done.tail(5))


def measure(program: Path) -> tuple[measuring.Rows, measuring.Rows, measuring.Rows]:
    ours: measuring.Rows = {}
    go: measuring.Rows = {}
    c: measuring.Rows = {}
    peer = program.with_name(C)
    with_go = bool(shutil.which("go")) and GO.is_dir()
    with terminal.Step(f"Measuring raft, {measuring.ROUNDS} rounds") as step:
        for number in range(measuring.ROUNDS):
            step.at(number, measuring.ROUNDS, "ours")
            measuring.keep_best(ours, measuring.run_ours(program))
            if with_go:
                step.at(number + 0.3, measuring.ROUNDS, "Go's")
                found = measuring.run_go(ours, GO, ("-cpu", "1"))
                with_go = bool(found)  # after a failure, skip Go in later rounds
                measuring.keep_best(go, found)
            if peer.exists():
                step.at(number + 0.6, measuring.ROUNDS, "C's")
                measuring.keep_best(c, measuring.run_ours(peer))
    return ours, go, c


def table(ours: measuring.Rows, go: measuring.Rows, c: measuring.Rows) -> list[str]:
    """Formats the report as lines of text."""
    return [
        *measuring.conditions(bool(go)),
        *(["C: canonical/raft " + _version()] if c else []),
        f"smallest of {measuring.ROUNDS} rounds; ÷ is their CPU time by ours",
        "",
        *aligned(list(_rows(ours, go, c)), left=(0,)),
    ]


def _version() -> str:
    done = process.run(["dpkg-query", "-W", "-f", "${Version}", "libraft-dev"])
    return done.output.strip() if done.ok else ""


def _rows(ours: measuring.Rows, go: measuring.Rows, c: measuring.Rows) -> Iterator[tuple[str, ...]]:
    yield HEAD
    for row, times in ours.items():
        cells = [row, measuring.as_time(times.cpu), _count(times.allocs)]
        for peers in (go, c):
            cells += (
                [measuring.as_time(peers[row].cpu), _count(peers[row].allocs)]
                if row in peers
                else ["-", "-"]
            )
        for peers in (go, c):
            cells.append(f"{peers[row].cpu / times.cpu:.1f}" if row in peers else "-")
        yield tuple(cells)


def _count(allocations: float) -> str:
    return "-" if allocations != allocations else f"{allocations:.1f}"
