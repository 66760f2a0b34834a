"""Compares servers in alternating rounds: their order, the statistics, and the tables' layout."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from math import comb
from pathlib import Path
from statistics import median

from book.common import terminal

CONFIDENCE = 0.95
CELL_WIDTH = 10


def alternate[Result](
    title: str, servers: Mapping[str, Path], count: int, measure: Callable[[Path], Result]
) -> dict[str, list[Result]]:
    """Measures every server once per round, and returns each server's results by round. The order
    rotates, so that no server always runs first or last."""
    names = list(servers)
    results: dict[str, list[Result]] = {name: [] for name in names}
    with terminal.Step(title) as step:
        for number in range(count):
            first = number % len(names)
            for name in names[first:] + names[:first]:
                done = sum(map(len, results.values()))
                step.at(done, count * len(names), f"round {number + 1}: {name}")
                results[name].append(measure(servers[name]))
    return results


@dataclass(frozen=True)
class Estimate:
    """The median of several rounds, and its spread."""

    median: float
    low: float
    high: float

    def __format__(self, form: str) -> str:
        return f"{self.median:{form}} ({self.low:{form}} to {self.high:{form}})"


def outliers(count: int) -> int:
    """Returns how many of `count` rounds the spread omits at each end. The true median lies between
    the remaining rounds with at least CONFIDENCE, whatever their distribution (the sign test).
    Fewer than six rounds cannot give that confidence, and none is omitted."""

    def confidence(omitted: int) -> float:
        return 1 - 2 * sum(comb(count, below) for below in range(omitted + 1)) / (1 << count)

    return max((each for each in range(count // 2) if confidence(each) >= CONFIDENCE), default=0)


def estimate(values: Iterable[float]) -> Estimate:
    ordered = sorted(values)
    omitted = outliers(len(ordered))
    return Estimate(median(ordered), ordered[omitted], ordered[-1 - omitted])


def ratio(ours: Iterable[float], theirs: Iterable[float]) -> Estimate:
    """Divides the figures of each round, so that a slow minute of the machine cancels out."""
    return estimate(own / other for own, other in zip(ours, theirs, strict=True))


def side_by_side(
    servers: Sequence[str], headings: Sequence[str], rows: Mapping[str, Sequence[str]]
) -> list[str]:
    """Formats a table that the pages draw as plots. Each row has a cell for every heading of the
    first server, then of the second, and so on."""
    label_width = max(map(len, rows))
    longest = max(map(len, servers)) + 2
    width = max(CELL_WIDTH, -(-longest // len(headings)))

    def line(label: str, cells: Sequence[str], cell_width: int) -> str:
        return label.ljust(label_width) + "".join(cell.rjust(cell_width) for cell in cells)

    return [
        line("", servers, width * len(headings)),
        line("", [*headings] * len(servers), width),
        *(line(label, cells, width) for label, cells in rows.items()),
    ]
