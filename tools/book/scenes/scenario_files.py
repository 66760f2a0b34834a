"""Runs scenario files, which are interaction tests for the last stage's program `scenario`.

A scenario file is both a test and a scene: a page shows diagrams/scenarios/NAME.txt with `..
scene:: NAME`, just as it shows a scene program."""

import tempfile
from pathlib import Path

from book.common import process
from book.common.paths import ROOT, shown, typed
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree

FOLDER = ROOT / "diagrams" / "scenarios"
PLAYER = "scenario"  # the program
RECORDER = f"scene_{PLAYER}"  # diagrams/scenes/scenario.cpp
TIMEOUT_SECONDS = 60.0  # seconds for one file


def names() -> list[str]:
    """Returns the names of the pictures that are drawn from scenario files."""
    return sorted(path.stem for path in FOLDER.glob("*.txt"))


def trace(recorder: Path, file: Path) -> str:
    """Runs a scenario, checks its output against the expected output, and returns the trace."""
    done = process.run([recorder, shown(file)], timeout=TIMEOUT_SECONDS)
    if not done.ok:
        raise Refusal(
            error_message(done),
            f"if the new output is correct, run ./book scenario {typed(file)} --rewrite",
        )
    return done.output


def with_actual_output(player: Path, text: str) -> str:
    """Returns a scenario's text with the expected output replaced by the actual output."""
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        file = Path(scratch) / "run.txt"
        file.write_text(text, encoding="utf-8")
        done = process.run([player, "--rewrite", file], timeout=TIMEOUT_SECONDS)
        if not done.ok:
            raise Refusal(error_message(done))
        return file.read_text(encoding="utf-8")


def error_message(done: process.Done) -> str:
    """Returns the error message of a failed run."""
    if done.timed_out:
        return f"the scenario did not finish in {TIMEOUT_SECONDS:.0f} s"
    return done.output.strip() or f"the scenario ended with exit code {done.code}"


def build_player(stage: str | None = None, on_progress: cmake.Tell | None = None) -> Path:
    """Builds the program `scenario` of a stage (default: the last), and only the modules it
    needs."""
    tree = stage_tree(stage)
    build_dir = tree / "play"  # the pages' commands may be running in b/ at the same time
    done = cmake.configure(tree, build_dir, precompiled=False)
    if not done.ok:
        raise Refusal(
            "CMake could not configure the code:\n" + done.tail(20), "fix the errors above"
        )
    done = cmake.build(build_dir, [PLAYER], on_progress)
    if not done.ok:
        raise Refusal(
            "the program does not compile:\n" + cmake.error_excerpt(done.output),
            "fix the code",
        )
    return build_dir / PLAYER
