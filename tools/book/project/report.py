"""Formats a mark as text. A student's own run and the teacher's feedback use the same text."""

from book.common.tables import aligned
from book.own import failures
from book.own.failures import Failure
from book.own.report import MAX_LISTED, pluralize
from book.project import faults
from book.project.marking import FOR_FAULTS, POINTS, Mark
from book.project.milestone import Milestone


def lines(milestone: Milestone, mark: Mark, path: str = "") -> list[str]:
    """Returns the lines of the report. `path` is the tree's path for the printed commands. If it
    is empty, the commands apply to the student's most recent tree."""
    failed = [Failure(name, (reason,)) for name, reason in mark.failed.items()]
    # Every test that reaches a stub fails in the same way, so the first test stands for the others.
    stubs = {one.stub: one for one in failures.in_order(milestone.stage, failed)[::-1] if one.stub}
    distinct = [one for one in failed if stubs.get(one.stub, one) is one]
    output = failures.by_goal(milestone.stage, distinct, whole=False)
    if repeated := len(failed) - len(distinct):
        output += [f"The same stubs stop {pluralize(repeated, 'other test')}.", ""]
    for kind in mark.faults:
        if kind.seed is None:
            output.append(f"✓ {kind.name}: {pluralize(kind.passed, 'seed')}")
        else:
            output.append(f"✗ {kind.name}, seed {kind.seed}   {kind.reason}")
            output.append(f"    again: {replay_command(milestone, kind.seed, path)}")
            failure = Failure(f"Faults.{kind.name}", (kind.reason,))
            since = None if failure.stub else faults.first_stage(kind.name)
            output += failures.to_read(since or milestone.stage, failure)
    if mark.excluded:
        excluded = ", ".join(mark.excluded[:MAX_LISTED]) + (
            " …" if mark.excluded[MAX_LISTED:] else ""
        )
        output.append(
            f"Not counted, because the book's node also fails them on this machine: {excluded}"
        )
    return [*output, *([""] if output else []), *_points(milestone, mark)]


def replay_command(milestone: Milestone, seed: int, path: str = "") -> str:
    words = ["./book own mark", path, f"--stage {milestone.stage}"]
    if milestone.first.name != milestone.stage.name:  # so that the replay reuses the build
        words.append(f"--from {milestone.first}")
    return " ".join(filter(None, [*words, f"--seed {seed}"]))


def _points(milestone: Milestone, mark: Mark) -> list[str]:
    passed, seeds = len(mark.tests) - len(mark.failed), milestone.seeds
    test_summary = f"{passed} of {len(mark.tests)} pass"
    rows = [("tests", f"{mark.for_tests:g}", f"of {mark.max_test_points}", test_summary)]
    if mark.faults:
        kinds = len(mark.faults) - len(mark.broken)
        fault_summary = (
            f"{kinds} of {pluralize(len(mark.faults), 'kind')}, seeds {seeds[0]}..{seeds[-1]}"
        )
        rows.append(("faults", f"{mark.for_faults:g}", f"of {FOR_FAULTS}", fault_summary))
    rows.append((milestone.stage.name, f"{mark.points:g}", f"of {POINTS}", "points"))
    return list(aligned(rows, left=(0, 2, 3)))
