"""Defines what a tree is graded on: a release, a stage, the tests that count, and the seeds for
fault injection."""

import re
from dataclasses import dataclass

from book.common.refusal import Refusal
from book.exercises import releases
from book.exercises.build_tree import SOURCE
from book.lab.simulation import runs
from book.own import stubbing
from book.own.checkouts import CURRENT, Checkout
from book.own.run_tests import TEST
from book.project import faults
from weave import story
from weave.cpp import testcases
from weave.errors import did_you_mean
from weave.lint.rooms import room_of
from weave.story import Stage

SEEDS = "100"
# At its usual path, CMake would include this header in every source, and no object could come from
# ccache.
STUB_HEADER = "code/holes/yours.hpp"


@dataclass(frozen=True)
class Milestone:
    """Only the tests that the stages from `first` to `stage` add or change are graded."""

    stage: Stage
    first: Stage
    seeds: range
    checkout: Checkout  # the source of the tests, and of all else that is not the student's

    def fault_kinds(self) -> list[faults.Fault]:
        return faults.for_stage(self.stage, self.checkout)

    def supplied(self) -> dict[str, str]:
        """Returns every file that the release contributes to the build of a student's tree."""
        return self.checkout.tree(self.stage) | {
            STUB_HEADER: stubbing.stub_header(self.checkout),
            SOURCE: faults.driver(self.checkout),
        }

    def tests(self) -> list[str]:
        """Returns the paths of the test files. Includes the files of the same modules that contain
        only helpers."""
        before = self.checkout.tree_before(self.first)
        omitted = releases.ungraded(self.checkout.release)
        test_files = {
            path: text
            for path, text in self.checkout.tree(self.stage).items()
            if path.endswith(TEST) and not any(part in path for part in omitted)
        }
        helpers = {path for path, text in test_files.items() if not testcases.read(path, text)}
        chosen = {path for path, text in test_files.items() if text != before.get(path)} - helpers
        modules = set(map(room_of, chosen))
        return sorted(chosen | {path for path in helpers if room_of(path) in modules})


def for_stage(stage: Stage, first: str, seeds: str, checkout: Checkout = CURRENT) -> Milestone:
    begin = named(first) if first else stage
    if begin.number > stage.number:
        raise Refusal(f"{begin} comes after {stage}", "give --from an earlier stage")
    return Milestone(stage, begin, _seeds(seeds), checkout)


def named(name: str) -> Stage:
    # The first stage has nothing to write.
    stages = {stage.name: stage for stage in story.load().stages[1:]}
    wanted = name.strip().upper().replace("-", "_")
    if wanted not in stages:
        raise Refusal(f"there is no stage {name} to grade", did_you_mean(wanted, list(stages)))
    return stages[wanted]


def _seeds(text: str) -> range:
    """Parses a range, or a count: `100` means the seeds 1 to 100."""
    if not re.fullmatch(r"[1-9]\d*(\.\.\d+)?", text.strip()):
        raise Refusal(
            f"{text!r} is not a number of seeds or a range",
            "give a count, such as 100, or a range, such as 501..600",
        )
    return runs.seeds(text if ".." in text else f"1..{text.strip()}")
