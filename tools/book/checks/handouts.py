"""The check `handouts`: no sheet of a syllabus answers its own exercises or those of later sheets.

Building every handout would take hours, so the check searches what a handout is made from: the
exercises' files, the pages' text, and the code that the pages show. `./book handout` searches the
finished folder for the same answers.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import ROOT
from book.grading import course as courses
from book.grading import handout, handout_pages, plans
from book.teaching import syllabus
from weave.trees.history import History


def check(_: Context) -> Outcome:
    search, count = Search(), 0
    errors: list[str] = []
    with tempfile.TemporaryDirectory() as scratch:
        for name, plan in syllabus.named().items():
            for sheet, text in plans.files(name, plan).items():
                if sheet != plans.COMBINED:
                    (file := Path(scratch, sheet)).write_text(text, encoding="utf-8")
                    leaks = search.leaks(courses.load(file))
                    errors += [f"FAILED {name}, {sheet}: {leak}" for leak in leaks]
                    count += 1
    return of_errors(count, errors, "\n".join(errors))


class Search:
    """Searches sheets without a seed, and computes each exercise's answers only once."""

    def __init__(self) -> None:
        self.history = History(ROOT)
        self.answers: dict[str, list[str]] = {}

    def leaks(self, course: courses.Course) -> Iterator[str]:
        texts = self._texts(course)
        own = [item.exercise for item in course.items if not item.milestone]
        for exercise in (*own, *course.later):
            if exercise.id not in self.answers:
                self.answers[exercise.id] = list(handout.answers(exercise))
            for place, text in texts.items():
                if any(answer in text for answer in self.answers[exercise.id]):
                    yield f"{place} contains the answer to {exercise.id}"

    def _texts(self, course: courses.Course) -> dict[str, str]:
        pages = (*handout_pages.main_pages(course), *handout_pages.EXTRA_PAGES)
        texts = {page: handout.plain((ROOT / f"{page}.rst").read_text("utf-8")) for page in pages}
        hidden = handout_pages.tasks(course, self.history)
        for slug in course.chapters:
            texts[f"chapters/{slug}"] += handout_pages.shown_code(self.history, slug, hidden)
        exercises = [item.exercise for item in course.items if item.is_of_chapter]
        return texts | {exercise.id: handout.supplied_text(exercise) for exercise in exercises}
