"""`./book test`: what the book promises to everybody who reads it."""

from __future__ import annotations

from functools import partial
from itertools import pairwise

from book.checks import code, exercises, pages, scenes, style, weave_commands
from book.checks.outcome import Check
from book.checks.places import BOOK, DRAWS, JUDGES, TREE, WEAVE


def checks(stages: list[str]) -> list[Check]:
    return [
        Check(
            "lint",
            "rooms, guards, names and words keep the book's rules",
            weave_commands.lint,
            BOOK + ("README.md", "CONTRIBUTING.md"),
            weight=0.2,
        ),
        *style.checks(deep=False),
        *_of_stages(stages),
        Check(
            "coverage",
            "every line that a chapter changes is on its page",
            weave_commands.coverage,
            TREE + WEAVE + ("chapters",),
            weight=0.5,
            counts=weave_commands.of_excerpts,
        ),
        Check(
            "outputs",
            "every command on a page prints what the page says",
            weave_commands.outputs,
            TREE + WEAVE + ("chapters", "exercises", "tools", "book"),
            after=tuple(f"stage-{name}" for name in stages),  # whose objects it shares
            weight=2.2,
            counts=weave_commands.of_commands,
        ),
        Check(
            "exercises",
            "starters fail as stated, solutions pass, wrong versions die",
            exercises.exercises,
            TREE + WEAVE + ("exercises",) + JUDGES,
            after=tuple(f"stage-{name}" for name in stages),  # whose objects it shares
            weight=4.7,
        ),
        Check(
            "scenes",
            "pictures show what the code does, the same in every run",
            scenes.check,
            TREE + WEAVE + ("tools/site/ext",) + DRAWS,
            after=(f"stage-{stages[-1]}",),
            weight=0.3,
        ),
        Check(
            "book",
            "all pages are built without a warning",
            pages.book,
            BOOK,
            after=("scenes",),
            weight=2,
        ),
        Check(
            "links",
            "links and anchors inside the book lead somewhere",
            pages.links,
            BOOK,
            after=("book",),
            weight=0.1,
        ),
        Check(
            "glance",
            "three pages play in a browser",
            pages.glance,
            BOOK,
            after=("book",),
            weight=0.5,
        ),
    ]


def _before(stages: list[str]) -> dict[str, tuple[str, ...]]:
    """After which stage each is compiled. First the last one, which has most of what others need;
    then two rows of neighbours, downwards. Two neighbours at a time would compile the same files at
    the same moment, each for itself."""
    *others, last = stages
    middle = len(others) // 2
    rows = ([last, *reversed(row)] for row in (others[:middle], others[middle:]))
    return {last: ()} | {
        stage: (f"stage-{before}",) for row in rows for before, stage in pairwise(row)
    }


def _of_stages(stages: list[str]) -> list[Check]:
    before = _before(stages)
    return [
        Check(
            f"stage-{name}",
            "it is built without a warning, and passes its tests",
            partial(code.whole_stage, name),
            TREE + WEAVE + ("chapters", "exercises"),
            after=before[name],
            weight=0.3 if before[name] else 2.7,
            counts=partial(code.of_stage, name),
            tools="stages",
        )
        for name in stages
    ]
