"""Removes the answers to exercises from the excerpts on student pages.

An answer is a function that an exercise asks for, or a file into which it injects a bug.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from weave.pages.excerpts import Excerpt, tidy
from weave.story import Stage
from weave.trees.diff import ELIDED, Row, counts
from weave.trees.history import History


@dataclass(frozen=True)
class Task:
    """The code that an exercise withholds, and the label and link that replace that code."""

    title: str
    label: str
    page: str
    anchor: str
    functions: tuple[str, ...] = ()  # qualified
    files: tuple[str, ...] = ()


def task_at(
    tasks: Sequence[Task], history: History, stage: Stage | None, file: str, line: int
) -> Task | None:
    """Returns the exercise whose answer includes this line, at any stage, or None."""
    for task in tasks:
        symbols = [s for name in task.functions for s in history.index(stage).matches(name)]
        if file in task.files or any(
            symbol.defined and symbol.file == file and symbol.holds(line) for symbol in symbols
        ):
            return task
    return None


def redact(excerpt: Excerpt, history: History, tasks: Sequence[Task]) -> tuple[Excerpt, list[Task]]:
    """Returns the excerpt without the withheld lines, and the exercises that those lines answer.

    If all of its code is withheld, the returned excerpt has no rows.
    """
    rows: list[Row] = []
    found: list[Task] = []
    before = history.previous(excerpt.stage)
    for row in excerpt.rows:
        stage, line = (excerpt.stage, row.new) if row.new else (before, row.old)
        task = task_at(tasks, history, stage, excerpt.file, line or 0)
        if task and row.kind != ELIDED:
            found.append(task)
            row = Row(ELIDED, row.old, row.new, task.title)
        if row.kind != ELIDED or not rows or rows[-1].kind != ELIDED:
            rows.append(row)
    if not found:
        return excerpt, []
    if not any(row.kind != ELIDED and row.text.strip() for row in rows):
        rows = []
    added, removed = counts([row for row in rows if row.changed])
    rest = replace(excerpt, rows=tidy(rows), added=added, removed=removed)
    return rest, list(dict.fromkeys(found))
