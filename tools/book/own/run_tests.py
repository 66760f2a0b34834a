"""Builds the reader's tree, and runs the tests of its stage."""

from __future__ import annotations

from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import judge, workspace
from book.exercises.build_tree import lay
from book.own import holes, layout
from book.own.folder import Folder
from weave import story
from weave.cpp import testcases
from weave.digests import digest
from weave.lint.rooms import ROOMS, room_of
from weave.locks import exclusive

PLACE = BUILD / "own"
TEST = "_test.cpp"


def suites(own: Folder, everything: bool = False, only: str = "") -> dict[str, list[str]]:
    """For each room, the lowest first, the suites in files of tests that the stage or the reader
    added or changed; with `everything` all that there are, with `only` those whose tests match."""
    last = story.load().previous(own.stage)
    before = workspace.tree(last.name) if last and not (everything or only) else {}
    wanted = only.split("-")[0].split(":") if only.split("-")[0] else ["*"]
    found: dict[str, dict[str, None]] = {}
    for path, text in own.sources().items():
        if (
            path.endswith(TEST)
            and "/oracle/" not in path
            and not layout.same(before.get(path, ""), text)
        ):
            for test in testcases.read(path, text):
                if any(fnmatchcase(test.name, each) for each in wanted):
                    found.setdefault(room_of(path), {})[test.name.split(".")[0]] = None
    if not found:
        why = f"that matches {only}" if only else f"of {own.stage}"
        raise Refusal(
            f"{shown(own.place)} has no test {why}", "./book own status lists the missing files"
        )
    return {room: list(found[room]) for room in ROOMS if room in found}


def pattern(names: list[str]) -> str:
    """What GoogleTest is told to run: these suites, also with parameters and types."""
    return ":".join(f"{name}.*:*/{name}.*:{name}/*" for name in names)


class Mirror:
    """A copy of the reader's tree in build/: a path that CMake can read, compiled objects beside
    those of the stages, and no build folder among the reader's files."""

    def __init__(self, folder: Folder, tree: Path | None = None) -> None:
        self.folder = folder
        # As deep as a stage's tree: ccache compares paths.
        self.tree = tree or PLACE / digest(str(folder.place.resolve()))[:10]
        self.where = self.tree / "b"

    def lay(self) -> None:
        files = {path: self.folder.text(path) for path in self.folder.reference()}
        there = {path: text for path, text in files.items() if text is not None}
        stops = {holes.STOPPER: holes.STOPS}
        lay(self.tree, there | self.folder.sources() | stops)

    def configure(self) -> None:
        """What the reader writes is compiled file by file, the rest of a room as one text."""
        mine = sorted(
            path.removeprefix("code/")
            for path, text in self.folder.sources().items()
            if path.endswith(".cpp") and not path.endswith(TEST) and self._is_edited(path, text)
        )
        done = cmake.configure(self.tree, self.where, alone=";".join(mine))
        if not done.ok:
            raise Refusal(
                f"CMake could not configure {shown(self.folder.place)}:\n{done.tail(12)}",
                "compare its CMakeLists.txt with the book's: ./book own diff",
            )

    def _is_edited(self, path: str, text: str) -> bool:
        stage = self.folder.stage
        last = story.load().previous(stage)
        before = workspace.tree(last.name).get(path, "") if last else ""
        book = workspace.tree(stage.name).get(path, "")
        return not layout.same(text, book) or bool(holes.new_names(path, book, before))

    def build(self, room: str, tell: cmake.Tell | None = None) -> judge.Answer:
        name = f"{room}_test"
        done = cmake.build(self.where, [name], tell, keep_going=True)
        said = cmake.complaints(done.output)
        return judge.built(said, self.where / name if done.ok else None)

    def names(self) -> dict[str, str]:
        """The beginnings of paths in messages, and what the reader calls them."""
        base = f"{shown(self.folder.place)}/"
        return {f"{self.tree}/": base, "../code/": f"{base}code/"}


def run(
    folder: Folder, tests: dict[str, list[str]], only: str, tell: cmake.Tell | None
) -> Iterator[judge.Verdict]:
    """The verdict on each room's tests, the lowest first, until one does not compile."""
    mirror = Mirror(folder)
    with exclusive(mirror.tree.with_suffix(".lock")):
        mirror.lay()
        mirror.configure()
        for room, names in tests.items():
            verdict = judge.run_tests(
                lambda _, room=room: mirror.build(room, tell),  # type: ignore[misc]
                mirror.names(),
                only or pattern(names),
            )
            yield verdict
            if verdict.broken:
                return
