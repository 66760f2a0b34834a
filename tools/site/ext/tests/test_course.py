"""Tests that a course's pages withhold the answers to its exercises."""

import sys
from pathlib import Path

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from book.exercises import model  # noqa: E402
from book.grading import handout  # noqa: E402
from bookext import course  # noqa: E402
from weave.pages import coverage, excerpts, rst, withheld  # noqa: E402
from weave.trees.diff import ADDED, REMOVED  # noqa: E402
from weave.trees.history import History  # noqa: E402


def shown(history, chapter):
    """The excerpts of a chapter's page."""
    for directive in rst.read(ROOT / chapter.page, ROOT).directives:
        if directive.name in excerpts.VERBS:
            stage = coverage.stage_of(history, directive.options.get("stage", ""), chapter)
            yield excerpts.build(history, directive.name, directive.argument, stage, fold="")


def test_no_exercise_is_answered_by_the_code_on_its_page():
    history = History(ROOT)
    for chapter in history.pages().values():
        code = list(shown(history, chapter))
        together = [c.slug for c in (chapter, *history.story.siblings(chapter))]
        for exercise in model.load_all():
            if exercise.chapter not in together:
                continue
            left = [withheld.redact(one, history, [course.task(exercise)])[0] for one in code]
            texts = [
                handout.plain("".join(row.text for row in one.rows if row.kind != hidden))
                for one in left
                for hidden in (ADDED, REMOVED)
            ]
            for answer in handout.answers(exercise):
                assert not [text for text in texts if answer in text], exercise.id
