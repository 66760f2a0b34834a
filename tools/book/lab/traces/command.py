"""`./book traces`: validates the traces of seeds, a trace file, or the planted bugs."""

import resource
import tempfile
from collections import Counter
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from book.common import terminal
from book.common.paths import BUILD, ROOT, shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.traces import bugs, downloads, explanation, figure, programs, tlc, trace
from book.lab.traces.downloads import Tools
from book.lab.traces.trace import Line

MEASURED = ROOT / "chapters" / "measured"
LOGS = BUILD / "traces"
NO_RESULT = 3  # the exit code if TLC failed; a rejection is 1, and a wrong option is 2
ACCEPTED, REJECTED, FAILED = "accepted", "rejected", "without a result"
MAX_SEEDS = 100_000
COST_SEEDS, COST_LENGTHS = range(1, 4), (100, 300, 1000)


def fetch(jar: Path | None) -> Tools:
    with terminal.Step("Fetching etcd's specification and TLC"):
        return downloads.fetch(jar)


def read_file(file: Path, length: int | None) -> list[Line]:
    try:
        text = file.read_text("utf-8", errors="replace")
    except OSError as error:
        raise Refusal(f"{shown(file)} can't be read: {error.strerror}", "check the path") from None
    return trace.parse(text, shown(file))[:length]


def trace_producers(seeds: range, length: int) -> dict[str, Callable[[], list[Line]]]:
    """Returns, by its name, a function that produces each seed's trace."""
    if len(seeds) > MAX_SEEDS:
        raise Refusal(f"{len(seeds):,} seeds are too many", f"give at most {MAX_SEEDS:,}")
    with terminal.Step("Building the simulator") as step:
        tracer = programs.correct(step.at)
    return {f"seed {seed}": partial(tracer.trace_seed, seed, length) for seed in seeds}


def validate_all(
    tools: Tools, traces: Mapping[str, Callable[[], list[Line]]], jobs: int, timeout: float
) -> None:
    """Prints one result per trace and the totals. Raises Refusal unless all are accepted."""

    def validate_one(name: str) -> tuple[str, str, list[Line]]:
        lines = traces[name]()
        try:
            result = tlc.validate(tools, lines, timeout=timeout)
        except tlc.NoResult as error:
            return FAILED, f"{name}: no result: {error}\n  {_saved(error)}", []
        text = f"{name}: {explanation.headline(lines, result)}"
        if result.rejected is None:
            return ACCEPTED, text, lines
        return REJECTED, f"{text}\n  {explanation.reason(lines, result)}", []

    started = _cpu_seconds()
    totals: Counter[str] = Counter()
    events: Counter[str] = Counter()
    pool = ThreadPoolExecutor(jobs)
    try:
        for kind, text, accepted in pool.map(validate_one, traces):
            (terminal.good if kind == ACCEPTED else terminal.bad)(text)
            totals[kind] += 1
            events.update(line.name for line in accepted)
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    counts = ", ".join(f"{totals[kind]} {kind}" for kind in (ACCEPTED, REJECTED, FAILED))
    terminal.line(f"{counts}; {(_cpu_seconds() - started) / len(traces):.1f} CPU seconds per trace")
    if events:
        terminal.line(
            f"Accepted events: {events.total():,}, including {events['BecomeLeader']:,} "
            f"BecomeLeader, {events['Commit']:,} Commit and {events['ChangeConf']:,} ChangeConf"
        )
    if totals[REJECTED]:
        raise Refusal(f"the specification rejected {totals[REJECTED]} of {len(traces)} traces")
    if totals[FAILED]:
        raise Refusal(
            f"TLC gave no result for {totals[FAILED]} of {len(traces)} traces",
            "read TLC's output; after a timeout, raise --timeout or lower --lines",
            NO_RESULT,
        )


def planted_bugs(tools: Tools, save: bool) -> None:
    """Shows where each bug's trace is rejected. `save` also updates the chapter's results."""
    with terminal.Step("Building the simulator with and without the planted bugs") as step:
        correct, faulty = programs.correct(step.at), programs.with_bugs(step.at)
    try:
        rows = [("planted bug", "seed", "line", "rejected event")]
        for name, tracer in faulty.items():
            found = bugs.find(tools, name, tracer, correct)
            terminal.good(f"{name}:\n  {found}")
            rows.append((name, str(found.seed), str(found.line.number), found.line.name))
        if not save:
            return
        with terminal.Step("Recording the chapter's figure and measuring TLC"):
            recording, cost = figure.record(tools, correct, faulty), _cost(tools, correct)
    except tlc.NoResult as error:
        raise Refusal(f"no result: {error}", _saved(error), NO_RESULT) from None
    figure.RECORDING.write_text(recording, "utf-8")
    caption = "The first rejected line with each bug. Without the bug, the same seed is accepted."
    table = "\n".join([caption, *aligned(rows, left={0, 3}), ""])
    (MEASURED / "trace_bugs.txt").write_text(table, "utf-8")
    (MEASURED / "trace_cost.txt").write_text(cost, "utf-8")


def _cost(tools: Tools, correct: programs.Tracer) -> str:
    rows = [("lines per trace", "traces", "accepted", "CPU seconds per trace")]
    for length in COST_LENGTHS:
        traces = [correct.trace_seed(seed, length) for seed in COST_SEEDS]
        started = _cpu_seconds()
        accepted = sum(tlc.validate(tools, lines).rejected is None for lines in traces)
        average = (_cpu_seconds() - started) / len(traces)
        rows.append((f"{length:,}", str(len(traces)), str(accepted), f"{average:.1f}"))
    caption = f"TLC on seeds {COST_SEEDS[0]} to {COST_SEEDS[-1]}, including the start of Java."
    return "\n".join([caption, *aligned(rows, left=()), ""])


def _saved(error: tlc.NoResult) -> str:
    LOGS.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=LOGS, suffix=".log", delete=False) as log:
        log.write(error.output)
    return f"TLC's output is in {shown(log.name)}"


def _cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
