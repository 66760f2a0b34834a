"""The marks of one submission."""

from __future__ import annotations

import random
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from book.exercises import judge
from book.exercises.grades import Grade
from book.exercises.model import Exercise
from book.grading import copies, credit, step_attempt, submissions
from book.grading import prepared as prepared_in
from book.grading.attempt import Attempt
from book.grading.course import Course, Item
from book.grading.prepared import Paper, Prepared
from book.grading.sandbox import Sandbox
from book.grading.submissions import Submission
from book.grading.unfit import REFUSED, Unfit

NOT_STARTED = "not started"


@dataclass(frozen=True)
class Ready:
    """An exercise's programs, and what counts: the parts that the solution passes and the starter
    does not."""

    prepared: Prepared | None
    counts: frozenset[str]


def judged(
    paper: Paper, prepared: Prepared | None, files: dict[str, str], sandbox: Sandbox
) -> judge.Verdict:
    """In a folder of its own, the wrong nodes in an order that nobody knows beforehand."""
    work = prepared_in.KEPT / "work"
    work.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=work) as scratch:
        Path(scratch).chmod(0o711)
        if paper.exercise.step:
            return step_attempt.judged(paper.exercise, files, sandbox, Path(scratch))
        build = Attempt(prepared, files, sandbox, Path(scratch)).program if prepared else None
        wrong = tuple(random.sample(paper.wrong, len(paper.wrong)))
        return judge.judge(paper.exercise, files, test=paper.test, mutants=wrong, build=build)


def share(ready: Ready, verdict: judge.Verdict, partial: bool) -> float:
    if verdict.passed or not partial or not ready.counts:
        return float(verdict.passed)
    right = sum(verdict.parts.get(name, False) for name in ready.counts)
    if not ready.prepared:  # a prediction with all lines, and more
        right = min(right, len(ready.counts) - 1)
    return right / len(ready.counts)


def _credit(
    item: Item,
    paper: Paper,
    ready: Ready,
    verdict: judge.Verdict,
    files: dict[str, str],
    sandbox: Sandbox,
) -> tuple[float, str]:
    """The share of the points, and a line that explains partial credit."""
    part, exercise = share(ready, verdict, item.partial), item.exercise
    if verdict.passed or not item.partial:
        return part, ""

    def passes(other: Exercise) -> bool:
        return not paper.hidden and judged(Paper(other), ready.prepared, files, sandbox).passed

    if credit.is_for_another_variant(exercise, files, passes):
        return 0.0, f"\n{credit.OTHER_VARIANT}"
    if exercise.kind != "predict" or paper.hidden:
        return part, ""
    ready = replace(ready, counts=ready.counts - credit.public_lines(exercise))
    return share(ready, verdict, True), f"\n{credit.explained(exercise, ready.counts, verdict)}"


def grade(
    submission: Submission,
    course: Course,
    ready: dict[Paper, Ready],
    sandbox: Sandbox,
    tell: Callable[[str], None] = lambda exercise: None,
    only: Item | None = None,
) -> list[Grade]:
    """What can't be opened gets no points, and every exercise says why. Any other Refusal is no
    fault of the student's."""
    grades: list[Grade] = []
    exercises, items = [item.exercise for item in course.items], (only,) if only else course.items
    with copies.opened(submission) as work:
        if work.broken and not work.ids(exercises):
            return [g for item in items for g in unjudged(item, REFUSED + work.broken[0])]
        for item in items:
            tell(item.exercise.id)
            found = work.copies(item.exercise)
            if not found:
                why = work.astray(item.exercise, exercises)
                grades += unjudged(item, NOT_STARTED + (why and f": {why}"), started=False)
                continue
            days = course.days_late(submission.name, item)
            kept = course.kept(days, course.budget(submission.name))
            graded = _item(item, found[0].practice, ready, sandbox, days, kept)
            if len(found) > 1:
                note = f"\n{copies.conflict(item.exercise, found)}; only the first was graded"
                graded[0] = replace(graded[0], output=graded[0].output + note)
            grades += graded
    return grades


def _item(
    item: Item,
    practice: Path,
    ready: dict[Paper, Ready],
    sandbox: Sandbox,
    days: int,
    kept: float,
) -> list[Grade]:
    late = (
        f"\n{days} day{'s' * (days > 1)} late: {100 * kept:.0f} % of the points count"
        if days
        else ""
    )
    found = []
    for paper in item.papers:
        started = time.monotonic()
        try:
            files = submissions.files(item.exercise, practice)
            verdict = judged(paper, ready[paper].prepared, files, sandbox)
            said = _hidden(verdict) if paper.hidden else verdict.text()
            part, why = _credit(item, paper, ready[paper], verdict, files, sandbox)
            said += why
            passed = verdict.passed
        except Unfit as refusal:
            said, part, passed = REFUSED + str(refusal), 0.0, False
        said += "" if paper.hidden else submissions.unread(item.exercise, practice)
        seconds = time.monotonic() - started
        found.append(_grade(item, paper, said + late, passed, part * kept, seconds))
    return found


def unjudged(item: Item, said: str, started: bool = True) -> list[Grade]:
    return [_grade(item, paper, said, started=started) for paper in item.papers]


def _hidden(verdict: judge.Verdict) -> str:
    """No names and no words of hidden tests."""
    if verdict.text().startswith(REFUSED):
        return verdict.text()
    if not verdict.parts or verdict.broken:
        return "it does not compile with the hidden tests"
    return f"{sum(verdict.parts.values())} of {len(verdict.parts)} hidden checks pass"


def _grade(
    item: Item,
    paper: Paper,
    said: str,
    passed: bool = False,
    part: float = 0.0,
    seconds: float = 0.0,
    started: bool = True,
) -> Grade:
    exercise: Exercise = item.exercise
    name = f"{exercise.id}: {exercise.title}" + (" (hidden tests)" if paper.hidden else "")
    worth = item.worth(paper)
    return Grade(exercise, name, passed, started, said, seconds, paper.hidden, worth, part)
