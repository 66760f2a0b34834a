"""Flags the marks that may be too low, because the grader has not read the right files, has refused
an answer, or disagrees with the student's progress file. A student controls that file, so it never
changes the points.
"""

from __future__ import annotations

import json
import zlib
from contextlib import suppress
from dataclasses import dataclass, field, replace

from book.exercises.checker import Verdict
from book.exercises.grades import Doubt, Grade
from book.exercises.model import Exercise
from book.exercises.progress import PROGRESS
from book.grading import copies, unread, variant
from book.grading.invalid_submission import REFUSED
from book.grading.review import Concern
from book.grading.submissions import Submission
from book.teaching import milestones

MAX_NAMED_FILES = 5  # in one row of review.csv
REPAIR = "repair or rename the file, or grade the answer by hand"
COMPARE = "try the answer in the exercise's page; if it passes there, grade it by hand"
COMPARE_TESTS = "try the answer in the exercise's page, and give the credit that it earns there"
READ_ERROR = "read the error in the feedback; if the answer deserves credit, set it with --mark"
ASK = "ask the student for the answer, or confirm the points"
DIFFERS = (
    "Your progress file calls this exercise solved, but the answer does not pass in the grader. "
    "Unless you changed the answer after it passed, your check and the grader differ: for example, "
    "the page has another compiler and standard library."
)
ABSENT = "Your progress file calls this exercise solved, but the submission has no answer to it."


@dataclass
class Progress:
    """The claims of a student's progress files. `solved` has IDs, and `compiled` has an ID and a
    `checksum` for each text that the page has compiled."""

    solved: set[str] = field(default_factory=set)
    compiled: set[tuple[str, str]] = field(default_factory=set)


def read_progress(work: copies.Work) -> Progress:
    """Combines all progress files in the uploads. Invalid files and entries are ignored."""
    found = Progress()
    for _, file in work.files:
        if file.name.lower() != PROGRESS.name:
            continue
        with suppress(ValueError, KeyError, TypeError, AttributeError, RecursionError):
            for name, entry in json.loads(copies.text_of(file) or "")["exercises"].items():
                if isinstance(entry, dict) and entry.get("state") == "passed":
                    found.solved.add(name)
                if isinstance(entry, dict) and isinstance(entry.get("compiled"), list):
                    found.compiled |= {(name, str(each)) for each in entry["compiled"]}
    return found


def checksum(files: dict[str, str]) -> str:
    """Returns the checksum under which the page records an answer that it has compiled."""
    texts = [files[path] for path in sorted(files) if path.endswith((".cpp", ".hpp"))]
    return f"{zlib.crc32(chr(0).join(texts).encode()):08x}"


def refused(exercise: Exercise, reason: str) -> Doubt:
    return Doubt(f"the answer to {exercise.id} was {REFUSED}{reason}", REPAIR)


def about_result(
    exercise: Exercise, files: dict[str, str], result: Verdict, progress: Progress, hidden: bool
) -> Doubt | None:
    """Returns the doubt about an answer that did not run. `hidden` says that the tests were the
    teacher's, which the page does not have."""
    if result.text().startswith(REFUSED):
        return refused(exercise, result.lines[0].removeprefix(REFUSED))
    if not result.broken or not copies.is_edited(exercise, files):
        return None
    answer = f"the answer to {exercise.id}"
    if not hidden and (exercise.id, checksum(files)) in progress.compiled:
        return Doubt(f"{answer} compiled in the page, but not in the grader", COMPARE_TESTS)
    tests = " with the hidden tests" * hidden
    return Doubt(f"{answer} does not compile{tests}", READ_ERROR, withholds=False)


def flagged(grade: Grade, solved: set[str]) -> Grade:
    """Adds a doubt if the exercise is among the `solved`, but does not pass."""
    # A page has no hidden tests, and has variants only of the exercises at the prompt.
    is_in_page = grade.exercise.task or not variant.is_variant(grade.exercise)
    if grade.passed or grade.exercise.saved_id not in solved or grade.hidden or not is_in_page:
        return grade
    note, result, remedy = (
        (DIFFERS, "does not pass in the grader", COMPARE)
        if grade.started
        else (ABSENT, "is not in the submission", ASK)
    )
    problem = f"{grade.exercise.id} is solved according to {PROGRESS.name}, but {result}"
    doubt = grade.concern if grade.is_withheld else Doubt(problem, remedy)
    return replace(grade, output=f"{grade.output}\n{note}", concern=doubt)


def concerns(submission: Submission, grades: list[Grade]) -> list[Concern]:
    """Returns the doubts of the grades, and each sign that the wrong files were graded."""
    name = submission.name
    sheet = list({grade.exercise.id: grade.exercise for grade in grades}.values())
    exercises = [exercise for exercise in sheet if exercise.kind != milestones.KIND]
    failing = [it for it in exercises if any(g.exercise == it and not g.passed for g in grades)]
    has_project = any(grade.started and grade.exercise.kind == milestones.KIND for grade in grades)
    with copies.opened(submission) as work:
        suspects = unread.suspects(work, failing, sheet)
        found = _with_suspects(name, grades, suspects)
        found += [Concern(name, problem, copies.UNPACK_ONE) for problem in work.repeated]
        if not exercises:
            return found
        for problem in work.unopened_archives():
            found.append(Concern(name, problem, copies.UNPACK, bool(failing)))
        for exercise in exercises:
            if len(versions := work.copies(exercise)) > 1:
                found.append(Concern(name, copies.conflict(exercise, versions), copies.KEEP_ONE))
        if not found and not has_project and not work.ids(exercises):
            instead = unread.describe_missing(work, exercises[0], sheet)
            problem = "none of the exercises is in it" + (f": {instead.message}" if instead else "")
            found.append(Concern(name, problem, "look at the files, and enter the mark by hand"))
    return found


def _with_suspects(name: str, grades: list[Grade], suspects: unread.Suspects) -> list[Concern]:
    """Returns a concern for each doubt, and one for all `suspects`. A misplaced answer is also the
    cause of any doubt about its exercise, so those doubts get the same remedy."""
    answers = list(dict.fromkeys(answer for each in suspects.values() for answer in each))
    targets = [f"{exercise}/{path}" for exercise, path in answers]
    ids = list(dict.fromkeys(exercise for exercise, _ in answers))
    labels, is_one = list(suspects), len(suspects) == 1
    files = ", ".join(labels[:MAX_NAMED_FILES])
    if len(labels) > MAX_NAMED_FILES:
        files += f" and {len(labels) - MAX_NAMED_FILES} more files"
    problem = f"{files} may be the answer to {' or '.join(ids)}, but {'was' if is_one else 'were'}"
    if is_one and len(targets) == 1:
        remedy = f"move it to {targets[0]} as plain text, or remove it"
    else:
        remedy = f"move each answer to its own file ({', '.join(targets)}), and remove the rest"
    found = [Concern(name, f"{problem} not graded", remedy)] if suspects else []
    for grade in grades:
        if grade.concern and grade.exercise.id in ids:
            found.append(Concern(name, grade.concern.problem, remedy))
        elif grade.concern:
            found.append(Concern(name, *grade.concern))
    return found
