"""Finds every copy of a student's work, in all uploads and in the archives inside them."""

from __future__ import annotations

import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from book.common import saved
from book.common.refusal import Refusal
from book.exercises import migration, model, workspace
from book.exercises.grades import Grade
from book.exercises.model import Exercise
from book.grading import archives, submissions
from book.grading.handed_in import GIVEN, MAX_FILE_BYTES, is_junk_file
from book.grading.invalid_submission import InvalidSubmission
from book.grading.review import Concern
from book.grading.submissions import Submission
from book.teaching import milestones

GENERATED = ("build", "pages", "node_modules", GIVEN)  # folders that hold no student's work
OTHER_ARCHIVES = (".rar", ".7z", ".gz", ".bz2", ".xz", ".zst", ".zipx")
DOCUMENTS = ("", ".txt", ".md", ".rtf", ".doc", ".docx", ".odt", ".pdf")
MAX_ARCHIVES = 10  # the number of archives that are unpacked for one student
MAX_DEPTH = 12  # levels of folders that are searched in an upload
UNPACK = "unpack or remove it, or ask the student for a .zip file"
KEEP_ONE = "remove the copies that should not count"
UNPACK_ONE = "replace the archive with a folder that has the version that should count"


@dataclass(frozen=True)
class Copy:
    """`practice` contains the exercise's folder; `label` is that folder's path in the uploads."""

    label: str
    practice: Path


@dataclass
class Work:
    """The contents of a submission as (label, path), with the outermost folders first."""

    scratch: Path
    folders: list[tuple[str, Path]] = field(default_factory=list)
    files: list[tuple[str, Path]] = field(default_factory=list)
    broken: list[str] = field(default_factory=list)  # why an archive could not be unpacked
    repeated: list[str] = field(default_factory=list)  # which archive has a path twice
    unpacked: int = 0

    def add(self, label: str, upload: Path) -> None:
        if archives.is_archive(upload):
            self._unpack(label, upload)
        elif upload.is_dir():
            self._walk(label, upload)
        elif upload.is_file():
            self.files.append((label or upload.name, upload))

    def add_renamed(self, uploads: list[Path]) -> None:
        """Adds a platform's loose files as one folder, under the names that the student gave."""
        folder = self.scratch / "renamed"
        folder.mkdir()
        for upload in uploads:
            target = folder / submissions.original_name(upload)
            if target.exists():  # a second version, which the review must see
                target = folder / upload.name / target.name
                target.parent.mkdir()
            shutil.copyfile(upload, target, follow_symlinks=False)
        self._walk("", folder)

    def _unpack(self, label: str, archive: Path) -> None:
        self.unpacked += 1
        root = self.scratch / str(self.unpacked)
        try:
            if self.unpacked > MAX_ARCHIVES:
                raise InvalidSubmission(
                    f"{label} was not unpacked", f"submit at most {MAX_ARCHIVES} archives"
                )
            paths = archives.unpack(archive, root)
        except InvalidSubmission as error:
            self.broken.append(str(error))
            return
        if paths:
            names = ", ".join(sorted(set(paths))[:3])
            problem = f"{label or archive.name} has {names} twice, with different contents"
            self.repeated.append(saved.printable(f"{problem}; only the last version was read"))
        self.add(label, root)

    def _walk(self, label: str, root: Path) -> None:
        level, nested = [(label, root)], []
        for _ in range(MAX_DEPTH):
            self.folders += level
            inside = [
                (f"{name}/{path.name}".lstrip("/"), path)
                for name, folder in level
                for path in sorted(folder.iterdir())
                if not is_junk_file(path.name) and not path.is_symlink()
            ]
            level = [(n, p) for n, p in inside if p.is_dir() and p.name not in GENERATED]
            level = [(name, path) for name, path in level if not is_tool_output(path)]
            files = [(name, path) for name, path in inside if path.is_file()]
            self.files += files
            nested += [(name, path) for name, path in files if archives.is_archive(path)]
        for name, path in nested:
            self._unpack(name, path)

    def unopened_archives(self) -> list[str]:
        """A sentence for each archive whose contents are unknown."""
        return self.broken + [
            f"{label} is not a zip or tar file, so it was not read"
            for label, path in self.files
            if path.suffix.lower() in OTHER_ARCHIVES and not archives.is_archive(path)
        ]

    def ids(self, exercises: list[Exercise]) -> set[str]:
        return {exercise.id for exercise in exercises if self._locations(exercise)}

    def _locations(self, exercise: Exercise) -> list[Copy]:
        return [
            Copy(f"{label}/{exercise.id}".lstrip("/"), folder)
            for label, folder in self.folders
            if (folder / exercise.id).is_dir()
            if not (folder / exercise.id / model.FILE).exists()  # the book's own exercises/
        ]

    def copies(self, exercise: Exercise) -> list[Copy]:
        """The different versions of an answer. The starter counts only if no copy is edited."""
        found = self._locations(exercise)
        if len(found) < 2:
            return found
        starter = workspace.starter(exercise)
        versions: dict[tuple[str | None, ...], Copy] = {}
        for copy in found:
            texts = tuple(_answer(exercise, file) for file in _answer_files(exercise, copy))
            if any(_is_written(text, *given) for text, given in zip(texts, starter.items())):
                versions.setdefault(texts, copy)
        return list(versions.values()) or found[:1]

    def misplaced_files(self, exercise: Exercise) -> list[tuple[str, str]]:
        """Files that look like an answer but are not graded, each with the path it should have."""
        starter, folders = workspace.starter(exercise), self._locations(exercise)
        graded = {file for copy in folders for file in _answer_files(exercise, copy)}
        found = [
            (label, path, wanted)
            for label, path in self.files
            for wanted in starter
            if path not in graded and _resembles(path, Path(wanted))
        ]
        if not found:
            return []
        known = {*starter.values(), *(_answer(exercise, file) for file in graded)} - {None}
        others = [f"/{each.id}/" for each in model.load_all() if each.id != exercise.id]
        return [
            (label, wanted)
            for label, path, wanted in found
            if _answer(exercise, path) not in known
            if not any(other in f"/{label}" for other in others)
        ]

    def describe_missing(self, exercise: Exercise, sheet: list[Exercise]) -> str:
        """Describes what the submission has instead of a missing exercise, or returns ""."""
        for label, wanted in self.misplaced_files(exercise):
            return f"{label} is not in an exercise folder — move it to {exercise.id}/{wanted}"
        if not self.ids(sheet) and (others := self.ids(model.load_all())):
            names = ", ".join(sorted(others)[:3])
            return f"the submission contains {names} instead — submit {exercise.id}"
        return ""


def is_environment(folder: Path) -> bool:
    """Whether the folder is a virtual environment of Python, and has none of the student's code."""
    is_marked = (folder / "pyvenv.cfg").is_file() or (folder / "conda-meta").is_dir()
    return is_marked and not any(folder.glob("*.py"))


def is_tool_output(folder: Path) -> bool:
    """Whether pip or CMake has filled the folder, whose name the student may have chosen."""
    is_build = (folder / "CMakeCache.txt").is_file() and not (folder / "CMakeLists.txt").is_file()
    return is_build or is_environment(folder) or folder.name in ("site-packages", "CMakeFiles")


@contextmanager
def opened(submission: Submission) -> Iterator[Work]:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        work = Work(Path(scratch))
        renamed = [upload for upload in submission.uploads if submissions.original_name(upload)]
        for upload in submission.uploads:
            if upload not in renamed:
                work.add(upload.name if submission.more else "", upload)
        if renamed:
            work.add_renamed(renamed)
        yield work


def ids(submission: Submission, exercises: list[Exercise]) -> set[str]:
    """The IDs of those exercises for which the submission has a folder."""
    with opened(submission) as work:
        return work.ids(exercises)


def conflict(exercise: Exercise, found: list[Copy]) -> str:
    labels = " and ".join(copy.label for copy in found)
    return f"there are {len(found)} different answers to {exercise.id}: {labels}"


def concerns(submission: Submission, grades: list[Grade]) -> list[Concern]:
    """Reports each sign that the wrong files were graded, so that the teacher can review the
    uploads."""
    name = submission.name
    found = [Concern(name, *grade.concern) for grade in grades if grade.concern]
    has_project = any(grade.started and grade.exercise.kind == milestones.KIND for grade in grades)
    grades = [grade for grade in grades if grade.exercise.kind != milestones.KIND]
    exercises = list({grade.exercise.id: grade.exercise for grade in grades}.values())
    unsolved = {grade.exercise.id for grade in grades if not grade.passed}
    with opened(submission) as work:
        found += [Concern(name, problem, UNPACK_ONE) for problem in work.repeated]
        if not grades:
            return found
        found += [
            Concern(name, problem, UNPACK, bool(unsolved)) for problem in work.unopened_archives()
        ]
        for exercise in exercises:
            if len(versions := work.copies(exercise)) > 1:
                found.append(Concern(name, conflict(exercise, versions), KEEP_ONE))
            if exercise.id not in unsolved:
                continue
            for label, wanted in work.misplaced_files(exercise)[:1]:
                problem = f"{label} may be the answer to {exercise.id}, but was not graded"
                remedy = f"move it to {exercise.id}/{wanted}, or remove it"
                found.append(Concern(name, problem, remedy))
        if not found and not has_project and not work.ids(exercises):
            problem = work.describe_missing(exercises[0], exercises).partition(" — ")[0]
            problem = "none of the exercises is in it" + (problem and f": {problem}")
            found.append(Concern(name, problem, "look at the files, and enter the mark by hand"))
    return found


def _resembles(path: Path, wanted: Path) -> bool:
    """True for `answer (1).txt`, `my-answer.txt` and `answer.txt.rtf` if answer.txt is wanted."""
    name = path.name.lower()
    document = wanted.suffix == ".txt" and path.suffix.lower() in DOCUMENTS
    return (
        ".bak" not in name
        and bool(re.search(rf"(?<![a-z]){re.escape(wanted.stem.lower())}", name))
        and (wanted.suffix in name or document)
    )


def _answer_files(exercise: Exercise, copy: Copy) -> list[Path]:
    """Returns the files of `copy` that are graded, in the order of the starter's files."""
    folder = copy.practice / exercise.id
    paths = workspace.answer_paths(exercise, folder).values()
    return [saved.in_any_case(folder / path) for path in paths]


def _answer(exercise: Exercise, file: Path) -> str | None:
    text = text_of(file)
    return text and migration.with_new_includes(exercise.stage, text)


def _is_written(text: str | None, path: str, starter: str) -> bool:
    """Whether the student has edited `text`. Comments are ignored, because they differ between the
    starters of different releases."""
    if text is None:
        return False
    if path.endswith(".txt"):
        return re.sub(r"(?m)^#.*\n", "", text) != re.sub(r"(?m)^#.*\n", "", starter)
    return not migration.same_code(text, starter)


def text_of(path: Path) -> str | None:
    """Returns the file's text, None if it is missing, or a unique string if it is not text."""
    path = saved.in_any_case(path)
    if path.is_symlink() or not path.is_file():
        return None
    try:
        if path.stat().st_size <= MAX_FILE_BYTES:
            return saved.text(path.read_bytes(), path.name)
    except (Refusal, OSError):
        pass
    return f"\0{path}"
