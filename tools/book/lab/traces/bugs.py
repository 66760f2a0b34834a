"""Finds a seed whose trace shows a planted bug, and has TLC reject that trace."""

from dataclasses import dataclass
from itertools import islice

from book.common.refusal import Refusal
from book.lab.traces import explanation, tlc
from book.lab.traces.downloads import Tools
from book.lab.traces.programs import Tracer
from book.lab.traces.trace import Line

LINES = 300
SEEDS = range(1, 501)
MAX_ATTEMPTS = 5  # runs of TLC per bug


@dataclass(frozen=True)
class Rejection:
    seed: int
    lines: list[Line]
    result: tlc.Result

    @property
    def line(self) -> Line:
        assert self.result.rejected is not None
        return self.lines[self.result.rejected]

    def __str__(self) -> str:
        return (
            f"seed {self.seed} {explanation.headline(self.lines, self.result)}: "
            + explanation.reason(self.lines, self.result)
        )


def find(tools: Tools, name: str, faulty: Tracer, correct: Tracer) -> Rejection:
    """Returns the first rejection. The correct core's trace of that seed must be accepted.

    A fixed seed would stop showing its bug whenever the simulator changes, so seeds are searched.
    """

    def differs(seed: int) -> bool:
        # The specification skips most responses when they are sent, and checks them on receipt.
        pairs = zip(faulty.trace_seed(seed, LINES), correct.trace_seed(seed, LINES))
        return any(buggy != expected and buggy.is_receive for buggy, expected in pairs)

    for seed in islice(filter(differs, SEEDS), MAX_ATTEMPTS):
        lines = faulty.trace_seed(seed, LINES)
        result = tlc.validate(tools, lines)
        if result.rejected is None:
            continue
        control = correct.trace_seed(seed, LINES)
        without_bug = tlc.validate(tools, control)
        if without_bug.rejected is not None:
            raise Refusal(f"without a planted bug, {Rejection(seed, control, without_bug)}")
        return Rejection(seed, lines, result)
    raise Refusal(f"the specification rejected no trace with the bug: {name}")
