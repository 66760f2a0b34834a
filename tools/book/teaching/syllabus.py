"""A course: which chapters stand together in a week, and whether they fit into it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.teaching import timings
from weave import story
from weave.errors import did_you_mean

PAGES = ROOT / "docs" / "teaching"
NAMED = re.compile(r"^\.\. syllabus::.*\n   :course: (.+)\n(?:   .+\n)*((?:\n|   .*\n)+)", re.M)


@dataclass(frozen=True)
class Week:
    chapters: tuple[str, ...]
    lecture: int
    lab: int


def weeks(rows: Sequence[str], lecture: int, lab: int) -> list[Week]:
    """A row names the chapters of a week; a week has so many minutes of each. Refuses one that has
    more than fits, and a chapter that is there twice or not written."""
    planned = [_week(row) for row in rows]
    seen: set[str] = set()
    for number, week in enumerate(planned, 1):
        for what, has, fits in (("lecture", week.lecture, lecture), ("lab", week.lab, lab)):
            if has > fits:
                raise Refusal(
                    f"week {number}, {' '.join(week.chapters)}: {has} minutes of {what}, but a "
                    f"week has only {fits}",
                    "move a chapter to another week",
                )
        for slug in week.chapters:
            if slug in seen:
                raise Refusal(f"week {number} repeats {slug}", "list each chapter only once")
            seen.add(slug)
    return planned


def named() -> dict[str, list[tuple[str, ...]]]:
    """Those of the pages for teachers: the chapters of each week."""
    found = {}
    for page in sorted(PAGES.glob("*.rst")):
        text = page.read_text(encoding="utf-8")
        for name, rows in NAMED.findall(text):
            found[name] = [tuple(row.split()) for row in re.findall(r"^   :(.+?):", rows, re.M)]
    return found


def _week(row: str) -> Week:
    slugs = tuple(row.split())
    known = [chapter.slug for chapter in story.load().chapters]
    for slug in slugs:
        if slug not in known:
            raise Refusal(f"there is no chapter {slug}", did_you_mean(slug, known))
    found = [timings.timing(slug) for slug in slugs]
    return Week(slugs, sum(t.lecture for t in found), sum(t.lab for t in found))
