"""Two players, the same conversations: what differs, and the shortest one that still does."""

from __future__ import annotations

import difflib
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from book.lab.conformance.players import DIED, Lines, Player, Transcript

# Where etcd stops a conversation, an application would have made a mistake, or etcd's own harness
# does less than an application has to: a snapshot and the entries behind it may come in one Ready.
BEYOND = re.compile(
    rf"^{DIED}|^beyond: |can't apply snapshot and entries at the same time", re.MULTILINE
)


@dataclass(frozen=True)
class Difference:
    lines: Lines
    theirs: str
    ours: str

    def report(self) -> str:
        lines = [
            "the shortest test case on which the two implementations differ:",
            "",
            *self.lines,
            "",
            f"and their output for `{self.lines[-1]}`:",
            "",
        ]
        lines += list(
            difflib.unified_diff(
                self.theirs.splitlines(), self.ours.splitlines(), "etcd", "ours", lineterm="", n=2
            )
        )
        return "\n".join(lines)


def playable(lines: Lines, said: Transcript) -> Lines:
    """The directives before the first that goes beyond this part of the book."""
    for number, (_, output) in enumerate(said):
        if BEYOND.search(output):
            return lines[:number]
    return lines[: len(said)]


def differences(
    scenarios: Sequence[Lines],
    theirs: Player,
    ours: Player,
    hear: Callable[[Transcript], None] = lambda said: None,
) -> list[Difference | None]:
    """For each conversation the first difference, its lines ending there; None if there is none.
    `hear` is told what was compared."""
    answers = theirs(scenarios)
    cut = [playable(lines, said) for lines, said in zip(scenarios, answers)]
    for lines, said in zip(cut, answers):
        hear(said[: len(lines)])
    return [_first(lines, their, our) for lines, their, our in zip(cut, answers, ours(cut))]


def _first(lines: Lines, theirs: Transcript, ours: Transcript) -> Difference | None:
    for number, line in enumerate(lines):
        their = theirs[number][1]
        directive, our = ours[number] if number < len(ours) else ("", "nothing more")
        if directive != line and our.startswith(DIED):
            return Difference(lines, theirs[-1][1], our)
        if directive != line or our != their:
            return Difference(lines[: number + 1], their, our)
    return None


Differ = Callable[[Sequence[Lines]], list[Difference | None]]


def shrink(
    found: Difference, all_differ: Differ, fair: Callable[[Lines], bool] = lambda lines: True
) -> Difference:
    """Leaves out directives, then arguments, as long as some difference remains and the
    conversation is a fair one. Who only leaves out too much makes a mistake: ours stops at it, and
    that is not the difference that was found."""
    stopped = found.ours.startswith(DIED)

    def differ(some: Sequence[Lines]) -> list[Difference | None]:
        shorter = all_differ([lines for lines in some if fair(lines)])
        return [d for d in shorter if d and d.ours.startswith(DIED) == stopped]

    best = found
    size = max(1, len(best.lines) // 2)
    while True:
        smaller = _one(differ, _without(best.lines, size))
        if smaller:
            best = smaller
            size = max(1, min(size, len(best.lines) // 2))
        elif size > 1:
            size //= 2
        else:
            break
    while smaller := _one(differ, _plainer(best.lines)):
        best = smaller
    return best


def _one(differ: Differ, candidates: list[Lines]) -> Difference | None:
    found = [d for d in differ(candidates) if d] if candidates else []
    return min(found, key=_size) if found else None


def _size(difference: Difference) -> tuple[int, int]:
    return len(difference.lines), sum(len(line) for line in difference.lines)


def _without(lines: Lines, size: int) -> list[Lines]:
    return [
        lines[:at] + lines[at + size :] for at in range(0, len(lines), size) if len(lines) > size
    ]


def _plainer(lines: Lines) -> list[Lines]:
    """Each argument left out once."""
    return [
        lines[:number] + [" ".join(words[:at] + words[at + 1 :])] + lines[number + 1 :]
        for number, line in enumerate(lines)
        for words in [line.split(" ")]
        for at in range(1, len(words))
    ]
