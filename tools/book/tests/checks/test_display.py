"""Tests how the summary of a run shortens logs."""

from __future__ import annotations

from book.checks.display import TAIL, failure_lines, shortened
from book.checks.outcome import Outcome


def test_a_shortened_log_keeps_its_early_failures() -> None:
    lines = ["ok one", "not ok two: nothing moves", *["ok"] * TAIL]
    assert shortened(lines)[:3] == ["not ok two: nothing moves", "… 2 earlier lines", "ok"]


def test_a_short_log_is_unchanged() -> None:
    assert shortened(["ok one", "not ok two"]) == ["ok one", "not ok two"]


def test_the_failed_tests_of_googletest_are_named_below_the_table() -> None:
    log = (
        "[  FAILED  ] Wal.Reopens (3 ms)\n[  FAILED  ] 1 test, listed below:\n[  PASSED  ] 2 tests."
    )
    assert failure_lines("tsan", Outcome(2, 1, log)) == ["tsan: [  FAILED  ] Wal.Reopens (3 ms)"]
    assert failure_lines("tsan", Outcome(2, 1, "a data race")) == ["tsan: failed"]
    assert failure_lines("tsan", Outcome(3, 0, log)) == []
