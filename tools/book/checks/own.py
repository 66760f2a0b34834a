"""A tree of one's own leads to the book's, from the first stage to the last."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import workspace
from book.own import holes, run_tests, steps
from book.own.folder import Folder
from weave import story
from weave.story import Stage
from weave.trees.emit import SOURCES

# With holes in them these are compiled, tests and all: templates in headers, the core, threads.
COMPILED = ("SELECT", "QUORUM", "RESTART")
REMARK = "  // written otherwise"


def check(_: Context) -> Outcome:
    """With the book's bodies in its holes the tree is, byte for byte, the stage's, which its own
    check compiles; also if its reader has written otherwise and settles conflicts by the book. With
    its holes it is compiled here, at a few stages."""
    stages = story.load().stages[1:]
    with tempfile.TemporaryDirectory(prefix="book-") as room:
        log = _walk(Path(room) / "same", stages, lambda body: body)
        log += _walk(Path(room) / "other", stages, _otherwise)
        for name in COMPILED:
            own, _news = steps.begin(Path(room) / name, story.load().stage(name))
            if complaint := _uncompiled(own):
                return broken(
                    f"{name} does not compile with its function stubs:\n{complaint}", len(stages)
                )
    return Outcome(2 * len(stages) + len(COMPILED) - len(log), len(log), "\n".join(log))


def _walk(place: Path, stages: Sequence[Stage], write: Callable[[str], str]) -> list[str]:
    """From the first stage to the last; the stages at which the tree is not the book's."""
    own, _news = steps.begin(place, stages[0])
    wrong = []
    for stage in stages:
        if stage is not stages[0]:
            steps.advance(own)
        tree, others = workspace.tree(stage.name), []
        for path, book in tree.items():
            text = own.text(path) or ""
            if path.endswith(SOURCES) and text != book:
                text = holes.filled(_settled(text), book, write)
                own.write(path, text)
            if text.replace(REMARK, "") != book:
                others.append(path)
        others += [path for path in own.sources() if path not in tree]
        if others:
            wrong.append(f"{stage}: these files differ from the book's: {', '.join(others)}")
    return wrong


def _otherwise(body: str) -> str:
    """A body in which every other line differs from the book's."""
    lines = body.split("\n")
    for at in range(1, len(lines) - 1, 2):
        lines[at] += REMARK
    return "\n".join(lines)


def _settled(text: str) -> str:
    """With the book's side of each conflict."""
    return re.sub(
        r"^<{7} .*?^={7}\n(.*?)^>{7} [^\n]*\n", r"\1", text, flags=re.DOTALL | re.MULTILINE
    )


def _uncompiled(own: Folder) -> str:
    """What the compiler says against the programs of the stage's tests."""
    mirror = run_tests.Mirror(own, run_tests.PLACE / own.stage.name)
    try:
        mirror.lay()
        mirror.configure()
    except Refusal as refusal:
        return str(refusal)
    programs = [f"{room}_test" for room in run_tests.suites(own)]
    done = cmake.build(mirror.where, programs, keep_going=True)
    return "" if done.ok else cmake.complaints(done.output)
