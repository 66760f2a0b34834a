"""Keeps the work that only the pages can show, from `./book import` until `./book export`.

Each repair, edit of a listing, text behind *Restore my text* and win in *Break it* is one file.
So is each answer to a seed's variant of an exercise at the prompt.
Only tools/site/play/js/exercises/work.js interprets their contents.
"""

from dataclasses import replace
from pathlib import Path

from book.common import terminal
from book.common.paths import typed
from book.exercises import workspace
from book.exercises.model import Exercise
from book.grading import submissions
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file
from book.grading.invalid_submission import InvalidSubmission

FOLDER = ".browser"


def find(root: Path) -> Path | None:
    """Returns the folder of an unpacked zip that contains FOLDER, if there is one."""
    folders = (folder for level in submissions.levels(root) for folder in level)
    return next((folder for folder in folders if (folder / FOLDER).is_dir()), None)


def read(practice: Path) -> dict[str, bytes]:
    """Returns the files' contents by their paths below `practice`."""
    found = {}
    seeded = practice.glob("seed-[0-9]*/*/*/answer.txt")
    for file in sorted([*(practice / FOLDER).rglob("*.json"), *seeded]):
        path = file.relative_to(practice).as_posix()
        if is_junk_file(file.name):
            continue
        if file.is_symlink() or not file.is_file() or file.stat().st_size > MAX_FILE_BYTES:
            raise InvalidSubmission(
                f"{path} is not a regular file of at most {MAX_FILE_BYTES // 1000} kB", "remove it"
            )
        found[path] = file.read_bytes()
    return found


def variants(files: dict[str, bytes], exercises: list[Exercise]) -> list[Exercise]:
    """Returns the variants that `files` answer, each with the ID under which its mark is stored."""
    known = {each.id: each for each in exercises}
    names = [path.removesuffix("/answer.txt") for path in files if not path.startswith(FOLDER)]
    pairs = ((name, name.partition("/")[2]) for name in names)
    return [replace(known[public], id=name) for name, public in pairs if public in known]


def answer(files: dict[str, bytes], variant: str) -> dict[str, str]:
    """Returns the answer to one of the `variants`, by that variant's ID."""
    return {"answer.txt": files[f"{variant}/answer.txt"].decode(errors="replace")}


def can_restore(files: dict[str, bytes], exercise: Exercise) -> bool:
    """Whether `files` have a text for the exercise's button *Restore my text*."""
    return any(path.startswith(f"{FOLDER}/restore/{exercise.id}/") for path in files)


def store(files: dict[str, bytes], practice: Path) -> int:
    """Writes the files that are new or differ, and returns their number. Keeps a replaced file."""
    count = 0
    for path, data in files.items():
        target = practice / path
        if target.is_file() and target.read_bytes() == data:
            continue
        if spare := workspace.keep(target):
            terminal.line(f"The previously imported version is kept as {typed(spare)}.")
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(data)
        count += 1
    return count
