"""The check `handouts`: no sheet of a syllabus answers its own exercises or those of later sheets.

The check uses the search of `./book handout`, but saves a compilation and a Sphinx build for each
sheet. It searches every source that an exercise's given/ can contain. It builds the students' pages
once, with all answers withheld, and adds to each page the code that a sheet does not withhold.
"""

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken, of_errors
from book.common.paths import ROOT
from book.grading import course as courses
from book.grading import handout, handout_pages, plans
from book.site import build
from book.teaching import syllabus
from weave.trees.history import History

REMEDY = "Remove the answer, or list one of the two exercises in the syllabus's :without:."


def check(_: Context) -> Outcome:
    history = History(ROOT)
    with tempfile.TemporaryDirectory() as scratch:
        file, site = Path(scratch, "course.toml"), Path(scratch, handout.PAGES)
        sheets = {name: _load(file, text) for name, text in _sheets()}
        whole = _load(file, _combined(list(sheets.values())))
        done = build.sphinx(site, Path(scratch, "doctrees"), course=file)
        if not done.ok:
            return broken(done.tail(20))
        shared = handout.texts_in(site)
    pages = {page: shared.pop(f"{page}.html") for page in handout_pages.main_pages(whole)}
    errors = [f"FAILED every handout: {leak}" for leak in _found(whole, shared)]
    for name, sheet in sheets.items():
        errors += [f"FAILED {name}: {leak}" for leak in leaks(sheet, pages, history)]
    return of_errors(len(sheets), errors, "\n".join([*errors, REMEDY]) if errors else "")


def _sheets() -> Iterator[tuple[str, str]]:
    """Yields the name and the course file of each sheet of each syllabus."""
    for name, plan in syllabus.named().items():
        for sheet, text in plans.files(name, plan).items():
            if sheet != plans.COMBINED:
                yield f"{name}, {sheet}", text


def _load(file: Path, text: str) -> courses.Course:
    file.write_text(text, encoding="utf-8")
    return courses.load(file)


def _combined(sheets: list[courses.Course]) -> str:
    """Returns a course file with the chapters and exercises of all sheets."""
    chapters = sorted({slug for sheet in sheets for slug in sheet.chapters})
    ids = sorted({item.exercise.id for sheet in sheets for item in sheet.items})
    tables = "".join(f'[[exercise]]\nid = "{name}"\n' for name in ids)
    return f"chapters = {json.dumps(chapters)}\n{tables}"


def leaks(sheet: courses.Course, pages: dict[str, str], history: History) -> list[str]:
    """Searches one sheet's handout. `pages` has the text of the built pages."""
    with tempfile.TemporaryDirectory() as scratch:
        handout.write_texts(sheet, Path(scratch))
        texts = handout.texts_in(Path(scratch))
    own = [item.exercise for item in sheet.items if item.is_of_chapter]
    texts |= {each.id: handout.supplied_text(each) for each in own}
    texts |= {page: pages[page] for page in handout_pages.main_pages(sheet)}
    hidden = handout_pages.tasks(sheet, history)
    for slug in sheet.chapters:
        texts[f"chapters/{slug}"] += handout_pages.shown_code(history, slug, hidden)
    return _found(sheet, texts)


def _found(course: courses.Course, texts: dict[str, str]) -> list[str]:
    found = handout.leaks(course, texts)
    return [f"{place} contains the answer to {exercise.id}" for place, exercise in found]
