"""The fault injection tests that grade a node at each stage: the stage's randomized tests, or
the simulator."""

import re
from dataclasses import dataclass

from book.own.checkouts import CURRENT, Checkout
from book.project.running import Runner, RunResult
from weave import story
from weave.story import Stage

FAULT_TEST_TARGET = "exercise_raft"  # CMake's target for a source from outside the tree
SIMULATOR = "simulate"
FAULT_TEST = re.compile(r'__has_include\("(.+)"\).*\n.*\n\nTEST\(Faults, (\w+)\)')
VIOLATION = re.compile(r'^\{"seeds": .*"complaint": "(.*)", "sights"', re.MULTILINE)
PASSED = re.compile(r'^\{"seeds": 1, ', re.MULTILINE)


@dataclass(frozen=True)
class Fault:
    """One kind of fault injection test, and the program that runs it."""

    name: str
    program: str

    def run_seed(self, runner: Runner, seed: int) -> RunResult:
        """Runs one seed in its own process, so that a node's global variables cannot affect the
        next seed, and a replay is deterministic."""
        if self.program == FAULT_TEST_TARGET:
            return runner.test(FAULT_TEST_TARGET, f"Faults.{self.name}", BOOK_SEED=str(seed))
        return runner.run(SIMULATOR, [str(seed), str(seed)], PASSED, VIOLATION)


def driver(checkout: Checkout = CURRENT) -> str:
    """Returns the source of the program FAULT_TEST_TARGET."""
    return checkout.text("tools/book/project/storms.cpp")


def for_stage(stage: Stage, checkout: Checkout = CURRENT) -> list[Fault]:
    """Returns the stage's kinds of tests. There are none before the stage that adds elections."""
    tree = checkout.tree(stage)
    if "code/sim/simulate_main.cpp" in tree:
        return [Fault("Simulator", SIMULATOR)]
    return [
        Fault(name, FAULT_TEST_TARGET)
        for path, name in FAULT_TEST.findall(driver(checkout))
        if f"code/{path}" in tree
    ]


def first_stage(name: str) -> Stage | None:
    """Returns the stage that introduces a kind of faults, or None for the simulator."""
    paths = (path for path, kind in FAULT_TEST.findall(driver()) if kind == name)
    return story.load().births.get(f"code/{next(paths, '')}")
