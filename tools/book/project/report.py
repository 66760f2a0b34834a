"""A mark in words: the same for the student who asks and the student who is told."""

from __future__ import annotations

from book.common.tables import aligned
from book.own import failures
from book.own.failures import Failure
from book.own.report import FEW, many
from book.project import faults
from book.project.marking import FOR_FAULTS, POINTS, Mark
from book.project.milestone import Milestone


def lines(milestone: Milestone, mark: Mark, place: str = "") -> list[str]:
    """`place` is the tree as it is typed; without it, a command means the student's last one."""
    failed = [Failure(name, (why,)) for name, why in mark.failed.items()]
    # Every test that reaches a stub fails in the same way, so the first test stands for the others.
    stubs = {one.stub: one for one in failures.in_order(milestone.stage, failed)[::-1] if one.stub}
    distinct = [one for one in failed if stubs.get(one.stub, one) is one]
    said = failures.by_goal(milestone.stage, distinct, whole=False)
    if repeated := len(failed) - len(distinct):
        said += [f"The same stubs stop {many(repeated, 'other test')}.", ""]
    for kind in mark.faults:
        if kind.seed is None:
            said.append(f"✓ {kind.name}: {many(kind.held, 'seed')}")
        else:
            said.append(f"✗ {kind.name}, seed {kind.seed}   {kind.why}")
            said.append(f"    again: {again(milestone, kind.seed, place)}")
            failure = Failure(f"Faults.{kind.name}", (kind.why,))
            since = None if failure.stub else faults.first_stage(kind.name)
            said += failures.to_read(since or milestone.stage, failure)
    if mark.void:
        void = ", ".join(mark.void[:FEW]) + (" …" if mark.void[FEW:] else "")
        said.append(f"Not counted, because the book's node also fails them on this machine: {void}")
    return [*said, *([""] if said else []), *_points(milestone, mark)]


def again(milestone: Milestone, seed: int, place: str = "") -> str:
    words = ["./book own mark", place, f"--stage {milestone.stage}"]
    if milestone.first.name != milestone.stage.name:  # then what is built is the same
        words.append(f"--from {milestone.first}")
    return " ".join(filter(None, [*words, f"--seed {seed}"]))


def _points(milestone: Milestone, mark: Mark) -> list[str]:
    passed, seeds = len(mark.tests) - len(mark.failed), milestone.seeds
    of_tests = f"{passed} of {len(mark.tests)} pass"
    rows = [("tests", f"{mark.for_tests:g}", f"of {mark.most_for_tests}", of_tests)]
    if mark.faults:
        held = len(mark.faults) - len(mark.broken)
        of_faults = f"{held} of {many(len(mark.faults), 'kind')}, seeds {seeds[0]}..{seeds[-1]}"
        rows.append(("faults", f"{mark.for_faults:g}", f"of {FOR_FAULTS}", of_faults))
    rows.append((milestone.stage.name, f"{mark.points:g}", f"of {POINTS}", "points"))
    return list(aligned(rows, left=(0, 2, 3)))
