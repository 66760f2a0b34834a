"""Benchmarks three-member clusters of etcd, raftetcd and raftkv in turn, with the same clients on
the same machine."""

import os
import re
import signal
import ssl
import tempfile
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from book.benchmarks import measuring
from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common import process, terminal
from book.common.refusal import Refusal
from book.lab.api import running
from book.lab.cluster.gateway import Gateway
from book.packing import packages

SECONDS = 4
ROUNDS = 3  # the median is reported
LOADS = (("put", 1), ("put", 100), ("put", 1000), ("get", 1), ("get", 100), ("range", 100))
# A preloaded library: while the file $SLOW exists, each fsync takes a sixth of a second.
SLOW_DISK = """#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
static int slowly(long call, int file) {
  if (access(getenv("SLOW"), F_OK) == 0) usleep(166667);
  return syscall(call, file);
}
extern "C" int fsync(int file) { return slowly(SYS_fsync, file); }
extern "C" int fdatasync(int file) { return slowly(SYS_fdatasync, file); }
"""


@dataclass(frozen=True, order=True)
class Figures:
    rate: float  # operations per second
    cpu: float  # CPU microseconds per operation, summed over all members
    p99: float  # milliseconds

    def __str__(self) -> str:
        return f"{self.rate:>11,.0f}{self.cpu:>8.0f}{self.p99:>8.1f}"


def cpu_seconds(cluster: Sequence[Member]) -> float:
    """Returns the CPU time that all members have used so far."""
    ticks = 0
    for member in cluster:
        assert member.child
        fields = Path(f"/proc/{member.child.pid}/stat").read_text().rsplit(")", 1)[1].split()
        ticks += int(fields[11]) + int(fields[12])
    return ticks / os.sysconf("SC_CLK_TCK")


def memory_of(cluster: Sequence[Member]) -> int:
    """Returns the highest peak memory of any member, in megabytes."""
    texts = [Path(f"/proc/{m.child.pid}/status").read_text() for m in cluster if m.child]
    return max(int(re.findall(r"VmHWM:\s*(\d+)", text)[0]) for text in texts) // 1024


def reset_peak_memory(cluster: Sequence[Member]) -> None:
    """Lowers the peak that `memory_of` reports to the members' current memory; see proc(5)."""
    for pid in (member.child.pid for member in cluster if member.child):
        Path(f"/proc/{pid}/clear_refs").write_text("5")


def _figures(command: Sequence[str | Path], cluster: Sequence[Member]) -> Figures:
    before, start = cpu_seconds(cluster), time.monotonic()
    done = process.run(command, timeout=900)
    found = re.search(r"(\d+) (?:puts )?a second.*(?:p99|99%) ([\d.]+)", done.output, re.DOTALL)
    if not done.ok or not found or " 0 failed" not in done.output:
        raise Refusal(f"{Path(command[0]).name} failed: {done.tail(2)}")
    rate, seconds = float(found[1]), time.monotonic() - start
    return Figures(rate, (cpu_seconds(cluster) - before) / seconds / rate * 1e6, float(found[2]))


def leader_first(cluster: Sequence[Member], tls: ssl.SSLContext | None = None) -> list[Member]:
    def leads(member: Member) -> bool:
        status = Gateway(tls).call(member.client, "maintenance/status", {})
        return bool(status.get("leader") == status["header"]["member_id"])

    return sorted(cluster, key=leads, reverse=True)


@contextmanager
def three(
    program: Path, slow: Path | None = None, flags: Sequence[str] = ()
) -> Iterator[list[Member]]:
    with tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        cluster = running.planned(program, Path(folder), *flags, count=3)
        for member in cluster if slow else []:
            member.command[:0] = ["env", f"LD_PRELOAD={slow}", f"SLOW={member.folder}.slow"]
        if program.name != "raftkv":
            with running.running(cluster):
                yield leader_first(cluster)
            return
        try:
            members.begin(cluster)
            yield sorted(
                cluster, key=lambda m: m.send_request("/status")["raftState"] != "StateLeader"
            )
        finally:
            for member in cluster:
                member.end(signal.SIGKILL)


def _loads(program: Path, load: Path) -> dict[tuple[str, int], Figures]:
    """Measures each load. A single client uses the leader, and more clients use all members."""
    found = {}
    with three(program) as cluster:
        urls = [member.client for member in cluster]
        for what, clients in LOADS:
            words = [what, str(clients), str(SECONDS), "0"]
            if program.name == "raftkv":
                if what != "put":
                    continue
                words = words[1:3]
            rounds = sorted(_figures([load, *words, *urls], cluster) for _ in range(ROUNDS))
            found[what, clients] = rounds[ROUNDS // 2]
    return found


def _filled(program: Path, load: Path) -> int:
    with three(program) as cluster:
        _figures([load, "fill", "1000", "800", "0", *(m.client for m in cluster)], cluster)
        return memory_of(cluster)


def _slow_leader(raftetcd: Path, load: Path) -> list[str]:
    source = raftetcd.with_name("slow_disk.cpp")
    source.write_text(SLOW_DISK, encoding="utf-8")
    library = source.with_suffix(".so")
    process.run(["g++", "-shared", "-fPIC", "-o", library, source], timeout=60)
    with three(raftetcd, library) as cluster, ThreadPoolExecutor() as pool:
        Path(f"{cluster[0].folder}.slow").touch()
        urls = [member.client for member in cluster]
        before, start = cpu_seconds(cluster), time.monotonic()
        writes, reads = pool.map(
            lambda words: _figures([load, *words, *urls], cluster),
            (("put", "30", "10", "0"), ("get", "30", "10", "10")),
        )
        busy = (cpu_seconds(cluster) - before) / (time.monotonic() - start)
    return [
        "raftetcd, whose leader's disk makes 6 syncs a second; 30 clients put, 30 others get and",
        f"rest for 10 ms; the members take {busy:.1f} cores:",
        f"  {writes.rate:>6,.0f} puts a second, p99 {writes.p99:.1f} ms",
        f"  {reads.rate:>6,.0f} gets a second, p99 {reads.p99:.1f} ms",
    ]


def table() -> list[str]:
    found = stock_etcd.programs()
    if not found:
        raise Refusal(
            "etcd is not installed, and its Debian package is unavailable",
            "put an etcd binary on your PATH",
        )
    with terminal.Step("Building the programs") as step:
        raftetcd, raftkv = (packages.program(name, step.at) for name in ("raftetcd", "raftkv"))
        etcdload, load = (members.program(name, step.at) for name in ("etcdload", "load"))
    etcd = Path(found[0])
    with terminal.Step("Measuring (about eight minutes)"):
        columns = [_loads(etcd, etcdload), _loads(raftetcd, etcdload), _loads(raftkv, load)]
        slow = _slow_leader(raftetcd, etcdload)
        memory = [_filled(program, etcdload) for program in (etcd, raftetcd)]
    version = process.run([etcd, "--version"]).output.split()[2]
    lines = [
        *measuring.conditions(with_go=False),
        "",
        f"{'':<14}{f'etcd {version}':>27}{'raftetcd':>27}{'raftkv':>27}",
        f"{'clients':>14}" + f"{'a second':>11}{'cpu µs':>8}{'p99 ms':>8}" * 3,
    ]
    for what, clients in LOADS:
        cells = "".join(str(column.get((what, clients), "")) for column in columns)
        lines.append(f"{what:<8}{clients:>6,}{cells}")
    texts = f"{'1,000,000 keys':<14}" + "".join(f"{f'{each:,} MB':>27}" for each in memory)
    return [*lines, texts, "", *slow]
