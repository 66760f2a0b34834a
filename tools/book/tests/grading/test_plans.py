"""Each syllabus of the pages is a course that can be handed out."""

import re
from functools import cache
from itertools import permutations
from pathlib import Path

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model
from book.grading import course, handout, plans
from book.teaching import syllabus


@pytest.fixture(autouse=True, scope="module")
def exercises_are_read_once():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(model, "load_all", cache(model.load_all))
        yield


def test_every_syllabus_has_a_name():
    pages = "".join(page.read_text() for page in (ROOT / "docs" / "teaching").glob("*.rst"))
    assert len(syllabus.named()) == pages.count(".. syllabus::") > 0


def test_the_sheets_have_every_exercise_once_and_none_gives_another_away(tmp_path):
    plans.write("six-weeks", tmp_path)
    whole = course.load(tmp_path / "course.toml")
    assert {"life-of-a-put", "majorities", "ready"} < set(whole.chapters)
    all_or_nothing = [item.exercise.id for item in whole.items if not item.partial]
    assert all_or_nothing == ["majorities/bars-and-blanks"]
    sheets = [[i.exercise for i in course.load(file).items] for file in tmp_path.glob("sheet-*")]
    assert sorted(e.id for s in sheets for e in s) == sorted(i.exercise.id for i in whole.items)
    assert not any(handout.reveals_answer(*two) for s in sheets for two in permutations(s, 2))


def test_an_unknown_name_gets_a_suggestion(tmp_path):
    with pytest.raises(Refusal, match="there is no course six-week — did you mean six-weeks"):
        plans.write("six-week", tmp_path)


RELEASED = Path(__file__).with_name("released_courses.txt").read_text().splitlines()[1:]


@pytest.mark.parametrize("name", dict.fromkeys(line.partition("/")[0] for line in RELEASED))
def test_a_released_course_keeps_its_files_weeks_exercises_and_points(tmp_path, name):
    """If a new exercise makes this test fail, list it in the syllabus's option `:without:`. A
    released exercise may be listed there only if it overlaps with one that stays."""
    plans.write(name, tmp_path)
    lines = []
    for file in tmp_path.iterdir():
        loaded = course.load(file)
        items = " ".join(f"{item.exercise.id}={item.points}" for item in loaded.items)
        items = f"{len(loaded.items)} exercises" if file.name == "course.toml" else items
        lines.append(f"{name}/{file.name} | {loaded.title} | {items}")
    released = [line for line in RELEASED if line.startswith(f"{name}/")]
    old, new = weeks_and_points(released), weeks_and_points(lines)
    assert new.items() <= old.items()
    if new == old:
        assert sorted(lines) == sorted(released)
    for omitted in map(model.find, old.keys() - new.keys()):
        week = old[omitted.id][0]
        earlier = [model.find(other) for other in new if new[other][0] <= week]
        assert any(handout.reveals_answer(other, omitted) for other in earlier), omitted.id


def weeks_and_points(lines: list[str]) -> dict[str, tuple[int, str]]:
    """Returns the week and the points of each exercise, by its ID."""
    return {
        name: (int(week), points)
        for week, items in re.findall(r"week (\d+) \| (.*)", "\n".join(lines))
        for name, points in re.findall(r"(\S+)=(\S+)", items)
    }


def test_fourteen_weeks_has_the_tutorial_the_store_and_the_project(tmp_path):
    plans.write("fourteen-weeks", tmp_path)
    loaded = {file.stem: course.load(file) for file in tmp_path.iterdir()}
    assert loaded["sheet-1"].items[0].exercise.id == "evening/store"
    assert loaded["project-commit"].title.endswith("due after week 6")
    whole = loaded.pop("course")
    reached = {"write-ahead-log", "mvcc", "watch", "linearizability", "simulation"}
    assert reached < set(whole.chapters)
    del loaded["project-reads"]  # marked by hand
    sheets = sorted(item.exercise.id for sheet in loaded.values() for item in sheet.items)
    assert sheets == sorted(item.exercise.id for item in whole.items)
