"""Estimates how long a chapter takes. docs/reference/chapter-times.rst explains the formulas."""

import math
import re
from dataclasses import dataclass
from functools import lru_cache

from weave.errors import WeaveError
from weave.pages import attempts, coverage, excerpts, rst
from weave.pages.words import _
from weave.story import Chapter
from weave.trees.diff import ADDED, ELIDED
from weave.trees.history import History

WORDS_READ_PER_MINUTE = 200
LINES_READ_PER_MINUTE = 20
LINES_TYPED_PER_MINUTE = 5
MINUTES_PER_COMMAND = 2
ROUNDING_MINUTES = 5
AROUND_PROSE = (*excerpts.VERBS, "after")  # only their content is prose
NOT_PROSE = (
    "run",
    "shell",
    "terminal",
    "attempt",
    "example",
    "for-teachers",
    "on-slide",
    *coverage.FOLDS,
)
ON_SLIDE = re.compile(r"^\.\. on-slide::.*\n(?: .*\n|\n)*", re.MULTILINE)
REFERENCE = "Symptoms"  # the first heading after a chapter's end
WORD = re.compile(r"\S*[A-Za-z]\S*")


@dataclass(frozen=True)
class Effort:
    """The amount of reading and typing in a chapter."""

    words: int
    unfolded_lines: int
    typed_lines: int
    commands: int
    files: frozenset[str] = frozenset()  # the source files of its excerpts

    @property
    def minutes_to_read(self) -> int:
        prose = self.words / WORDS_READ_PER_MINUTE
        return _rounded_up(prose + self.unfolded_lines / LINES_READ_PER_MINUTE)

    @property
    def minutes_to_build(self) -> int:
        typing = self.typed_lines / LINES_TYPED_PER_MINUTE
        return _rounded_up(typing + self.commands * MINUTES_PER_COMMAND)


def _rounded_up(minutes: float) -> int:
    return math.ceil(minutes / ROUNDING_MINUTES) * ROUNDING_MINUTES


def duration(minutes: int) -> str:
    """Formats less than two hours as minutes, and a longer time to the nearest half hour."""
    if minutes < 120:
        return _("{count} min", count=minutes)
    return _("{count} h", count=f"{round(minutes / 30) / 2:g}")


def minutes_to_read_prose(text: str) -> int:
    """The reading time of a page that has no excerpts of the book's code."""
    prose = text.partition("\n.. for-teachers::")[0]  # these notes end the page
    return Effort(len(WORD.findall(ON_SLIDE.sub("", prose))), 0, 0, 0).minutes_to_read


def effort(history: History, chapter: Chapter) -> Effort:
    return _effort(history, chapter, (history.root / chapter.page).read_text(encoding="utf-8"))


@lru_cache(maxsize=256)  # every syllabus and every reading path asks for its chapters
def _effort(history: History, chapter: Chapter, text: str) -> Effort:
    directives = rst.read(history.root / chapter.page, history.root).directives
    lines = text.splitlines()
    last = lines.index(REFERENCE) if REFERENCE in lines else len(lines)
    unfolded = typed = 0
    files = set()
    for directive in directives:
        if directive.name in (*NOT_PROSE, *AROUND_PROSE):
            has_prose = directive.name in AROUND_PROSE and "fold" not in directive.options
            end = directive.content_line - 1 if has_prose else directive.end_line
            for index in range(directive.line - 1, min(end, len(lines))):
                lines[index] = ""
        if directive.name not in excerpts.VERBS:
            continue
        try:
            excerpt = coverage.excerpt_of(history, directive, chapter)
        except WeaveError:
            continue  # the excerpt's own directive reports the error
        rows = [row for row in excerpt.rows if row.kind != ELIDED and row.text.strip()]
        files.add(excerpt.file)
        if directive.line <= last and coverage.is_unfolded(directive, directives):
            unfolded += len(rows)
        if excerpt.verb != "recall" and not excerpt.is_part:
            typed += sum(row.kind == ADDED for row in rows)
    shown = [d for d in directives if d.name == "attempt" and coverage.is_unfolded(d, directives)]
    names = {directive.argument for directive in shown}
    tried = attempts.of_chapter(history, chapter.slug)
    unfolded += sum(len(one.lines) for one in tried if one.name in names)
    words = len(WORD.findall("\n".join(lines[:last])))
    commands = sum(directive.name == "run" for directive in directives)
    return Effort(words, unfolded, typed, commands, frozenset(files))
