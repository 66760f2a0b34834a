"""`./book explore`: runs concurrent tests in every thread interleaving, and reports the results."""

import json
import re
from dataclasses import dataclass
from pathlib import Path

from book.common import process, terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp import cmake, programs
from book.cpp.stage_trees import stage_tree
from book.scenes import drawing
from weave.errors import did_you_mean

TABLES = ROOT / "chapters" / "measured"
# For each table in TABLES, a pattern that selects its test suites. An empty pattern matches all.
CHAPTERS = {
    "explored": "",
    "explored_channels": "Lock|Parking|Channel|LastHandle",
    "explored_select": "Claim|Select",
    "explored_contexts": "Context|Timer",
    "explored_node": "Doors|Loop",
}
SECONDS_PER_TEST = 10  # seconds for each test when all tests run
LIMIT = 600.0  # seconds for all tests
# Skipped: the explorer's own tests, and tests with random interleavings.
SKIPPED = "Explore*.*:LoopInRandomOrders.*"
RESULT = re.compile(r"^explored: (\{.*\})$", re.MULTILINE)
ORDER = re.compile(r"^order: (\{.*\})$", re.MULTILINE)


@dataclass(frozen=True)
class Explored:
    """One test's result, as code/explore/test.cpp prints it."""

    test: str
    order: str  # the interleaving that failed, or "" if none did
    preemptions: int
    orders: int
    whole: bool  # whether all interleavings with that many preemptions were tried
    seconds: float


@dataclass(frozen=True)
class Run:
    """The parsed output of the test program."""

    tests: list[Explored]
    failure: str  # GoogleTest's message for the first failure, or "" if all tests passed
    trace: str  # the trace of the failing or the requested interleaving


def program(progress: cmake.Tell | None = None) -> Path:
    tree = stage_tree()
    return programs.build(tree, tree / "t-explore", "explore_test", progress, kind="RelWithDebInfo")


def read(output: str) -> Run:
    failure = re.search(r"^(.+: Failure\n(?:(?!\[).*\n)*)", output, re.MULTILINE)
    traces = ORDER.findall(output)
    return Run(
        [Explored(**json.loads(line)) for line in RESULT.findall(output)],
        failure[1].strip() if failure else "",
        traces[0] if traces else "",
    )


def explore(binary: Path, test: str = "", **options: object) -> Run:
    """Runs all tests, or the named test, until one fails. The options are `preemptions`, `seconds`,
    `order` and `planted`."""
    env = {
        name.upper() if name == "planted" else f"EXPLORE_{name.upper()}": str(value)
        for name, value in options.items()
    }
    filters = [f"--gtest_filter={test or f'-{SKIPPED}'}", "--gtest_fail_fast", "--gtest_color=no"]
    done = process.run([binary, *filters], timeout=LIMIT, env=env)
    if done.timed_out:
        raise Refusal(f"the tests did not finish in {LIMIT:.0f} s", "use a lower --preemptions")
    return read(done.output)


def _orders(e: Explored) -> str:
    return f"{e.orders:,}" if e.whole else f"more than {e.orders:,}"


def table(found: list[Explored]) -> str:
    head = ("what holds in every order", "orders", "seconds")
    rows = [(e.test.replace("InEveryOrder", ""), _orders(e), f"{e.seconds:.2f}") for e in found]
    total = sum(e.orders for e in found), sum(e.seconds for e in found)
    rows.append(("all", f"{total[0]:,}", f"{total[1]:.2f}"))
    return "\n".join(aligned([head, *rows], left={0}))


def run(test: str, order: str, preemptions: int, svg: Path | None, rewrite: bool) -> None:
    """Implements the command. Raises a Refusal if a test fails."""
    with terminal.Step("Building the explorer") as step:
        binary = program(step.at)
    known = process.run([binary, "--gtest_list_tests"]).output
    names = re.findall(r"^  (\w+)", known, re.MULTILINE)
    if test and test.rpartition(".")[2] not in names:
        raise Refusal(
            f"there is no test {test}",
            did_you_mean(test, names, "run ./book explore without a name to list the tests"),
        )
    wanted = test if not test or "." in test else f"*.{test}"
    options: dict[str, object] = {"order": order}
    if not order:
        options = {"preemptions": preemptions, "seconds": LIMIT if test else SECONDS_PER_TEST}
    found = explore(binary, wanted, **options)
    if found.trace:
        picture = drawing.scene(test or "the order", found.trace)
        print(picture.transcript, end="")
        if svg:
            svg.write_text(picture.standalone(), encoding="utf-8")
            terminal.line(f"Wrote the diagram to {shown(svg)}.")
    if found.failure:
        last = found.tests[-1] if found.tests else None
        remedy = f"./book explore {last.test} --order {last.order}" if last else "fix the code"
        raise Refusal(found.failure, remedy)
    terminal.line("The test passes with this interleaving." if order else table(found.tests))
    if rewrite:
        for name, suites in CHAPTERS.items():
            selected = [e for e in found.tests if re.match(suites, e.test)]
            (TABLES / f"{name}.txt").write_text(table(selected) + "\n", "utf-8")
