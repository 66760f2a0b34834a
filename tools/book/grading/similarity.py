"""Exports the submitted answers for plagiarism checkers such as JPlag and Moss."""

import json
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.cpp.stage_trees import require_empty
from book.exercises import solutions, steps, workspace
from book.exercises.model import Exercise
from book.grading import copies, node_sources, submissions
from book.grading.copies import Work
from book.grading.course import Course
from book.grading.handed_in import is_junk_file
from book.grading.invalid_submission import InvalidSubmission
from book.grading.submissions import Submission
from book.raftcheck import program
from book.teaching.milestones import KIND

BASE, ANSWERS, BOOK = "base", "answers", "solution-of-the-book"
WRITTEN = ".written.json"  # lists the last run's files; the next run removes only those files


def write(directory: Path, course: Course, found: list[Submission]) -> None:
    """Writes the export, replacing that of an earlier run."""
    earlier = _written(directory)
    folders = list(_folders([item.exercise for item in course.items if not item.milestone], found))
    if any(item.milestone for item in course.items):
        folders += _projects(found)
    files = {f"{folder}/{path}": text for folder, texts in folders for path, text in texts.items()}
    for path in earlier:
        _remove(directory, path)
    # The list is written first, so that the next run can clean up after an interrupted run.
    workspace.write(directory, {WRITTEN: json.dumps(sorted(files))} | files)
    terminal.line(f"The files for the similarity check are in {shown(directory)}.")


def _folders(
    exercises: list[Exercise], found: list[Submission]
) -> Iterator[tuple[str, dict[str, str]]]:
    """Yields each exercise's starter as the base code, and each answer that differs from it. The
    book's solution is included as an answer, because it is public and can be copied."""
    for exercise in exercises:
        yield f"{exercise.id}/{BASE}", workspace.starter(exercise)
        yield f"{exercise.id}/{ANSWERS}/{BOOK}", solutions.solution(exercise)
    for submission in found:
        # An unreadable answer is left out; its grade already gives the reason.
        with copies.opened(submission) as work:
            for exercise in exercises:
                yield from _answers(exercise, submission.stem, work)


def _projects(found: list[Submission]) -> Iterator[tuple[str, dict[str, str]]]:
    """raftcheck's starters, the public solutions, and the sources of each student's project."""
    starters = (path for path in (program.SOURCE / "starters").glob("*/*") if path.is_file())
    yield f"{KIND}/{BASE}", {path.name: path.read_text("utf-8") for path in starters}
    public = {path.name: path.read_text("utf-8") for path in program.SOURCE.glob("tests/raft.*")}
    public[steps.SOURCE] = steps.solution(steps.all_steps()[-1].step)
    yield f"{KIND}/{ANSWERS}/{BOOK}", public
    for submission in found:
        with copies.opened(submission) as work:
            for project in node_sources.find(work)[:1]:
                texts = {p: d.decode(errors="replace") for p, d in project.files.items()}
                sources = {path: text for path, text in texts.items() if "\0" not in text}
                yield f"{KIND}/{ANSWERS}/{submission.stem}", sources


def _answers(exercise: Exercise, name: str, work: Work) -> Iterator[tuple[str, dict[str, str]]]:
    for number, copy in enumerate(work.copies(exercise), 1):
        with suppress(InvalidSubmission):
            if (files := submissions.files(exercise, copy.practice)) != workspace.starter(exercise):
                suffix = f" (copy {number})" if number > 1 else ""
                yield f"{exercise.id}/{ANSWERS}/{name}{suffix}", files


def _written(directory: Path) -> list[Path]:
    """Returns the files of an earlier run. Raises a Refusal if the folder has any other file."""
    try:
        listed = set(json.loads((directory / WRITTEN).read_text(encoding="utf-8")))
    except OSError, ValueError, TypeError:
        require_empty(directory)
        return []
    written = []
    for entry in sorted(directory.rglob("*")):
        path = entry.relative_to(directory)
        if path.as_posix() in listed and entry.is_file():
            written.append(path)
        elif (entry.is_symlink() or not entry.is_dir()) and not any(map(is_junk_file, path.parts)):
            reason = f"{shown(directory)} contains {path}, which --similarity did not write"
            raise Refusal(reason, "move it away, or name a new directory")
    return written


def _remove(directory: Path, path: Path) -> None:
    """Removes a file and any folder that becomes empty, which would look like a submission."""
    (directory / path).unlink()
    with suppress(OSError):
        for folder in path.parents[:-1]:
            (directory / folder).rmdir()
