"""What the registrations of all subjects share."""

from functools import partial

from book.checks.outcome import Check

long_check = partial(Check, quick=False, tools="tools")
OPTIMISED = "optimised-build"
