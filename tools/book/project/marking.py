"""Computes the mark of a source tree. The student's and the teacher's commands both use this
code."""

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import process, sources, terminal
from book.common.refusal import Refusal
from book.grading.sandbox import Sandbox
from book.project import running
from book.project.building import Build
from book.project.faults import Fault
from book.project.handed_in import Tree
from book.project.milestone import Milestone
from book.project.running import Runner
from weave.digests import digest
from weave.locks import exclusive

POINTS = 100
FOR_FAULTS = 40  # the part of POINTS for fault injection tests, if the stage has any
# One endless loop can hang a hundred tests. After the first timeout, a test therefore gets only
# SHORT_TIMEOUT seconds, provided that this is at least SLOWDOWN times what the book's node needs.
SHORT_TIMEOUT, SLOWDOWN = 2, 10
SKIPPED = "[  SKIPPED ]"  # printed by the tests that need etcd's own files, for example


@dataclass(frozen=True)
class FaultResult:
    """The result of one kind of fault injection test: how many seeds passed, and the first seed
    that failed."""

    name: str
    passed: int
    seed: int | None = None
    reason: str = ""


@dataclass
class Mark:
    """`tests` maps each test to the reason for its failure, or to "" if it passed. `excluded` lists
    the tests and seeds that do not count, because the book's node fails them too."""

    tests: dict[str, str] = field(default_factory=dict)
    faults: list[FaultResult] = field(default_factory=list)
    excluded: list[str] = field(default_factory=list)

    @property
    def failed(self) -> dict[str, str]:
        return {name: reason for name, reason in self.tests.items() if reason}

    @property
    def broken(self) -> list[FaultResult]:
        return [kind for kind in self.faults if kind.seed is not None]

    @property
    def max_test_points(self) -> int:
        return POINTS - FOR_FAULTS if self.faults else POINTS

    @property
    def for_tests(self) -> float:
        return _share(self.max_test_points, len(self.failed), len(self.tests))

    @property
    def for_faults(self) -> float:
        """Returns the points for fault injection. Each kind of test earns all of its points or
        none, because a node that loses entries in one run out of a hundred is not 99 % correct."""
        return _share(FOR_FAULTS, len(self.broken), len(self.faults))

    @property
    def points(self) -> float:
        return round(self.for_tests + self.for_faults, 1)


def _share(max_points: int, lost: int, of: int) -> float:
    """Returns the points for `of` items of which `lost` failed. The result is rounded down to a
    tenth, so that full marks mean that nothing failed."""
    return 10 * max_points * (of - lost) // of / 10 if of else 0.0


class Grader:
    """Runs the tests and seeds, and repeats each failure on the book's own node. If that node fails
    too, the machine or the test is at fault, and the student loses no points."""

    def __init__(self, build: Build, step: terminal.Step) -> None:
        self.build, self.step, self.mark = build, step, Mark()
        self.student = Runner(build.box, build.tree, build.build_dir, running.SECONDS)
        self.reference = replace(self.student, programs=build.reference)

    def grade(self) -> Mark:
        self._tests()
        milestone = self.build.milestone
        self.mark.faults = [self._seeds(one, milestone.seeds) for one in milestone.fault_kinds()]
        return self.mark

    def _tests(self) -> None:
        tests = [
            (exe, name) for exe in self.build.test_programs for name in _names(self.reference, exe)
        ]
        has_timed_out, excluded = False, []
        for number, (program, name) in enumerate(tests):
            self.step.at(number, len(tests), name)
            runner = replace(self.student, seconds=SHORT_TIMEOUT) if has_timed_out else self.student
            result = runner.test(program, name)
            control = self.reference.test(program, name) if result.reason else result
            if control.reason:
                excluded += [] if SKIPPED in control.output else [(name, control.reason)]
                continue
            if result.timed_out and has_timed_out and control.seconds > SHORT_TIMEOUT / SLOWDOWN:
                result = self.student.test(program, name)
            has_timed_out |= result.timed_out
            self.mark.tests[name] = result.reason
        self._exclude(excluded, len(self.mark.tests))

    def _seeds(self, fault: Fault, seeds: range) -> FaultResult:
        passed, excluded = 0, []
        for seed in seeds:
            self.step.at(seed - seeds.start, len(seeds), f"{fault.name}, seed {seed}")
            if not (reason := fault.run_seed(self.student, seed).reason):
                passed += 1
            elif reference_failure := fault.run_seed(self.reference, seed).reason:
                excluded.append((f"seed {seed} of {fault.name}", reference_failure))
            else:
                return FaultResult(fault.name, passed, seed, reason)
        self._exclude(excluded, passed)
        return FaultResult(fault.name, passed)

    def _exclude(self, excluded: list[tuple[str, str]], counted: int) -> None:
        """Excludes the tests or seeds that the book's node fails; each comes with the reason.
        Raises a Refusal if they are the majority, because the mark would be meaningless."""
        if len(excluded) > counted:
            raise Refusal(
                "the book's own node fails on this machine, in {}: {}".format(*excluded[0]),
                "grade on another machine, or with other seeds",
            )
        self.mark.excluded += [name for name, _ in excluded]


@contextmanager
def grader(
    milestone: Milestone, student_tree: Tree, tree: Path, box: Sandbox, step: terminal.Step
) -> Iterator[Grader]:
    """Builds the programs in `tree`, and yields a Grader for them. Raises `InvalidSubmission` if
    the student's code does not compile."""
    with exclusive(tree.with_suffix(".lock")):
        build = Build(milestone, student_tree, tree, box)
        build.make(step.at)
        yield Grader(build, step)


def inputs_digest(student_tree: Tree, assignment: Milestone, box: Sandbox) -> str:
    """Returns a digest of everything that the mark depends on."""
    texts = (student_tree.files, student_tree.given, assignment.supplied(), assignment.tests())
    grader = sources.digest(("tools/book/project",))
    return digest(json.dumps(texts, sort_keys=True), repr(assignment.seeds), box.name, grader)


def _names(reference: Runner, name: str) -> list[str]:
    """Lists the tests with the book's program, because a student's program could omit some."""
    done = process.run(
        [reference.programs / name, "--gtest_list_tests"], timeout=60, errors_too=False
    )
    if not done.ok:
        raise Refusal(f"the book's {name} can't list its tests", "delete build/project")
    names, suite = [], ""
    for text in (line.split("  # ")[0] for line in done.output.splitlines()):
        if text.startswith("  "):
            names.append(suite + text.strip())
        elif re.fullmatch(r"\S+\.", text):
            suite = text
    return [test for test in names if "DISABLED_" not in test]
