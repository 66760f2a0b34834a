"""The tree that an exercise's programs are built in."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import BUILD, in_repository, shown
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import model, workspace
from book.exercises.model import Exercise
from weave.files import write_if_changed
from weave.lint.rooms import ROOMS
from weave.locks import exclusive

PLACE = BUILD / "exercises"
SOURCE = "exercise/exercise.cpp"
SEAL = "exercise/seal.cpp"


@dataclass(frozen=True)
class Recipe:
    """A program: files over the stage's own, and the source of its tests, or of its main. Without a
    source, one of the stage's own programs."""

    source: str = ""
    over: dict[str, str] = field(default_factory=dict)
    program: str = ""


class BuildTree:
    """A clean tree of an exercise's stage in build/exercises, with files laid over it. All
    exercises of a stage share it, one at a time. Files whose text did not change are left alone, so
    the second build compiles what changed only.
    """

    def __init__(self, exercise: Exercise, debugged: bool = False, seal: str = "") -> None:
        """Programs to be `debugged` know their lines, and those with a `seal`, a source that brings
        a main() of its own, tell it what failed; both are built beside the others."""
        self.exercise, self.seal, self._debugged = exercise, seal, debugged
        self.tree = PLACE / exercise.stage  # as deep as a stage's tree: ccache compares paths
        self.where = self.tree / ("debugged" if debugged else "sealed" if seal else "b")
        self._how: dict[str, Any] = {"alone": replaced(exercise.stage)}
        if seal:  # never in one text with what a student has a hand in
            self._how["alone"] += f";{self.tree / SEAL}"
        if debugged:
            self._how |= {"flags": "-O0 -g", "precompiled": False}

    @contextmanager
    def alone(self) -> Iterator[None]:
        """From laying the files to the last run of the program."""
        self.tree.mkdir(parents=True, exist_ok=True)
        with exclusive(self.tree.with_suffix(".lock")):
            yield

    def build(self, recipe: Recipe, anew: bool = False) -> tuple[process.Done, Path]:
        """What the build said, and where the program is if it said well."""
        self._lay(recipe)
        sources = ";".join(str(self.tree / path) for path in (SOURCE, SEAL)[: 1 + bool(self.seal)])
        done = cmake.configure(self.tree, self.where, exercise=sources, **self._how)
        if not done.ok:
            raise Refusal(
                f"CMake could not configure the tree of {self.exercise.id}:\n{done.tail(12)}",
                "run ./book start again, or delete build/exercises",
            )
        name = recipe.program or f"exercise_{_room(recipe.source)}"
        done = cmake.build(self.where, [name], keep_going=True, anew=anew, debugged=self._debugged)
        return done, self.where / name

    def own(self, name: str) -> Path:
        """A program that the exercise brings along; a reader can't break it."""
        done, program = self.build(Recipe(self.exercise.text(name)))
        if not done.ok:
            raise Refusal(
                f"{in_repository(self.exercise.path)}/{name} does not compile:\n"
                f"{cmake.complaints(done.output)[:2000]}",
                "fix the exercise",
            )
        return program

    def _lay(self, recipe: Recipe) -> None:
        files = workspace.tree(self.exercise.stage)
        files.update({path: text for path, text in recipe.over.items() if path.startswith("code/")})
        files[SOURCE] = recipe.source
        if self.seal:
            files[SEAL] = self.seal
        lay(self.tree, files)

    def names(self, source: str, where: Path | None) -> dict[str, str]:
        """The beginnings of paths in messages, and what the reader calls them."""
        base = f"{shown(where)}/" if where else ""
        named = {SOURCE: base + source}
        named.update({path: base + path for path in workspace.starter(self.exercise)})
        return {root + path: name for path, name in named.items() for root in self.roots()} | {
            SOURCE: base + source,
            f"{self.tree}/": "",
            "../code/": "code/",
        }

    def roots(self) -> tuple[str, ...]:
        """How the compiler may call the tree: ccache has it see paths relative to the build
        directory, and what is beside code/ is found from there."""
        tree = f"{self.tree}/"
        return f"{tree}code/../", "../code/../", "code/../", tree, "../"


def lay(tree: Path, files: dict[str, str]) -> None:
    """Makes a tree hold these files. Those whose text did not change are left alone."""
    for path, text in files.items():
        write_if_changed(tree / path, text)
    for room in ("code", "diagrams", "exercise"):
        for place in (tree / room).rglob("*"):
            if place.is_file() and str(place.relative_to(tree)) not in files:
                place.unlink()


def edited(stage: str) -> set[str]:
    """The files that are different in an exercise of the stage."""
    return {
        file
        for exercise in model.load_all()
        if exercise.stage == stage
        for file in [*workspace.starter(exercise), *(mutant.file for mutant in exercise.mutants)]
    }


@cache
def replaced(stage: str) -> str:
    """The sources that the stage's exercises leave holes in, or change, as CMake is told them."""
    sources = (file.removeprefix("code/") for file in edited(stage) if file.startswith("code/"))
    return ";".join(sorted(file for file in sources if file.endswith(".cpp")))


def _room(source: str) -> str:
    """The highest room that a source includes: what its program is linked with."""
    included = re.findall(r'^\s*#\s*include\s*"(\w+)/', source, re.MULTILINE)
    known = [room for room in included if room in ROOMS]
    return max(known, key=ROOMS.index, default=ROOMS[0])
