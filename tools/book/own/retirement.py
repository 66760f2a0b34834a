"""Keeps a copy of each file from which an update removes text that the reader wrote."""

from collections.abc import Iterator

from book.exercises import workspace
from book.own import layout, stubbing
from book.own.bodies import by_name
from book.own.folder import Folder
from book.own.merge import is_written
from book.own.moved_functions import Plan
from weave.story import Stage
from weave.trees.emit import SOURCES

FOLDER = "retired"


def keep(folder: Folder, stage: Stage, path: str, text: str) -> str:
    """Writes the copy without overwriting an earlier one, and returns its path in the tree."""
    copy = f"{FOLDER}/{stage}/{path}"
    if folder.text(copy) not in (None, text):
        copy = workspace.spare(folder.path / copy).relative_to(folder.path).as_posix()
    folder.write(copy, text)
    return copy


def files_that_lose_text(
    book: dict[str, str], yours: dict[str, str], merged: dict[str, str], plan: Plan
) -> set[str]:
    """Returns the files of `yours` with a line of the reader's that `merged` lacks. Even a merge
    without conflicts drops such a line if the old `book` had the same line, and has changed it.
    The functions that move to other files are in `plan`, and no longer in `yours`."""
    found = set()
    for path, text in yours.items():
        moves = [move for move, _ in plan.bodies.values() if move.source == path]
        lines = [
            line
            for move in moves
            if is_written(move.yours.body, move.before)
            for line in move.yours.body.splitlines()
        ]
        if text not in (book.get(path), merged.get(path)):
            lines += _lines(path, text, book.get(path, ""))
        paths = {path, *(move.target for move in moves)} if lines else ()
        result = layout.squeezed("".join(merged.get(each, "") for each in paths))
        if any(layout.squeezed(line) not in result for line in lines):
            found.add(path)
    return found


def _lines(path: str, text: str, book: str) -> Iterator[str]:
    """Yields the lines of the functions that the reader wrote, and all other added lines."""
    if path.endswith(SOURCES):
        try:
            text = stubbing.filled(text, book)
            old, written = by_name([book, text])
        except ValueError:  # the book has removed the file, so no merge has rejected it
            old = written = {}
        for key, one in written.items():
            if is_written(one.body, old.get(key)):
                yield from one.body.splitlines()
    original = layout.squeezed(book)
    yield from (line for line in text.splitlines() if layout.squeezed(line) not in original)
