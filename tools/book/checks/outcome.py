"""The vocabulary of the checks."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from xml.etree import ElementTree

from book.common.process import Done

NO_REASON = "no reason was given"


@dataclass
class Outcome:
    passed: int = 0
    failed: int = 0
    log: str = ""
    skipped: str = ""  # why it was not run
    cached: bool = False
    brief: bool = False  # only a part of the check ran, so `--all` must not reuse the result
    failures: tuple[str, ...] = ()  # the output of each program that failed, if several ran
    skipped_tests: tuple[str, ...] = ()  # the reason of each test that the check has skipped

    @property
    def ok(self) -> bool:
        return self.failed == 0

    def skip_test(self, reason: str) -> None:
        """Records that one part of a check could not run."""
        self.skipped_tests += (reason,)
        self.log += f"skipped: {reason}\n"


@dataclass(frozen=True)
class Context:
    """What a run of the checks was asked for."""

    quick: bool = False
    rewrite: bool = False
    named: bool = False  # by --only: whoever asks for a check has time for all of it
    brief: bool = False  # by --deep, which must fit into the time of CI
    resume: bool = False  # reuse the results that passed in this clone with the same inputs
    selected: frozenset[str] = frozenset()  # the names of all checks of the run


class Depth(Enum):
    """When a check runs. `--all` runs the checks of every depth."""

    TEST = "test"  # in every `./book test`
    DEEP = "deep"  # in every `./book test --deep`
    PUSH = "push"  # in a job on GitHub that runs beside those two; book.yml names the check
    ALL = "all"  # only in `./book test --all`


@dataclass(frozen=True)
class Check:
    name: str
    what: str  # what it protects, in one line
    run: Callable[[Context], Outcome]
    inputs: tuple[str, ...]  # files and folders that its verdict depends on
    depth: Depth = Depth.ALL
    quick: bool = True  # belongs to `--quick`; CI's other checks belong to `--deep --quick`
    needs: tuple[str, ...] = ()  # checks whose products it uses: selected with it, and must pass
    after: tuple[str, ...] = ()  # checks that go first if they are in the same run
    counts: Callable[[], Iterable[str]] | None = None  # what decides in the inputs, if not all does
    tools: str = "test"  # its package group, whose versions may change the verdict
    chapter: str = ""  # the slug, if it checks a single chapter
    has_tests: bool = False  # its outcome counts tests; otherwise the whole check counts as one
    cost: float = 1.0  # expected seconds; the registry reads them from .ci/costs.json


def combined(outcomes: Iterable[Outcome]) -> Outcome:
    """Adds up the outcomes of several programs. The log ends with the programs that failed."""
    parts = sorted(outcomes, key=lambda part: not part.ok)
    return Outcome(
        sum(part.passed for part in parts),
        sum(part.failed for part in parts),
        "\n".join(part.log for part in parts),
        failures=tuple(log for part in parts if not part.ok for log in part.failures or [part.log]),
        skipped_tests=tuple(reason for part in parts for reason in part.skipped_tests),
    )


def of_errors(things: int, lines: list[str], log: str) -> Outcome:
    """An outcome of a tool that prints one line for each thing that is wrong."""
    failed = len(lines)
    return Outcome(max(0, things - failed), failed, log)


def broken(log: str, things: int = 0) -> Outcome:
    """Something failed before a single test could run."""
    return Outcome(things, 1, log)


def of_junit(report: Path, done: Done) -> Outcome:
    """An outcome of a tool that writes JUnit's XML, as CTest and pytest do."""
    try:
        root = ElementTree.parse(report).getroot()
    except OSError, ElementTree.ParseError:
        return broken(done.output)
    suites = [root] if root.tag == "testsuite" else list(root)
    total = sum(int(s.get("tests", 0)) for s in suites)
    failed = sum(int(s.get("failures", 0)) + int(s.get("errors", 0)) for s in suites)
    skipped = sum(int(s.get("skipped", 0)) for s in suites)
    if not done.ok and not failed:
        failed = 1
    reasons = tuple(_reason(element) for element in root.iter("skipped"))
    return Outcome(max(0, total - failed - skipped), failed, done.output, skipped_tests=reasons)


def _reason(skipped: ElementTree.Element) -> str:
    """Returns the reason of a skipped test, without the location that GoogleTest puts first."""
    message = re.sub(r"\A.*:\d+\n", "", skipped.get("message", ""))
    return " ".join(message.split()) or NO_REASON


def counted(output: str) -> tuple[int, int] | None:
    """The last `N passed, N failed` of a log."""
    found = re.findall(r"^(\d+) passed, (\d+) failed$", output, re.MULTILINE)
    return (int(found[-1][0]), int(found[-1][1])) if found else None
