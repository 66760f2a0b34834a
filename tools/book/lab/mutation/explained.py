"""Finds the functions that the chapters explain, which are those that a page shows unfolded."""

from collections import defaultdict
from collections.abc import Iterator

from weave.cpp.symbols import Symbol
from weave.pages import coverage, excerpts, rst
from weave.story import Chapter
from weave.trees.diff import ELIDED
from weave.trees.history import History


def _shown(history: History, chapter: Chapter) -> Iterator[Symbol]:
    directives = rst.read(history.root / chapter.page, history.root).directives
    for directive in directives:
        if directive.name not in excerpts.VERBS or directive.name == "retire":
            continue
        excerpt = coverage.excerpt_of(history, directive, chapter)
        if coverage.is_unfolded(directive, directives):
            lines = {row.new for row in excerpt.rows if row.new and row.kind != ELIDED}
            for symbol in history.index(excerpt.stage).of_file(excerpt.file):
                if symbol.kind == "function" and any(map(symbol.holds, lines)):
                    yield symbol


def lines_by_file(history: History) -> dict[str, set[int]]:
    """Returns the lines that these functions occupy in the files of the last stage."""
    chapters = history.pages().values()
    shown = {(s.file, s.qualified) for chapter in chapters for s in _shown(history, chapter)}
    lines: dict[str, set[int]] = defaultdict(set)
    for symbol in history.index(history.story.last).symbols:
        if symbol.kind == "function" and (symbol.file, symbol.qualified) in shown:
            lines[symbol.file].update(range(symbol.line, symbol.last_line + 1))
    return lines
