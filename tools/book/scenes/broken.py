"""The buggy nodes of *Break it*, which readers explore in the playground and in the terminal.

tools/site/play/bugs.toml lists the bugs. All are injected into one copy of the last stage's tree
and selected by number, so the book's own code does not contain them. The build fails if a line that
a bug patches no longer exists."""

import json
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake, planted, programs
from weave import story
from weave.trees import emit

CATALOGUE = ROOT / "tools" / "site" / "play" / "bugs.toml"
TREES = BUILD / "stages"
PATCH = ("file", "line", "right", "wrong")
NAMED = re.compile(r"^# bug: (\d+)\s*$", re.MULTILINE)


@dataclass(frozen=True)
class Bug:
    patch: planted.Bug
    title: str
    goal: str
    hints: list[str]
    breaks: str
    why: str
    chapter: str
    run: list[str]
    known: str = ""
    at: str = ""


def catalogue() -> list[Bug]:
    simulated = {bug.name: bug for bug in planted.catalogue()}
    bugs = []
    for row in tomllib.loads(CATALOGUE.read_text("utf-8"))["bug"]:
        name = row.pop("name")
        own = {key: row.pop(key) for key in PATCH if key in row}
        if not own and name not in simulated:
            raise Refusal(
                f"the bug {name!r} has no patch",
                f"write a patch, or use a bug name from {planted.CATALOGUE.name}",
            )
        bugs.append(Bug(planted.Bug(name, **own) if own else simulated[name], **row))
    return bugs


def number_in(text: str) -> int:
    """Returns N from a comment `# bug: N` before a scenario's first directive, or 0 without one."""
    found = NAMED.search(text.partition("\n----")[0])
    number, bugs = int(found[1]) if found else 0, len(catalogue())
    if number > bugs:
        raise Refusal(f"there is no bug {number}", f"the playground has {bugs}")
    return number


def planted_tree(name: str, header: str) -> Path:
    """Writes the last stage with all bugs to build/stages. `header` selects the active bug."""
    tree = TREES / name
    emit.emit(story.load().last.name, tree)
    (tree / "code" / "planted.hpp").write_text(header, "utf-8")
    planted.plant(tree, [bug.patch for bug in catalogue()])
    return tree


def build_player(on_progress: cmake.Tell | None = None) -> Path:
    """Builds the program `scenario` with all bugs. The variable PLANTED=3 selects the third."""
    tree = planted_tree("broken", planted.HEADER)
    return programs.build(tree, tree / "play", "scenario", on_progress, precompiled=False)


def catalogue_json() -> str:
    """Returns the catalogue as JSON for the playground."""
    chapters = story.load()
    rows = [
        {
            "name": bug.patch.name,
            "title": bug.title,
            "goal": bug.goal,
            "hints": bug.hints,
            "file": bug.patch.file,
            "line": bug.patch.line,
            "right": bug.patch.right,
            "wrong": bug.patch.wrong,
            "breaks": bug.breaks,
            "why": bug.why,
            "chapter": {"slug": bug.chapter, "title": chapters.chapter(bug.chapter).title},
            "known": bug.known,
            "at": bug.at,
            "run": bug.run,
        }
        for bug in catalogue()
    ]
    return json.dumps(rows, ensure_ascii=False)
