"""All checks, in the order of the summary, completed with their costs."""

from __future__ import annotations

from dataclasses import replace

from book.checks import costs, default, display, registrations
from book.checks.outcome import Check, Context, Depth, Outcome
from book.common import terminal
from book.common.paths import in_repository
from weave import story


def checks() -> list[Check]:
    book, expected = story.load(), costs.expected()
    budget = Check(
        "budget",
        "only reports the time that each depth adds, according to the recorded costs",
        report_costs,
        (in_repository(costs.EXPECTED),),
        quick=False,
        tools="none",
    )
    for_readers = default.checks(book)
    exercises = tuple(c.name for c in for_readers if c.name.startswith("exercises-"))
    return [
        replace(check, cost=expected.get(check.name, costs.default(check.name)))
        for check in (*for_readers, *registrations.checks(book.names, exercises), budget)
    ]


def report_costs(_: Context) -> Outcome:
    every = checks()
    report = "\n".join(
        f"{depth.value}: {display.estimate([c for c in every if c.depth is depth])}"
        for depth in Depth
    )
    terminal.line(report)
    return Outcome(log=report)
