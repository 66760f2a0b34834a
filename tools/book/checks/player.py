"""The player of the pages' scenes, tested under Node with the module that the pages load."""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from pathlib import Path

from book.checks.outcome import NO_REASON, Context, Outcome, broken
from book.checks.wasm import STOPPED, random_text
from book.common import process
from book.common.paths import ROOT
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import peers
from book.scenes import broken as broken_nodes
from book.scenes import scenario_files
from book.serving.browsers import environment
from book.wasm import broken as broken_pages
from book.wasm import core, limits

TESTS = ROOT / "tools" / "site" / "play" / "tests"
OF_DRAWING = ROOT / "tools" / "drawing" / "tests"
SEED, RANDOM = 3, 60


def check(_: Context) -> Outcome:
    if why := absent():
        return Outcome(skipped=why)
    native = peers.ours().command[0]
    broken_pages.build()
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        _write_random(native, Path(scratch))
        return under_node(
            [TESTS, OF_DRAWING],
            {
                "BOOK_PROGRAM": str(native),
                "BOOK_BROKEN": str(broken_nodes.build_player()),
                "BOOK_CONVERSATIONS": os.pathsep.join([str(scenario_files.FOLDER), scratch]),
                "BOOK_LARGEST": str(limits.NODE),
            },
        )


def _write_random(native: str | Path, folder: Path) -> None:
    """Conversations that no node stops in; the check `wasm` plays those, too."""
    for n in range(RANDOM):
        text, file = random_text(SEED, n), folder / f"random{n:03}.txt"
        file.write_text(text, encoding="utf-8")
        if process.run([native, "--rewrite", file], timeout=60).code in STOPPED:
            file.unlink()
        else:
            file.write_text(text, encoding="utf-8")


def absent() -> str:
    """Why the pages' scripts can't be tested here, or nothing."""
    return core.absent() or ("" if shutil.which("node") else "node is not installed")


def under_node(tests: list[Path], env: dict[str, str], patience: float = 300) -> Outcome:
    """Runs the scripts' tests of some folders, with the module that the pages load."""
    core.place(stage_tree())
    files = sorted(file for folder in tests for file in folder.glob("*.test.mjs"))
    done = process.run(
        ["node", "--no-warnings", "--test", "--test-reporter=tap", *files],
        cwd=ROOT,
        timeout=patience,
        env=env | environment() | {"BOOK_MODULE": str(core.MODULE)},
    )
    return judged(done)


def judged(done: process.Done) -> Outcome:
    """What Node's TAP says: its counts, and of the log what failed."""
    counts = dict(re.findall(r"^# (pass|fail) (\d+)$", done.output, re.MULTILINE))
    if not {"pass", "fail"} <= counts.keys():
        return broken("the player's tests did not finish:\n" + done.output)
    failed = int(counts["fail"]) or int(not done.ok)
    skips = re.findall(r"^\s*ok \d+ .*? # SKIP ?(.*)$", done.output, re.MULTILINE)
    reasons = tuple(reason or NO_REASON for reason in skips)
    return Outcome(int(counts["pass"]), failed, _failures(done.output), skipped_tests=reasons)


def _failures(output: str) -> str:
    blocks = re.findall(r"^\s*not ok .*\n(?:\s+---\n(?:.*\n)*?\s+\.\.\.\n)?", output, re.MULTILINE)
    return "\n".join("\n".join(text[:300] for text in block.splitlines()[:25]) for block in blocks)
