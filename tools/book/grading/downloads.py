"""Recognizes the files that the Download button of an exercise saves, such as
`bars-and-blanks.answer.txt`. tools/site/play/js/exercises/panel.js chooses their names."""

import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from book.exercises import workspace
from book.exercises.model import Exercise

# What browsers and file managers add to the name of a second download or a copy.
NUMBER = r"(?: ?\(\d+\)|[- ]\d+|(?: -)? copy(?: \d+)?)*"


def path_of(exercise: Exercise, file: Path) -> str:
    """Returns the path of the starter's file of which `file` is a download, or else "". Moodle or
    the student may have put a name and an underscore before the page's name."""
    prefix, name, rest = file.name.lower().rpartition(f"{exercise.id.partition('/')[2]}.")
    if not name or prefix[-1:] not in ("", "_", " "):
        return ""
    for path in map(Path, workspace.starter(exercise)):
        # A browser may append .txt, because the page saves the file as plain text.
        pattern = rf"{re.escape(path.stem)}{NUMBER}{re.escape(path.suffix)}({NUMBER}\.txt)?"
        if re.fullmatch(pattern, rest):
            return path.as_posix()
    return ""


def arrange(
    exercise: Exercise, files: Sequence[tuple[str, Path]], scratch: Path
) -> list[tuple[str, Path]]:
    """Copies the exercise's downloads into folders that are laid out like practice/, and returns
    each folder with a label. Each further download of the same file makes another folder."""
    versions: dict[str, list[tuple[str, Path]]] = {}
    for label, file in files:
        if path := path_of(exercise, file):
            versions.setdefault(path, []).append((label, file))
    folders = []
    for number in range(max(map(len, versions.values()), default=0)):
        chosen = {path: found[min(number, len(found) - 1)] for path, found in versions.items()}
        practice = scratch / f"downloads{number}"
        for path, (_, file) in chosen.items():
            target = practice / exercise.id / path
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, target)
        folders.append((" with ".join(label for label, _ in chosen.values()), practice))
    return folders
