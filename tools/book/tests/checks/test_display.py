"""Tests how the summary of a run shortens logs."""

from __future__ import annotations

from book.checks.display import TAIL, shortened


def test_a_shortened_log_keeps_its_early_failures() -> None:
    lines = ["ok one", "not ok two: nothing moves", *["ok"] * TAIL]
    assert shortened(lines)[:3] == ["not ok two: nothing moves", "… 2 earlier lines", "ok"]


def test_a_short_log_is_unchanged() -> None:
    assert shortened(["ok one", "not ok two"]) == ["ok one", "not ok two"]
