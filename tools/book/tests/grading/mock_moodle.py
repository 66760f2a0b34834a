"""A mock of the export and the import of a Moodle assignment's grading worksheet.

The export follows `format_text` in Moodle's lib/table/classes/base_export_format.php, and the
import follows `process_import_grades` in mod/assign/feedback/offline/locallib.php. The mock omits
the import's rejection of rows that were modified after the export. The status follows
`col_status` in mod/assign/gradingtable.php, and the time follows `col_timesubmitted` there.
"""

import csv
import html
import io
import re
from dataclasses import dataclass, field
from datetime import datetime, tzinfo
from decimal import ROUND_HALF_UP, Decimal

COLUMNS = ["Identifier", "Status", "Grade", "Maximum Grade", "Grade can be changed"]
COLUMNS += ["Feedback comments"]
CLASS_COLUMNS = ["Full name", "Email address", "Last modified (submission)"]
SUBMITTED, REOPENED, NOTHING = "Submitted for grading", "Reopened", "No submission"


def as_text(stored: str) -> str:
    for line_end in ("</p>", "\n", "\r"):
        stored = stored.replace(line_end, "   ")

    def decoded(entity: re.Match[str]) -> str:  # PHP's ENT_COMPAT leaves single quotes encoded
        return html.unescape(entity[0]).replace("'", entity[0])

    return re.sub(r"&#?\w+;", decoded, re.sub(r"<\S[^>]*(>|$)", "", stored))


@dataclass
class Record:
    mark: float | None = None
    comment: str = ""  # HTML
    locked: bool = False  # or overridden in the gradebook
    resubmitted: bool = False  # since the grade was last saved
    name: str = ""
    status: str = SUBMITTED
    modified_at: datetime | None = None
    extension: datetime | None = None

    def submit(self, now: datetime) -> None:
        self.status, self.modified_at, self.resubmitted = SUBMITTED, now, self.mark is not None

    def reopen(self, now: datetime) -> None:
        """Adds an attempt. The worksheet shows only the newest attempt, which has no grade."""
        self.status, self.modified_at, self.resubmitted = REOPENED, now, False
        self.mark, self.comment = None, ""


@dataclass
class Moodle:
    records: dict[str, Record] = field(default_factory=dict)
    maximum: float = 100
    decimals: int = 2
    decimal_point: str = "."
    has_comments: bool = True
    follow_up: str = "Graded - resubmitted"
    zone: tzinfo | None = None  # the teacher's; if it is set, the worksheet has CLASS_COLUMNS

    def download(self) -> str:
        rows = [CLASS_COLUMNS + COLUMNS]
        for identifier, record in self.records.items():
            marks = map(self._formatted, (record.mark, self.maximum))
            changeable = "No" if record.locked else "Yes"
            status = record.status
            if record.mark is not None:
                status += f" - {self.follow_up if record.resubmitted else 'Graded'}"
            if record.extension:
                status += f" - Extension granted until: {self._date(record.extension)}"
            modified = "-" if record.status == NOTHING else self._date(record.modified_at)
            student = [record.name, f"{record.name.lower()}@example.org", modified]
            rows.append([*student, identifier, status, *marks, changeable, as_text(record.comment)])
        if not self.zone:
            rows = [row[len(CLASS_COLUMNS) :] for row in rows]
        text = io.StringIO()
        csv.writer(text).writerows(row if self.has_comments else row[:-1] for row in rows)
        return text.getvalue()

    def upload(self, text: str) -> None:
        """Stores a row's comment even if its mark is empty, locked or out of range."""
        limit = csv.field_size_limit(len(text))
        rows = list(csv.DictReader(io.StringIO(text)))
        csv.field_size_limit(limit)  # the limit is global, and the grader must raise it by itself
        for row in rows:
            record, mark = self.records[row["Identifier"]], row["Grade"].replace(",", ".")
            before = record.mark, record.comment
            if mark and not record.locked and 0 <= float(mark) <= self.maximum:
                record.mark = float(mark)
            record.comment = row.get("Feedback comments", record.comment)
            record.resubmitted &= before == (record.mark, record.comment)

    def _date(self, time: datetime | None) -> str:
        return f"{time.astimezone(self.zone):%A, %-d %B %Y, %-I:%M %p}" if time else "-"

    def _formatted(self, mark: float | None) -> str:
        if mark is None:
            return ""
        rounded = Decimal(str(mark)).quantize(Decimal(10) ** -self.decimals, ROUND_HALF_UP)
        return str(rounded).replace(".", self.decimal_point)
