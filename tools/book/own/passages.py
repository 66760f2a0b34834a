"""Finds the section of a chapter that specifies a function.

The chapters' excerpt directives name the functions that they show, so the links are derived from
the chapters and follow every edit of them.
"""

import re
from dataclasses import dataclass, replace
from functools import cache

from docutils.nodes import make_id

from book.common.paths import ROOT
from book.common.ports import BOOK_PORT
from weave import story
from weave.pages import coverage, excerpts, rst
from weave.story import Chapter, Stage

HEADING = re.compile(r"^(\S.*)\n(?:={3,}|-{3,}|\^{3,})$", re.MULTILINE)
FINISHED = "finished-"  # begins the anchor of a fold that shows and explains a finished function
SPEC = re.compile(r"(?P<name>.*?)(?:\(.*\))?(?:\[.*\])?(?:@(?P<file>\S+))?")


@dataclass(frozen=True)
class Passage:
    """A section, or a finished function's fold. `position` is its place in the book."""

    position: tuple[int, int]
    title: str
    address: str


@dataclass(frozen=True)
class Excerpt:
    """One name in an excerpt directive: a function, a class or a file."""

    name: str
    file: str  # the end of the file's path, if the directive gives one
    without: frozenset[str]
    folded: bool  # and without an explanation
    is_part: bool
    passage: Passage


def find(stage: Stage, path: str, function: str, verb: str = "newborn") -> Excerpt | None:
    """Returns the excerpt that introduces a function at `stage`, or that changes the function if
    `verb` is "grow". `function` is a qualified name, and `path` is the file that defines it."""
    scope, _, bare = function.rpartition("::")
    found = [
        one
        for one in _excerpts(stage.name, verb)
        if f"/{path}".endswith(f"/{one.file}") or not one.file
        if bare not in one.without
    ]
    named = [one for one in found if f"::{function}".endswith(f"::{one.name}")]
    in_file = [one for one in found if one.name == path]
    in_class = [one for one in found if f"::{scope}".endswith(f"::{one.name}")]
    if not path.endswith(".hpp"):  # a class's excerpt only declares what a source file defines
        in_class = [replace(one, folded=True) for one in in_class]
    closest = named or in_file or in_class
    return min(closest, key=lambda one: (one.is_part, one.folded)) if closest else None


def find_introduction(stage: Stage, path: str, function: str) -> Passage | None:
    """Returns the passage that introduces a function, at `stage` or an earlier stage. For
    supporting code, that passage is the section whose table lists such code."""
    outline = story.load()
    for earlier in reversed(outline.stages[: stage.number]):
        if not outline.is_alive(path, earlier):
            break
        if found := find(earlier, path, function):
            return found.passage
    introduced = outline.births.get(path)
    listed = _excerpts(introduced.name, "supporting") if introduced else []
    return listed[0].passage if listed else None


@cache
def _excerpts(stage: str, verb: str) -> list[Excerpt]:
    outline = story.load()
    found = []
    for chapter in outline.chapters_of(outline.stage(stage)):
        page = rst.read(ROOT / chapter.page, ROOT)
        sections = _sections(chapter)
        folds = [one for one in page.directives if one.name == "fold"]
        default = outline.stages_of(chapter)[-1].name
        for one in page.directives:
            if one.name != verb or one.options.get("stage", default) != stage:
                continue
            passage = sections[max(line for line in sections if line < one.line)]
            folded = not coverage.is_unfolded(one, page.directives)
            for fold in (fold for fold in folds if fold.line < one.line <= fold.end_line):
                if (anchor := fold.options.get("anchor", "")).startswith(FINISHED):
                    address = f"{passage.address.partition('#')[0]}#{make_id(anchor)}"
                    passage, folded = replace(passage, address=address), False
            is_part = "omit" in one.options or "only" in one.options
            without = frozenset(re.findall(r"\w+", one.options.get("without", "")))
            for spec in filter(None, map(SPEC.fullmatch, excerpts.split(one.argument) or [""])):
                file = spec["file"] or ""
                found.append(Excerpt(spec["name"], file, without, folded, is_part, passage))
    return found


def _sections(chapter: Chapter) -> dict[int, Passage]:
    """Returns the chapter's sections by the number of their first line."""
    text = (ROOT / chapter.page).read_text(encoding="utf-8")
    titles = {text.count("\n", 0, one.start()) + 1: one[1] for one in HEADING.finditer(text)}
    address = f"http://127.0.0.1:{BOOK_PORT}/{chapter.page.removesuffix('.rst')}.html"
    sections = {}
    for first in titles:
        title = rst.plain(titles[first]).strip() if "`" in titles[first] else titles[first]
        sections[first] = Passage(
            (chapter.number, first),
            f'chapter {chapter.number}, "{chapter.title.partition(":")[0]}", section "{title}"',
            f"{address}#{make_id(title)}",
        )
    return sections
