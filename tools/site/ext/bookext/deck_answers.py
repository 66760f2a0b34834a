"""Finds the exercises whose answer is in the code on a slide."""

import re
from collections.abc import Iterable, Iterator

from book.exercises.model import Exercise
from bookext.deck_code import code_of
from weave.pages.attempts import Attempt
from weave.trees.history import History

FILE = re.compile(r'class="x-file">(?:<a [^>]*>)?([^<]+)')
ATTEMPT = re.compile(
    r'<figure class="excerpt x-attempt[^>]* (?:id="attempt-|data-repairs=")([\w-]+)"'
)


def answered(
    html: str, exercises: Iterable[Exercise], history: History, attempt: Attempt | None = None
) -> Iterator[Exercise]:
    """Yields each Fill whose function the excerpt shows, and each Hunt whose repair it shows.
    If the excerpt is `attempt`, it counts for its function, however wrong it is.

    Lines are compared as text, because the slide may show another stage than the exercise has.
    """
    files = {f"code/{name}" for name in FILE.findall(html)}
    files |= {attempt.symbol.file} if attempt else set()
    text = code_of(html.replace("<pre", "\n<pre").replace("</code>", " "))
    shown = {line.strip() for line in text.splitlines()}
    for exercise in exercises:
        fixes = [bug.find.strip() for bug in exercise.bugs if bug.file in files]
        holes = [hole.symbol for hole in exercise.holes if exercise.kind == "fill"]
        named = [name for name in holes if re.search(rf"\b{name.rpartition('::')[2]}\b", text)]
        bodies = (_body(name, exercise.stage, files, history) for name in named)
        is_attempted = attempt and any(
            attempt.symbol in history.index(attempt.stage).matches(name) for name in holes
        )
        if is_attempted or any(fix in text for fix in fixes) or any(b & shown for b in bodies):
            yield exercise


def _body(function: str, stage_name: str, files: set[str], history: History) -> set[str]:
    """Returns the lines of a function that occur nowhere else in its file."""
    stage = history.story.stage(stage_name)
    found: set[str] = set()
    for symbol in history.index(stage).matches(function):
        if symbol.defined and symbol.file in files:
            lines = [line.strip() for line in history.text(stage, symbol.file).splitlines()]
            first, last = symbol.line - 1, symbol.last_line
            found |= set(lines[first:last]) - {*lines[:first], *lines[last:]}
    return found
