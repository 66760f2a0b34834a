"""Flags the failing answers that may be right: those that the grader refused, and those that the
student's progress file calls solved. A student controls that file, so it never changes the points.
"""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import replace

from book.exercises.grades import Grade
from book.exercises.progress import PROGRESS
from book.grading import copies, variant
from book.grading.invalid_submission import REFUSED

REPAIR = "repair or rename the file, or grade the answer by hand"
COMPARE = "try the answer in the exercise's page; if it passes there, grade it by hand"
ASK = "ask the student for the answer, or confirm the points"
DIFFERS = (
    "Your progress file calls this exercise solved, but the answer does not pass in the grader. "
    "Unless you changed the answer after it passed, your check and the grader differ: for example, "
    "the page has another compiler and standard library."
)
ABSENT = "Your progress file calls this exercise solved, but the submission has no answer to it."


def called_solved(work: copies.Work) -> set[str]:
    """Returns the IDs that any progress file in the uploads calls solved. Invalid files and entries
    are ignored."""
    found: set[str] = set()
    for _, file in work.files:
        if file.name.lower() != PROGRESS.name:
            continue
        with suppress(ValueError, KeyError, TypeError, AttributeError, RecursionError):
            for name, entry in json.loads(copies.text_of(file) or "")["exercises"].items():
                if isinstance(entry, dict) and entry.get("state") == "passed":
                    found.add(name)
    return found


def flagged(grade: Grade, solved: set[str]) -> Grade:
    """Adds a concern if the grade is doubtful. `solved` is the result of `called_solved`."""
    name, output, concern = grade.exercise.id, grade.output, None
    # A progress file is about the public exercise, so it says nothing about other tests or inputs.
    has_same_tests = not grade.hidden and not variant.is_variant(grade.exercise)
    if name in solved and has_same_tests and not grade.passed:
        note, result, remedy = (
            (DIFFERS, "does not pass in the grader", COMPARE)
            if grade.started
            else (ABSENT, "is not in the submission", ASK)
        )
        output += f"\n{note}"
        concern = f"{name} is solved according to {PROGRESS.name}, but {result}", remedy
    if output.startswith(REFUSED):
        reason = output.partition("\n")[0].partition(" — ")[0]  # without the student's remedy
        concern = f"the answer to {name} was {reason}", REPAIR
    return replace(grade, output=output, concern=concern)
