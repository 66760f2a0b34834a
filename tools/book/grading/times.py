"""When submissions came, and how many days after they were due."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta, tzinfo
from pathlib import Path

from book.common import spreadsheets
from book.common.paths import shown
from book.common.refusal import Refusal
from book.grading import people

COLUMNS = ("submission", "time")
MEND = "it needs the columns submission and time, with times such as 2026-11-02T21:30:00+01:00"
# As spreadsheets and Moodle write them. Of 11/02/2026 nobody knows the month.
FORMS = ("%d.%m.%Y %H:%M", "%d.%m.%Y %H:%M:%S", "%A, %d %B %Y, %I:%M %p")
NO_ZONE = (
    'times without a time zone are read as UTC — set your zone, such as zone = "Europe/Berlin"'
)
HOUR, DAY = timedelta(hours=1), timedelta(days=1)


@dataclass(frozen=True)
class Times:
    """By the names in a table. `zone` is the course's; without it, some may be `guessed` as UTC."""

    came: dict[str, datetime] = field(default_factory=dict)
    zone: tzinfo | None = None
    guessed: bool = False

    def days_late(self, name: str, due: datetime | None) -> int:
        """Days that have begun since, by the clock."""
        row = people.among(name, self.came)
        if due is None or row is None or (came := self.came[row]) <= due:
            return 0
        late = came.astimezone(UTC) - due
        if self.zone:
            came, due = came.astimezone(self.zone), due.astimezone(self.zone)
        back = (due.utcoffset() or timedelta()) - (came.utcoffset() or timedelta())
        if self.zone or (back == HOUR and came.utcoffset()):  # UTC says nothing of any clock
            late -= back
        return max(1, -(-late // DAY))

    def doubts(self, names: list[str]) -> list[str]:
        """What a teacher should look at before the marks count."""
        rows = {name: people.among(name, self.came) for name in names}
        nobodys = (row for row in self.came if row not in rows.values())
        without = (name for name, row in rows.items() if row is None)
        return [
            *[NO_ZONE] * self.guessed,
            *(
                f"the table of submission times lists {row}, but no submission has that name"
                for row in nobodys
            ),
            *(
                f"{name} is not in the table of submission times, so it counts as on time"
                for name in without
            ),
        ]


def load(table: Path, zone: tzinfo | None) -> Times:
    """Of several rows for one name, the latest counts."""
    head, *rows = spreadsheets.read(table) or [[]]
    names = [people.plain(name) for name in head]
    if missing := [name for name in COLUMNS if name not in names]:
        raise Refusal(
            f"{shown(table)} is not a table of submission times: it lacks the column {missing[0]}",
            MEND,
        )
    came: dict[str, datetime] = {}
    guessed = False
    for row in rows:
        name, said = ((row + [""] * len(head))[names.index(each)].strip() for each in COLUMNS)
        if said in ("", "-"):  # who has not handed in
            continue
        if not (time := _time(said)):
            raise Refusal(f"{shown(table)}: {name} has the invalid submission time `{said}`", MEND)
        guessed |= not (time.tzinfo or zone)
        time = time if time.tzinfo else time.replace(tzinfo=zone or UTC)
        came[name] = max(time, came.get(name, time))
    return Times(came, zone, guessed)


def _time(said: str) -> datetime | None:
    with suppress(ValueError):
        return datetime.fromisoformat(said)
    for form in FORMS:
        with suppress(ValueError):
            return datetime.strptime(said, form)
    return None
