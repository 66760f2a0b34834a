"""Computes how long a chapter takes in class. The chapter's `for-teachers` block gives the minutes
of each section of the lecture, and each exercise gives its own minutes."""

import re
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model
from weave import story
from weave.pages import exercise_files, rst

LECTURE = "docs/teaching/raft-in-80-minutes"  # the page of the lecture that opens every course
LECTURES = (LECTURE, "docs/teaching/using-a-replicated-store")  # composed slide by slide
DIRECTIVE = "minutes"
TEACHERS_BLOCK = ".. for-teachers::"
ROW = re.compile(r"(?P<minutes>[1-9]\d*) +(?P<words>\S.*)")


@dataclass(frozen=True)
class Section:
    minutes: int
    words: str


@dataclass(frozen=True)
class Timing:
    """The sections of a chapter's lecture, and the minutes of the students' own work."""

    sections: tuple[Section, ...]
    lab: int

    @property
    def lecture(self) -> int:
        return sum(section.minutes for section in self.sections)


def timing(slug: str, root: Path = ROOT) -> Timing:
    """Returns the timing of a written chapter, or raises a Refusal that names its page."""
    page = story.load(root).chapter(slug).page
    return _read(slug, page, (root / page).read_text(encoding="utf-8"))


def opening_lecture(root: Path = ROOT) -> list[int]:
    """Returns the minutes of each slide of LECTURE."""
    text = (root / f"{LECTURE}.rst").read_text(encoding="utf-8")
    return list(map(int, re.findall(r"^ +:minutes: +(\d+)", text, re.MULTILINE)))


def sections(rows: list[str], page: str) -> tuple[Section, ...]:
    """Parses the rows of a timing table. Each has a number of minutes and an activity."""
    found = []
    for row in filter(None, map(str.strip, rows)):
        match = ROW.fullmatch(row)
        if not match:
            raise Refusal(
                f"{page}: `{row}` is not a valid timing row",
                "write the minutes and the activity, such as: 10 scene and question",
            )
        found.append(Section(int(match["minutes"]), match["words"]))
    if not found:
        raise Refusal(f"{page}: `{DIRECTIVE}` is empty", "write a row for each section")
    return tuple(found)


def practice(slug: str) -> int:
    """Returns the total minutes of a chapter's exercises, except those at the prompt."""
    exercises = (model.load(file.parent) for file in files(slug))
    return sum(exercise.minutes for exercise in exercises if not exercise.task)


def files(slug: str) -> list[Path]:
    """Returns the files that define a chapter's exercises."""
    book = story.load()
    return [f for c in book.chapters if c.slug == slug for f in exercise_files.for_chapter(book, c)]


@lru_cache(maxsize=64)  # several courses have the same chapter
def _read(slug: str, page: str, text: str) -> Timing:
    block = text[text.find(TEACHERS_BLOCK) :] if TEACHERS_BLOCK in text else ""
    rows = [found for found in rst.parse(block, page).directives if found.name == DIRECTIVE]
    if len(rows) != 1:
        raise Refusal(
            f"{page} has {len(rows)} timing tables", f"write `{DIRECTIVE}` below for-teachers"
        )
    return Timing(
        sections(rows[0].content, page), practice(slug) + int(rows[0].options.get("lab", 0))
    )
