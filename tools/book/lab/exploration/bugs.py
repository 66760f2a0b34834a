"""`./book bugs --threads`: finds an interleaving that exposes each bug of code/explore/bugs.toml.
All bugs are compiled into one test program, and a number selects one at run time."""

import time
import tomllib
from dataclasses import dataclass
from pathlib import Path

from book.common import terminal
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp import cmake, planted, programs
from book.lab.exploration import runs
from weave import story
from weave.trees import emit

CATALOGUE = ROOT / "code" / "explore" / "bugs.toml"
TREE = BUILD / "stages" / "planted-threads"
TABLE = ROOT / "chapters" / "measured" / "thread_bugs.txt"


@dataclass(frozen=True)
class Bug(planted.Bug):
    equal: str = ""  # why no explored test can detect the change


def catalogue() -> list[Bug]:
    return [Bug(**entry) for entry in tomllib.loads(CATALOGUE.read_text("utf-8"))["bug"]]


def build(bugs: list[Bug], progress: cmake.Tell | None = None) -> Path:
    emit.emit(story.load().last.name, TREE)
    (TREE / "code" / "planted.hpp").write_text(planted.HEADER, "utf-8")
    planted.plant(TREE, list(bugs))
    return programs.build(TREE, TREE / "t", "explore_test", progress, kind="RelWithDebInfo")


def detect(explorer: Path, number: int) -> runs.Run:
    """Runs all tests with zero, one and then two preemptions, because most bugs need few."""
    for preemptions in range(3):
        found = runs.explore(explorer, preemptions=preemptions, seconds=1, planted=number)
        if found.failure:
            break
    return found


def row(bug: Bug, found: runs.Run, seconds: float) -> tuple[str, ...]:
    if found.failure:
        last = found.tests[-1]
        return last.order, f"{seconds:.1f}", bug.name, last.test
    reason = f"undetectable: {bug.equal}" if bug.equal else "not detected"
    return "-", f"{seconds:.1f}", bug.name, reason


def run(rewrite: bool) -> None:
    bugs = catalogue()
    with terminal.Step(f"Building the explorer with {len(bugs)} injected bugs") as step:
        explorer = build(bugs, step.at)
    rows = []
    unexpected = []
    with terminal.Step("Testing each bug") as step:
        for number, bug in enumerate(bugs, 1):
            step.at(number, len(bugs), bug.name)
            start = time.monotonic()
            found = detect(explorer, number)
            rows.append(row(bug, found, time.monotonic() - start))
            if bool(found.failure) == bool(bug.equal):
                unexpected.append(bug.name)
    head = ("order", "seconds", "bug", "the test that fails")
    text = "\n".join(aligned([head, *rows], left={0, 2, 3}))
    terminal.line(text)
    if rewrite:
        TABLE.write_text(text + "\n", "utf-8")
    if unexpected:
        raise Refusal(f"these results differ from the bug catalogue: {'; '.join(unexpected)}")
