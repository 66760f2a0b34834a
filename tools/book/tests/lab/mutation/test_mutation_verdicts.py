"""From the runs of tests to verdicts and scores."""

import signal
from pathlib import Path

import pytest

from book.common.process import Done
from book.common.refusal import Refusal
from book.lab.mutation import report
from book.lab.mutation.baseline import Timed
from book.lab.mutation.execution import CRASH, FAILURE, PASSED, TIMEOUT, Case, Run, outcome_of
from book.lab.mutation.verdict import KILLED, NOT_REACHED, SURVIVED, Verdict, decide

SUMMARY = "[  PASSED  ] 1 test."


@pytest.mark.parametrize(
    ("done", "outcome"),
    [
        (Done(0, SUMMARY, 0), PASSED),
        (Done(1, "[  PASSED  ] 0 tests.\n[  FAILED  ] 1 test", 0), FAILURE),
        (Done(0, "[ RUN      ] A.B", 0), CRASH),
        (Done(128 + signal.SIGSEGV, SUMMARY, 0), CRASH),
        (Done(128 + signal.SIGXCPU, "", 0), TIMEOUT),
        (Done(-signal.SIGTERM, "", 0, timed_out=True), TIMEOUT),
    ],
)
def test_outcome_of_a_process(done, outcome):
    assert outcome_of(done) == outcome


def timed(program, name, seconds, reached=(7,)):
    return Timed(Case(Path(program), name), seconds, frozenset(reached))


class Script:
    """Returns the given outcomes in turn, and then PASSED."""

    def __init__(self, *outcomes):
        self.outcomes, self.calls = list(outcomes), []

    def __call__(self, case, mutant, seconds):
        self.calls.append((case.name, mutant))
        return Run(self.outcomes.pop(0) if self.outcomes else PASSED, seconds)


TESTS = [
    timed("server_test", "other", 0.1),
    timed("wal_test", "slow", 5),
    timed("wal_test", "fast", 1),
    timed("wal_test", "unrelated", 0.1, reached=(8,)),
]


def test_a_survivor_runs_its_own_modules_tests_first_and_the_fastest_first(mutant):
    run = Script()
    assert decide(mutant("wal", 7), TESTS, run, 60) == Verdict(SURVIVED, 3, 3)
    assert run.calls == [("fast", 7), ("slow", 7), ("other", 7)]


def test_an_unreached_mutant_runs_no_test(mutant):
    run = Script()
    assert decide(mutant("wal", 9), TESTS, run, 60).outcome == NOT_REACHED and not run.calls


def test_a_confirmed_failure_kills_and_ends_the_search(mutant):
    run = Script(CRASH, PASSED, CRASH, PASSED, CRASH)
    assert decide(mutant("wal", 7), TESTS, run, 60) == Verdict(KILLED, 3, 1, "wal_test:fast", CRASH)
    assert run.calls == [("fast", number) for number in (7, 0, 7, 0, 7)]


@pytest.mark.parametrize(
    "outcomes",
    [(FAILURE, FAILURE), (TIMEOUT, PASSED, PASSED), (FAILURE, PASSED, FAILURE, PASSED, PASSED)],
)
def test_a_flaky_failure_does_not_kill(mutant, outcomes):
    result = decide(mutant("wal", 7), TESTS, Script(*outcomes), 60)
    assert result == Verdict(SURVIVED, 3, 3, flaky=("wal_test:fast",))


def test_a_mutant_at_the_time_limit_is_a_survivor(mutant):
    result = decide(mutant("wal", 7), TESTS, Script(), 6)
    assert result == Verdict(SURVIVED, 3, 2) and "time limit" in report.summary(result)


def test_the_score_omits_equivalent_mutants_unless_they_were_killed():
    outcomes = {"wal-1": KILLED, "wal-2": SURVIVED, "wal-3": NOT_REACHED, "wal-4": SURVIVED}
    results = {name: Verdict(o, 1, 1) for name, o in (outcomes | {"fs-5": SURVIVED}).items()}
    rows = [line.split() for line in report.table(results, {"wal-1", "wal-4", "fs-5"}).split("\n")]
    assert rows[1:] == [
        ["fs", "1", "0", "0", "0", "1", "-"],
        ["wal", "4", "1", "1", "1", "1", "33", "%"],
        ["all", "5", "1", "1", "1", "2", "33", "%"],
    ]


@pytest.mark.parametrize("text", ['wal-1 = ""', "wal-1 = true", "wal-1"])
def test_an_equivalent_mutant_needs_a_reason(tmp_path, text):
    (tmp_path / "equivalent.toml").write_text(text)
    with pytest.raises(Refusal):
        report.equivalents(tmp_path / "equivalent.toml")
