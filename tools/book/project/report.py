"""A mark in words: the same for the student who asks and the student who is told."""

from __future__ import annotations

from book.common.tables import aligned
from book.own.telling import FEW, many
from book.project.marking import FOR_FAULTS, POINTS, Mark
from book.project.milestone import Milestone


def lines(milestone: Milestone, mark: Mark, place: str = "") -> list[str]:
    """`place` is the tree as it is typed; without it, a command means the student's last one."""
    failed = list(mark.failed.items())
    said = [f"✗ {name}   {why}" for name, why in failed[:FEW]]
    if failed[FEW:]:
        said.append(f"    … and {many(len(failed) - FEW, 'test')} more")
    for kind in mark.faults:
        if kind.seed is None:
            said.append(f"✓ {kind.name}: {many(kind.held, 'seed')}")
        else:
            said.append(f"✗ {kind.name}, seed {kind.seed}   {kind.why}")
            said.append(f"    again: {again(milestone, kind.seed, place)}")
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
