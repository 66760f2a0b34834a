"""Which excerpts are preceded by the offer of an exercise."""

from book.common.paths import ROOT
from book.grading.handout_pages import excerpts_of
from bookext import try_first
from weave.trees.history import History


def offered(slug):
    history = History(ROOT)
    return [
        (exercise.id, name)
        for excerpt in excerpts_of(history, slug)
        for exercise in try_first.fills(history.story, slug)
        if (name := try_first.revealed_function(exercise, excerpt, history))
    ]


def test_only_the_excerpt_with_the_answer_offers_a_fill():
    assert offered("compaction") == [("compaction/one-slice-at-a-time", "compactSlice")]
    assert ("auth/cover-the-range", "covers") in offered("auth")


def test_a_page_that_is_not_a_chapter_offers_nothing():
    assert try_first.fills(History(ROOT).story, "docs/glossary") == []
