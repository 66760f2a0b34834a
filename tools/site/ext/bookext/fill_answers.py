"""Marks the parts of a chapter's HTML that answer a Fill exercise with `data-answers="ID"`.

The lines of our code are those that a handout withholds. Tested by tests/test_write_it.py.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from html import unescape

from book.exercises.model import Exercise
from book.grading import handout_pages
from book.grading.handout import plain
from weave.cpp.symbols import Symbol
from weave.pages import withheld
from weave.pages.attempts import Attempt
from weave.story import Stage
from weave.trees.history import History

FIGURE = re.compile(r'<figure class="excerpt .*?</figure>', re.S)
# A line of a listing, or the start of a value or note, which belongs to the line above it.
ROW = re.compile(r'<\w+ class="x-line [^\n]*|<\w+ class="x-(?:value|prose)"[^>]*>')
LITERAL = re.compile(r'<code class="docutils literal.*?</code>', re.S)
BRANCHES = re.compile(r'<table class="[^"]*\bb-branches\b.*?</table>', re.S)
MIN_QUOTED_CHARACTERS = 16  # a shorter line, such as `return false;`, gives nothing away


@dataclass(frozen=True)
class Answer:
    """The functions that one Fill exercise asks for."""

    exercise: Exercise
    history: History

    @cached_property
    def task(self) -> withheld.Task:
        return handout_pages.task(self.exercise)

    @cached_property
    def stage(self) -> Stage:
        return self.history.story.stage(self.exercise.stage)

    @cached_property
    def symbols(self) -> list[Symbol]:
        return [self.history.index(self.stage).find(hole.symbol) for hole in self.exercise.holes]

    @cached_property
    def files(self) -> list[str]:
        return sorted({symbol.file for symbol in self.symbols})

    @cached_property
    def lines(self) -> set[str]:
        """The lines of the bodies, without comments, whitespace and final punctuation."""
        return {
            plain(line.partition("//")[0]).rstrip(";{")
            for s in self.symbols
            for line in self.history.text(self.stage, s.file).splitlines()[s.line : s.last_line]
        }

    def is_quoted_by(self, code: str, in_branches: bool = False) -> bool:
        """Whether inline code has a whole line of the answer, or in a table of branches a part."""
        text = plain(code).rstrip(";")
        is_part = in_branches and not text.isidentifier()
        return any(
            (len(line) >= MIN_QUOTED_CHARACTERS and line in text)
            or (is_part and all(piece in line for piece in text.split("…")))
            for line in self.lines
        )

    def holds(self, stage: Stage | None, file: str, line: int) -> bool:
        return file in self.files and bool(
            withheld.task_at([self.task], self.history, stage, file, line)
        )


def data(html: str, name: str) -> str:
    """Returns a data attribute of the first tag, or an empty string."""
    found = re.match(rf'[^>]* data-{name}="([^"]*)"', html)
    return found[1] if found else ""


def marked(html: str, answer: Answer | None) -> str:
    """Marks the first tag, if there is an answer."""
    return html.replace(">", f' data-answers="{answer.exercise.id}">', 1) if answer else html


def _text(html: str) -> str:
    return plain(unescape(re.sub(r"<[^>]*>", "", html)))


def mark_listing(figure: str, answers: Sequence[Answer], history: History) -> str:
    """Marks a listing as a whole if it has no other code, and otherwise the answer's rows."""
    stage, file = history.story.stage(data(figure, "stage")), data(figure, "file")
    owners: list[Answer | None] = []  # of the lines with code
    owner = None

    def mark(row: re.Match[str]) -> str:
        nonlocal owner
        new, old = data(row[0], "n"), data(row[0], "o")
        if new or old:
            at = stage if new else history.previous(stage)
            owner = next((one for one in answers if one.holds(at, file, int(new or old))), None)
            if _text(row[0]):
                owners.append(owner)
        return marked(row[0], owner)

    by_rows = ROW.sub(mark, figure)
    return marked(figure, owners[0]) if len(set(owners)) == 1 else by_rows


def mark_attempts(html: str, answer: Answer, attempts: Sequence[Attempt]) -> str:
    """Marks the versions of an answer, and the later attempts. A first attempt stays open, because
    it poses the problem."""
    for attempt in (one for one in attempts if one.withheld_by([answer.task], answer.history)):
        is_answer = attempt.previous or attempt.version
        if is_answer or len(answer.symbols) == 1:
            ident, key = f'id="attempt-{attempt.name}"', "answers" if is_answer else "replaces"
            html = html.replace(ident, f'{ident} data-{key}="{answer.exercise.id}"')
    return html


def mark_quotations(html: str, answer: Answer) -> str:
    """Marks the inline code that quotes the answer."""

    def mark(code: re.Match[str], in_branches: bool = False) -> str:
        is_quoted = answer.is_quoted_by(_text(code[0]), in_branches)
        return marked(code[0], answer if is_quoted and not data(code[0], "answers") else None)

    in_table = partial(mark, in_branches=True)
    return LITERAL.sub(mark, BRANCHES.sub(lambda table: LITERAL.sub(in_table, table[0]), html))
