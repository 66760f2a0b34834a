"""Tests the chapters' timings, and the weeks of a syllabus."""

import pytest

from book.common.refusal import Refusal
from book.teaching import milestones, syllabus, timings
from weave import story

CHAPTERS = [chapter.slug for chapter in story.load().chapters]


def plan(*lines, **options):
    return syllabus.Syllabus(syllabus.parse(lines), **options)


@pytest.mark.parametrize("slug", CHAPTERS)
def test_every_chapter_says_how_long_it_takes(slug):
    found = timings.timing(slug)
    assert 30 <= found.lecture <= 180, (
        f"chapters/{slug}.rst: its `minutes` add up to {found.lecture}; "
        "a lecture must take 30 to 180 minutes"
    )
    assert found.lab >= timings.practice(slug)


def test_a_row_has_minutes_and_an_activity():
    rows = ["10 scene and question", "", "25  steps 1–3"]
    found = timings.sections(rows, "chapters/log.rst")
    assert [(s.minutes, s.words) for s in found] == [(10, "scene and question"), (25, "steps 1–3")]


@pytest.mark.parametrize("row", ["scene 10", "0 scene", "10", "-5 scene", "1.5 scene"])
def test_an_invalid_row_is_rejected(row):
    with pytest.raises(Refusal, match="chapters/log.rst: .* is not a valid timing row"):
        timings.sections([row], "chapters/log.rst")


def test_a_page_without_minutes_is_named():
    for text in ("", ".. for-teachers::\n\n   **Prompts.**\n"):
        with pytest.raises(Refusal, match="chapters/log.rst has 0 timing tables"):
            timings._read("log", "chapters/log.rst", text)


def test_a_week_is_the_sum_of_its_chapters():
    [week] = syllabus.weeks(plan(":log storage:"), 1000, 1000)
    log, storage = timings.timing("log"), timings.timing("storage")
    assert week.lecture == log.lecture + storage.lecture
    assert week.lab == log.lab + storage.lab


@pytest.mark.parametrize(
    "rows, lecture, lab, message",
    [
        (["log storage"], 60, 1000, "week 1, log storage: .* of lecture, but a week has only 60"),
        (["log storage"], 1000, 10, "of lab, but a week has only 10"),
        (["log", "storage log"], 1000, 1000, "week 2 repeats log"),
        (["lgo"], 1000, 1000, "there is no chapter lgo — did you mean log"),
    ],
)
def test_an_impossible_week_is_rejected(rows, lecture, lab, message):
    with pytest.raises(Refusal, match=message):
        syllabus.weeks(plan(*(f":{row}:" for row in rows)), lecture, lab)


def test_a_milestones_hours_are_divided_among_its_weeks_and_it_is_due_in_the_last():
    rows = (":log:", "   :project: commit", ":evening/store:", "   :project: commit")
    first, second = syllabus.weeks(plan(*rows), 1000, 1000)
    assert first.project == second.project == 30 * milestones.find("commit").hours
    assert (first.due, second.due) == ((), ("commit",))
    assert second.lecture == 0 < second.lab


def test_prerequisites_include_ranges_but_not_suggestions():
    needs = "chapters :chapter-number:`log` to\n:chapter-number:`majorities`; :chapter:`Ready`"
    assert syllabus.named_in(needs) == ["log", "storage", "majorities", "ready"]
    assert syllabus.named_in("None; :chapter:`log` explains the log.") == []


def test_a_prerequisite_must_be_assigned_by_the_week_that_needs_it():
    def reported(*lines, **options):
        known = {"a": plan(*lines, **options), "earlier": plan(":log:")}
        return list(syllabus.unassigned("a", known))

    late = reported(":storage:", ":life-of-a-put:", "   :read: log")
    assert late == ["a, week 1: storage needs unassigned chapters — add :read: log"]
    assert reported(":storage:", "   :read: log") == []
    assert reported(":storage:", after="earlier") == []
    assert ":read: ready" in reported(":life-of-a-put:", "   :project: persistence")[0]
