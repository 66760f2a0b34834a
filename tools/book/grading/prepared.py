"""Builds each exercise's tree once, before grading. The tree contains the starter, so a submission
recompiles only its own files and cannot find the solution.

A teacher's hidden tests and mutants are first compiled with the solution, so that their errors are
reported to the teacher."""

import json
import os
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from book.common import process, sources
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import acceptance, backtrace, judge, solutions, workspace
from book.exercises.build_tree import BuildTree, Recipe
from book.exercises.model import Edit, Exercise
from book.grading import symbols
from book.scenes import scenario_files
from book.setup import prefixes
from weave.digests import digest
from weave.files import write_if_changed
from weave.locks import exclusive

CACHE_DIR = BUILD / "grading"
SEAL = Path(__file__).with_name("seal.cpp")
PROGRAM = "program"  # the precompiled program that plays a student's scenario


@dataclass(frozen=True)
class Paper:
    """An exercise with the tests that grade it: its own, or a teacher's hidden ones."""

    exercise: Exercise
    test: str | None = None
    mutants: tuple[Edit, ...] | None = None

    @property
    def hidden(self) -> bool:
        return self.test is not None or self.mutants is not None

    @property
    def target_mutants(self) -> tuple[Edit, ...]:
        """The mutants that a student's test must kill."""
        if self.exercise.kind != "kill":
            return ()
        return self.exercise.mutants if self.mutants is None else self.mutants

    @property
    def source(self) -> str:
        """The source of the tests, or "" if the student writes them or a scenario is played."""
        if self.exercise.plays or self.exercise.kind == "kill":
            return ""
        return self.exercise.text("test.cpp") if self.test is None else self.test

    @property
    def folder(self) -> Path:
        name = self.exercise.id.replace("/", ".")
        name += f".{self.exercise.release}" if self.exercise.release else ""
        return CACHE_DIR / (name + (".hidden" if self.hidden else ""))

    @property
    def tests(self) -> str:
        """How messages refer to these tests."""
        return "the hidden tests" if self.hidden else "its tests"

    @cached_property
    def digest(self) -> str:
        """A digest of everything that a result depends on, except for the submission."""
        grader_digest = sources.digest(("tools/book/grading",))
        given = [self.test or "", repr(self.mutants), repr(self.exercise.release)]
        return digest(acceptance.digest_of(self.exercise), *given, grader_digest)


@dataclass(frozen=True)
class Prepared:
    """A built exercise. `target` is the CMake target, `tests` has the names of the tests unless the
    student writes them, and `rebuilt` lists the objects that contain the student's code."""

    paper: Paper
    target: str
    tests: list[str]
    solution_symbols: symbols.Symbols
    others: frozenset[str]
    rebuilt: list[str]

    @property
    def mount_path(self) -> Path:
        """The path at which the trees were built, and at which they must be mounted."""
        return BuildTree(self.paper.exercise).tree

    def tree(self, mutant_name: str = "") -> Path:
        names = ["", *(mutant.name for mutant in self.paper.target_mutants)]
        return self.paper.folder / f"tree{names.index(mutant_name)}"


def prepare(paper: Paper) -> Prepared | None:
    """Builds the exercise, or reuses an earlier build. Returns None for a prediction, which is only
    compared as text, and for a step of the tutorial, which belongs to no stage. A script for the
    prompt is not compiled either."""
    if paper.exercise.kind in ("predict", "step") or paper.exercise.task:
        return None
    manifest, key = paper.folder / "known.json", digest(paper.digest, *cmake.options())
    with exclusive(paper.folder.with_name(paper.folder.name + ".lock")):
        if not manifest.is_file() or json.loads(manifest.read_text("utf-8"))["digest"] != key:
            shutil.rmtree(paper.folder, ignore_errors=True)
            paper.folder.mkdir(parents=True)
            result = _program(paper) if paper.exercise.kind == "compose" else _trees(paper)
            write_if_changed(manifest, json.dumps(result | {"digest": key}))
    cached = json.loads(manifest.read_text("utf-8"))
    solution = symbols.Symbols(*(frozenset(cached[name]) for name in ("used", "strong", "weak")))
    others = frozenset(cached["others"])
    return Prepared(paper, cached["target"], cached["tests"], solution, others, cached["rebuilt"])


def _program(paper: Paper) -> dict[str, Any]:
    exercise = paper.exercise
    if exercise.expects and paper.test is None:
        shutil.copy2(scenario_files.build_player(exercise.stage), paper.folder / PROGRAM)
    else:
        tree = BuildTree(exercise)
        with tree.locked():
            source = exercise.text("judge.cpp") if paper.test is None else paper.test
            shutil.copy2(_built(tree, Recipe(source), "the judge.cpp"), paper.folder / PROGRAM)
    lists = ("tests", "used", "strong", "weak", "others", "rebuilt")
    return {"target": "", **{name: [] for name in lists}}


def _trees(paper: Paper) -> dict[str, Any]:
    exercise, kill = paper.exercise, paper.exercise.kind == "kill"
    tree = BuildTree(exercise, seal=SEAL.read_text("utf-8") + backtrace.SOURCE.read_text("utf-8"))
    starter, solution = workspace.starter(exercise), solutions.solution(exercise)

    def recipe(files: dict[str, str], mutant_files: Callable[[], dict[str, str]] = dict) -> Recipe:
        if kill:
            return Recipe(files["answer.cpp"], mutant_files())
        return Recipe(paper.source, files, scenario_files.PLAYER if exercise.plays else "")

    with tree.locked():
        _built(tree, recipe(starter), f"the starter with {paper.tests}")
        if _has_foreign_objects(tree):
            for path in tree.build_dir.rglob("*.o"):
                path.unlink()
            tree.build(recipe(starter), rebuild=True)
        objects = {path: path.stat().st_mtime_ns for path in tree.build_dir.rglob("*.o")}
        program = _built(tree, recipe(solution), f"the solution with {paper.tests}")
        new = [p for p in tree.build_dir.rglob("*.o") if objects.get(p) != p.stat().st_mtime_ns]
        in_solution = symbols.read(new)
        rest = symbols.read(set(objects) - set(new))
        others = rest.strong | (rest.used - rest.weak)
        tests = [] if kill or exercise.plays else _tests(program)
        _keep(tree, recipe(starter), program.name, paper.folder / "tree0")
        for number, mutant in enumerate(paper.target_mutants, 1):
            mutant_files = recipe(starter, lambda mutant=mutant: judge.changed(exercise, mutant))  # type: ignore[misc]
            _keep(tree, mutant_files, program.name, paper.folder / f"tree{number}")
    return {
        "target": program.name,
        "tests": tests,
        "used": sorted(in_solution.used),
        "strong": sorted(in_solution.strong),
        "weak": sorted(in_solution.weak),
        "others": sorted(others - in_solution.strong - in_solution.weak),
        "rebuilt": sorted(str(path.relative_to(tree.build_dir)) for path in new),
    }


def _built(tree: BuildTree, recipe: Recipe, description: str) -> Path:
    done, program = tree.build(recipe)
    if not done.ok:
        errors = cmake.error_excerpt(done.output)
        for path, name in tree.names("test.cpp", None).items():
            errors = errors.replace(path, name)
        raise Refusal(
            f"{tree.exercise.id}: {description} does not compile:\n{errors}",
            "fix it before grading",
        )
    return program


def _has_foreign_objects(tree: BuildTree) -> bool:
    """Returns whether ccache supplied objects from a clone at another path. Their dependency files
    name that clone, so Ninja would compile them again for every student."""
    done = process.run(["ninja", "-C", tree.build_dir, "-t", "deps"], timeout=60)
    needed = {Path(line.strip()) for line in done.output.splitlines() if line.startswith(" ")}
    local = (Path("/usr"), ROOT, *prefixes.of_compilers())
    return any(
        path.is_absolute() and not any(map(path.resolve().is_relative_to, local)) for path in needed
    )


def _tests(program: Path) -> list[str]:
    done = process.run([program, "--gtest_list_tests"], timeout=20, errors_too=False)
    names, suite = [], ""
    for text in (line.split("  # ")[0] for line in done.output.splitlines()):
        if text.startswith("  "):
            names.append(suite + text.strip())
        elif text.endswith("."):
            suite = text
    if not names:
        raise Refusal(f"{program.name} has no test", "write TEST(Suite, Name) { … }")
    return names


def _keep(tree: BuildTree, recipe: Recipe, target: str, path: Path) -> None:
    """Builds the tree and copies it to `path`. Files that are unchanged from the first copy, tree0,
    become hard links to save space."""
    _built(tree, recipe, "the starter")
    first = path.with_name("tree0")

    def copy(source: str, copied: str) -> str:
        base, stat = first / Path(source).relative_to(tree.tree), Path(source).stat()
        if base.is_file() and (base.stat().st_mtime_ns, base.stat().st_size) == (
            stat.st_mtime_ns,
            stat.st_size,
        ):
            os.link(base, copied)
        else:
            shutil.copy2(source, copied)
        return copied

    def others(folder: str, names: list[str]) -> set[str]:
        """Selects what is not copied: other build folders, and other exercises' targets."""
        top = Path(folder) == tree.tree
        return {
            name
            for name in names
            if (top and name in ("b", "debugged"))
            or (re.fullmatch(r"exercise_\w+(\.dir)?", name) and name.split(".")[0] != target)
        }

    shutil.copytree(tree.tree, path, copy_function=copy, ignore=others)
