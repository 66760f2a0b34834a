"""Decides whether the tests kill one mutant."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from book.lab.mutation.baseline import Timed
from book.lab.mutation.execution import PASSED, TIMEOUT, Case, Run
from book.lab.mutation.sites import Mutant

KILLED, SURVIVED, NOT_REACHED = "killed", "survived", "not reached"
RunTest = Callable[[Case, int, float], Run]


@dataclass(frozen=True)
class Verdict:
    outcome: str  # KILLED, SURVIVED or NOT_REACHED
    reaching: int  # the number of tests that reach the mutant
    tried: int  # the number of those that ran; fewer after a kill, or at the time limit
    killer: str = ""
    how: str = ""  # "failure", "crash" or "timeout"
    flaky: Sequence[str] = ()  # tests whose failure could not be confirmed


def _is_confirmed(test: Timed, mutant: Mutant, failure_kind: str, run: RunTest) -> bool:
    """Alternates runs without and with the mutant, so that both meet the same machine load.

    A timeout is repeated only once, because each repetition takes the whole time limit."""
    return all(
        run(test.case, 0, test.seconds).outcome == PASSED
        and run(test.case, mutant.number, test.seconds).outcome != PASSED
        for _ in range(1 if failure_kind == TIMEOUT else 2)
    )


def decide(mutant: Mutant, tests: Sequence[Timed], run: RunTest, max_seconds: float) -> Verdict:
    """Runs the tests that reach the mutant until one kills it: its own module's first, and the
    fastest first. No test starts once the baseline durations add up to `max_seconds`."""
    reaching = sorted(
        (test for test in tests if mutant.number in test.reached),
        key=lambda t: (t.case.program.name != f"{mutant.module}_test", t.seconds, str(t.case)),
    )
    tried, spent = 0, 0.0
    flaky: list[str] = []
    for test in reaching:
        if spent >= max_seconds:
            break
        tried, spent = tried + 1, spent + test.seconds
        failure_kind = run(test.case, mutant.number, test.seconds).outcome
        if failure_kind == PASSED:
            continue
        if _is_confirmed(test, mutant, failure_kind, run):
            return Verdict(KILLED, len(reaching), tried, str(test.case), failure_kind, tuple(flaky))
        flaky.append(str(test.case))
    return Verdict(SURVIVED if reaching else NOT_REACHED, len(reaching), tried, flaky=tuple(flaky))
