"""The check `exploration`: concurrent tests pass in every thread interleaving, and the hooks for
exploration add no instructions to a normal build.

Tests of a node's whole event loop have too many interleavings to finish; the table marks them."""

from book.checks.outcome import Context, Outcome
from book.lab.exploration import runs, seam


def check(_: Context) -> Outcome:
    if changed := seam.costs():
        return Outcome(
            0,
            len(changed),
            f"with {seam.SEAM}, the generated instructions differ: {', '.join(changed)}",
        )
    found = runs.explore(runs.program(), preemptions=2, seconds=runs.SECONDS_PER_TEST)
    if not found.failure:
        return Outcome(len(found.tests), 0, runs.table(found.tests))
    last = found.tests[-1]
    again = f"./book explore {last.test} --order {last.order}"
    return Outcome(len(found.tests) - 1, 1, f"{found.failure}\n{again}")
