"""The tree that an exercise's programs are built in."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, in_repository, shown
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import model, needed, workspace
from book.exercises.model import Exercise
from book.scenes import scenario_files
from weave.files import write_if_changed
from weave.lint.rooms import ROOMS
from weave.locks import exclusive

BUILD_DIR = BUILD / "exercises"
SOURCE = "exercise/exercise.cpp"
SEAL = "exercise/seal.cpp"
# With line tables and the standard library's assertions, a crash can name its reason and its line.
CHECKED = "-O0 -g1 -gdwarf-4 -D_GLIBCXX_ASSERTIONS"
DEBUGGED = "-O0 -g -D_GLIBCXX_ASSERTIONS"
NAMED_BY_CMAKE = (SOURCE, "code/bench/canonical_bench.cpp")
# The last name before the arguments, in an error message of lld or of GNU ld.
UNDEFINED = re.compile(
    r"undefined (?:symbol: |reference to .)[^(\n]*?(\w+)(?:\[\S+\])?(?:\(|'?$)", re.M
)


@dataclass(frozen=True)
class Recipe:
    """Describes a program. `source` has its tests or its main(), and `replacements` replace the
    stage's files. `program` names one of the stage's own programs instead of `source`."""

    source: str = ""
    replacements: dict[str, str] = field(default_factory=dict)
    program: str = ""


class BuildTree:
    """A copy of an exercise's stage in build/exercises, in which some files are replaced.

    The exercises of a stage take turns using it. Unchanged files are not rewritten, so a second
    build compiles only what has changed.
    """

    def __init__(self, exercise: Exercise, seal: str = "") -> None:
        """`seal` is the source of the grader's main(), which reports the test results. Programs
        that use this main() have their own build directory."""
        self.exercise, self.seal, self._debugged = exercise, seal, False
        self._progress: cmake.Tell | None = None
        # The path is as deep as a stage's tree, because ccache compares relative paths.
        self.tree = BUILD_DIR / exercise.stage
        self.build_dir = self.tree / ("sealed" if seal else "b")

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Locks the tree. Hold the lock from writing the files until the program's last run."""
        self.tree.mkdir(parents=True, exist_ok=True)
        with exclusive(self.tree.with_name(self.tree.name + ".lock")):
            yield

    def build(self, recipe: Recipe, rebuild: bool = False) -> tuple[process.Done, Path]:
        """Returns the result of the build, and the path that the program has if the build
        succeeded."""
        sync_files(self.tree, self._files(recipe))
        sources = ";".join(str(self.tree / path) for path in (SOURCE, SEAL)[: 1 + bool(self.seal)])
        name = recipe.program or f"exercise_{_top_module(recipe.source)}"
        done = self._configure(sources, name)
        if not done.ok:
            raise Refusal(
                f"CMake could not configure the tree of {self.exercise.id}:\n{done.tail(12)}",
                "run ./book start again, or delete build/exercises",
            )
        done = cmake.build(
            self.build_dir,
            [name],
            self._progress,
            keep_going=True,
            anew=rebuild,
            debugged=self._debugged,
        )
        return done, self.build_dir / name

    def _configure(self, sources: str, target: str) -> process.Done:
        replaced_sources = replaced(self.exercise.stage)
        if self.seal:  # never in the same translation unit as a student's code
            replaced_sources += f";{self.tree / SEAL}"
        return cmake.configure(self.tree, self.build_dir, exercise=sources, alone=replaced_sources)

    def own(self, name: str) -> Path:
        """Builds one of the exercise's own programs, which contains none of the reader's code."""
        done, program = self.build(Recipe(self.exercise.text(name)))
        if not done.ok:
            raise Refusal(
                f"{in_repository(self.exercise.path)}/{name} does not compile:\n"
                f"{cmake.error_excerpt(done.output)}",
                "fix the exercise",
            )
        return program

    def player(self) -> Path:
        """Builds the stage's program that plays scenario files."""
        done, program = self.build(Recipe(program=scenario_files.PLAYER))
        if not done.ok:
            raise Refusal(
                f"the scenario player does not compile:\n{cmake.error_excerpt(done.output)}",
                "fix the code",
            )
        return program

    def _files(self, recipe: Recipe) -> dict[str, str]:
        files = workspace.tree(self.exercise.stage)
        files.update(
            {path: text for path, text in recipe.replacements.items() if path.startswith("code/")}
        )
        files[SOURCE] = recipe.source
        if self.seal:
            files[SEAL] = self.seal
        return files

    def names(self, source: str, readers_folder: Path | None) -> dict[str, str]:
        """Maps path prefixes in compiler and test output to the paths that the reader knows."""
        base = f"{shown(readers_folder)}/" if readers_folder else ""
        named = {SOURCE: base + source}
        named.update({path: base + path for path in workspace.starter(self.exercise)})
        return {root + path: name for path, name in named.items() for root in self.roots()} | {
            SOURCE: base + source,
            f"{self.tree}/": "",
            "../code/": "code/",
        }

    def roots(self) -> tuple[str, ...]:
        """Returns the prefixes that paths in this tree can have in compiler output. ccache makes
        paths relative to the build directory, and files outside code/ are reached through code/."""
        tree = f"{self.tree}/"
        return f"{tree}code/../", "../code/../", "code/../", tree, "../"


class ReadersTree(BuildTree):
    """The tree of `./book check`. It belongs to one exercise and has only the sources that the
    program needs, because a reader has no compiled stage whose objects could be shared."""

    def __init__(
        self, exercise: Exercise, progress: cmake.Tell | None = None, debugged: bool = False
    ) -> None:
        super().__init__(exercise)
        self._progress, self._debugged = progress, debugged
        self.tree = BUILD_DIR / exercise.id.replace("/", ".")
        self.build_dir = self.tree / ("debugged" if debugged else "b")
        # Set after a link error shows that the program needs the omitted sources.
        self.is_whole = False

    def build(self, recipe: Recipe, rebuild: bool = False) -> tuple[process.Done, Path]:
        done, program = super().build(recipe, rebuild)
        if not self.is_whole and self._lacks_a_source(recipe, done):
            self.is_whole = True
            return super().build(recipe, rebuild)
        return done, program

    def _lacks_a_source(self, recipe: Recipe, done: process.Done) -> bool:
        """Whether an omitted source may define a function that the linker reports as undefined."""
        names = set(UNDEFINED.findall(done.output))
        if not names:
            return False
        selected = self._files(recipe)
        return any(
            f"{name}(" in text
            for path, text in super()._files(recipe).items()
            if path not in selected and needed.is_in_a_library(path)
            for name in names
        )

    def _configure(self, sources: str, target: str) -> process.Done:
        return cmake.configure(
            self.tree,
            self.build_dir,
            target=target,
            exercise=sources,
            alone=_sources_for_cmake(_edited_by(self.exercise)),
            flags=DEBUGGED if self._debugged else CHECKED,
            precompiled=not self._debugged,
        )

    def _files(self, recipe: Recipe) -> dict[str, str]:
        files = super()._files(recipe)
        if self.is_whole:
            return files
        selected = needed.sources(files, model.PLAYER if recipe.program else SOURCE)
        return {
            path: text
            for path, text in files.items()
            if not path.startswith("diagrams/")
            and (path in selected or path in NAMED_BY_CMAKE or not path.endswith(".cpp"))
        }


def sync_files(tree: Path, files: dict[str, str]) -> None:
    """Writes `files` into `tree` and deletes all other sources. Unchanged files are not
    rewritten."""
    for path, text in files.items():
        write_if_changed(tree / path, text)
    for folder in ("code", "diagrams", "exercise"):
        for existing in (tree / folder).rglob("*"):
            if existing.is_file() and str(existing.relative_to(tree)) not in files:
                existing.unlink()


def edited(stage: str) -> set[str]:
    """Returns the files that any exercise of the stage replaces."""
    return {file for e in model.load_all() if e.stage == stage for file in _edited_by(e)}


def _edited_by(exercise: Exercise) -> set[str]:
    return {*workspace.starter(exercise), *(mutant.file for mutant in exercise.mutants)}


@cache
def replaced(stage: str) -> str:
    """Returns the sources that the stage's exercises replace, as a CMake list."""
    return _sources_for_cmake(edited(stage))


def _sources_for_cmake(files: set[str]) -> str:
    sources = (file.removeprefix("code/") for file in files if file.startswith("code/"))
    return ";".join(sorted(file for file in sources if file.endswith(".cpp")))


def _top_module(source: str) -> str:
    """Returns the highest module that `source` includes. Its program is linked with that module."""
    included = re.findall(r'^\s*#\s*include\s*"(\w+)/', source, re.MULTILINE)
    known = [name for name in included if name in ROOMS]
    return max(known, key=ROOMS.index, default=ROOMS[0])
