"""Adjacent chapters that build one stage together."""

from typing import Any

import pytest

from weave.errors import WeaveError
from weave.lint import spoilers
from weave.pages import coverage, exercise_files

FIRST = '[[part.chapter]]\nslug = "first"'
SECOND = '[[part.chapter]]\nslug = "second"'
OLD = "\n.. supporting::\n\n   code/base/old.hpp: Old.\n"
COUNTER = "\n.. supporting::\n\n   code/base/counter.hpp code/base/counter.cpp: Counts.\n"


def insert(tree: Any, before: str, slug: str, stage: str = "ALPHA") -> None:
    block = f'[[part.chapter]]\nslug = "{slug}"\ntitle = "{slug}"\nshares = "{stage}"\n\n'
    tree.edit("chapters/story.toml", before, block + before)


def test_sharers_come_before_or_after_the_owner_and_add_no_stage(tree: Any) -> None:
    insert(tree, FIRST, "early")
    insert(tree, SECOND, "late")
    insert(tree, SECOND, "later")
    story = tree.history().story
    assert story.names == ["ALPHA", "BETA_NAIVE", "BETA"]
    assert story.stages_of("early") == story.stages_of("later") == [story.stage("ALPHA")]
    assert [c.slug for c in story.siblings(story.chapter("late"))] == ["early", "first", "later"]
    assert story.siblings(story.chapter("second")) == [] and story.chapter("second").number == 5


@pytest.mark.parametrize(
    ("stage", "message"),
    [("BETA", "is not adjacent to second"), ("ALPHO", "not a stage — did you mean ALPHA")],
)
def test_a_distant_or_unknown_stage_is_rejected(tree: Any, stage: str, message: str) -> None:
    insert(tree, FIRST, "early", stage)
    with pytest.raises(WeaveError, match=message):
        tree.history()


def test_a_chapter_with_stages_cannot_share(tree: Any) -> None:
    tree.edit("chapters/story.toml", SECOND, SECOND + '\nshares = "ALPHA"')
    with pytest.raises(WeaveError, match="shares ALPHA and has stages"):
        tree.history()


def test_the_pages_together_must_cover_the_stage(tree: Any) -> None:
    insert(tree, SECOND, "late")
    tree.write("chapters/first.rst", COUNTER)
    tree.write("chapters/late.rst", "")
    [error] = coverage.check_pages(tree.history(), ["first", "late"])
    assert "old.hpp" in str(error) and "in chapters/first.rst or chapters/late.rst" in str(error)
    tree.write("chapters/late.rst", OLD)
    assert coverage.check_pages(tree.history(), ["first", "late"]) == []


def test_a_chapter_counts_only_the_lines_on_its_own_page(tree: Any) -> None:
    insert(tree, SECOND, "late")
    tree.write("chapters/first.rst", OLD)
    tree.write("chapters/late.rst", ".. newborn:: base::fill\n")
    history = tree.history()
    stage = history.story.stage("ALPHA")
    first, late = history.story.chapters_of(stage)
    assert list(coverage.changes(history, first, stage)) == ["code/base/old.hpp"]
    [rows] = coverage.changes(history, late, stage).values()
    texts = [row.text for row in rows]
    assert "inline int fill(int a) {" in texts and "class Counter {" not in texts
    assert coverage.chapters_showing(history, stage, "code/base/counter.hpp") == [late]
    assert coverage.chapters_showing(history, stage, "code/base/counter_test.cpp") == [first]


def test_an_exercise_is_listed_on_the_page_that_it_names(tree: Any) -> None:
    insert(tree, SECOND, "late")
    for name, text in (("moved", 'chapter = "late"'), ("stays", ""), ("invalid", "=")):
        tree.write(f"exercises/first/{name}/exercise.toml", text)
    story = tree.history().story
    listed = [[f.parent.name for f in exercise_files.for_chapter(story, c)] for c in story.chapters]
    assert listed == [["invalid", "stays"], ["moved"], []]


def test_a_break_must_not_give_away_an_exercise_of_a_sibling(tree: Any) -> None:
    insert(tree, SECOND, "late")
    tree.write(
        "chapters/late.rst",
        ".. break-it:: code/base/counter.hpp\n   :find: n_ + 1;\n   :replace: n_ + 2;\n"
        "   :dies: Counter.Counts\n",
    )
    tree.write(
        "exercises/first/one/exercise.toml",
        'kind = "hunt"\nstage = "ALPHA"\n[[bug]]\nfile = "code/base/counter.hpp"\n'
        'find = "n_ + 1;"\nreplace = "n_ + 3;"\n',
    )
    [error] = spoilers.check(tree.history())
    assert "as chapters/late.rst:1 does" in str(error)
