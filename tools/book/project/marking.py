"""The one judge of a tree, for its student and for a teacher."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import process, terminal
from book.common.refusal import Refusal
from book.grading.sandbox import Sandbox
from book.project import faults, running
from book.project.building import Build
from book.project.faults import Fault
from book.project.handed_in import Tree
from book.project.milestone import Milestone
from book.project.running import Runner
from weave.locks import exclusive

POINTS = 100
FOR_FAULTS = 40  # of them, at a stage that has some
# One endless loop may stop a hundred tests. So after the first they have fewer seconds, if that is
# still so many times what the book's node takes.
HASTY, SLOWER = 2, 10
SKIPPED = "[  SKIPPED ]"  # as are the tests that read etcd's own files


@dataclass(frozen=True)
class Weathered:
    """How a kind of faults went: how many seeds `held`, and the first that did not."""

    name: str
    held: int
    seed: int | None = None
    why: str = ""


@dataclass
class Mark:
    """`tests` says of each why it fails, or nothing; `void` is what counts for nobody."""

    tests: dict[str, str] = field(default_factory=dict)
    faults: list[Weathered] = field(default_factory=list)
    void: list[str] = field(default_factory=list)

    @property
    def failed(self) -> dict[str, str]:
        return {name: why for name, why in self.tests.items() if why}

    @property
    def broken(self) -> list[Weathered]:
        return [kind for kind in self.faults if kind.seed is not None]

    @property
    def most_for_tests(self) -> int:
        return POINTS - FOR_FAULTS if self.faults else POINTS

    @property
    def for_tests(self) -> float:
        return _share(self.most_for_tests, len(self.failed), len(self.tests))

    @property
    def for_faults(self) -> float:
        """A kind counts whole or not at all: a node that loses entries in one run of a hundred is
        not 99 % right."""
        return _share(FOR_FAULTS, len(self.broken), len(self.faults))

    @property
    def points(self) -> float:
        return round(self.for_tests + self.for_faults, 1)


def _share(most: int, lost: int, of: int) -> float:
    """Rounded down to a tenth, so that full marks mean that nothing failed."""
    return 10 * most * (of - lost) // of / 10 if of else 0.0


class Judge:
    """What fails is tried on the book's own node. If that fails too, the fault is the machine's or
    the test's, and nobody loses a point for it."""

    def __init__(self, build: Build, step: terminal.Step) -> None:
        self.build, self.step, self.mark = build, step, Mark()
        self.theirs = Runner(build.box, build.tree, build.where, running.SECONDS)
        self.books = replace(self.theirs, programs=build.books)

    def marked(self) -> Mark:
        self._tests()
        milestone = self.build.milestone
        self.mark.faults = [self._seeds(one, milestone.seeds) for one in faults.of(milestone.stage)]
        return self.mark

    def _tests(self) -> None:
        tests = [(one, name) for one in self.build.testers for name in _names(self.books, one)]
        hasty, void = False, []
        for number, (program, name) in enumerate(tests):
            self.step.at(number, len(tests), name)
            runner = replace(self.theirs, seconds=HASTY) if hasty else self.theirs
            said = runner.test(program, name)
            book = self.books.test(program, name) if said.why else said
            if book.why:
                void += [] if SKIPPED in book.output else [(name, book.why)]
                continue
            if said.late and hasty and book.seconds > HASTY / SLOWER:
                said = self.theirs.test(program, name)
            hasty |= said.late
            self.mark.tests[name] = said.why
        self._leave_out(void, len(self.mark.tests))

    def _seeds(self, fault: Fault, seeds: range) -> Weathered:
        held, void = 0, []
        for seed in seeds:
            self.step.at(seed - seeds.start, len(seeds), f"{fault.name}, seed {seed}")
            if not (why := fault.play(self.theirs, seed).why):
                held += 1
            elif also := fault.play(self.books, seed).why:
                void.append((f"seed {seed} of {fault.name}", also))
            else:
                return Weathered(fault.name, held, seed, why)
        self._leave_out(void, held)
        return Weathered(fault.name, held)

    def _leave_out(self, void: list[tuple[str, str]], counted: int) -> None:
        """Names, and why the book's node fails. If it mostly does, a mark would mean nothing."""
        if len(void) > counted:
            raise Refusal(
                "the book's own node fails on this machine, in {}: {}".format(*void[0]),
                "grade on another machine, or with other seeds",
            )
        self.mark.void += [name for name, _ in void]


@contextmanager
def judge(
    milestone: Milestone, theirs: Tree, tree: Path, box: Sandbox, step: terminal.Step
) -> Iterator[Judge]:
    """With the programs built in `tree`; what does not compile is `Unfit`."""
    with exclusive(tree.with_suffix(".lock")):
        build = Build(milestone, theirs, tree, box)
        build.make(step.at)
        yield Judge(build, step)


def _names(books: Runner, name: str) -> list[str]:
    """The book's program is asked: a student's could leave some out."""
    done = process.run([books.programs / name, "--gtest_list_tests"], timeout=60, errors_too=False)
    if not done.ok:
        raise Refusal(f"the book's {name} can't list its tests", "delete build/project")
    names, suite = [], ""
    for text in (line.split("  # ")[0] for line in done.output.splitlines()):
        if text.startswith("  "):
            names.append(suite + text.strip())
        elif re.fullmatch(r"\S+\.", text):
            suite = text
    return [test for test in names if "DISABLED_" not in test]
