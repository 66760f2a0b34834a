"""Minutes of chapters, and the weeks that they fill."""

import pytest

from book.common.refusal import Refusal
from book.teaching import syllabus, timings
from weave import story

CHAPTERS = [chapter.slug for chapter in story.load().chapters]


@pytest.mark.parametrize("slug", CHAPTERS)
def test_every_chapter_says_how_long_it_takes(slug):
    found = timings.timing(slug)
    assert 30 <= found.lecture <= 180, (
        f"chapters/{slug}.rst: its `minutes` are {found.lecture} together; "
        "a chapter fills a session or two, 30 to 180"
    )
    assert found.lab >= timings.practice(slug)


def test_a_row_is_minutes_and_what_for():
    rows = ["10 scene and question", "", "25  steps 1–3"]
    found = timings.sections(rows, "chapters/log.rst")
    assert [(s.minutes, s.words) for s in found] == [(10, "scene and question"), (25, "steps 1–3")]


@pytest.mark.parametrize("row", ["scene 10", "0 scene", "10", "-5 scene", "1.5 scene"])
def test_a_row_that_is_none_is_named(row):
    with pytest.raises(Refusal, match="chapters/log.rst: .* is not a valid timing row"):
        timings.sections([row], "chapters/log.rst")


def test_a_page_without_minutes_is_named():
    for text in ("", ".. for-teachers::\n\n   **Prompts.**\n"):
        with pytest.raises(Refusal, match="chapters/log.rst has 0 timing tables"):
            timings._read("log", "chapters/log.rst", text)


def test_a_week_is_the_sum_of_its_chapters():
    [week] = syllabus.weeks(["log storage"], 1000, 1000)
    log, storage = timings.timing("log"), timings.timing("storage")
    assert week.lecture == log.lecture + storage.lecture
    assert week.lab == log.lab + storage.lab


@pytest.mark.parametrize(
    "rows, lecture, lab, said",
    [
        (["log storage"], 60, 1000, "week 1, log storage: .* of lecture, but a week has only 60"),
        (["log storage"], 1000, 10, "of lab, but a week has only 10"),
        (["log", "storage log"], 1000, 1000, "week 2 repeats log"),
        (["lgo"], 1000, 1000, "there is no chapter lgo — did you mean log"),
    ],
)
def test_a_week_that_can_not_be_is_refused(rows, lecture, lab, said):
    with pytest.raises(Refusal, match=said):
        syllabus.weeks(rows, lecture, lab)
