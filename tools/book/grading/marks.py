"""Computes the marks of one submission."""

import random
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from book.common.saved import printable
from book.exercises import judge, releases
from book.exercises.grades import Doubt, Grade, plain
from book.exercises.model import Exercise
from book.grading import (
    copies,
    credit,
    doubts,
    node_marks,
    node_sources,
    step_attempt,
    submissions,
    unread,
)
from book.grading import prepared as prepared_in
from book.grading.attempt import Attempt
from book.grading.course import Course, Item
from book.grading.invalid_submission import REFUSED, InvalidSubmission
from book.grading.prepared import Paper, Prepared
from book.grading.review import Concern
from book.grading.sandbox import Sandbox
from book.grading.submissions import Submission
from book.teaching import milestones

NOT_STARTED = "not started"
MIN_DEDUCTION = 0.01  # points; rounding would undo a smaller deduction


@dataclass(frozen=True)
class GradingSetup:
    """An exercise's programs. `scored_parts` are the parts that earn points: those that the
    solution passes and the starter fails."""

    prepared: Prepared | None
    scored_parts: frozenset[str]


def check_answer(
    paper: Paper, prepared: Prepared | None, files: dict[str, str], sandbox: Sandbox
) -> judge.Verdict:
    """Checks an answer in a temporary folder. The mutants are shuffled, so that a student's test
    cannot rely on their order."""
    work = prepared_in.CACHE_DIR / "work"
    work.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=work) as scratch:
        Path(scratch).chmod(0o711)
        if paper.exercise.step:
            return step_attempt.check_answer(paper.exercise, files, sandbox, Path(scratch))
        build = Attempt(prepared, files, sandbox, Path(scratch)).program if prepared else None
        mutants = tuple(random.sample(paper.target_mutants, len(paper.target_mutants)))
        return judge.judge(paper.exercise, files, test=paper.test, mutants=mutants, build=build)


def _passes(
    setup: GradingSetup, sandbox: Sandbox, exercise: Exercise, files: dict[str, str]
) -> bool:
    """Checks an answer against any variant of the exercise for which `setup` was made."""
    return check_answer(Paper(exercise), setup.prepared, files, sandbox).passed


def share(setup: GradingSetup, result: judge.Verdict, item: Item) -> float:
    if result.passed or not item.partial or not setup.scored_parts:
        return float(result.passed)
    right = sum(result.parts.get(name, False) for name in setup.scored_parts)
    # An answer can fail by breaking only a check that the starter passes. Release 1.4.0 deducted
    # nothing for that from an answer in C++, and its courses keep their marks.
    is_code = setup.prepared and setup.prepared.paper.exercise.kind != "compose"
    if item.release > releases.DEFAULT or not is_code:
        right = min(right, len(setup.scored_parts) - 1)
    return right / len(setup.scored_parts)


def failing_with_full_marks(course: Course, name: str, grades: list[Grade]) -> Iterator[Concern]:
    """Lists the failing answers that lose no points, apart from any penalty for late days."""
    items = (item for item in course.items for _ in item.papers)
    for item, each in zip(items, grades, strict=True):
        if each.passed or item.milestone or item.release > releases.DEFAULT:
            continue
        factor = course.late_factor(course.days_late(name, item), course.budget(name))
        if 0 < each.score == plain(each.max_points * factor):
            problem = f"{each.name} fails, but gets full marks, as in release {releases.DEFAULT}"
            remedy = f'keep the mark; for a new class, set release = "{releases.newest()}"'
            yield Concern(name, problem, remedy, withholds=False)


def _credit(
    item: Item,
    paper: Paper,
    setup: GradingSetup,
    result: judge.Verdict,
    files: dict[str, str],
    sandbox: Sandbox,
) -> tuple[float, str]:
    """The share of the points, and a line that explains partial credit."""
    fraction, exercise = share(setup, result, item), item.exercise
    if result.passed or not item.partial:
        return fraction, ""

    def passes(other: Exercise) -> bool:
        return not paper.hidden and _passes(setup, sandbox, other, files)

    if credit.is_for_another_variant(exercise, files, passes):
        return 0.0, f"\n{credit.OTHER_VARIANT}"
    if exercise.kind != "predict" or paper.hidden:
        return fraction, ""
    setup = replace(setup, scored_parts=setup.scored_parts - credit.public_lines(exercise))
    return share(
        setup, result, item
    ), f"\n{credit.explain_credit(exercise, setup.scored_parts, result)}"


def grade(
    submission: Submission,
    course: Course,
    setup: dict[Paper, GradingSetup],
    sandbox: Sandbox,
    progress: Callable[[str], None] = lambda exercise: None,
    only: Item | None = None,
) -> list[Grade]:
    """Grades the course's items. An unreadable submission gets no points, and each grade gives the
    reason. Any other Refusal is not the student's fault, and propagates."""
    grades: list[Grade] = []
    sheet = [item.exercise for item in course.items]
    exercises = [item.exercise for item in course.items if not item.milestone]
    with copies.opened(submission) as work:
        claims = doubts.read_progress(work)
        for item in (only,) if only else course.items:
            progress(item.exercise.id)
            days = course.days_late(submission.name, item)
            late_factor = course.late_factor(days, course.budget(submission.name))
            if item.milestone:
                grades.append(_milestone(item, work, exercises, sandbox, days, late_factor))
                continue
            if found := work.copies(item.exercise):
                graded = _item(item, found[0].practice, setup, sandbox, days, late_factor, claims)
            elif work.broken and not work.ids(exercises):
                graded = zero_grades(item, REFUSED + work.broken[0])
            else:
                instead = unread.describe_missing(work, item.exercise, sheet)
                feedback = f"{NOT_STARTED}: {instead}" if instead else NOT_STARTED
                graded = zero_grades(item, feedback, started=False)
            if len(found) > 1:
                note = f"\n{copies.conflict(item.exercise, found)}; only the first was graded"
                graded[0] = replace(graded[0], output=graded[0].output + note)
            passes = partial(_passes, setup[item.papers[0]], sandbox)
            grades += [doubts.flagged(each, work, claims, passes) for each in graded]
    grades[0] = replace(grades[0], output="\n".join([grades[0].output, *work.repeated]))
    return grades


def _late_note(days: int, late_factor: float) -> str:
    text = f"\n{days} day{'s' * (days > 1)} late: {100 * late_factor:.0f} % of the points count"
    return text if days else ""


def _milestone(
    item: Item,
    work: copies.Work,
    exercises: list[Exercise],
    box: Sandbox,
    days: int,
    late_factor: float,
) -> Grade:
    """Grades a milestone of the project. `exercises` are the course's other items."""
    assert item.milestone
    started = time.monotonic()
    mark = node_marks.mark(work, item.milestone, item.seeds, box)
    unopened = next((Doubt(problem, copies.UNPACK) for problem in work.unopened_archives()), None)
    if mark is None:
        (missing,) = zero_grades(item, f"{NOT_STARTED}: {node_marks.MISSING}", started=False)
        has_more = node_sources.has_other_sources(work) or unread.has_loose_text(work, exercises)
        has_only_exercises = work.ids(exercises) and not has_more
        concern = None if has_only_exercises else Doubt(node_marks.MISSING, node_marks.BY_HAND)
        return replace(missing, concern=unopened or concern)
    fraction = mark.points / milestones.POINTS
    feedback = mark.text
    if fraction < 1 and not item.partial:
        fraction, feedback = 0, f"{feedback}\nThis assignment gives no partial credit."
    concern = (
        Doubt(mark.concern, mark.remedy) if mark.concern else None if mark.passed else unopened
    )
    seconds = time.monotonic() - started
    result = _grade(
        item,
        item.papers[0],
        feedback + _late_note(days, late_factor),
        mark.passed,
        fraction * late_factor,
        seconds,
    )
    return replace(result, page=mark.page, concern=concern)


def _item(
    item: Item,
    practice: Path,
    setup: dict[Paper, GradingSetup],
    sandbox: Sandbox,
    days: int,
    late_factor: float,
    claims: doubts.Progress,
) -> list[Grade]:
    late = _late_note(days, late_factor)
    found: list[Grade] = []
    for paper in item.papers:
        started = time.monotonic()
        try:
            files = submissions.files(item.exercise, practice)
            result = check_answer(paper, setup[paper].prepared, files, sandbox)
            feedback = _hidden(result) if paper.hidden else result.text()
            fraction, explanation = _credit(item, paper, setup[paper], result, files, sandbox)
            feedback += explanation
            passed = result.passed
            doubt = doubts.about_result(item.exercise, files, result, claims, paper.hidden)
            if not passed and item.release > releases.DEFAULT:
                points = max(item.max_points(paper), MIN_DEDUCTION)
                fraction = min(fraction, 1 - MIN_DEDUCTION / points)
        except InvalidSubmission as refusal:
            feedback, fraction, passed = REFUSED + str(refusal), 0.0, False
            doubt = doubts.refused(item.exercise, refusal.message)
        feedback += "" if paper.hidden else submissions.unread(item.exercise, practice)
        seconds = time.monotonic() - started
        graded = _grade(item, paper, feedback + late, passed, fraction * late_factor, seconds)
        # The hidden tests fail for the same reason as the visible tests.
        found.append(replace(graded, concern=None if found and found[0].concern else doubt))
    return found


def zero_grades(item: Item, feedback: str, started: bool = True) -> list[Grade]:
    return [_grade(item, paper, feedback, started=started) for paper in item.papers]


def _hidden(result: judge.Verdict) -> str:
    """Summarises a result without revealing the names or the output of hidden tests."""
    if result.text().startswith(REFUSED):
        return result.text()
    if not result.parts or result.broken:
        return "it does not compile with the hidden tests"
    return f"{sum(result.parts.values())} of {len(result.parts)} hidden checks pass"


def _grade(
    item: Item,
    paper: Paper,
    feedback: str,
    passed: bool = False,
    part: float = 0.0,
    seconds: float = 0.0,
    started: bool = True,
) -> Grade:
    exercise: Exercise = item.exercise
    name = f"{exercise.id}: {exercise.title}" + (" (hidden tests)" if paper.hidden else "")
    max_points = item.max_points(paper)
    feedback = printable(feedback)
    return Grade(exercise, name, passed, started, feedback, seconds, paper.hidden, max_points, part)
