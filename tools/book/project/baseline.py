"""The points of a tree in which nothing was written, and a student's share of the other points."""

import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from book.common import terminal
from book.common.refusal import Refusal
from book.grading.sandbox import Sandbox
from book.own import steps
from book.own.checkouts import CURRENT, Checkout
from book.project import building, handed_in, marking, milestone
from book.project.marking import POINTS
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.story import Stage


@dataclass(frozen=True)
class Start:
    """Where the work on a milestone begins: its first stage, and whether it uses --essentials."""

    stage: Stage
    essentials: bool

    def untouched_tree(self, last: Stage, checkout: Checkout = CURRENT) -> handed_in.Tree:
        """Returns the tree of a student who starts here and advances to `last` without writing."""
        if self.stage.number > last.number:
            raise Refusal(
                f"{self.stage} comes after {last}", "give --baseline the milestone's first stage"
            )
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            own, _ = steps.begin(Path(scratch), self.stage, self.essentials, checkout)
            while own.stage.number < last.number:
                steps.advance(own)
            return handed_in.read_tree(own.path, last, own.release if own.is_fixed else None)

    def points(self, assignment: milestone.Milestone, box: Sandbox) -> float:
        """Grades the untouched tree, or returns the result of an earlier run."""
        untouched = self.untouched_tree(assignment.stage, assignment.checkout)
        name = f"baseline-{marking.inputs_digest(untouched, assignment, box)[:16]}"
        tree, cache_file = building.BUILD_DIR / name, building.BUILD_DIR / f"{name}.txt"
        title = f"Grading an untouched tree that starts at {self.stage}"
        # The lock keeps a second command from deleting the build while the first one uses it.
        with terminal.Step(title) as step, exclusive(building.BUILD_DIR / "baseline.lock"):
            if not cache_file.is_file():
                try:
                    with marking.grader(assignment, untouched, tree, box, step) as grader:
                        write_if_changed(cache_file, str(grader.grade().points))
                finally:
                    shutil.rmtree(tree, ignore_errors=True)
            found = float(cache_file.read_text(encoding="utf-8"))
            step.note = f"{found:g} of {POINTS}"
        return found

    def mismatch(self, tree: handed_in.Tree) -> str:
        """Says why the baseline does not fit the tree, or returns ""."""
        if tree.essentials in (None, self.essentials):
            return ""
        kind, effect = ("with", "high") if tree.essentials else ("without", "low")
        return (
            f"the tree was created {kind} --essentials, unlike the baseline, so its share may be "
            f"too {effect}"
        )


def share(points: float, baseline: float) -> str:
    """Returns the percentage of the points above the baseline that were earned, or "" if there are
    no such points. It is rounded down to a tenth, so that 100 means full marks."""
    gained, remaining = (round(10 * (each - baseline)) for each in (points, POINTS))
    return f"{1000 * max(0, gained) // remaining / 10:g}" if remaining else ""


def describe(points: float, baseline: float) -> str:
    """Returns the last line of the student's report."""
    text = f"An untouched tree gets {baseline:g} points"
    if earned := share(points, baseline):
        return f"{text}; this tree has earned {earned} % of the rest."
    return f"{text}, so there is no share to earn."
