"""`./book gradescope course.toml autograder.zip`, and the autograder in that zip file.

Gradescope unpacks the zip into /autograder/source, builds an image with setup.sh, and runs
run_autograder for each submission in a new copy of that image. Both scripts call `./book
autograder`, which this module implements."""

import json
import signal
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

from book.common import sources, terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.cpp import headers
from book.exercises import build_tree, grading
from book.exercises.checker import CheckerFailed
from book.exercises.grades import Grade
from book.grading import batch, copies, doubts, lateness, marks, prepared, sandbox
from book.grading import course as courses
from book.grading.course import Course, Item
from book.grading.submissions import Submission
from book.setup import install
from book.teaching import milestones
from weave.files import write_if_changed

AUTOGRADER_DIR = Path("/autograder")
SCRIPTS = Path(__file__).with_name("for_gradescope")
COURSE = Path("source/course/course.toml")
SUBMISSION = "submission"
STOPPED = "not judged: the autograder ran out of time before this exercise"
WITHHELD = "Withheld for review: this score is provisional until your teacher has reviewed it."
MARGIN_SECONDS = 60  # grading stops this early; Gradescope gives no points after its timeout


def write(file: Path, archive: Path) -> None:
    """Writes the zip file, with the book, the course and the two scripts that Gradescope
    requires."""
    course = courses.load(file, submitted_at={})
    if course.late_budget:
        raise Refusal(
            f"{shown(file)} sets `late_budget`, but an autograder sees only one assignment",
            "remove the setting, and count late days with ./book grade --submissions",
        )
    if archive.exists():
        raise Refusal(f"{shown(archive)} already exists", "name a new file, or remove it")
    contents = {path.name: path for path in sorted(SCRIPTS.iterdir())}
    contents |= {f"book/{path.relative_to(ROOT)}": path for path in sources.files()}
    folder = COURSE.parent.name
    contents[f"{folder}/{COURSE.name}"] = file
    for path in _hidden(course, file):
        contents[f"{folder}/{path.relative_to(file.parent.resolve())}"] = path
    for concern in (*course.concerns, *lateness.offset_concerns(course)):
        if concern.withholds:
            raise Refusal(concern.problem, concern.remedy)
        terminal.warn(str(concern))
    temporary = archive.with_name(f".{archive.name}.tmp")
    try:
        archive.parent.mkdir(parents=True, exist_ok=True)
        with zipfile.ZipFile(
            temporary, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False
        ) as packed:
            for name, path in contents.items():
                packed.write(path, name)
        temporary.rename(archive)
    finally:
        temporary.unlink(missing_ok=True)
    if not course.release:
        terminal.line(grading.release_advice(shown(file)))
    size = archive.stat().st_size / 1_000_000
    terminal.line(f"Wrote the autograder for {shown(file)} to {shown(archive)} ({size:.1f} MB).")
    terminal.line("Upload it under Configure Autograder, with the newest Ubuntu as the base image.")


def _hidden(course: Course, file: Path) -> list[Path]:
    if course.hidden is None:
        return []
    folder = course.hidden.resolve()
    if not folder.is_relative_to(file.parent.resolve()):
        raise Refusal(f"{shown(folder)} is not inside {shown(file.parent)}", "move it there")
    return [path for path in sorted(folder.rglob("*")) if path.is_file()]


def prepare(root: Path = AUTOGRADER_DIR) -> None:
    """Builds everything that all submissions share. Runs once, when the image is built."""
    course = courses.load(root / COURSE, submitted_at={})
    install.ensure("grade")
    batch.prepare(course, sandbox.find())
    # Where bubblewrap can't work, as in most containers, submissions run as another user, who must
    # not read the answers.
    _make_private(
        root / "source", (headers.CACHE_DIR, build_tree.BUILD_DIR, prepared.CACHE_DIR / "work")
    )


def _make_private(folder: Path, exceptions: tuple[Path, ...]) -> None:
    """Makes a folder's contents readable only by their owner, except for `exceptions`."""
    for path in folder.iterdir():
        if path in exceptions or path.is_symlink():
            continue
        if any(exception.is_relative_to(path) for exception in exceptions):
            _make_private(path, exceptions)
        else:
            path.chmod(path.stat().st_mode & 0o700)


def grade_submission(root: Path = AUTOGRADER_DIR) -> None:
    """Grades a submission into results/results.json. The file is updated before each exercise, and
    grading stops before Gradescope's timeout."""
    submitted_at, due, extended_to = _times(root / "submission_metadata.json")
    times = {SUBMISSION: submitted_at} if submitted_at else {}
    course = courses.load(root / COURSE, times, due, extended_to=extended_to)
    submission = Submission(SUBMISSION, root / SUBMISSION)
    results = root / "results" / "results.json"
    problem = _unknown(submission, course)
    grades: list[Grade] = []
    with _time_limit(60 * course.minutes - MARGIN_SECONDS), _withholding(results):
        box = sandbox.find()
        programs = batch.prepare(course, box)
        for item in course.items:
            _save_results(results, course, grades, problem)
            new = marks.grade(submission, course, programs, box, only=item)
            grades += [_for_student(grade, item) for grade in new]
    _save_results(results, course, grades, problem)
    grading.show(grades)


@contextmanager
def _withholding(results: Path) -> Iterator[None]:
    """Removes the results if the checker fails, because they have zeros for the remaining
    exercises. Without results, Gradescope reports a failure of the autograder."""
    try:
        yield
    except CheckerFailed:
        results.unlink(missing_ok=True)
        raise


def _for_student(grade: Grade, item: Item) -> Grade:
    """Hides the result if the teacher chose the seeds, because a failure would reveal them."""
    hidden = grade.hidden or item.seeds != milestones.SEEDS
    return replace(doubts.with_request(grade), hidden=hidden)


def _save_results(results: Path, course: Course, grades: list[Grade], problem: str) -> None:
    """Gradescope requires a score, so the text above the results says that a mark is withheld."""
    later = [g for i in course.items for g in marks.zero_grades(i, STOPPED)][len(grades) :]
    reasons = [g.concern.problem for g in grades if g.concern and g.is_withheld and not g.hidden]
    reasons += [f"{g.exercise.id} was {STOPPED}" for g in later if not g.hidden]
    lines = [WITHHELD, *reasons] if reasons else []
    text = "\n".join(filter(None, (*lines, problem)))
    more = {"output": text, "output_format": "text"} if text else {}
    grades = grades + later
    write_if_changed(results, grading.gradescope(grades, score=course.total(grades)[0], **more))


class _TimeLimit(BaseException):
    """Signals the time limit. Only `_time_limit` catches it."""


@contextmanager
def _time_limit(seconds: int) -> Iterator[None]:
    """Interrupts the body of the `with` statement after `seconds`."""

    def end(*_: object) -> None:
        raise _TimeLimit

    signal.signal(signal.SIGALRM, end)
    signal.alarm(max(1, seconds))
    try:
        yield
    except _TimeLimit:
        pass
    finally:
        signal.alarm(0)


def _unknown(submission: Submission, course: Course) -> str:
    """Returns the message for a submission that contains no exercise, or else ""."""
    if any(item.milestone for item in course.items):
        return ""  # the milestone's feedback says what is missing
    if copies.ids(submission, [item.exercise for item in course.items]):
        return ""
    names = sorted(path.name for path in submission.path.glob("[!.]*"))
    found = f"only {', '.join(names[:5])}{' …' * (len(names) > 5)}" if names else "nothing"
    return (
        f"Your submission contains no exercise of this assignment; it contains {found}.\nSubmit a "
        f"zip file with the folder {course.items[0].exercise.id} and the other exercise folders, "
        "keeping your files at the paths where you received them."
    )


def _times(file: Path) -> tuple[datetime | None, datetime | None, datetime | None]:
    """Returns the submission time, the assignment's deadline and the end of an extension, each if
    Gradescope supplies it. For a group, the member with the longest extension counts."""
    try:
        metadata = json.loads(file.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return None, None, None
    submitted_at, due = metadata.get("created_at"), _due_date(metadata)
    # A student without an extension has the assignment's date, which must not override `due` in the
    # course file.
    personal = filter(None, map(_due_date, metadata.get("users") or ()))
    extended_to = max((each for each in personal if each != due), default=None)
    return datetime.fromisoformat(submitted_at) if submitted_at else None, due, extended_to


def _due_date(metadata: dict[str, Any]) -> datetime | None:
    text = (metadata.get("assignment") or {}).get("due_date")
    return datetime.fromisoformat(text) if text else None
