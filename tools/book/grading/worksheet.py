"""The grading worksheet of a Moodle assignment, filled in. The assignment takes it back, and so
does the gradebook's import of CSV.
"""

from __future__ import annotations

import csv
import io
import re
from dataclasses import dataclass
from html import escape
from pathlib import Path

from book.common import spreadsheets
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises.grades import Grade, plain
from book.grading import people

ID, GRADE, MOST, FEEDBACK = "identifier", "grade", "maximum grade", "feedback comments"
# As Moodle names the folder of what a student has handed in; the number is the participant's.
FOLDER = re.compile(r"_(\d+)_assignsubmission_")
MEND = "download the assignment's grading worksheet again, in English, with points as grades"


@dataclass
class Worksheet:
    """`places` are the columns, by their names in small letters."""

    head: list[str]
    rows: list[list[str]]
    places: dict[str, int]

    def fill(self, name: str, share: float, grades: list[Grade]) -> bool:
        """A submission's marks, in the row of whoever handed it in. Is there one?"""
        row = next((row for row in self.rows if self._fits(row, name)), None)
        if row is None:
            return False
        most = float(row[self.places[MOST]].replace(",", "."))  # some languages have a comma
        row[self.places[GRADE]] = str(plain(share * most))
        if FEEDBACK in self.places:
            told = [f"{g.name}: {g.score} of {plain(g.most)}\n{g.output}\n" for g in grades]
            row[self.places[FEEDBACK]] = f"<pre>{escape(chr(10).join(told), quote=False)}</pre>"
        return True

    def _fits(self, row: list[str], name: str) -> bool:
        """By the participant's number or, if the teacher has named the folders, by an address, a
        user's name or a number that stands in the row."""
        if folder := FOLDER.search(name):
            return bool(re.search(rf"\D{folder[1]}$", row[self.places[ID]]))
        return people.plain(name) in map(people.plain, row)

    def text(self) -> str:
        text = io.StringIO()
        csv.writer(text, lineterminator="\n").writerows([self.head, *self.rows])
        return text.getvalue()


def load(file: Path) -> Worksheet:
    head, *rows = spreadsheets.read(file) or [[]]
    places = {name.strip().lower(): number for number, name in enumerate(head)}
    if missing := [name for name in (ID, GRADE, MOST) if name not in places]:
        raise Refusal(f"{shown(file)} has no column {missing[0].capitalize()}", MEND)
    for row in rows:
        if len(row) != len(head) or not re.fullmatch(r"\d+([.,]\d+)?", row[places[MOST]]):
            raise Refusal(f"{shown(file)}: the row of {row[0]} has no valid {MOST}", MEND)
    return Worksheet(head, rows, places)
