"""Tests the progress of a run on a terminal, and how its summary shortens logs."""

from contextlib import ExitStack
from io import StringIO

import pytest
from rich.console import Console

from book.checks.display import TAIL, Display, failure_lines, shortened
from book.checks.outcome import Outcome
from book.common import terminal


@pytest.mark.parametrize("kind", [terminal.Step, terminal.Aside])
def test_the_steps_of_concurrent_checks_print_lines_above_the_spinners(kind, monkeypatch):
    screen = Console(file=StringIO(), force_terminal=True)
    monkeypatch.setattr(terminal, "console", screen)
    monkeypatch.setattr(kind, "console", screen)
    with Display(), ExitStack() as checks:
        checks.enter_context(kind("Building"))
        checks.enter_context(kind("Fetching"))
    output = screen.file.getvalue()
    assert "Building …" in output and "Fetching …" in output
    assert kind.console is screen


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
