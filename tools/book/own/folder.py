"""The reader's tree on disk, and its state: the stage, the release, the book's files at that stage,
and what the reader has copied from the book."""

import gzip
import json
import math
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from book.common.paths import PRACTICE, shown
from book.common.refusal import Refusal
from book.cpp import compile_commands
from book.exercises import workspace
from book.exercises.releases import Release
from book.own import checkouts, layout, passages, relocation, stubbing
from book.own.checkouts import CURRENT, UNRECORDED, Checkout, MissingHistory, Unpinned
from weave import story
from weave.files import write_if_changed
from weave.story import Stage
from weave.trees.emit import SOURCES

STATE = ".own/state.json"
BOOK = ".own/book.json.gz"  # the book's files at this stage, which are the base of the next merge
LAST = "own.txt"  # in practice/: the path of the tree that was used last
# Format 2 adds the key "essentials", and format 3 adds "release" and "fixed". A tree keeps its
# format until it moves to a newer release, so that the book that wrote the tree can still read it.
FIRST_FORMAT, ESSENTIALS_FORMAT, FORMAT = 1, 2, 3
CONFLICT = "<" * 7 + " "  # the first of git's conflict markers
DEFAULT = PRACTICE / "own"


@dataclass
class Folder:
    path: Path
    stage: Stage
    given: list[str] = field(default_factory=list)  # what the reader has copied from the book
    essentials: bool = False  # whether the book supplies the routine functions
    release: Release = CURRENT.release  # whose code and tests the tree has
    is_fixed: bool = False  # whether `update` and `next` stay at that release

    @property
    def checkout(self) -> Checkout:
        """The book at the tree's release. The tree has its own copy of that release's code and
        tests, so without its commit the current book can stand in for everything but a mark."""
        try:
            return checkouts.of(self.release, self.is_fixed)
        except MissingHistory, Unpinned:
            return CURRENT

    @property
    def target(self) -> Checkout:
        """The book from which `update` and `next` take their files."""
        try:
            return checkouts.pinned(self.release) if self.is_fixed else CURRENT
        except Unpinned as error:
            remedy = f'update the book, or set "fixed" to false in {shown(self.path / STATE)}'
            raise Unpinned(error.message, remedy) from None

    @property
    def chapter(self) -> str:
        return story.load().chapter(self.stage.chapter).title

    def book(self) -> dict[str, str]:
        """Returns the book's files as they were at the tree's last update. A newer book's functions
        might not fit into the tree, so these are the files to compare with and to copy from."""
        try:
            with gzip.open(self.path / BOOK, "rt", encoding="utf-8") as file:
                texts = json.load(file)
            if isinstance(texts, dict) and all(isinstance(text, str) for text in texts.values()):
                return texts
        except OSError, ValueError, EOFError:
            pass
        return self.checkout.tree(self.stage)

    @cached_property
    def moves(self) -> relocation.Relocation:
        """The files and names that the book has moved since this stage was handed out."""
        return relocation.between(self.book(), self.target.tree(self.stage))

    def is_outdated(self) -> bool:
        """Whether the book's code for this stage has changed since the tree's last update."""
        recorded = {path: text for path, text in self.book().items() if path != "README.md"}
        try:
            return self.release != self.target.release or recorded != self.target.tree(self.stage)
        except MissingHistory, Unpinned:
            return False

    def missing(self) -> list[str]:
        """Returns the book's files that the reader has deleted."""
        return [path for path in self.book() if self.text(path) is None]

    def edited(self) -> set[str]:
        """Returns the sources that are neither the recorded version nor that of the release."""
        books = (self.book(), self.checkout.tree(self.stage))
        return {
            path
            for path, text in self.sources().items()
            if not any(layout.equal_ignoring_whitespace(text, book.get(path, "")) for book in books)
        }

    def text(self, path: str) -> str | None:
        """Returns the reader's file with LF line endings, or None if the file does not exist."""
        if not (self.path / path).is_file():
            return None
        return workspace.readers_text(self.path / path)

    def write(self, path: str, text: str, old_path: str = "") -> None:
        """Writes a file with the line endings that it has, or that it had at `old_path`."""
        existing = [self.path / each for each in (path, old_path) if (self.path / each).is_file()]
        if existing and b"\r\n" in existing[0].read_bytes():
            text = text.replace("\n", "\r\n")
        write_if_changed(self.path / path, text)

    def sources(self) -> dict[str, str]:
        """Returns all C++ files below code/, including those that the reader added."""
        found = {}
        for file in sorted((self.path / "code").rglob("*")):
            path = file.relative_to(self.path).as_posix()
            if path.endswith(SOURCES) and path != stubbing.STUB_HEADER and file.is_file():
                found[path] = workspace.readers_text(file)
        return found

    def stubs(self) -> list[tuple[str, int, str]]:
        """Returns the file, line and name of each stub, in the order in which the book explains
        them."""
        order = {path: number for number, path in enumerate(story.load().births)}
        sources = sorted(self.sources().items(), key=lambda one: order.get(one[0], len(order)))
        remaining = [(path, *stub) for path, text in sources for stub in stubbing.find_stubs(text)]

        def position(stub: tuple[str, int, str]) -> tuple[float, ...]:
            passage = passages.find_introduction(self.stage, stub[0], stub[2])
            return passage.position if passage else (math.inf,)

        return sorted(remaining, key=position)

    def count_stubs(self, chapter: str) -> int:
        """Returns the number of stubs that name the chapter with this title."""
        texts = self.sources().values()
        return sum(
            one["chapter"] == chapter for text in texts for one in stubbing.CALL.finditer(text)
        )

    def conflicts(self) -> list[tuple[str, int]]:
        """Returns the file and line of each unresolved merge conflict."""
        return [
            (path, number)
            for path in sorted({*self.sources(), *self.book()})
            for number, line in enumerate((self.text(path) or "").splitlines(), 1)
            if line.startswith(CONFLICT)
        ]

    def save(self, book: dict[str, str] | None = None) -> None:
        if book is not None:
            temporary = self.path / (BOOK + ".draft")
            temporary.parent.mkdir(parents=True, exist_ok=True)
            with gzip.open(temporary, "wt", encoding="utf-8", compresslevel=5) as file:
                json.dump(book, file)
            temporary.replace(self.path / BOOK)
            self.__dict__.pop("moves", None)
            compile_commands.write_for_tree(self.path)
        state = {"format": FIRST_FORMAT, "stage": self.stage.name, "given": self.given}
        if self.essentials:
            state |= {"format": ESSENTIALS_FORMAT, "essentials": True}
        if self.is_fixed or self.release != UNRECORDED:
            state |= {"format": FORMAT, "release": str(self.release), "fixed": self.is_fixed}
        write_if_changed(self.path / STATE, json.dumps(state, indent=1) + "\n")


def remember(path: Path) -> None:
    PRACTICE.mkdir(exist_ok=True)
    write_if_changed(PRACTICE / LAST, f"{path.resolve()}\n")


def find(named: Path | None) -> Folder:
    """Returns the named tree, or else the tree around the current directory, or else the tree that
    was used last."""
    own = read(named or _enclosing_tree(Path.cwd()) or last())
    remember(own.path)
    compile_commands.write_for_tree(own.path)  # the tree may have moved, or have new files
    return own


def _enclosing_tree(directory: Path) -> Path | None:
    return next(
        (folder for folder in (directory, *directory.parents) if (folder / STATE).is_file()), None
    )


def last() -> Path:
    """Returns the path of the tree that was used last, which may no longer exist."""
    with suppress(OSError, ValueError):
        return Path((PRACTICE / LAST).read_text(encoding="utf-8").rstrip("\n"))
    return DEFAULT


def read(path: Path) -> Folder:
    start = "create one with ./book own start"
    if not path.is_dir():
        raise Refusal(f"there is no tree of your own in {shown(path)}", start)
    try:
        state = json.loads((path / STATE).read_text(encoding="utf-8-sig"))
    except FileNotFoundError:
        raise Refusal(f"{shown(path)} is not a source tree of your own", start) from None
    except ValueError:
        state = None
    file = shown(path / STATE)
    names = story.load().names
    if not isinstance(state, dict) or not isinstance(state.get("stage"), str):
        example = {"format": FORMAT, "stage": names[1], "release": str(CURRENT.release)}
        remedy = f"write {json.dumps(example)} there, with your stage and release"
        raise Refusal(f"{file} can't be read", remedy)
    if state.get("format") not in (FIRST_FORMAT, ESSENTIALS_FORMAT, FORMAT):
        raise Refusal(
            f"{file} was written by another version of the book", "use that version's ./book"
        )
    if state["stage"] not in names:
        raise Refusal(
            f"{file} names the stage {state['stage']}, which this book does not have",
            "the stages are " + ", ".join(names[1:]),
        )
    given = state.get("given", [])
    given = [name for name in given if isinstance(name, str)] if isinstance(given, list) else []
    stage = story.load().stage(state["stage"])
    essentials, is_fixed = (state.get(key) is True for key in ("essentials", "fixed"))
    return Folder(path, stage, given, essentials, _release(state, file), is_fixed)


def _release(state: dict[str, Any], file: str) -> Release:
    if state["format"] != FORMAT:
        return UNRECORDED
    try:
        return checkouts.parsed(str(state.get("release", "")))
    except Refusal as refusal:
        message = f"{file} has an unusable release: {refusal.message}"
        raise Refusal(message, refusal.remedy) from None
