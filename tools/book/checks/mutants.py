"""The check `mutants`: mutation testing works from end to end, on a few mutants of one module."""

import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common.refusal import Refusal
from book.cpp import cmake
from book.lab.mutation import baseline, report, sampling, schemata
from book.lab.mutation.execution import Runner, has_sandbox
from book.lab.mutation.sites import Mutant, mutants_of
from book.lab.mutation.verdict import KILLED, decide
from weave import story
from weave.locks import exclusive
from weave.trees import emit

SOURCE, TESTS = "code/wal/wal.cpp", "code/wal/wal_test.cpp"
COUNT, MIN_KILLED = 12, 6


def _control(mutant: Mutant) -> Mutant:
    """Returns a mutant of the same site that changes nothing, and so must not be killed."""
    return replace(mutant, id=f"{mutant.id}c", mutated=mutant.original)


def check(_: Context) -> Outcome:
    if not has_sandbox():
        return Outcome(skipped="bubblewrap cannot create a sandbox here")
    files = emit.tree(None, story.load())
    try:
        sample = sampling.draw(mutants_of(SOURCE, files[SOURCE]), seed=0, count=COUNT, at_least=0)
    except Refusal as error:  # tree-sitter cannot be installed
        return Outcome(skipped=error.message)
    sample.mutants += [_control(mutant) for mutant in sample.mutants]
    run = Runner(schemata.TREE)
    with (
        exclusive(schemata.LOCK),
        ThreadPoolExecutor(cmake.JOBS) as pool,
        tempfile.TemporaryDirectory(prefix="book-") as cache,
    ):
        programs = schemata.build(files, sample, [TESTS], lambda *_: None)
        tests, failing = baseline.measure(programs, Path(cache), run, pool, lambda *_: None)
        if failing:
            return broken("FAILED without a mutant: " + ", ".join(map(str, failing)))
        results = {mutant: decide(mutant, tests, run, 60) for mutant in sample.mutants}
    killed = [mutant for mutant, result in results.items() if result.outcome == KILLED]
    errors = [f"FAILED the control {m.id} was killed" for m in killed if m.mutated == m.original]
    if len(killed) < MIN_KILLED:
        errors.append(f"FAILED {TESTS} kills {len(killed)} mutants, fewer than {MIN_KILLED}")
    log = [f"{mutant.id}: {report.summary(result)}" for mutant, result in results.items()]
    return Outcome(len(results) - len(errors), len(errors), "\n".join(log + errors))
