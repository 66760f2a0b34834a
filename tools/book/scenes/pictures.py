"""Builds and runs the programs that produce the traces of the pages' pictures.

A picture comes from a scene program (diagrams/scenes/NAME.cpp), a scenario file (see
`scenario_files`), or a saved thread interleaving (see weave.pages.orders). Pages are drawn from the
committed traces in diagrams/traces, so building them needs no compiler."""

import json
from collections.abc import Collection, Iterable
from pathlib import Path

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake, shared_build
from book.scenes import scenario_files
from weave import story
from weave.pages import orders, rst


def scene_names(tree: Path) -> list[str]:
    programs = (tree / "diagrams" / "scenes").glob("*.cpp")
    return sorted(path.stem for path in programs if path.stem != scenario_files.PLAYER)


def figure_names(tree: Path) -> list[str]:
    """The interactive figures, whose programs are built together with those of the scenes."""
    return sorted(path.stem for path in (tree / "diagrams" / "figures").glob("*.cpp"))


def build_programs(
    tree: Path,
    on_progress: cmake.Tell | None = None,
    strict: bool = False,
    only: Collection[str] = (),
    ahead: bool = False,
) -> Path:
    """Builds a tree's scene programs, and returns their directory. With `only`, just those programs
    are built, in the quick configuration of `scenario_files.build_player`. With `ahead` as well,
    they are built in the directory that a later full build will use."""
    few = bool(only) and not ahead
    if strict:
        build_dir, done = shared_build.directory(tree), shared_build.configure(tree)
    else:
        build_dir = tree / ("play" if few else "drawn")  # b/ is for the pages' commands
        done = cmake.configure(tree, build_dir, tests=False, precompiled=not few)
    if not done.ok:
        raise Refusal(
            "CMake could not configure the code:\n" + done.tail(20), "fix the errors above"
        )
    scenes = scene_names(tree) + figure_names(tree)
    targets = [f"scene_{name}" for name in scenes if name in only or not only]
    if scenario_files.names() and (not only or set(only) - set(scenes)):
        targets += [scenario_files.PLAYER, scenario_files.RECORDER]
    if targets:
        done = cmake.build(build_dir, targets, on_progress)
        if not done.ok:
            raise Refusal(
                "the scene programs do not compile:\n" + cmake.error_excerpt(done.output),
                "fix the code",
            )
    return build_dir


def names(tree: Path) -> list[str]:
    """Returns the names that `.. scene::` accepts."""
    return sorted([*scene_names(tree), *scenario_files.names(), *order_names()])


def order_names() -> list[str]:
    return [path.stem for path in (ROOT / orders.FOLDER).glob("*.json")]


def run(programs: Path, name: str) -> str:
    """Runs a scene's program or scenario file, and returns its trace."""
    if name in order_names():
        return (ROOT / orders.FOLDER / f"{name}.json").read_text(encoding="utf-8")
    if name in scenario_files.names():
        file = scenario_files.FOLDER / f"{name}.txt"
        return scenario_files.trace(programs / scenario_files.RECORDER, file)
    return run_program(programs / f"scene_{name}")


def run_program(program: Path) -> str:
    """Runs a scene program, and returns its trace after checking that it is JSON."""
    done = process.run([program], timeout=60, errors_too=False)
    if done.timed_out:
        raise Refusal(
            f"{program.name} did not finish in 60 s", "look for a deadlock or an endless loop"
        )
    try:
        json.loads(done.output)
    except ValueError:
        found = process.run([program], timeout=60).tail(5)
        raise Refusal(
            f"{program.name} did not print a trace (exit code {done.code}): {found}",
            "run the program directly to see its output",
        ) from None
    return done.output


def shown_in(chapters: Iterable[str]) -> set[str]:
    pages = (rst.read(ROOT / story.load().chapter(slug).page, ROOT) for slug in chapters)
    return {found.argument for page in pages for found in page.directives if found.name == "scene"}
