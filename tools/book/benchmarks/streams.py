"""Benchmarks watchers and leases on three members of etcd and of raftetcd, with the same
clients."""

import re
from pathlib import Path

from book.benchmarks import api, measuring
from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common import process, terminal
from book.common.refusal import Refusal
from book.packing import packages

SECONDS = 4
RATES = (
    ("events a second, 10 watchers", "watch", 10),
    ("events a second, 1,000 watchers", "watch", 1000),
    ("keep-alives a second, 1 client", "alive", 1),
    ("keep-alives a second, 100 clients", "alive", 100),
    ("keep-alives a second, 1,000 clients", "alive", 1000),
)
SIZES = (("watchers", 5000), ("watchers", 10_000), ("leases", 50_000), ("leases", 100_000))


def _run_load(load: Path, what: str, count: int, seconds: int, cluster: list[Member]) -> str:
    urls = [member.client for member in cluster]
    done = process.run([load, what, str(count), str(seconds), *urls], timeout=600)
    if not done.ok:
        raise Refusal(f"streamload failed: {done.tail(2)}")
    return done.output


def _column(program: Path, load: Path) -> list[int]:
    """Measures one server. Memory is measured on a new cluster's leader, which all clients use."""
    found = []
    for _, what, count in RATES:
        with api.three(program) as cluster:
            output = _run_load(load, what, count, SECONDS, cluster)
            found.append(int(re.findall(r"(\d+) a second", output)[0]))
    for what, count in SIZES:
        with api.three(program) as cluster:
            before = api.memory_of(cluster[:1])
            _run_load(load, what, count, 1, cluster[:1])
            found.append(api.memory_of(cluster[:1]) - before)
    return found


def table() -> list[str]:
    found = stock_etcd.programs()
    if not found:
        raise Refusal(
            "etcd is not installed, and its Debian package is unavailable",
            "put an etcd binary on your PATH",
        )
    with terminal.Step("Building the programs") as step:
        raftetcd = packages.program("raftetcd", step.at)
        load = members.program("streamload", step.at)
    with terminal.Step("Measuring (about three minutes)"):
        columns = [_column(program, load) for program in (Path(found[0]), raftetcd)]
    version = process.run([found[0], "--version"]).output.split()[2]
    names = [name for name, _, _ in RATES] + [f"MB more for {n:,} {what}" for what, n in SIZES]
    return [
        *measuring.conditions(with_go=False),
        "",
        f"{'':<38}{f'etcd {version}':>12}{'raftetcd':>12}",
        *(f"{row[0]:<38}{row[1]:>12,}{row[2]:>12,}" for row in zip(names, *columns, strict=True)),
    ]
