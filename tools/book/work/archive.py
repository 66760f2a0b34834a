"""`./book export` and `./book import`: store a reader's exercises in a zip with the layout of
practice/. The pages read and write the same format (tools/site/play/js/exercises/work.js)."""

import json
import tempfile
import zipfile
from contextlib import suppress
from pathlib import Path

from book.common import terminal
from book.common.paths import PRACTICE, command, shown, typed
from book.common.refusal import Refusal
from book.exercises import editor, loop, model, progress, step_files, workspace
from book.exercises.model import Exercise
from book.exercises.progress import ProgressData
from book.grading import archives, submissions
from book.grading.invalid_submission import InvalidSubmission
from book.grading.submissions import Submission
from book.work import browser_files

NAME = "raft-work.zip"
MARKS = progress.PROGRESS.name


def write(out: Path | None) -> None:
    """Exports all of the reader's answers and their progress."""
    exercises, of_browser = model.load_all(), browser_files.read(PRACTICE)
    texts = {each.id: _written(each) for each in exercises if each.workspace.exists()}
    contents = _contents(sum(bool(files) for files in texts.values()), len(of_browser))
    if not contents:
        raise Refusal("there is no work to export", "start an exercise with ./book start")
    target = out or PRACTICE / NAME
    target = target / NAME if target.is_dir() else target
    entries = progress.load()["exercises"]
    restorable = [each.id for each in exercises if browser_files.can_restore(of_browser, each)]
    seeded = [each.id for each in browser_files.variants(of_browser, exercises)]
    marks = {name: entries[name] for name in [*texts, *restorable, *seeded] if name in entries}
    temporary = target.with_name(target.name + ".draft")
    with zipfile.ZipFile(temporary, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, files in texts.items():
            for path, text in files.items():
                archive.writestr(f"practice/{name}/{path}", text)
        for path, data in of_browser.items():
            archive.writestr(f"practice/{path}", data)
        archive.writestr(f"practice/{MARKS}", json.dumps({"exercises": marks}, indent=1) + "\n")
    if spare := workspace.keep(target):
        terminal.line(f"The previous file is kept as {shown(spare)}.")
    temporary.replace(target)
    terminal.line(f"{contents} in {shown(target)}.")
    answers = texts | {name: browser_files.answer(of_browser, name) for name in seeded}
    edited = [name for name in marks if progress.is_edited(marks[name], answers.get(name, {}))]
    if edited:
        terminal.warn(
            f"These answers have been edited since they passed: {', '.join(edited)}. Before you "
            "submit the zip, check them and export it again."
        )
    terminal.line(
        f'To load it, use "Open a zip" below the exercises on any page, or run {command()} import.'
    )


def _written(exercise: Exercise) -> dict[str, str]:
    """Returns the reader's files, or nothing if they are the unchanged starter."""
    try:
        files = workspace.readers_files(exercise)
    except Refusal as refusal:
        terminal.warn(f"{exercise.id} was skipped: {refusal.message}")
        return {}
    return {} if files == workspace.starter(exercise) else files


def read(file: Path) -> None:
    """Imports the exercises of a zip into practice/."""
    if not file.exists():
        raise Refusal(
            f"{shown(file)} does not exist", "give a zip file saved from a page or by ./book export"
        )
    if file.is_file() and file.suffix.lower() != ".zip":
        raise Refusal(
            f"{shown(file)} is not a zip file",
            "give a zip file saved from a page or by ./book export",
        )
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        root = file
        if file.is_file():
            root = Path(scratch, "unpacked")
            archives.unpack_unambiguous(file, root)
        exercises = model.load_all()
        with Submission(file.stem, root).opened(Path(scratch), exercises) as found:
            practice = found or browser_files.find(root)
            if practice is None:
                raise Refusal(f"{shown(file)} contains no exercise of this book")
            if model.SEED_FOLDER.fullmatch(practice.name):
                practice = practice.parent
            marks, of_browser = _marks(practice, file), browser_files.read(practice)
            imported = 0
            for each in exercises:
                if (practice / each.id).is_dir():
                    imported += _import_exercise(each, practice, marks.get(each.id, {}))
                elif browser_files.can_restore(of_browser, each):
                    progress.join(each, marks.get(each.id, {}), _solved_answers(each))
            for each in browser_files.variants(of_browser, exercises):
                progress.join(each, marks.get(each.id, {}))
    if contents := _contents(imported, browser_files.store(of_browser, PRACTICE)):
        terminal.line(f"Imported {contents} from {shown(file)}.")
    else:
        terminal.line(f"{shown(file)} contains nothing new.")
    if of_browser:
        terminal.line(
            "Repairs, edits of listings, texts to restore, answers for a course's seed and wins in "
            f"Break it open only in a browser; {command()} export includes them."
        )
    terminal.line(f"{command()} list shows your progress.")


def _marks(practice: Path, file: Path) -> dict[str, ProgressData]:
    path = practice / MARKS
    if path.is_symlink() or not path.exists():
        return {}
    try:
        marks = json.loads(path.read_text(encoding="utf-8-sig"))["exercises"]
        return {name: entry for name, entry in marks.items() if isinstance(entry, dict)}
    except ValueError, KeyError, TypeError, AttributeError, OSError:
        raise Refusal(
            f"{MARKS} in {shown(file)} is not a valid progress file", "remove it from the zip file"
        ) from None


def _import_exercise(exercise: Exercise, practice: Path, marks: ProgressData) -> bool:
    """Imports one exercise, and returns whether it differs from the local answer.

    The import replaces the local answer, unless only the local answer has passed. The version that
    is not used is kept as a backup."""
    try:
        files = submissions.files(exercise, practice)
    except InvalidSubmission as unfit:
        terminal.warn(f"{exercise.id} was not imported: {unfit.message}")
        return False
    workspace.migrate(exercise)
    starter, solved = workspace.starter(exercise), _solved_answers(exercise)
    imported = [files] if progress.is_solved(marks, files) else []
    differing = loop.changed(exercise, files)
    if not exercise.workspace.exists():
        workspace.write(exercise.workspace, files | workspace.companions(exercise))
        editor.write_compile_commands(exercise)
        differing = [*files]
    elif files == starter:
        differing = []
    elif differing and solved and not imported:
        for path in differing:
            _save_as_backup(exercise.workspace / path, files[path])
    else:
        loop.put(exercise, files, [p for p in differing if p in loop.changed(exercise, starter)])
    progress.join(exercise, marks, solved + imported)
    if exercise.step and differing and not loop.changed(exercise, files):
        step_files.record_bases(replaced=exercise)
    return bool(differing)


def _solved_answers(exercise: Exercise) -> list[dict[str, str]]:
    """Returns a list with the local answer if that answer is solved, or else an empty list."""
    with suppress(Refusal):
        if progress.mark(exercise, progress.load()) == "passed":
            return [workspace.readers_files(exercise)]
    return []


def _save_as_backup(path: Path, text: str) -> None:
    """Saves an imported text as a backup of a solved file, unless an equal backup exists."""
    known = [spare.read_bytes() for spare in path.parent.glob(f"{path.name}.bak*")]
    if text.encode() not in known:
        spare = workspace.spare(path)
        spare.write_text(text, encoding="utf-8")
        terminal.line(
            f"Your solved version is unchanged; the imported version is in {typed(spare)}."
        )


def _contents(exercises: int, of_browser: int) -> str:
    """Counts the parts of a zip in words, or returns "" if there are none."""
    counts = {"exercise{}": exercises, "item{} of browser-only work": of_browser}
    return " and ".join(
        f"{count} {noun.format('' if count == 1 else 's')}"
        for noun, count in counts.items()
        if count
    )
