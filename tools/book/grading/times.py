"""The times at which submissions arrived, and how many days late they are."""

import re
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta, tzinfo
from pathlib import Path

from book.common import spreadsheets
from book.common.paths import shown
from book.common.refusal import Refusal
from book.grading import dates, people
from book.grading.people import Person

# Each column's name in a teacher's table, and in Moodle's grading worksheet.
STUDENT_COLUMNS, TIME_COLUMNS = ("submission", "identifier"), ("time", "last modified (submission)")
ALIASES = ("full name", "email address")  # worksheet columns that also identify a student
REMEDY = "it needs the columns submission and time, with times such as 2026-11-02T21:30:00+01:00"
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
NO_ZONE = "names no time zone"
REOPENED = "is the time at which the attempt was reopened"
# A student's own deadline is in one of these columns, or in the status of Moodle's worksheet.
DUE_COLUMNS = ("due", "due date", "extension", "extension due date")
GRANTED = re.compile(r"(?i)extension(?: granted until)?:?\s*(.*?)(?: - |$)", re.MULTILINE)


@dataclass(frozen=True)
class Row:
    """One student's entry in a table of submission times.

    `readings` are the possible interpretations of the time, the likeliest first, and `ambiguity`
    says why there are several. `readings` is empty if the student has not submitted.
    """

    label: str
    person: Person
    readings: tuple[datetime, ...] = ()
    ambiguity: str = ""


@dataclass(frozen=True)
class Extension:
    """A student's own deadline. `until` is None if `text` does not state an exact time."""

    row: Row
    text: str
    until: datetime | None
    from_moodle: bool = False


@dataclass(frozen=True)
class Times:
    """A table of submission times. `students` maps a submission name to a person for every student
    in the class, so that a row that matches several students can be detected."""

    rows: tuple[Row, ...] = ()
    zone: tzinfo | None = None
    only_late: bool = False  # a submission without a row is on time
    # Whether the table belongs to an earlier assignment, whose participant IDs are different.
    earlier: bool = False
    table: str = ""
    students: dict[str, Person] = field(default_factory=dict)
    extensions: tuple[Extension, ...] = ()
    # The extensions that only --moodle supplies, and that a later sheet therefore cannot see.
    unsaved: tuple[Extension, ...] = ()
    from_moodle: bool = False  # the table is a worksheet
    has_all_extensions: bool = False
    current: Times | None = None  # the worksheet of --moodle

    def as_earlier(self) -> Times:
        return replace(self, earlier=True)

    def matches(self, row: Row, student: Person) -> bool:
        if self.earlier:
            if row.person.addresses and student.addresses:
                return not row.person.addresses.isdisjoint(student.addresses)
            return not row.person.names.isdisjoint(student.names)
        return row.person.may_be(student)

    def owners(self, row: Row) -> list[str]:
        """The students whom a row may refer to. An email address tells namesakes apart."""
        found = {name: each for name, each in self.students.items() if self.matches(row, each)}
        certain = [
            name
            for name, each in found.items()
            if row.person.addresses & each.addresses
            or (each.participant and each.participant == row.person.participant)
        ]
        return certain or list(found)

    def rows_of(self, name: str) -> list[Row]:
        return [row for row in self.rows if self._refers_to(row, name)]

    def extensions_of(self, name: str) -> list[Extension]:
        return [each for each in self.extensions + self.unsaved if self._refers_to(each.row, name)]

    def _refers_to(self, row: Row, name: str) -> bool:
        student = self.students.get(name) or people.identify(name)
        return self.matches(row, student) and (
            name not in self.students or name in self.owners(row)
        )

    def is_certain(self, extension: Extension) -> bool:
        """Whether the extension has an exact time, and can be meant for only one student."""
        return bool(extension.until) and len(self.owners(extension.row)) < 2

    def deadline(self, name: str, due: datetime) -> datetime:
        """Returns the student's deadline. An extension never makes a deadline earlier."""
        certain = filter(self.is_certain, self.extensions_of(name))
        return max([due, *(each.until for each in certain if each.until)])

    def days_late(self, name: str, due: datetime | None) -> int:
        """Returns a student's late days. If the student has several rows, the latest counts."""
        submitted_at = [row.readings[0] for row in self.rows_of(name) if row.readings]
        return self.days(max(submitted_at), self.deadline(name, due)) if submitted_at and due else 0

    def days(self, submitted_at: datetime, due: datetime) -> int:
        """Returns the days that have begun since `due`, allowing for daylight saving time."""
        late = submitted_at.astimezone(UTC) - due.astimezone(UTC)
        if late <= timedelta():
            return 0
        if self.zone:
            submitted_at, due = submitted_at.astimezone(self.zone), due.astimezone(self.zone)
        shift = (due.utcoffset() or timedelta()) - (submitted_at.utcoffset() or timedelta())
        # Without a configured zone, infer a clock change from offsets that differ by one hour. A
        # submission time in UTC says nothing about the local clock, so it is not adjusted.
        if self.zone or (shift == HOUR and submitted_at.utcoffset()):
            late -= shift
        return max(1, -(-late // DAY))


def from_platform(
    submitted_at: dict[str, datetime], zone: tzinfo | None, extended_to: datetime | None = None
) -> Times:
    """The times that a platform has supplied. `extended_to` applies to all of these students."""
    rows = tuple(Row(name, people.identify(name), (time,)) for name, time in submitted_at.items())
    granted = tuple(Extension(row, str(extended_to), extended_to) for row in rows if extended_to)
    return Times(rows, zone, extensions=granted)


def load(
    table: Path, zone: tzinfo | None, deadlines: tuple[datetime, ...] = (), only_late: bool = False
) -> Times:
    """Reads a teacher's table, or Moodle's grading worksheet."""
    head, lines = spreadsheets.read(table, [STUDENT_COLUMNS, TIME_COLUMNS])
    names = [spreadsheets.heading(name) for name in head]
    if missing := [
        column[0] for column in (STUDENT_COLUMNS, TIME_COLUMNS) if not {*column} & {*names}
    ]:
        raise Refusal(
            f"{shown(table)} is not a table of submission times: it lacks the column {missing[0]}",
            REMEDY,
        )
    student_column, time_column = (
        next(name for name in column if name in names) for column in (STUDENT_COLUMNS, TIME_COLUMNS)
    )
    rows = []
    for line in lines:
        cells = dict(zip(names, map(str.strip, line)))
        label, text = cells.get(student_column, ""), cells.get(time_column, "")
        if names[-1] == time_column:  # a time with commas that was typed without quotes
            text = " ".join([text, *line[len(names) :]]).strip()
        person = _person(label, cells)
        if text in ("", "-"):
            rows.append(Row(label, person))
            continue
        try:
            moment = dates.parse(text, zone, deadlines[0] if deadlines else None)
        except ValueError as error:
            raise Refusal(
                f"{shown(table)}: {label} has the invalid submission time `{text}`, which {error}",
                "write it as 2026-11-02 21:30, or spell out the month",
            ) from None
        readings, ambiguity = _readings(moment, zone, deadlines)
        if cells.get("status", "").lower().startswith("reopened"):
            # The work may have arrived at any earlier time.
            readings, ambiguity = (*readings, datetime.fromtimestamp(0, UTC)), REOPENED
        rows.append(Row(label, person, readings, ambiguity))
    granted = extensions(table, zone)
    found = Times(tuple(rows), zone, only_late, table=shown(table), extensions=granted)
    is_worksheet = time_column == TIME_COLUMNS[1]
    is_complete = is_worksheet and "status" in names
    return replace(found, from_moodle=is_worksheet, has_all_extensions=is_complete)


def with_extensions(found: Times, table: Path) -> Times:
    """Adds the extensions from the table that the course's key `extensions` names."""
    columns = [STUDENT_COLUMNS, (*DUE_COLUMNS, "status")]
    names = set(map(spreadsheets.heading, spreadsheets.read(table, columns)[0]))
    if shown(table) != found.table and any(map(names.isdisjoint, columns)):
        raise Refusal(
            f"{shown(table)} is not a table of extensions",
            "use Moodle's worksheet in English, or a table with the columns submission and due",
        )
    granted = found.extensions + extensions(table, found.zone)
    return replace(found, extensions=granted, has_all_extensions=True)


def extensions(table: Path, zone: tzinfo | None) -> tuple[Extension, ...]:
    """Reads the students' own deadlines from a teacher's table, or from Moodle's worksheet."""
    head, lines = spreadsheets.read(table, [STUDENT_COLUMNS, TIME_COLUMNS])
    found = []
    for line in lines:
        cells = dict(zip(map(spreadsheets.heading, head), map(str.strip, line)))
        label = next((cells[name] for name in STUDENT_COLUMNS if name in cells), "")
        texts = [(name, cells[name]) for name in DUE_COLUMNS if cells.get(name, "").strip("-")]
        texts += [("status", text) for text in GRANTED.findall(cells.get("status", ""))]
        for column, text in texts:
            from_moodle = "identifier" in cells and column in ("status", "due date")
            row = Row(label, _person(label, cells))
            found.append(Extension(row, text, _exact(text, zone), from_moodle))
    return tuple(found)


def _exact(text: str, zone: tzinfo | None) -> datetime | None:
    """Returns the instant that `text` states, or None if it can mean several."""
    with suppress(ValueError):
        moment = dates.parse(text, zone)
        if not moment.date_only and (moment.time.tzinfo or zone):
            time = moment.time.replace(tzinfo=moment.time.tzinfo or zone)
            return time if time.utcoffset() == time.replace(fold=1).utcoffset() else None
    return None


def in_zone(due: datetime, zone: tzinfo | None) -> datetime | None:
    """Returns the time of day of `due` in `zone`, if the offset of `due` contradicts the zone."""
    agrees = not zone or due.astimezone(zone).utcoffset() == due.utcoffset()
    return None if agrees else due.replace(tzinfo=zone)


def _person(label: str, cells: dict[str, str]) -> Person:
    person = people.identify(label)
    aliases = {people.plain(cells.get(name, "")) for name in ALIASES} - {""}
    return replace(person, names=person.names | aliases)


def _readings(
    moment: dates.Moment, zone: tzinfo | None, deadlines: tuple[datetime, ...]
) -> tuple[tuple[datetime, ...], str]:
    time = moment.time
    times = [time, time + DAY - timedelta(seconds=1)] if moment.date_only else [time]
    if time.tzinfo:
        zones, ambiguity = [time.tzinfo], ""
    elif zone:
        zones, ambiguity = [zone], "falls into a change of the clocks"
    else:
        zones, ambiguity = [UTC, *(due.tzinfo or UTC for due in deadlines)], NO_ZONE
    found = (c.replace(tzinfo=z, fold=fold) for c in times for z in zones for fold in (0, 1))
    return tuple(found), "has no time of day" if moment.date_only else ambiguity
