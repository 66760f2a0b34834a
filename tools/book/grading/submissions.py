"""What students handed in: a folder or a zip each, with what their practice/ holds."""

from __future__ import annotations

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
from book.exercises import model, workspace
from book.exercises.model import Exercise
from book.grading import handed_in
from book.grading.handed_in import LARGEST, is_litter
from book.grading.unfit import Unfit
from weave.digests import digest

MOST = 10_000  # files of a zip
TOGETHER = 200_000_000  # bytes of them
PRACTICE = "practice"
AROUND = 4  # folders that may be around what is handed in
BROKEN = (zipfile.BadZipFile, zlib.error, RuntimeError, OSError, EOFError, ValueError)


@dataclass(frozen=True)
class Submission:
    name: str
    path: Path

    @contextmanager
    def opened(self, scratch: Path, exercises: list[Exercise]) -> Iterator[Path | None]:
        """The folder in which the exercises lie; nothing if there is none of them."""
        root = self.path
        if _is_zip(self.path):
            root = scratch / "submitted"
            unpack(self.path, root)
        try:
            yield _practice(root, exercises)
        finally:
            if root != self.path:
                shutil.rmtree(root, ignore_errors=True)

    def ids(self, exercises: list[Exercise]) -> set[str]:
        """Of those, the ones that it seems to have."""
        if _is_zip(self.path):
            names = "\n".join(self._paths())
            return {e.id for e in exercises if f"{e.id}/" in names}
        practice = _practice(self.path, exercises)
        return {e.id for e in exercises if practice and (practice / e.id).is_dir()}

    def astray(self, exercise: Exercise, sheet: list[Exercise]) -> str:
        """What it has in the place of an exercise that it lacks; nothing if there is no sign."""
        paths = self._paths()
        everything = model.load_all()
        homeless = [path for path in paths if not any(f"{e.id}/" in path for e in everything)]
        for wanted in workspace.starter(exercise):
            for path in (path for path in homeless if Path(path).name == Path(wanted).name):
                return f"{path} is not in an exercise folder — move it to {exercise.id}/{wanted}"
        others = {e.id for e in everything if any(f"{e.id}/" in path for path in paths)}
        if others and others.isdisjoint(each.id for each in sheet):
            return (
                f"the submission contains {', '.join(sorted(others)[:3])} instead — submit "
                f"{exercise.id}"
            )
        return ""

    def _paths(self) -> list[str]:
        if not _is_zip(self.path):
            return [str(path.relative_to(self.path)) for path in sorted(self.path.rglob("*"))]
        try:
            with zipfile.ZipFile(self.path) as archive:
                return list(map(_slashed, archive.namelist()))
        except BROKEN:
            return []

    def digest(self) -> str:
        """Of everything in it."""
        if _is_zip(self.path):
            return digest(self.path.read_bytes())
        parts = []
        for path in sorted(self.path.rglob("*")):
            if path.is_symlink():
                what = f"link {path.readlink()}"
            elif path.is_file() and path.stat().st_size <= LARGEST:
                what = digest(path.read_bytes())
            else:
                what = f"{path.stat().st_size if path.is_file() else 0}"
            parts += [str(path.relative_to(self.path)), what]
        return digest(*parts, "")


def find(directory: Path) -> list[Submission]:
    """One of each name, sorted."""
    if not directory.is_dir():
        raise Refusal(
            f"{shown(directory)} is not a directory",
            "--submissions needs a directory with one folder or .zip file per student",
        )
    found: dict[str, Submission] = {}
    for path in sorted(directory.iterdir()):
        if is_litter(path.name) or not (path.is_dir() or _is_zip(path)):
            continue
        name = unicodedata.normalize("NFC", path.stem if _is_zip(path) else path.name)
        if name in found:
            raise Refusal(
                f"{shown(found[name].path)} and {shown(path)} are both called {name}",
                "rename one of them",
            )
        found[name] = Submission(name, _itself(path))
    if not found:
        raise Refusal(
            f"{shown(directory)} contains no folder and no .zip file", "add one for each student"
        )
    return list(found.values())


def left_over(directory: Path) -> list[str]:
    """Files that may be somebody's, and that nobody can read here."""
    return sorted(
        path.name
        for path in directory.iterdir()
        if path.is_file() and not _is_zip(path) and not is_litter(path.name)
    )


def _is_zip(path: Path) -> bool:
    return path.suffix.lower() == ".zip"


def _itself(path: Path) -> Path:
    """Moodle has a folder around what was handed in, which may be one archive, and a letter."""
    inside = [each for each in path.iterdir() if not is_litter(each.name)] if path.is_dir() else []
    archives = [each for each in inside if _is_zip(each) and not each.is_symlink()]
    alone = len(archives) == 1 and not any(each.is_dir() for each in inside)
    return archives[0] if alone else path


def unpack(file: Path, root: Path) -> None:
    """Plain files only, none too large; a link becomes a link that leads nowhere, so that whoever
    reads it says so."""
    try:
        with zipfile.ZipFile(file) as archive:
            entries = [e for e in archive.infolist() if not e.filename.startswith("__MACOSX/")]
            if len(entries) > MOST:
                raise Unfit(f"{file.name} contains {len(entries)} files", f"the limit is {MOST}")
            if sum(entry.file_size for entry in entries) > TOGETHER:
                raise Unfit(f"{file.name} is too large", "submit only text files")
            for entry in entries:
                name = _slashed(entry.filename)
                place = root / name
                if ".." in Path(name).parts or Path(name).is_absolute():
                    raise Unfit(
                        f"{file.name} contains a path that leads outside the archive: {name}"
                    )
                if name.endswith("/"):
                    place.mkdir(parents=True, exist_ok=True)
                    continue
                place.parent.mkdir(parents=True, exist_ok=True)
                if stat.S_ISLNK(entry.external_attr >> 16):
                    place.symlink_to("nowhere")
                elif entry.file_size <= LARGEST:
                    place.write_bytes(archive.read(entry))
                else:
                    with place.open("wb") as large:
                        large.truncate(entry.file_size)  # nobody will read it
    except BROKEN as error:
        raise Unfit(
            f"{file.name} can't be unpacked: {error}", "ask the student to submit it again"
        ) from None


def _slashed(name: str) -> str:
    """Windows PowerShell writes archives with its own separators."""
    return name.replace("\\", "/")


def levels(root: Path) -> Iterator[list[Path]]:
    """Where what was handed in may lie, as archives have folders around it: the root, the folders
    in it, and so on. Links and litter are not followed."""
    level = [root] if root.is_dir() else []
    yield level
    for _ in range(AROUND):
        inside = (path for place in level for path in sorted(place.iterdir()))
        level = [p for p in inside if p.is_dir() and not p.is_symlink() and not is_litter(p.name)]
        yield level


def _practice(root: Path, exercises: list[Exercise]) -> Path | None:
    """The folder in which the exercises lie."""
    for level in levels(root):
        for practice in (each for place in level for each in (place, place / PRACTICE)):
            here = (practice / exercise.id for exercise in exercises)
            if not practice.is_symlink() and any(folder.is_dir() for folder in here):
                return practice
    return None


def files(exercise: Exercise, practice: Path) -> dict[str, str]:
    return handed_in.files(practice, exercise.id, workspace.starter(exercise))


def unread(exercise: Exercise, practice: Path) -> str:
    return handed_in.unread(practice / exercise.id, workspace.starter(exercise))
