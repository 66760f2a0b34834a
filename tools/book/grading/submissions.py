"""Finds and unpacks the submissions: one folder or zip file per student, laid out like
practice/."""

from __future__ import annotations

import re
import shutil
import stat
import unicodedata
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import migration, workspace
from book.exercises.model import Exercise
from book.grading import handed_in, people
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file
from book.grading.invalid_submission import InvalidSubmission
from weave.digests import digest

MAX_FILES = 10_000  # the maximum number of files in a zip file
MAX_TOTAL_BYTES = 200_000_000  # their maximum total size, in bytes
PRACTICE = "practice"
MAX_OUTER_FOLDERS = 4  # the maximum number of outer folders around the work
BROKEN = (zipfile.BadZipFile, zlib.error, RuntimeError, OSError, EOFError, ValueError)


@dataclass(frozen=True)
class Submission:
    """One student's uploads. `path` gives the submission its name; `more` are the others."""

    name: str
    path: Path
    more: tuple[Path, ...] = ()

    @property
    def uploads(self) -> tuple[Path, ...]:
        return (self.path, *self.more)

    @contextmanager
    def opened(self, scratch: Path, exercises: list[Exercise]) -> Iterator[Path | None]:
        """Yields the folder that contains the exercises, or None if there is no exercise."""
        root = self.path
        if is_zip(self.path):
            root = scratch / "submitted"
            unpack(self.path, root)
        try:
            yield _practice(root, exercises)
        finally:
            if root != self.path:
                shutil.rmtree(root, ignore_errors=True)

    def digest(self) -> str:
        """Returns a digest of the names and contents of all uploaded files."""
        parts = []
        for upload in self.uploads:
            for path in sorted(upload.rglob("*")) if upload.is_dir() else [upload]:
                if path.is_symlink() and path != upload:
                    content = f"link {path.readlink()}"
                elif path.is_file() and path.stat().st_size <= (
                    MAX_TOTAL_BYTES if is_zip(path) else MAX_FILE_BYTES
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
            "--submissions needs a directory with one folder or .zip file per student",
        )
    found = [
        Submission(_name(first), first, tuple(others))
        for first, *others in _by_student(directory)
        if _is_upload(first)
    ]
    if not found:
        raise Refusal(
            f"{shown(directory)} contains no folder and no .zip file", "add one for each student"
        )
    return found


def stray_files(directory: Path) -> list[str]:
    """Files that belong to no submission, and that the grader cannot open."""
    unmatched = (group for group in _by_student(directory) if not _is_upload(group[0]))
    return sorted(path.name for group in unmatched for path in group)


def _by_student(directory: Path) -> list[list[Path]]:
    """Groups the entries by participant ID, or else by name. Folders and zip files come first."""
    groups: dict[tuple[str, str], list[Path]] = {}
    for path in sorted(directory.iterdir()):
        if not is_junk_file(path.name):
            participant = people.identify(path.name).participant
            groups.setdefault((participant, "" if participant else _name(path)), []).append(path)
    return [sorted(group, key=lambda path: not _is_upload(path)) for group in groups.values()]


def _name(path: Path) -> str:
    name = path.name if path.is_dir() else re.sub(r"(?i)(\.tar)?\.\w+$", "", path.name)
    return unicodedata.normalize("NFC", name)


def _is_upload(path: Path) -> bool:
    return path.is_dir() or is_zip(path)


def is_zip(path: Path) -> bool:
    return path.suffix.lower() == ".zip" and not path.is_dir()


def unpack(file: Path, root: Path) -> None:
    """Unpacks regular files within the size limits. A symbolic link becomes a dangling link, so
    that reading the answer reports it."""
    try:
        with zipfile.ZipFile(file) as archive:
            entries = [e for e in archive.infolist() if not e.filename.startswith("__MACOSX/")]
            if len(entries) > MAX_FILES:
                raise InvalidSubmission(
                    f"{file.name} contains {len(entries)} files", f"the limit is {MAX_FILES}"
                )
            if sum(entry.file_size for entry in entries) > MAX_TOTAL_BYTES:
                raise InvalidSubmission(f"{file.name} is too large", "submit only text files")
            for entry in entries:
                name = _with_slashes(entry.filename)
                target = root / name
                if ".." in Path(name).parts or Path(name).is_absolute():
                    raise InvalidSubmission(
                        f"{file.name} contains a path that leads outside the archive: {name}"
                    )
                if name.endswith("/"):
                    target.mkdir(parents=True, exist_ok=True)
                    continue
                target.parent.mkdir(parents=True, exist_ok=True)
                if stat.S_ISLNK(entry.external_attr >> 16):
                    target.symlink_to("nowhere")
                elif entry.file_size <= MAX_FILE_BYTES:
                    target.write_bytes(archive.read(entry))
                else:
                    with target.open("wb") as large:
                        large.truncate(entry.file_size)  # rejected later by its size
    except BROKEN as error:
        raise InvalidSubmission(
            f"{file.name} can't be unpacked: {error}", "ask the student to submit it again"
        ) from None


def _with_slashes(name: str) -> str:
    """Replaces the backslashes that Windows PowerShell writes into archives."""
    return name.replace("\\", "/")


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
