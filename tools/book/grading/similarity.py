"""What was handed in, laid out for programs that look for copies, such as JPlag and Moss."""

from __future__ import annotations

import tempfile
from contextlib import suppress
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.cpp.stage_trees import refuse_filled
from book.exercises import solutions, workspace
from book.grading import submissions
from book.grading.course import Course
from book.grading.submissions import Submission
from book.grading.unfit import Unfit

BASE, ANSWERS, BOOK = "base", "answers", "solution-of-the-book"


def write(directory: Path, course: Course, found: list[Submission]) -> None:
    """For each exercise the starter, which is nobody's work, and each answer that differs from it.
    The book's solution is among them: it is public, and so is the first to be copied."""
    refuse_filled(directory)
    exercises = [item.exercise for item in course.items]
    for exercise in exercises:
        workspace.write(directory / exercise.id / BASE, workspace.starter(exercise))
        workspace.write(directory / exercise.id / ANSWERS / BOOK, solutions.solution(exercise))
    for submission in found:
        # What can't be read has no points, and its marks say why.
        with tempfile.TemporaryDirectory(prefix="book-") as scratch, suppress(Unfit):
            with submission.opened(Path(scratch), exercises) as practice:
                if practice:
                    _answers(directory, course, submission.name, practice)
    terminal.line(f"What can be compared is in {shown(directory)}.")


def _answers(directory: Path, course: Course, name: str, practice: Path) -> None:
    for exercise in (item.exercise for item in course.items):
        with suppress(Unfit):
            if (files := submissions.files(exercise, practice)) != workspace.starter(exercise):
                workspace.write(directory / exercise.id / ANSWERS / name, files)
