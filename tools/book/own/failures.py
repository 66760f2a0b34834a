"""Describes failed tests, each distinct failure once, with the passage of the book to read.

Failures are grouped by goal, a set of related tests such as "one node elects itself". The goals are
listed in the order in which the book teaches them; see goals.py.
"""

import operator
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import groupby, takewhile

from book.own import goals
from weave.story import Stage

STUB = re.compile(r"yours to write: .*, ((?:\w+::)*[^,\s]+(?: [^,\s]+)*)$", re.MULTILINE)
LOCATION = re.compile(r".+\.[ch]pp:\d+")  # the first line of a failed expectation
UNEQUAL = re.compile(r"(.*?` is )(.*)(, but should equal (?:`.*?`, which is )?)(.*)")
ERRORS = "code/base/error.hpp"
MAX_LOCATIONS = 2  # failed expectations that are shown for one test
MAX_LINES = 40  # lines that are shown of one failure
MAX_WIDTH = 400  # characters that are shown of one line
MAX_GOALS = 3  # goals whose first failure is shown in full
MAX_NAMES = 4  # further failed tests that are named for one goal


@dataclass(frozen=True)
class Failure:
    test: str
    message: tuple[str, ...]

    @property
    def stub(self) -> str:
        """The name of the unwritten function that stopped the test, or an empty string."""
        found = STUB.search("\n".join(self.message))
        return found[1] if found else ""


def parse(output: list[str]) -> list[Failure]:
    """Returns the failures in the output lines of a test run."""
    found: list[tuple[str, list[str]]] = []
    for text in output:
        if text.startswith("✗"):
            test, _, first = text[2:].partition("   ")
            found.append((test, [first]))
        elif not text.startswith("✓"):
            found[-1][1].append(text.removeprefix("    "))
    return [Failure(test, _once_per_location(lines)) for test, lines in found]


def _once_per_location(lines: list[str]) -> tuple[str, ...]:
    """An expectation in a loop can fail many times. Keeps the first failure of each line."""
    blocks: dict[str, list[str]] = {}
    block: list[str] = []
    for number, text in enumerate(lines):
        if number == 0 or LOCATION.fullmatch(text):
            block = []
            blocks.setdefault(text, block)
        block.append(text)
    return tuple(text for block in list(blocks.values())[:MAX_LOCATIONS] for text in block)


def with_error_names(text: str, header: str) -> str:
    """GoogleTest prints a base::Error as "raft:3". Shows the name of the error instead. The numbers
    differ between releases, so `header` is the text of ERRORS in the tree that ran."""
    if "raft:" not in text:
        return text
    errors, number = {}, 0
    for name, value in re.findall(r"^\s+([A-Z]\w+)(?: = (\d+))?,", header, re.MULTILINE):
        number = int(value or number + 1)
        errors[number] = f"Errc::{name}"
    return re.sub(r"\braft:(\d+)\b", lambda found: errors.get(int(found[1]), found[0]), text)


def in_order(stage: Stage, failures: list[Failure]) -> list[Failure]:
    return sorted(failures, key=lambda one: goals.goal_of(stage, one.test))


def by_goal(
    stage: Stage,
    failures: list[Failure],
    whole: bool,
    pointer: Callable[[Failure], list[str]] | None = None,
) -> list[str]:
    """Returns the report's lines: the first failure of each goal (a group of related tests), and
    the names of the goal's other failed tests, so that a bug in one goal cannot hide a bug in
    another. With `whole`, describes every distinct failure. `pointer` returns the lines that say
    where the cause of a described failure is."""
    lines: list[str] = []
    groups = groupby(in_order(stage, failures), key=lambda one: goals.goal_of(stage, one.test)[0])
    for number, (goal, members) in enumerate(groups):
        group = list(members)
        first = {one.message: one for one in reversed(group)}
        shown = [one for one in group if first[one.message] is one]
        if not whole:
            shown = shown[: 1 if number < MAX_GOALS else 0]
        lines.append(f"Goal: {goal.title}")
        for one in shown:
            lines += described(one) + (pointer(one) if pointer else [])
        others = [one.test for one in group if one not in shown]
        lines += [f"✗ {test}" for test in others[: len(others) if whole else MAX_NAMES]]
        if not whole and others[MAX_NAMES:]:
            lines.append(f"    … and {len(others) - MAX_NAMES} more")
        reading = [] if pointer else to_read(stage, group[0])
        lines += [*(reading if shown else reading[:2]), ""]
    return lines


def described(failure: Failure) -> list[str]:
    first, *rest = shortened(failure.message)
    return [f"✗ {failure.test}   {first}".rstrip(), *(f"    {text}" for text in rest)]


def shortened(lines: Sequence[str], limit: int = MAX_LINES) -> list[str]:
    """Omits the middle of a long text. The end is kept, because it has a test's explanation."""
    if len(lines) > limit:
        tail = limit // 4
        head = limit - tail - 1
        lines = [*lines[:head], f"… {len(lines) - head - tail} more lines", *lines[-tail:]]
    return [clipped(text) for text in lines]


def clipped(text: str) -> str:
    """Shortens a long line. Of two unequal values, keeps the parts where they begin to differ."""
    if len(text) > MAX_WIDTH and (found := UNEQUAL.fullmatch(text)):
        values = [found[2], found[4]]
        equal = sum(1 for _ in takewhile(bool, map(operator.eq, *values)))
        begin = max(equal - MAX_WIDTH // 8, 0)
        end = begin + MAX_WIDTH // 4
        actual, wanted = (
            ("…" if begin else "") + one[begin:end] + ("…" if one[end:] else "") for one in values
        )
        text = found[1] + actual + found[3] + wanted
    half = MAX_WIDTH // 2
    return text if len(text) <= MAX_WIDTH else f"{text[:half]} … {text[3 - half :]}"


def to_read(stage: Stage, failure: Failure) -> list[str]:
    """Returns two lines for each passage that specifies what the failed test needs. Only a stub is
    named, because the other functions of these passages may be correct, or the book's."""
    stub = failure.stub
    found = goals.reading_for_stub(stage, stub) if stub else goals.reading(stage, failure.test)
    lines = []
    for passage, names in found.items():
        see = f"{names[0]}: see" if stub else "See"
        lines += [f"    {see} {passage.title}", f"      {passage.address}"]
    return lines
