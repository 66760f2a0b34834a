"""Fills in the grading worksheet of a Moodle assignment."""

import csv
import io
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from functools import cached_property
from pathlib import Path

from book.common import spreadsheets
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises.grades import Grade, plain
from book.grading import comments, dates, manual_marks, people, regrading
from book.grading.course import Course
from book.grading.people import Person
from book.grading.regrading import NUMBER
from book.grading.review import Concern
from book.grading.submissions import Submission

ID, GRADE, MAX_GRADE, FEEDBACK = "identifier", "grade", "maximum grade", "feedback comments"
NAME, STATUS, GROUP, CHANGEABLE = "full name", "status", "group", "grade can be changed"
# Columns that do not identify a student. A folder may be named after a cell of any other column.
NON_IDENTIFYING = (
    GRADE,
    MAX_GRADE,
    FEEDBACK,
    STATUS,
    GROUP,
    CHANGEABLE,
    "online text",
)
REMEDY = "download the assignment's grading worksheet again, in English, with points as grades"
RENAME = "name the folder after the student's email address in the worksheet"
SPLIT_GROUP = "replace the folder with a copy for each member, named after the email address"
DOWNLOAD = "download all submissions again into an empty folder, and grade that folder"
# The status of a submission that is newer than its mark, in older and in newer Moodles.
RESUBMITTED = re.compile(r"(?i)follow.up submission|resubmitted")
MODIFIED = ("last modified (submission)", "last modified (grade)")
# The status of an attempt without work: the teacher has reopened it, or the work was removed.
WITHOUT_WORK = re.compile(r"(?i)reopened|no submission")
EARLIEST_ZONE = timezone(timedelta(hours=14))


@dataclass
class Worksheet:
    """`columns` has the index of each column, by its name in lower case. `changed` has the new
    cells of the rows to upload, by their index in `rows`."""

    head: list[str]
    rows: list[list[str]]
    columns: dict[str, int]
    changed: dict[int, list[str]] = field(default_factory=dict)

    def persons(self, names: list[str]) -> dict[str, Person]:
        """Returns all students: those who submitted as `names`, with the aliases from their rows,
        and those who appear only in the worksheet."""
        found = people.identify_all(names)
        others = set(range(len(self.rows)))
        for name in names:
            if len(fitting := self._matching_rows(name)) == 1:
                known = self._persons[fitting[0]]
                found[name] = replace(known, names=known.names | found[name].names)
                others.discard(fitting[0])
        return found | {f"{self._label(at)} in the worksheet": self._persons[at] for at in others}

    def concerns(self, names: list[str]) -> Iterator[Concern]:
        """Each submission must match exactly one row, and each row at most one submission."""
        matches = {name: self._matching_rows(name) for name in names}
        for name, rows in matches.items():
            competing = [other for other in names if other != name and {*rows} & {*matches[other]}]
            if self._is_group(name):
                problem = "is a group's submission, which the grader cannot assign to its members"
                yield Concern(name, problem, SPLIT_GROUP)
            elif not rows:
                yield Concern(name, "matches no student in the Moodle worksheet", RENAME)
            elif len(rows) > 1:
                labels = ", ".join(map(self._label, rows[:5]))
                problem = f"matches {len(rows)} rows of the worksheet: {labels}"
                yield Concern(name, problem, f"{RENAME}, and delete any repeated row")
            elif competing:
                problem = f"matches the same row of the worksheet as {', '.join(competing)}"
                yield Concern(name, problem, "keep one submission, or move both into one folder")
            elif self._has_other_name(name, rows[0]):
                problem = f"has the participant ID of {self._label(rows[0])}"
                yield Concern(name, problem, "use the worksheet of this assignment")
        taken = {at for rows in matches.values() for at in rows}
        for at in range(len(self.rows)):
            if at not in taken and self._cell(at, STATUS).lower().startswith("submitted"):
                problem = f"Moodle has a submission of {self._label(at)}, but the folder has none"
                yield Concern("", problem, "download all submissions again", withholds=False)

    def outdated(self, submission: Submission, zone: tzinfo | None) -> Iterator[Concern]:
        """Yields a concern if the row has changed since the submission was downloaded."""
        name = submission.name
        if len(rows := self._matching_rows(name)) != 1 or not people.identify(name).participant:
            return  # work that did not come from Moodle need not agree with the row
        if status := WITHOUT_WORK.match(self._cell(rows[0], STATUS)):
            problem = f"has the status `{status[0]}`, so the folder's work is no longer submitted"
            yield Concern(name, problem, DOWNLOAD)
        with suppress(ValueError):
            text = self._cell(rows[0], MODIFIED[0])
            time = dates.parse(text, zone).time
            time = time.replace(tzinfo=time.tzinfo or zone or EARLIEST_ZONE)
            # A time in the future shows only that a clock is wrong.
            if not status and submission.arrived_at() < time <= datetime.now(UTC):
                yield Concern(name, f"was downloaded before the upload of {text}", DOWNLOAD)

    def resubmission(self, name: str, course: Course, grades: list[Grade]) -> Iterator[Concern]:
        """Yields a concern if the folder may hold older work than Moodle does."""
        rows, text = self._matching_rows(name), comments.describe(grades)
        if len(rows) != 1 or not self._mark(at := rows[0]):
            return
        old = comments.parse(self._cell(at, FEEDBACK))
        is_new = old.is_about_other_work(self._cell(at, ID), grades)
        days = min(course.days_late(name, item) for item in course.items)
        if not self._is_resubmitted(at):
            # Saving a grade resets the status, even if the grade is for the older work.
            is_later = old.feedback and comments.late_days(text) > comments.late_days(old.feedback)
            if is_later and not is_new and course.times and course.times.from_moodle:
                problem = "has more late days than at the last grading, but no sign of new work"
                yield Concern(name, problem, f"unless you moved a deadline, {DOWNLOAD}", False)
        elif is_new or not course.late_factor(days, course.budget(name)):
            problem = "has resubmitted, and the folder is graded as the new work"
            remedy = "make sure that the folder and any `times` are as recent as the worksheet"
            yield Concern(name, problem, remedy, withholds=False)
        else:
            problem = "has resubmitted since the last grading, but the folder may hold the old work"
            remedy = (
                f"update any `times`, {DOWNLOAD}; if this row stays, empty the mark in Moodle or "
                "in the worksheet"
            )
            yield Concern(name, problem, remedy)

    def _is_resubmitted(self, at: int) -> bool:
        status = self._cell(at, STATUS)
        if "graded" not in status.lower():  # a marking workflow shows its own state instead
            with suppress(ValueError, TypeError):
                submitted, graded = (dates.parse(self._cell(at, name)).time for name in MODIFIED)
                return submitted > graded
        return bool(RESUBMITTED.search(status))

    def has_resubmitted(self, name: str) -> bool:
        """Whether the student has uploaded work since Moodle's mark was set."""
        return any(self._mark(at) and self._is_resubmitted(at) for at in self._matching_rows(name))

    def describe_kept(self, name: str) -> str:
        """Names each mark that the rows of a withheld submission already have. Such a mark stays,
        because the teacher may have entered it after a review."""
        return "; ".join(
            f"the worksheet's mark {mark} for {self._label(at)} is kept"
            for at in self._matching_rows(name)
            if (mark := self._mark(at))
        )

    def fill(
        self,
        name: str,
        course: Course,
        grades: list[Grade],
        overwrite: bool,
        by_hand: float | None = None,
    ) -> list[Concern]:
        """Enters the result of a submission about which `concerns` reports nothing, if `regrading`
        allows the change. Returns what the teacher should review. `by_hand` replaces the total."""
        (at,) = self._matching_rows(name)
        points, max_points = course.total(grades)
        note = ""
        if by_hand is not None and by_hand != points:
            points, note = by_hand, f"{manual_marks.note(by_hand, max_points)}\n"
        maximum = regrading.number(self._cell(at, MAX_GRADE))
        mark = plain(points / max_points * maximum) if max_points else 0
        text = comments.describe(grades) + note
        result = comments.Feedback(self._cell(at, ID), mark, maximum, text, bool(note))
        comment = self._cell(at, FEEDBACK) if FEEDBACK in self.columns else None
        locked = self._cell(at, CHANGEABLE).lower() == "no"
        row = regrading.Row(name, self._mark(at), comment, locked, self._decimals)
        decision = regrading.decide(row, result, course.out_of, overwrite)
        if decision.comment is not None:
            self.changed[at] = cells = list(self.rows[at])
            cells[self.columns[GRADE]] = str(mark)
            if comment is not None:
                cells[self.columns[FEEDBACK]] = decision.comment
        elif comment and not locked and comments.parse(comment).is_html:
            self.changed[at] = self.rows[at]  # from a moodle.csv that may not have been uploaded
        return decision.concerns

    def _mark(self, at: int) -> str:
        mark = self._cell(at, GRADE)
        return "" if mark == "-" else mark

    @cached_property
    def _decimals(self) -> int:
        """The most decimals of any mark or maximum, because spreadsheets drop trailing zeros."""
        cells = (self._cell(at, c) for at in range(len(self.rows)) for c in (GRADE, MAX_GRADE))
        return max(len(found[1] or ".") - 1 for found in map(NUMBER.fullmatch, cells) if found)

    @cached_property
    def _persons(self) -> list[Person]:
        personal = [name for name in self.columns if name not in NON_IDENTIFYING]
        return [
            Person(
                frozenset(people.plain(self._cell(at, name)) for name in personal) - {"", "-"},
                people.participant(self._cell(at, ID)),
            )
            for at in range(len(self.rows))
        ]

    def _matching_rows(self, name: str) -> list[int]:
        student = people.identify(name)
        rows = [at for at, person in enumerate(self._persons) if person.may_be(student)]
        return [] if self._is_group(name) else rows

    def _is_group(self, name: str) -> bool:
        """Whether Moodle has named the folder after a group. The ID in such a name is the group's,
        and may equal the participant ID of any student."""
        student = people.identify(name)
        return bool(student.participant) and not student.names.isdisjoint(self._groups)

    @cached_property
    def _groups(self) -> set[str]:
        return {people.plain(self._cell(at, GROUP)) for at in range(len(self.rows))}

    def _has_other_name(self, name: str, at: int) -> bool:
        """Whether the folder has the participant ID of row `at`, but another student's name."""
        student, listed = people.identify(name), people.identify(self._cell(at, NAME))
        owners = [row for row, person in enumerate(self._persons) if person.names & student.names]
        return bool(student.participant) and (
            people.differ(student, listed) or (bool(owners) and at not in owners)
        )

    def _cell(self, at: int, column: str) -> str:
        return self.rows[at][self.columns[column]].strip() if column in self.columns else ""

    def _label(self, at: int) -> str:
        return " ".join(filter(None, (self._cell(at, ID), self._cell(at, NAME))))

    def text(self) -> str:
        """Returns only the rows to change. Uploading another row would replace its comment's HTML
        with the plain text of the export."""
        text, rows = io.StringIO(), [self.changed[at] for at in sorted(self.changed)]
        csv.writer(text, lineterminator="\n").writerows([self.head, *rows])
        return text.getvalue()


def load(file: Path) -> Worksheet:
    head, rows = spreadsheets.read(file, [[ID], [GRADE], [MAX_GRADE]])
    columns = {spreadsheets.heading(name): number for number, name in enumerate(head)}
    if missing := [name for name in (ID, GRADE, MAX_GRADE) if name not in columns]:
        raise Refusal(f"{shown(file)} has no column {missing[0].capitalize()}", REMEDY)
    for row in rows:
        if not "".join(row[len(head) :]).strip():  # spreadsheets add and drop empty last cells
            row[:] = (row + [""] * len(head))[: len(head)]
        if len(row) != len(head) or not NUMBER.fullmatch(row[columns[MAX_GRADE]].strip()):
            raise Refusal(f"{shown(file)}: the row of {row[0]} has no valid {MAX_GRADE}", REMEDY)
    return Worksheet(head, rows, columns)
