"""The check `handouts`: no sheet of a syllabus answers its own exercises or those of later sheets.

Building every handout would take hours, so the check searches what a handout is made from: the
exercises' files, the pages' text, the code that the pages show, and the player's files.
`./book handout` searches the finished folder for the same answers.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import ROOT
from book.exercises import model
from book.grading import course as courses
from book.grading import handout, handout_pages, plans
from book.site import player
from book.teaching import syllabus
from weave.trees.history import History

# Exercises whose files cannot omit a later answer, in syllabi that must keep their released sheets.
# `./book handout` warns about these.
OVERLAPS = Path(__file__).with_name("handout_overlaps.txt")


def check(_: Context) -> Outcome:
    history, count = History(ROOT), 0
    errors: list[str] = []
    known = set(OVERLAPS.read_text(encoding="utf-8").splitlines())
    with tempfile.TemporaryDirectory() as scratch:
        errors += [f"FAILED {leak}" for leak in player_leaks(Path(scratch))]
        for name, plan in syllabus.named().items():
            for sheet, text in plans.files(name, plan).items():
                if sheet != plans.COMBINED:
                    (file := Path(scratch, sheet)).write_text(text, encoding="utf-8")
                    new = sorted(set(leaks(courses.load(file), history)) - known)
                    errors += [f"FAILED {name}, {sheet}: {leak}" for leak in new]
                    count += 1
    return of_errors(count, errors, "\n".join(errors))


def player_leaks(site: Path) -> Iterator[str]:
    """Searches the scripts and recordings, which every handout has, for all answers."""
    player.install(site, exercises=False)
    files = (p for p in site.rglob("*") if p.is_file() and p.suffix not in handout.COMPILED)
    texts = {str(path.relative_to(site)): handout.readings(path)[0] for path in files}
    yield from _found(model.load_all(), texts)


def leaks(course: courses.Course, history: History) -> Iterator[str]:
    pages = (*handout_pages.main_pages(course), *handout_pages.EXTRA_PAGES)
    texts = {page: handout.plain((ROOT / f"{page}.rst").read_text("utf-8")) for page in pages}
    hidden = handout_pages.tasks(course, history)
    for slug in course.chapters:
        texts[f"chapters/{slug}"] += handout_pages.shown_code(history, slug, hidden)
    own = [item.exercise for item in course.items if not item.milestone]
    texts |= {each.id: handout.supplied_text(each) for each in own if not each.step}
    yield from _found([*own, *course.later], texts)


def _found(exercises: list[model.Exercise], texts: dict[str, str]) -> Iterator[str]:
    for exercise in exercises:
        for place, text in texts.items():
            if any(answer in text for answer in handout_pages.answers(exercise)):
                yield f"{place} contains the answer to {exercise.id}"
