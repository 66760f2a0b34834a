"""Defines what a tree is graded on: a stage, the tests that count, and the seeds for fault
injection."""

import re
from dataclasses import dataclass

from book.common.refusal import Refusal
from book.exercises import workspace
from book.lab.simulation import runs
from book.own.run_tests import TEST
from weave import story
from weave.cpp import testcases
from weave.errors import did_you_mean
from weave.lint.rooms import room_of
from weave.story import Stage

SEEDS = "100"
# These need libraries that not every machine has, and a mark must not depend on the machine.
OPTIONAL = ("/oracle/", "/on_lmdb_test")
# The tests of the printers check the test setup, and not the student's work. The time of a
# lease's first checkpoint is a choice of the book's server, which a student need not copy.
# Trees that were written before release 1.5.0 recognize their files by the suffix alone, and
# accept a torn write whose entries overwrite each other. Those from before 1.8.0 neither
# withdraw a write, nor allow for late ticks, nor reject writes after their data was deleted, nor
# name the file of an error.
UNGRADED = (
    *OPTIONAL,
    "/printers_test",
    "/first_checkpoint_test",
    "/foreign_files_test",
    "/overwritten_tail_test",
    "/withdrawal_test",
    "/late_ticks_test",
    "/rejected_writes_test",
    "/error_files_test",
)


@dataclass(frozen=True)
class Milestone:
    """Only the tests that the stages from `first` to `stage` add or change are graded."""

    stage: Stage
    first: Stage
    seeds: range

    def tests(self) -> list[str]:
        """Returns the paths of the test files. Includes the files of the same modules that contain
        only helpers."""
        previous = story.load().previous(self.first)
        before = workspace.tree(previous.name) if previous else {}
        test_files = {
            path: text
            for path, text in workspace.tree(self.stage.name).items()
            if path.endswith(TEST) and not any(part in path for part in UNGRADED)
        }
        helpers = {path for path, text in test_files.items() if not testcases.read(path, text)}
        chosen = {path for path, text in test_files.items() if text != before.get(path)} - helpers
        modules = set(map(room_of, chosen))
        return sorted(chosen | {path for path in helpers if room_of(path) in modules})


def for_stage(stage: Stage, first: str, seeds: str) -> Milestone:
    begin = named(first) if first else stage
    if begin.number > stage.number:
        raise Refusal(f"{begin} comes after {stage}", "give --from an earlier stage")
    return Milestone(stage, begin, _seeds(seeds))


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
