"""Tests that a course's pages withhold the answers to its exercises."""

import re
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from docutils.core import publish_doctree

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from book.exercises import model  # noqa: E402
from book.grading import handout, handout_pages  # noqa: E402
from bookext import course  # noqa: E402
from weave.trees.history import History  # noqa: E402


def test_no_exercise_is_answered_by_the_code_on_its_page():
    history = History(ROOT)
    for chapter in history.pages().values():
        together = [c.slug for c in (chapter, *history.story.siblings(chapter))]
        for exercise in model.load_all():
            if exercise.chapter not in together:
                continue
            code = handout_pages.shown_code(history, chapter.slug, [handout_pages.task(exercise)])
            assert not [a for a in handout.answers(exercise) if a in code], exercise.id


QUOTATIONS = """
The text has ``{line};``.

.. list-table::
   :class: b-branches

   * - ``{line:.12}…``
     - ``unrelated()``

.. container:: exercise

   A hint has ``{line}``.
"""


@pytest.mark.parametrize("is_later", [False, True])
def test_inline_code_that_answers_a_fill_is_left_out(
    is_later: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill, history = model.find("elections/whom-to-vote-for"), History(ROOT)
    line = max(course.Answer(fill, history).lines, key=len)
    sheet = Mock(items=[Mock(exercise=fill)] * (not is_later), later=[fill] * is_later)
    monkeypatch.setattr(course, "course", lambda: sheet)
    monkeypatch.setattr(course.base, "history", lambda: history)
    monkeypatch.setattr(course.base, "chapter_of", lambda _: history.story.chapter(fill.chapter))
    doctree = publish_doctree(QUOTATIONS.format(line=line))
    course.withhold_quotations(Mock(), doctree)
    text, hint = doctree.astext().split("A hint")
    assert line[:12] not in text and "unrelated()" in text and line in hint


@pytest.mark.parametrize("place", ["items", "later", "nowhere"])
def test_a_passage_that_solves_a_hunt_of_the_course_is_left_out(
    place: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    hunt = model.find("kubernetes/fresh-too-soon")
    items, later = [Mock(exercise=hunt)] * (place == "items"), [hunt] * (place == "later")
    monkeypatch.setattr(course, "course", lambda: Mock(items=items, later=later))
    doctree = publish_doctree("The flag is created.\n\nThe next step.")
    doctree[0]["classes"].append("solves-fresh-too-soon")
    course.withhold_explanations(Mock(), doctree)
    assert ("created" in doctree.astext()) == (place == "nowhere")
    assert "The next step." in doctree.astext()


def test_each_marked_passage_names_a_hunt_of_its_chapter() -> None:
    marked = {
        f"{page.stem}/{name}"
        for page in (ROOT / "chapters").glob("*.rst")
        for name in re.findall(r"rst-class:: solves-(\S+)", page.read_text(encoding="utf-8"))
    }
    assert marked and marked <= {one.id for one in model.load_all() if one.kind == "hunt"}


def test_only_a_kill_exercise_asks_the_student_for_a_test():
    fill = model.find("majorities/the-middle-of-the-row")
    assert fill.mutants  # they test the exercise's own tests
    assert handout_pages.task(fill).label == "Yours to write"
    assert "your own test" in handout_pages.task(model.find("majorities/four-wrong-quorums")).label


def test_the_tutorial_in_a_handout_refers_to_no_editor_or_solution():
    source = [(ROOT / "docs/evening/store.rst").read_text(encoding="utf-8")]
    course.adapt_source(None, "docs/evening/store", source)
    assert "editor" not in source[0] and "take the solution" not in source[0]
    assert "\n\n.. evening-exercise::\n\nYour file carries over" in source[0]
