"""`./book export` and `./book import`: the reader's exercises in one zip, as practice/ has them. A
page writes and opens the same, with tools/site/play/js/exercises/work.js."""

from __future__ import annotations

import json
import tempfile
import zipfile
from pathlib import Path

from book.common import terminal
from book.common.paths import PRACTICE, command, shown, typed
from book.common.refusal import Refusal
from book.exercises import editor, loop, model, progress, workspace
from book.exercises.model import Exercise
from book.exercises.progress import Marks
from book.grading import submissions
from book.grading.submissions import Submission
from book.grading.unfit import Unfit

NAME = "raft-work.zip"
MARKS = progress.PROGRESS.name


def write(out: Path | None) -> None:
    """Everything that the reader has written, and the marks."""
    started = [exercise for exercise in model.load_all() if exercise.workspace.exists()]
    texts = {exercise.id: _written(exercise) for exercise in started}
    count = sum(bool(files) for files in texts.values())
    if not count:
        raise Refusal("there is no work to export", "start an exercise with ./book start")
    place = out or PRACTICE / NAME
    place = place / NAME if place.is_dir() else place
    entries = progress.load()["exercises"]
    marks = {name: entries[name] for name in texts if name in entries}
    draft = place.with_name(place.name + ".draft")
    with zipfile.ZipFile(draft, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, files in texts.items():
            for path, text in files.items():
                archive.writestr(f"practice/{name}/{path}", text)
        archive.writestr(f"practice/{MARKS}", json.dumps({"exercises": marks}, indent=1) + "\n")
    if spare := workspace.keep(place):
        terminal.line(f"The previous file is kept as {shown(spare)}.")
    draft.replace(place)
    terminal.line(f"{_many(count)} in {shown(place)}.")
    terminal.line(
        f'To load it, use "Open a zip" below the exercises on any page, or run {command()} import.'
    )


def _written(exercise: Exercise) -> dict[str, str]:
    """The reader's files; none of a starter as it came."""
    try:
        files = workspace.readers_files(exercise)
    except Refusal as refusal:
        terminal.warn(f"{exercise.id} was skipped: {refusal.message}")
        return {}
    return {} if files == workspace.starter(exercise) else files


def read(file: Path) -> None:
    """Brings the exercises of a zip into practice/."""
    if not file.exists():
        raise Refusal(
            f"{shown(file)} does not exist", "give a zip file saved from a page or by ./book export"
        )
    exercises = model.load_all()
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        if file.is_file() and file.suffix.lower() != ".zip":
            raise Refusal(
                f"{shown(file)} is not a zip file",
                "give a zip file saved from a page or by ./book export",
            )
        with Submission(file.stem, file).opened(Path(scratch), exercises) as practice:
            if practice is None:
                raise Refusal(f"{shown(file)} contains no exercise of this book")
            marks = _marks(practice, file)
            there = [each for each in exercises if (practice / each.id).is_dir()]
            came = [_come(each, practice, marks.get(each.id, {})) for each in there]
    if any(came):
        terminal.line(f"Imported {_many(sum(came))} from {shown(file)}.")
    else:
        terminal.line(f"{shown(file)} contains nothing new.")
    terminal.line(f"{command()} list shows your progress.")


def _marks(practice: Path, file: Path) -> dict[str, Marks]:
    place = practice / MARKS
    if place.is_symlink() or not place.exists():
        return {}
    try:
        marks = json.loads(place.read_text(encoding="utf-8-sig"))["exercises"]
        return {name: entry for name, entry in marks.items() if isinstance(entry, dict)}
    except (ValueError, KeyError, TypeError, AttributeError, OSError):
        raise Refusal(
            f"{MARKS} in {shown(file)} is not a valid progress file", "remove it from the zip file"
        ) from None


def _come(exercise: Exercise, practice: Path, marks: Marks) -> bool:
    """Whether its text is another than here. It takes the place, unless what is here is solved and
    it is not; either way the other is kept."""
    try:
        files = submissions.files(exercise, practice)
    except Unfit as unfit:
        terminal.warn(f"{exercise.id} was not imported: {unfit.message}")
        return False
    workspace.migrate(exercise)
    starter, solved = workspace.starter(exercise), progress.state(exercise) == "passed"
    other = loop.changed(exercise, files)
    if not exercise.workspace.exists():
        workspace.write(exercise.workspace, files | workspace.companions(exercise))
        editor.tell(exercise)
        other = [*files]
    elif files == starter:
        other = []
    elif other and solved and marks.get("state") != "passed":
        for path in other:
            _beside(exercise.workspace / path, files[path])
    else:
        loop.put(exercise, files, [p for p in other if p in loop.changed(exercise, starter)])
    progress.join(exercise, marks)
    return bool(other)


def _beside(place: Path, text: str) -> None:
    """Kept, once, beside a text that is solved."""
    known = [spare.read_bytes() for spare in place.parent.glob(f"{place.name}.bak*")]
    if text.encode() not in known:
        spare = workspace.spare(place)
        spare.write_text(text, encoding="utf-8")
        terminal.line(
            f"Your solved version is unchanged; the imported version is in {typed(spare)}."
        )


def _many(count: int) -> str:
    return f"{count} exercise{'' if count == 1 else 's'}"
