"""Measures the time and memory needed to write a gigabyte of keys to a database file."""

import tempfile
from pathlib import Path

from book.benchmarks import measuring
from book.cluster import members
from book.common import process, terminal
from book.common.refusal import Refusal

KEYS = 1_000_000
BYTES = 1_000


def table() -> list[str]:
    with terminal.Step("Building the program") as step:
        program = members.program("database", step.at)
    with terminal.Step("Measuring"), tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        done = process.run([program, Path(folder, "db"), str(KEYS), str(BYTES)], timeout=600)
    if not done.ok:
        raise Refusal(
            f"the database benchmark failed: {done.tail(2)}",
            "it needs 2 GB of memory, and 2 GB of disk",
        )
    return [*measuring.conditions(with_go=False), "", *done.output.strip().split("; ")]
