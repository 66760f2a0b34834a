"""Scenario files: conversations with a cluster, played by the program `scenario` of the last stage.

One file is a test, a picture and a scene on a page. The files of diagrams/scenarios/ are pictures:
a page shows diagrams/scenarios/NAME.txt with `.. scene:: NAME`, as it shows a scene program.
"""

from __future__ import annotations

import tempfile
from pathlib import Path

from book.common import process
from book.common.paths import ROOT, shown, typed
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree

FOLDER = ROOT / "diagrams" / "scenarios"
PLAYER = "scenario"  # the program
PATIENCE = 60.0  # seconds for one file


def names() -> list[str]:
    """The pictures that are drawn from scenario files."""
    return sorted(path.stem for path in FOLDER.glob("*.txt"))


def trace(program: Path, file: Path) -> str:
    """The trace of one run, whose conversation is compared with the file's."""
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        out = Path(scratch) / "trace.json"
        done = process.run([program, "--quiet", "--trace", out, shown(file)], timeout=PATIENCE)
        if not done.ok:
            raise Refusal(
                complaint(done),
                f"if the new output is correct, run ./book scenario {typed(file)} --rewrite",
            )
        return out.read_text(encoding="utf-8")


def answered(player: Path, text: str) -> str:
    """A conversation with what the nodes say now."""
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        file = Path(scratch) / "run.txt"
        file.write_text(text, encoding="utf-8")
        done = process.run([player, "--rewrite", file], timeout=PATIENCE)
        if not done.ok:
            raise Refusal(complaint(done))
        return file.read_text(encoding="utf-8")


def complaint(done: process.Done) -> str:
    """What a run that failed said, in its own words."""
    if done.timed_out:
        return f"the scenario did not finish in {PATIENCE:.0f} s"
    return done.output.strip() or f"the scenario ended with exit code {done.code}"


def build_player(stage: str | None = None, tell: cmake.Tell | None = None) -> Path:
    """The program of a stage, the last one if none is named, up to date. It alone is built, and the
    rooms below it."""
    tree = stage_tree(stage)
    where = tree / "play"  # b/ is where the pages' commands run, perhaps at this moment
    done = cmake.configure(tree, where, precompiled=False)
    if not done.ok:
        raise Refusal(
            "CMake could not configure the code:\n" + done.tail(20), "fix the errors above"
        )
    done = cmake.build(where, [PLAYER], tell)
    if not done.ok:
        raise Refusal(
            "the program does not compile:\n" + cmake.complaints(done.output)[:4000],
            "fix the code",
        )
    return where / PLAYER
