"""The check `own-distances`: computes the table of docs/a-tree-of-your-own.rst, and compares it."""

import math
import re
from functools import cache

from book.checks.outcome import Context, Outcome, broken, combined
from book.common.paths import ROOT
from book.exercises import workspace
from book.own import essentials, stubbing
from weave.pages import times
from weave.story import Stage
from weave.trees.history import History

PAGE = "docs/a-tree-of-your-own.rst"
ROW = re.compile(r"\* - ``(\w+)``(?: to ``(\w+)``)?\n.*\n +- (\d+)\n +- ([\d.]+)\n")
# Most edits of a chapter change its time a little, and should not require a new table.
FUNCTIONS_TOLERANCE, HOURS_TOLERANCE = 0.02, 0.15


def check(_: Context) -> Outcome:
    history = History()
    outline, outcomes = history.story, []
    effort = cache(lambda chapter: times.effort(history, chapter))
    for first, last, functions, hours in ROW.findall((ROOT / PAGE).read_text(encoding="utf-8")):
        start, end = outline.names.index(first), outline.names.index(last or first) + 1
        bodies = [
            body
            for at in range(start, end)
            for body in _bodies(outline.stages[at - 1], outline.stages[at])
        ]
        chapters = {
            one for stage in outline.stages[start:end] for one in outline.chapters_of(stage)
        }
        lines = sum(bool(line.strip()) for body in bodies for line in body.splitlines())
        reading = sum(effort(chapter).minutes_to_read for chapter in chapters) / 60
        typing = lines / times.LINES_TYPED_PER_MINUTE / 60
        log = (
            f"{first} to {last or first}: {len(bodies)} functions, {reading:.1f} h to read and "
            f"{typing:.1f} h to type; the page says {functions} functions and {hours} h"
        )
        same_count = math.isclose(len(bodies), int(functions), rel_tol=FUNCTIONS_TOLERANCE)
        same_time = math.isclose(reading + typing, float(hours), rel_tol=HOURS_TOLERANCE)
        outcomes.append(Outcome(1, log=log) if same_count and same_time else broken(log))
    return combined(outcomes) if outcomes else broken(f"{PAGE} has no table of distances")


@cache
def _bodies(previous: Stage, stage: Stage) -> list[str]:
    """Returns the book's bodies of the functions that `--essentials` assigns at `stage`."""
    before = workspace.tree(previous.name)
    return [
        function.body
        for path, text in workspace.tree(stage.name).items()
        for function in stubbing.new_functions(path, text, before.get(path, "")).values()
        if essentials.includes(stage, function)
    ]
