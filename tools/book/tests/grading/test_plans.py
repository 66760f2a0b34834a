"""Each syllabus of the pages is a course that can be handed out."""

from itertools import permutations

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.grading import course, handout, plans
from book.teaching import syllabus


def test_every_syllabus_has_a_name():
    pages = "".join(page.read_text() for page in (ROOT / "docs" / "teaching").glob("*.rst"))
    assert len(syllabus.named()) == pages.count(".. syllabus::") > 0


def test_the_sheets_have_every_exercise_once_and_none_gives_another_away(tmp_path):
    plans.write("six-weeks", tmp_path)
    whole = course.load(tmp_path / "course.toml")
    assert {"life-of-a-put", "majorities", "ready"} < set(whole.chapters)
    sheets = [[i.exercise for i in course.load(file).items] for file in tmp_path.glob("sheet-*")]
    assert sorted(e.id for s in sheets for e in s) == sorted(i.exercise.id for i in whole.items)
    assert not any(handout.gives_away(*two) for s in sheets for two in permutations(s, 2))


def test_another_name_is_one_line(tmp_path):
    with pytest.raises(Refusal, match="there is no course six-week — did you mean six-weeks"):
        plans.write("six-week", tmp_path)
