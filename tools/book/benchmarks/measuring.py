"""Runs Google Benchmark and Go benchmarks, and describes the machine that they ran on.

Each round runs all of our benchmarks and then all of Go's, so that both see the same load. The
minimum over the rounds is reported, because other load can only slow a benchmark down. Both wall
time and the process's CPU time are reported; wall time beyond the CPU time is spent waiting."""

import json
import os
import platform
import re
from dataclasses import dataclass
from pathlib import Path

from book.common import process, terminal
from book.common.paths import CACHE, ROOT
from book.common.refusal import Refusal

ROUNDS = 5
GO = ROOT / "code" / "bench" / "go"


@dataclass(frozen=True)
class Times:
    """Nanoseconds per operation, and allocations per operation if they are counted."""

    wall: float
    cpu: float
    allocs: float = float("nan")

    def best(self, other: Times) -> Times:
        return Times(
            min(self.wall, other.wall), min(self.cpu, other.cpu), min(self.allocs, other.allocs)
        )


Rows = dict[str, Times]


def keep_best(into: Rows, rows: Rows) -> None:
    for row, times in rows.items():
        into[row] = into[row].best(times) if row in into else times


def run_ours(program: Path) -> Rows:
    done = process.run(
        [program, "--benchmark_format=json", "--benchmark_min_time=0.2"],
        timeout=300,
        errors_too=False,
    )
    try:
        found = json.loads(done.output)["benchmarks"]
    except ValueError, KeyError:
        raise Refusal(f"{program.name} failed:\n{done.tail(5)}") from None
    unit = {"ns": 1.0, "us": 1e3, "ms": 1e6, "s": 1e9}
    return {
        _row(b["name"]): Times(
            b["real_time"] * unit[b["time_unit"]],
            b["cpu_time"] * unit[b["time_unit"]],
            b.get("allocs", float("nan")),
        )
        for b in found
        if b.get("run_type") != "aggregate"
    }


def _row(name: str) -> str:
    """`X/proposers:4/process_time/real_time` is the row `X proposers:4`."""
    return " ".join(p for p in name.split("/") if p not in ("process_time", "real_time"))


def run_go(ours: Rows, place: Path = GO, options: tuple[str, ...] = ()) -> Rows:
    """Runs the Go benchmarks named like ours. Those in a subfolder may download modules."""
    modules = {"GOFLAGS": "-mod=mod", "GOPROXY": "off"} if place == GO else {}
    env = {
        "GOTOOLCHAIN": "local",
        "GO111MODULE": "on",
        "GOCACHE": str(CACHE / "gocache"),
        **modules,
    }
    names = "|".join(sorted({row.split()[0] for row in ours}))
    done = process.run(
        [
            "go",
            "test",
            "-run",
            "^$",
            "-bench",
            f"^Benchmark({names})$",
            "-benchtime",
            "200ms",
            *options,
        ],
        cwd=place,
        env=env,
        timeout=600,
    )
    if not done.ok:
        terminal.warn("Go's benchmarks did not run; its column stays empty:\n" + done.tail(5))
        return {}
    rows = {}
    for found in re.finditer(
        r"^Benchmark([\w/:]+?)(?:-\d+)?\s+\d+\s+([\d.]+) ns/op(.*)$", done.output, re.MULTILINE
    ):
        cpu = re.search(r"([\d.]+) cpu-ns/op", found[3])
        allocs = re.search(r"(\d+) allocs/op", found[3])
        rows[_row(found[1])] = Times(
            float(found[2]),
            float(cpu[1]) if cpu else float("nan"),
            float(allocs[1]) if allocs else float("nan"),
        )
    return rows


def as_time(nanoseconds: float) -> str:
    if nanoseconds != nanoseconds:
        return "-"
    if nanoseconds < 1e3:
        return f"{nanoseconds:.1f} ns" if nanoseconds < 100 else f"{nanoseconds:.0f} ns"
    return f"{nanoseconds / 1e3:.2f} µs" if nanoseconds < 1e6 else f"{nanoseconds / 1e6:.2f} ms"


def conditions(with_go: bool) -> list[str]:
    """Describes the processor and the compilers, without host or user names."""
    model = platform.machine()
    try:
        found = re.search(r"^model name\s*: (.*)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
        model = found[1] if found else model
    except OSError:
        pass
    tools = process.run(["g++", "--version"]).output.splitlines()[:1]
    if with_go:
        tools.append(process.run(["go", "version"], env={"GOTOOLCHAIN": "local"}).output.strip())
    return [f"{model}, {os.cpu_count()} cores", "; ".join(tools)]


def busy_warning() -> str:
    """Returns a warning if other programs are loading the processors, and otherwise ""."""
    load, cores = os.getloadavg()[0], os.cpu_count() or 1
    if load < 0.5 * cores:
        return ""
    return (
        f"Other programs are running (load {load:.1f} on {cores} cores): wall times are too "
        "long, the cpu columns are the ones to compare."
    )
