"""Flags the marks that may be too low, because the grader has not read the right files, has refused
an answer, or fails an exercise that the upload shows as solved. A student controls the upload, so
its claims never change the points.
"""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace

from book.common.saved import printable
from book.exercises import former_ids
from book.exercises.checker import Verdict
from book.exercises.grades import Doubt, Grade
from book.exercises.model import Exercise
from book.exercises.progress import PROGRESS
from book.exercises.progress import checksum as checksum_of
from book.grading import copies, submissions, unread, variant
from book.grading.invalid_submission import REFUSED, InvalidSubmission
from book.grading.review import Concern
from book.grading.submissions import Submission
from book.teaching import milestones

MAX_NAMED_FILES = 5  # in one row of review.csv
REPAIR = "repair or rename the file, or grade the answer by hand"
COMPARE = "try the answer in the exercise's page; if it passes there, grade it by hand"
COMPARE_TESTS = "try the answer in the exercise's page, and give the credit that it earns there"
READ_ERROR = "read the error in the feedback; if the answer deserves credit, set it with --mark"
ASK = "ask the student for the answer, or confirm the points"
DECIDE = "decide whether that answer earns the points, or ask the student to submit it again"
ASK_FOR_VARIANT = "keep the mark, or ask the student to solve the version in the handout"
PROGRESS_FILE = re.compile(r"(?i)progress.*\.json")  # also after a browser has renamed the file
SAVED_ID = re.compile(r"(?s)(?:seed-(\d{1,15})/)?(.*)")  # see Exercise.saved_id
MAX_COPIES = 10  # of one answer, that are checked against other variants
# Checks an answer against the visible tests of a variant.
Passes = Callable[[Exercise, dict[str, str]], bool]


@dataclass
class Progress:
    """The claims of a student's progress files. `solved` has pairs of an ID and a seed, which is 0
    for the public version. `shown` has the IDs whose solution the student has opened. `compiled`
    has an ID and a `checksum` for each text that the page has compiled."""

    solved: set[tuple[str, int]] = field(default_factory=set)
    shown: set[str] = field(default_factory=set)
    compiled: set[tuple[str, str]] = field(default_factory=set)


def read_progress(work: copies.Work) -> Progress:
    """Combines all progress files in the uploads. Invalid files and entries are ignored."""
    found = Progress()
    for file in (file for _, file in work.files if PROGRESS_FILE.search(file.name)):
        with suppress(ValueError, KeyError, TypeError, AttributeError, RecursionError):
            for key, entry in json.loads(copies.text_of(file) or "")["exercises"].items():
                if not isinstance(entry, dict) or not (parts := SAVED_ID.fullmatch(key)):
                    continue
                name = former_ids.renamed(parts[2])
                # After "Start again", or a look at the solution, only the list records a success.
                if entry.get("state") == "passed" or entry.get("passed"):
                    found.solved.add((name, int(parts[1] or 0)))
                if entry.get("state") == "shown":
                    found.shown.add(name)
                if isinstance(entry.get("compiled"), list):
                    found.compiled |= {(name, str(each)) for each in entry["compiled"]}
    return found


def checksum(files: dict[str, str]) -> str:
    """Returns the checksum under which the page records an answer that it has compiled."""
    return checksum_of({path: files[path] for path in files if path.endswith((".cpp", ".hpp"))})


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


def flagged(grade: Grade, work: copies.Work, progress: Progress, passes: Passes) -> Grade:
    """Withholds a failing grade of the visible tests if the upload shows the exercise as solved,
    and lists the grade if the only answer is practice."""
    if grade.passed or grade.hidden or grade.is_withheld:
        return grade
    doubt = (
        _right_answer(grade.exercise, work, passes)
        or _claim(grade, progress)
        or _only_practice(grade.exercise, work, passes)
    )
    if not doubt:
        return grade
    return replace(grade, concern=doubt._replace(problem=printable(doubt.problem)))


def _right_answer(exercise: Exercise, work: copies.Work, passes: Passes) -> Doubt | None:
    """Looks for an answer that is right for another variant, or is right but was not graded."""
    if exercise.kind not in ("predict", "compose"):
        return None
    graded = work.copies(exercise)[:1]
    for copy in list(dict.fromkeys(graded + work.locations(exercise)))[:MAX_COPIES]:
        try:
            files = submissions.files(exercise, copy.practice)
        except InvalidSubmission:
            continue
        if not copies.is_edited(exercise, files):
            continue
        if copy not in graded and passes(exercise, files):
            return Doubt(
                f"{copy.label} is right, but {graded[0].label} was graded", copies.KEEP_ONE
            )
        for seed, other in variant.named_in(exercise, files[variant.ANSWER]):
            if passes(other, files):
                return Doubt(f"{copy.label} is right {_for_another(exercise, seed)}", DECIDE)
    return None


def _claim(grade: Grade, progress: Progress) -> Doubt | None:
    """Returns a doubt if a progress file calls the exercise solved, for any seed that counts."""
    exercise = grade.exercise
    seeds = {seed for name, seed in progress.solved if name == exercise.id}
    if variant.is_variant(exercise) and not exercise.task:
        seeds.discard(0)  # a page cannot seed this exercise, so the student has only practised
    if not seeds:
        return None
    result = "does not pass in the grader" if grade.started else "is not in the submission"
    problem = f"{exercise.id} is solved according to {PROGRESS.name}, but {result}"
    if variant.seed_of(exercise) not in seeds:
        problem += f": it was solved {_for_another(exercise, max(seeds))}"
    return Doubt(problem, COMPARE if grade.started else ASK)


def _only_practice(exercise: Exercise, work: copies.Work, passes: Passes) -> Doubt | None:
    """Returns a doubt that withholds nothing if the graded answer is for the public version of an
    exercise that a page cannot seed. `Work.copies` prefers any answer to the course's version."""
    if not variant.is_variant(exercise) or exercise.task or not (found := work.copies(exercise)):
        return None
    files = submissions.files(exercise, found[0].practice)
    public = variant.original(exercise)
    if not all(copies.is_edited(version, files) for version in (exercise, public)):
        return None
    if not copies.is_practice(exercise, found[0]) and not passes(public, files):
        return None
    problem = f"the only answer to {exercise.id} is {_for_another(exercise, 0)}"
    return Doubt(problem, ASK_FOR_VARIANT, withholds=False)


def _for_another(exercise: Exercise, seed: int) -> str:
    """Says how the variant of `seed` differs from the course's `exercise`."""
    own = variant.seed_of(exercise)
    theirs, ours = (f"seed {each}" if each else "the public version" for each in (seed, own))
    if not own and variant.is_variant(exercise):
        ours = "a variant with `variants = 1`"  # its starter names no seed
    return f"for {theirs}, whereas the course has {ours}"


def with_request(grade: Grade) -> Grade:
    """Tells the student why a grade is withheld, because Gradescope and GitHub show the feedback
    before any review."""
    if not grade.concern or not grade.concern.withholds:
        return grade
    request = f"Ask your teacher to review this mark: {grade.concern.problem}."
    return replace(grade, output=f"{grade.output}\n{request}")


def shown_solutions(submission: Submission, grades: list[Grade]) -> str:
    """Returns the remark that names the submitted exercises whose solution the student opened."""
    started = {grade.exercise.id: grade.exercise for grade in grades if grade.started}
    with copies.opened(submission) as work:
        shown = read_progress(work).shown
    names = [
        name + " (public version)" * variant.is_variant(exercise)
        for name, exercise in started.items()
        if name in shown
    ]
    return f"the solution was shown: {', '.join(names)}" if names else ""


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
