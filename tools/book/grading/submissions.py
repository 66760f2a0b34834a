"""Finds the submissions: one folder or archive per student, laid out like practice/."""

import re
import shutil
import unicodedata
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.common.saved import printable
from book.exercises import migration, workspace
from book.exercises.model import Exercise
from book.grading import archives, handed_in, people
from book.grading.archives import MAX_TOTAL_BYTES, is_archive
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file
from weave.digests import digest

PRACTICE = "practice"
MAX_STEM_BYTES = (
    180  # a file's name may have 255 bytes, including the suffixes that the grader adds
)
MAX_OUTER_FOLDERS = 4  # the maximum number of outer folders around the work
# Canvas and Blackboard put all uploads into one folder, with a prefix for each student. Canvas
# appends a number to a resubmitted file, and Blackboard adds a receipt named after the prefix.
CANVAS_FILE = re.compile(r"([^_\s]+(?:_(?i:late))?_\d{3,})_\d{4,}_(.+?)(?:-\d+)?(\.\w+|)")
BLACKBOARD_FILE = re.compile(r"(.+_attempt_\d{4}(?:-\d\d){5})_?(.*?)(\.\w+|)")
TEACHERS_FILE = re.compile(r"(?i).*\.(csv|tsv|xlsx?|ods|toml)|(index|readme|notes)(\.\w+)?")


@dataclass(frozen=True)
class Submission:
    """One student's uploads. `path` gives the submission its name; `more` are the others."""

    name: str
    path: Path
    more: tuple[Path, ...] = ()

    @property
    def uploads(self) -> tuple[Path, ...]:
        return (self.path, *self.more)

    @property
    def stem(self) -> str:
        """The name for the student's output files. A long name is cut, and ends with its digest."""
        encoded = self.name.encode()
        if len(encoded) <= MAX_STEM_BYTES:
            return self.name
        return f"{encoded[: MAX_STEM_BYTES - 9].decode(errors='ignore')}-{digest(self.name)[:8]}"

    @contextmanager
    def opened(self, scratch: Path, exercises: list[Exercise]) -> Iterator[Path | None]:
        """Yields the folder that contains the exercises, or None if there is no exercise."""
        root = self.path
        if is_archive(self.path):
            root = scratch / "submitted"
            archives.unpack_unambiguous(self.path, root)
        try:
            yield _practice(root, exercises)
        finally:
            if root != self.path:
                shutil.rmtree(root, ignore_errors=True)

    def arrived_at(self) -> datetime:
        """Returns a time by which the files had been downloaded. Unlike the modification time, the
        change time cannot be set back by unpacking or copying."""
        paths = [path for upload in self.uploads for path in (upload, *upload.rglob("*"))]
        return datetime.fromtimestamp(max(path.lstat().st_ctime for path in paths), UTC)

    def digest(self) -> str:
        """Returns a digest of the names and contents of all uploaded files."""
        parts = []
        for upload in self.uploads:
            for path in sorted(upload.rglob("*")) if upload.is_dir() else [upload]:
                if path.is_symlink() and path != upload:
                    content = printable(f"link {path.readlink()}")
                elif path.is_file() and path.stat().st_size <= (
                    MAX_TOTAL_BYTES if is_archive(path) else MAX_FILE_BYTES
                ):
                    content = digest(path.read_bytes())
                else:
                    content = f"{path.stat().st_size if path.is_file() else 0}"
                parts += [ascii(str(path.relative_to(upload.parent))), content]
        return digest(*parts, "")


def find(directory: Path) -> list[Submission]:
    """Returns one submission for each student, sorted by name."""
    if not directory.is_dir():
        raise Refusal(
            f"{shown(directory)} is not a directory",
            "--submissions needs a directory with one folder or archive per student",
        )
    found = [
        Submission(_name(first), first, tuple(others))
        for first, *others in _by_student(directory)
        if not _is_stray(first)
    ]
    if not found:
        raise Refusal(
            f"{shown(directory)} contains no folder and no archive", "add one for each student"
        )
    return found


def stray_files(directory: Path) -> list[str]:
    """Files that belong to no student, such as the teacher's tables."""
    unmatched = (group for group in _by_student(directory) if _is_stray(group[0]))
    return sorted(path.name for group in unmatched for path in group)


def _is_stray(path: Path) -> bool:
    is_students = _is_upload(path) or _prefixed(path) or people.identify(path.name).participant
    return not is_students and bool(TEACHERS_FILE.fullmatch(path.name))


def _by_student(directory: Path) -> list[list[Path]]:
    """Groups the entries by participant ID, or else by name. A loose file joins the archive with
    the same prefix. Folders and archives come first."""
    paths = [path for path in sorted(directory.iterdir()) if not is_junk_file(path.name)]
    uploads = filter(_is_upload, paths)
    owners = {printable(it[1]): _name(path) for path in uploads if (it := _prefixed(path))}
    groups: dict[tuple[str, str], list[Path]] = {}
    for path in paths:
        participant = people.identify(path.name).participant
        name = owners.get(_name(path), _name(path))
        groups.setdefault((participant, "" if participant else name), []).append(path)
    return [sorted(group, key=lambda path: not _is_upload(path)) for group in groups.values()]


def _prefixed(path: Path) -> re.Match[str] | None:
    name = unicodedata.normalize("NFC", path.name)
    return BLACKBOARD_FILE.fullmatch(name) or CANVAS_FILE.fullmatch(name)


def original_name(path: Path) -> str:
    """Returns the student's name for a loose file that a platform has renamed, or else ""."""
    found = None if _is_upload(path) else _prefixed(path)
    return found[2] + found[3] if found else ""


def _name(path: Path) -> str:
    name = printable(unicodedata.normalize("NFC", path.name))
    if _is_upload(path):
        return name if path.is_dir() else archives.SUFFIX.sub("", name)
    found = _prefixed(path)
    return printable(found[1]) if found else re.sub(r"(?i)(\.tar)?\.\w+$", "", name)


def _is_upload(path: Path) -> bool:
    return path.is_dir() or is_archive(path)


def levels(root: Path) -> Iterator[list[Path]]:
    """Yields the folders that may contain the work, level by level, because archives often add
    outer folders. Links and system files are skipped."""
    level = [root] if root.is_dir() else []
    yield level
    for _ in range(MAX_OUTER_FOLDERS):
        inside = (path for folder in level for path in sorted(folder.iterdir()))
        level = [
            p for p in inside if p.is_dir() and not p.is_symlink() and not is_junk_file(p.name)
        ]
        yield level


def _practice(root: Path, exercises: list[Exercise]) -> Path | None:
    """Returns the folder that contains the exercises, or None."""
    for level in levels(root):
        for practice in (each for parent in level for each in (parent, parent / PRACTICE)):
            folders = (practice / exercise.id for exercise in exercises)
            if not practice.is_symlink() and any(folder.is_dir() for folder in folders):
                return practice
    return None


def files(exercise: Exercise, practice: Path) -> dict[str, str]:
    """Returns the answer with the book's current paths, even if an older release saved it."""
    paths = workspace.answer_paths(exercise, practice / exercise.id)
    texts = handed_in.files(practice, exercise.id, paths.values())
    return {
        path: migration.with_new_includes(exercise.stage, texts[stored])
        for path, stored in paths.items()
    }


def unread(exercise: Exercise, practice: Path) -> str:
    folder = practice / exercise.id
    return handed_in.describe_ignored(folder, workspace.answer_paths(exercise, folder).values())
