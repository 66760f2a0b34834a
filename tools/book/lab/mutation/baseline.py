"""Runs every test without a mutant, to learn its duration and the mutants that it reaches."""

import json
from collections.abc import Sequence
from concurrent.futures import Executor
from dataclasses import dataclass
from pathlib import Path

from book.common import terminal
from book.cpp import cmake
from book.lab.mutation.execution import PASSED, Case, Run, Runner, cases_of
from weave.digests import digest
from weave.files import write_if_changed


@dataclass(frozen=True)
class Timed:
    """A test that passes without a mutant."""

    case: Case
    seconds: float
    reached: frozenset[int]


def _measure(case: Case, run: Runner) -> Run:
    """Runs a test, and retries it once, because a test with deadlines can fail on a busy
    machine."""
    first = run(case)
    return first if first.outcome == PASSED else run(case)


def measure_program(
    program: Path, cache: Path, run: Runner, pool: Executor, on_progress: cmake.Tell
) -> tuple[list[Timed], list[Case]]:
    """Returns the tests that pass and those that fail. Passes are cached for this exact program."""
    file = cache / f"{program.name}-{digest(program.read_bytes())[:16]}.json"
    known = json.loads(file.read_text("utf-8")) if file.exists() else {}
    cases = cases_of(program)
    missing = [case for case in cases if case.name not in known]
    for n, (case, ran) in enumerate(zip(missing, pool.map(lambda c: _measure(c, run), missing))):
        on_progress(n, len(missing), str(case))
        if ran.outcome == PASSED:
            known[case.name] = [round(ran.seconds, 3), sorted(ran.reached)]
        else:
            terminal.warn(f"{case} fails without a mutant ({ran.outcome}), and is not used:")
            terminal.line(ran.output)
    write_if_changed(file, json.dumps(known))
    passed = [
        Timed(case, known[case.name][0], frozenset(known[case.name][1]))
        for case in cases
        if case.name in known
    ]
    return passed, [case for case in cases if case.name not in known]


def measure(
    programs: Sequence[Path], cache: Path, run: Runner, pool: Executor, on_progress: cmake.Tell
) -> tuple[list[Timed], list[Case]]:
    results = [measure_program(program, cache, run, pool, on_progress) for program in programs]
    return [t for passed, _ in results for t in passed], [c for _, bad in results for c in bad]
