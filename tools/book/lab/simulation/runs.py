"""`./book simulate`: runs the last stage's simulator on a range of seeds, in parallel batches."""

import os
import re
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, in_repository
from book.common.refusal import Refusal
from book.cpp import cmake, programs
from book.cpp.stage_trees import stage_tree
from book.lab.simulation.totals import Totals

SLICE = 250  # seeds per process
LIMIT = 600.0  # seconds for one slice
FAILURES_DIR = BUILD / "simulation"
SEED_LIMIT = 2**63


def program(progress: cmake.Tell | None = None) -> Path:
    """Builds the simulator with optimisation, because it runs thousands of seeds."""
    tree = stage_tree()
    return programs.build(
        tree, tree / "t-simulate", "simulate", progress, kind="Release", tests=False
    )


def seeds(text: str) -> range:
    """Parses one seed, such as `7`, or an inclusive range, such as `1..1000`."""
    found = re.fullmatch(r"(\d+)(?:\.\.(\d+))?", text.strip())
    if not found:
        raise Refusal(
            f"{text!r} is not a seed or a range of seeds",
            "give one seed, such as 7, or a range, such as 1..1000",
        )
    first, last = int(found[1]), int(found[2] or found[1])
    if not 0 < first <= last < SEED_LIMIT:
        raise Refusal(
            f"{text} is not a valid range of seeds",
            "seeds start at 1, and the last must not be less than the first",
        )
    return range(first, last + 1)


def slices(wanted: range) -> Iterator[range]:
    for start in range(wanted.start, wanted.stop, SLICE):
        yield range(start, min(start + SLICE, wanted.stop))


def run_seeds(
    simulate: Path,
    wanted: range,
    events: int,
    jobs: int,
    progress: Callable[[Totals], None] = lambda totals: None,
) -> Totals:
    """Runs the seeds. No new batch starts after the first failure."""
    totals = Totals()

    def run_slice(part: range) -> Totals:
        if totals.failed is not None:
            return Totals()
        done = process.run([simulate, str(part[0]), str(part[-1]), str(events)], timeout=LIMIT)
        lines = [line for line in done.output.splitlines() if line.startswith("{")]
        if not lines:
            raise Refusal(
                f"the simulator printed no result for seeds {part[0]}..{part[-1]}",
                "try fewer seeds",
            )
        return Totals.read(lines[-1])

    with ThreadPoolExecutor(jobs) as pool:
        for future in as_completed([pool.submit(run_slice, part) for part in slices(wanted)]):
            totals.add(future.result())
            progress(totals)
    return totals


def shrink(simulate: Path, seed: int, events: int) -> Path:
    """Shrinks a failing seed to a minimal scenario, and returns the scenario's file."""
    done = process.run([simulate, "--shrink", str(seed), str(events)], timeout=LIMIT)
    text = done.output[done.output.index("# Seed") :] if "# Seed" in done.output else done.output
    FAILURES_DIR.mkdir(parents=True, exist_ok=True)
    file = FAILURES_DIR / f"seed{seed}.txt"
    file.write_text(text, encoding="utf-8")
    return file


def run(wanted: range, events: int, jobs: int, as_json: bool) -> None:
    """Implements the command. Raises a Refusal if a seed fails."""
    if as_json:  # one line, which `add_up` can read
        totals = run_seeds(program(), wanted, events, jobs)
        print(totals.write())
    else:
        with terminal.Step("Building the simulator") as step:
            simulate = program(step.at)
        started = time.monotonic()
        with terminal.Step(f"Simulating {len(wanted):,} seeds of {events:,} events") as step:

            def progress(totals: Totals) -> None:
                rate = totals.seeds / max(time.monotonic() - started, 0.001)
                step.at(totals.seeds, len(wanted), f"seeds, {rate:,.0f} per second")

            totals = run_seeds(simulate, wanted, events, jobs, progress)
            step.note = f"{totals.seeds:,} simulated, {totals.committed:,} entries committed"
        terminal.line()
        terminal.line(totals.table())
    if totals.failed is None:
        return
    file = in_repository(shrink(program(), totals.failed, events))
    raise Refusal(
        f"seed {totals.failed} violates a guarantee: {totals.complaint}",
        f"a minimal reproduction is in {file}; run it with ./book scenario {file}",
    )


def trace(wanted: range, lines: int, file: Path) -> None:
    """Writes one seed's events to `file`, in the format of etcd's state_trace."""
    if len(wanted) != 1:
        raise Refusal(
            "--trace needs exactly one seed", f"./book simulate {wanted[0]} --trace {file}"
        )
    with terminal.Step("Building the simulator") as step:
        simulate = program(step.at)
    done = process.run([simulate, "--trace", str(wanted[0]), str(lines)], timeout=LIMIT)
    events = [line for line in done.output.splitlines(keepends=True) if line.startswith("{")]
    try:
        file.write_text("".join(events), encoding="utf-8")
    except OSError as error:
        raise Refusal(f"{file} can't be written: {error.strerror}", "name another file") from None
    if not done.ok:
        raise Refusal(
            f"the Raft core aborted after {len(events)} lines", f"./book simulate {wanted[0]}"
        )
    terminal.line(f"Wrote {len(events)} lines to {file}.")


def add_up(file: Path) -> None:
    """Prints the sum of the totals in `file`, which has one JSON line for each part of a run."""
    totals = Totals()
    try:
        for line in file.read_text("utf-8").splitlines():
            if line.startswith("{"):
                totals.add(Totals.read(line))
    except ValueError, TypeError:
        raise Refusal(
            f"{file} contains a line that is not a valid total",
            "generate the lines with ./book simulate SEEDS --json",
        ) from None
    terminal.line(f"{totals.seeds:,} seeds, {totals.events:,} events")
    terminal.line(totals.table())
    if totals.failed is not None:
        raise Refusal(
            f"seed {totals.failed} violates a guarantee: {totals.complaint}",
            f"run ./book simulate {totals.failed} to get a minimal reproduction",
        )


def workers() -> int:
    return os.cpu_count() or 1
