"""How many CPU seconds each depth may cost with empty caches, package installation excluded.

Two cores deliver about 115 CPU seconds a minute. With today's chapters, the budgets keep
`./book test` within 10 minutes, and CI with an average turn within 55.
"""

from __future__ import annotations

from collections.abc import Sequence

from book.checks.outcome import Check, Depth
from weave.story import Story

CHAPTERS = 36  # the budgets below are for a book of this size, and grow with each further chapter
TEST, TEST_PER_CHAPTER = 975, 14  # all of `./book test`
DEEP, DEEP_PER_CHAPTER = 3350, 100  # the checks that every `--deep` runs
CHAPTER = 300  # one chapter: its stages, exercises, outputs and breaks
RECENT_CHAPTERS = 3
TURN = 800  # the average turn
TURN_LIMIT = 1500  # the most expensive turn: a check cannot be separated from its prerequisites
# Checks whose own files changed may fill the turn up to ROTATION, and always get CHANGED.
ROTATION, CHANGED = 800, 120


def _further_chapters(story: Story) -> int:
    """A chapter that shares a stage adds no code to build, so it does not raise the budgets."""
    return max(0, sum(not chapter.shares for chapter in story.chapters) - CHAPTERS)


def of_test(story: Story) -> float:
    return TEST + TEST_PER_CHAPTER * _further_chapters(story)


def of_deep(story: Story) -> float:
    return DEEP + DEEP_PER_CHAPTER * _further_chapters(story)


def limits(
    checks: Sequence[Check], story: Story, turns: Sequence[float]
) -> list[tuple[str, float, float]]:
    """Each thing that has a budget: its description, its expected cost and its limit."""
    test, deep = (sum(c.cost for c in checks if c.depth is d) for d in (Depth.TEST, Depth.DEEP))
    return [
        ("what ./book test always runs", test, of_test(story)),
        ("what ./book test --deep always runs", deep, of_deep(story)),
        ("the most expensive rotation of --deep", max(turns), TURN_LIMIT),
        *(
            (f"chapter {slug}", sum(c.cost for c in checks if c.chapter == slug), CHAPTER)
            for slug in (chapter.slug for chapter in story.chapters)
        ),
    ]
