"""The pages that a new reader gets before all others are built. bookext/first.py is what Sphinx
does for them."""

from __future__ import annotations

import shutil
import sys
import tempfile
from functools import cache
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.common.terminal import Step
from book.cpp.stage_trees import stage_tree
from book.scenes import pictures
from book.wasm import core
from weave import story

PLACE = BUILD / "first"


@cache
def pages() -> tuple[str, ...]:
    return ("index", f"chapters/{story.load().chapters[0].slug}", "docs/glossary")


def build(place: Path = PLACE) -> Path:
    """What is compiled for them, the whole book's build goes on with."""
    with Step("Running the scenes of the front page and the first chapter") as step:
        shown = pictures.shown_in([story.load().chapters[0].slug])
        pictures.write_traces(stage_tree(), step.at, shown, ahead=True)
        core.place(stage_tree(), step.at)
    with Step("Building these pages"):
        write(place)
    return place


def write(place: Path) -> str:
    """From the scenes that have been run; what Sphinx said."""
    shutil.rmtree(place, ignore_errors=True)
    env = {"PYTHONPATH": str(ROOT / "tools"), "BOOK_FIRST": "yes", "NO_COLOR": "1"}
    with tempfile.TemporaryDirectory() as doctrees:
        command = [sys.executable, "-B", "-m", "sphinx", "-q", "-b", "html", "-d", doctrees]
        done = process.run([*command, ROOT, place], cwd=ROOT, env=env, timeout=1200)
    if not done.ok:
        raise Refusal(f"the first pages were not built:\n{done.tail(20)}", "mend what it says")
    return done.output
