"""The check `simulation`: thousands of simulated clusters keep Raft's guarantees under faults, and
every rare situation that the simulator tracks occurs at least once."""

from book.checks import code
from book.checks.outcome import Context, Outcome
from book.lab.simulation import runs

SEEDS, EVENTS = range(1, 10_001), 3000


def check(_: Context) -> Outcome:
    simulate = code.program("simulate")
    totals = runs.run_seeds(simulate, SEEDS, EVENTS, runs.workers())
    problems = [f"never occurred in the simulation: {name}" for name in totals.never_seen()]
    if totals.failed is not None:
        file = runs.shrink(simulate, totals.failed, EVENTS)
        problems.append(f"seed {totals.failed}: {totals.complaint}\n{file.read_text()}")
    return Outcome(totals.seeds, len(problems), "\n".join([totals.table(), *problems]))
