"""`./book bugs`: measures whether the simulator and the unit tests detect each bug of
code/sim/bugs.toml. All bugs are compiled into one program, and a number selects one at run time."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp import cmake, programs
from book.cpp.planted import HEADER, Bug, catalogue, plant
from weave import story
from weave.trees import emit

TREE = BUILD / "stages" / "planted"
TABLE = ROOT / "chapters" / "measured" / "bugs.txt"
SEEDS, EVENTS, LIMIT = 10_000, 3000, 60
# The limit is in CPU seconds, so that a busy machine does not let a bug go undetected.
TIMED = f'ulimit -c 0; ulimit -t {LIMIT}; "$@"; times'


@dataclass(frozen=True)
class Caught:
    seed: int | None  # None if no seed detects the bug
    violation: str
    test: str  # the first test that fails; empty if none does
    seconds: float


def prepare(bugs: list[Bug]) -> None:
    """Writes the last stage's tree with all bugs planted in it."""
    emit.emit(story.load().last.name, TREE)
    (TREE / "code" / "planted.hpp").write_text(HEADER, "utf-8")
    plant(TREE, bugs)


def build(bugs: list[Bug], progress: cmake.Tell | None = None) -> tuple[Path, Path]:
    """Builds the simulator and the Raft core's tests, with the bugs."""
    prepare(bugs)
    simulate = programs.build(
        TREE, TREE / "t-simulate", "simulate", progress, kind="RelWithDebInfo", tests=False
    )
    return simulate, programs.build(TREE, TREE / "t", "raft_test", progress)


def first_failure(tests: Path, number: int) -> str:
    """Returns the first test that fails or hangs with the bug `number`, or "" if all pass."""
    env = {"PLANTED": str(number)}
    flags = ("--gtest_color=no", "--gtest_fail_fast")
    output = process.run([tests, *flags], timeout=LIMIT, env=env).output
    failed = re.findall(r"^\[  FAILED  \] (\w+\.\w+)", output, re.MULTILINE)
    started = re.findall(r"^\[ RUN      \] (\w+\.\w+)", output, re.MULTILINE)
    ended = re.search(r"^\[==========\] \d+ tests", output, re.MULTILINE)
    return failed[0] if failed else "" if ended else started[-1] if started else ""


def _run_seeds(simulate: Path, number: int, first: int, last: int) -> Caught:
    command = ["sh", "-c", TIMED, "sh", str(simulate), str(first), str(last), str(EVENTS)]
    done = process.run(command, env={"PLANTED": str(number)})
    elapsed = sum(60 * int(m) + float(s) for m, s in re.findall(r"(\d+)m([\d.]+)s", done.tail(1)))
    lines = [line for line in done.output.splitlines() if line.startswith("{")]
    data = json.loads(lines[-1]) if lines else {}
    return Caught(data.get("failed"), data.get("complaint", ""), "", elapsed)


def detect(simulate: Path, tests: Path, number: int) -> Caught:
    """Runs seeds and tests until they detect the bug. Reaching the time limit looks like a crash of
    the core, so a failing seed counts only if it also fails when it runs alone."""
    found = _run_seeds(simulate, number, 1, SEEDS)
    if found.seed is not None and _run_seeds(simulate, number, found.seed, found.seed).seed is None:
        found = replace(found, seed=None, violation="")
    return replace(found, test=first_failure(tests, number))


def _row(bug: Bug, caught: Caught) -> tuple[str, ...]:
    if caught.seed is None:
        return bug.name, "", "", "", caught.test or "not detected"
    breaks = caught.violation.partition(":")[0] if ":" in caught.violation else "core"
    return bug.name, breaks, str(caught.seed), f"{caught.seconds:.1f}", caught.test


def run(rewrite: bool) -> None:
    bugs = catalogue()
    with terminal.Step(f"Building one program with {len(bugs)} injected bugs") as step:
        simulate, tests = build(bugs, step.at)
    with terminal.Step("Testing each bug") as step, ThreadPoolExecutor(cmake.JOBS) as pool:

        def test_bug(number: int) -> Caught:
            step.at(number, len(bugs), bugs[number - 1].name)
            return detect(simulate, tests, number)

        found = list(pool.map(test_bug, range(1, len(bugs) + 1)))
    head = ("bug", "breaks", "at seed", "seconds", "fails in")
    text = "\n".join(aligned([head, *map(_row, bugs, found)], left={0, 1, 4}))
    terminal.line(text)
    if rewrite:
        TABLE.write_text(text + "\n", "utf-8")
    undetected = [
        b.name for b, caught in zip(bugs, found) if caught.seed is None and not caught.test
    ]
    if undetected:
        raise Refusal(
            f"{len(undetected)} of {len(bugs)} bugs were not detected: " + "; ".join(undetected)
        )
