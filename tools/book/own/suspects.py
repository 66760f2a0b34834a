"""Finds the reader's functions that make a test fail, by experiment.

The test is repeated with the book's bodies in place of the reader's (see probes.py). If it then
passes, bisection gives back to the reader every function with which the test still passes.
"""

import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from book.common import memory, process
from book.own.probes import Probe

MAX_TEST_SECONDS = 20.0
MAX_SEARCH_SECONDS = 30.0  # for one test
MAX_TOTAL_SECONDS = 5.0  # after this time, no further test is examined
SLOWDOWN = 4  # a run counts as hung after a second plus this multiple of a passing run's time


@dataclass(frozen=True)
class Suspects:
    executed: list[Probe]  # the reader's functions, in the order of their first calls
    faulty: list[Probe]  # the test passes with the book's bodies of these; empty if unknown


class Search:
    """Examines the failed tests of one check."""

    def __init__(self, probes: list[Probe], programs: dict[str, Path]) -> None:
        self._probes, self._programs = probes, programs
        self._seconds = 0.0
        self._last_faulty: list[Probe] = []

    def suspects(self, test: str) -> Suspects | None:
        """Returns None if the test was not examined."""
        if test not in self._programs or self._seconds > MAX_TOTAL_SECONDS:
            return None
        started = time.monotonic()
        found = _Experiment(self._probes, self._programs[test], test).suspects(self._last_faulty)
        self._seconds += time.monotonic() - started
        self._last_faulty = found.faulty or self._last_faulty
        return found


class _Experiment:
    def __init__(self, probes: list[Probe], program: Path, test: str) -> None:
        self._written = {one.id: one for one in probes if not one.is_stub}
        # Stubs are always replaced, because a test that gets past the mistake may reach one.
        self._stubs = [one for one in probes if one.is_stub]
        self._command = [str(program), f"--gtest_filter={test}"]
        self._timeout = MAX_TEST_SECONDS
        self._started = time.monotonic()

    def suspects(self, guess: list[Probe]) -> Suspects:
        if not self._written:
            return Suspects([], [])
        book_passes, needed = self._run(list(self._written.values()))
        seconds = time.monotonic() - self._started if book_passes else 1
        self._timeout = min(1 + SLOWDOWN * seconds, MAX_TEST_SECONDS)
        yours_passes, executed = self._run([])
        if yours_passes or not book_passes:
            return Suspects(executed, [])
        faulty = [one for one in dict.fromkeys([*executed, *needed]) if one.replacement]
        if guess and self._passes(guess):  # one mistake often fails many tests
            faulty = guess
        try:
            faulty = self._necessary(faulty, [])
        except TimeoutError:
            return Suspects(executed, [])
        # Two correct functions may divide their work differently from the book's. Bisection then
        # keeps both, because the test fails if only one of them is replaced.
        if len(faulty) > 1:
            faulty = next(([one] for one in faulty if self._passes([one])), faulty)
        # A test with threads may have passed by chance.
        return Suspects(executed, faulty if self._passes(faulty) and self._passes(faulty) else [])

    def _necessary(self, candidates: list[Probe], replaced: list[Probe]) -> list[Probe]:
        """Returns the candidates that must be replaced in addition to `replaced`. The test must
        fail with none of the candidates replaced, and pass with all of them."""
        if len(candidates) <= 1:
            return candidates
        if time.monotonic() - self._started > MAX_SEARCH_SECONDS:
            raise TimeoutError
        early, late = candidates[: len(candidates) // 2], candidates[len(candidates) // 2 :]
        # Callees come first, because replacing a caller can bypass a faulty callee.
        for half in (late, early):
            if self._passes(replaced + half):
                return self._necessary(half, replaced)
        early = self._necessary(early, replaced + late)
        return early + self._necessary(late, replaced + early)

    def _passes(self, replaced: list[Probe]) -> bool:
        return self._run(replaced)[0]

    def _run(self, replaced: list[Probe]) -> tuple[bool, list[Probe]]:
        """Returns whether the test passed, and the reader's functions that it called."""
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            record = Path(scratch) / "executed"
            record.touch()
            ids = " ".join(one.id for one in [*self._stubs, *replaced])
            env = {"BOOK_EXECUTED": str(record), "BOOK_REPLACED": ids}
            done = process.run(
                self._command,
                cwd=scratch,
                env=env,
                timeout=self._timeout,
                must_kill=memory.exceeds_limit,
            )
            called = dict.fromkeys(record.read_text(encoding="utf-8").split())
        return done.ok, [self._written[each] for each in called if each in self._written]
