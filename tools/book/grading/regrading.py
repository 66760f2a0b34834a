"""Decides whether a result replaces the mark and the feedback in a row of Moodle's worksheet.

The mark and the feedback change together or not at all. The row alone must show who owns them,
because the grader stores no history.
"""

import re
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal

from book.grading import comments
from book.grading.comments import Feedback
from book.grading.review import Concern

NUMBER = re.compile(r"\d+([.,]\d+)?")  # some locales use a decimal comma
DECLINE = "to prevent that, delete the row from moodle.csv before you upload it"


def number(cell: str) -> float:
    return float(cell.replace(",", "."))


@dataclass(frozen=True)
class Row:
    """A student's cells. `comment` is None if the worksheet has no column for it, and `decimals` is
    the precision of the worksheet's marks."""

    submission: str
    mark: str
    comment: str | None
    locked: bool
    decimals: int

    def has(self, mark: float) -> bool:
        return bool(NUMBER.fullmatch(self.mark)) and number(self.mark) == mark

    def shows(self, mark: float) -> bool:
        """Whether the cell has `mark` after Moodle's rounding. Moodle stores five decimals."""
        scaled = Decimal(f"{mark:.5f}").scaleb(self.decimals).to_integral_value(ROUND_HALF_UP)
        return self.has(float(scaled.scaleb(-self.decimals)))

    def concern(self, problem: str, remedy: str, quotation: str = "") -> Concern:
        return Concern(self.submission, problem, remedy, withholds=False, quotation=quotation)


@dataclass(frozen=True)
class Decision:
    """`comment` is the HTML to upload with the new mark, or None if the row stays as it is."""

    concerns: list[Concern] = field(default_factory=list)
    comment: str | None = None


def decide(row: Row, result: Feedback, out_of: float | None, overwrite: bool) -> Decision:
    old = comments.parse(row.comment or "")
    agrees = row.has(result.mark)
    if (old.reports(result) and row.shows(result.mark)) or (agrees and row.comment is None):
        return Decision()
    edited = old.is_edited(result.student)
    earlier = old.graders_marks(result.maximum, out_of)
    is_graders = not row.mark or any(map(row.shows, earlier))

    if row.locked:
        reason = "Moodle does not let the grade change; an import into the gradebook overrides it"
        remedy = (
            "remove the override or the lock in the gradebook, download a fresh worksheet, grade "
            "again, and upload to the assignment"
        )
        return _keep(row, result, reason, remedy)
    if edited and not overwrite:
        remedy = "empty the mark and the comment, or add --overwrite-marks"
        return _keep(row, result, "the automatic feedback was edited", remedy)
    if not (is_graders or agrees or overwrite):
        remedy = "empty that cell or add --overwrite-marks"
        return _keep(row, result, "no feedback shows that the mark is the grader's", remedy)
    if agrees and row.comment and not old.feedback:
        problem = f"the mark {row.mark} and your comment are kept, without automatic feedback"
        return Decision([row.concern(problem, "to add the feedback, empty the mark")])

    concerns: list[Concern] = []
    if NUMBER.fullmatch(row.mark) and result.mark < number(row.mark):
        days = comments.late_days(result.text)
        late = f"; the work is {days} day{'s' * (days > 1)} late" if days else ""
        problem = f"the worksheet's mark {row.mark} falls to {result.mark}{late}"
        concerns.append(row.concern(problem, DECLINE))
    # A mark that matches only after rounding or rescaling may have been entered by the teacher.
    elif row.mark and not agrees and (overwrite or old.is_format_1 or not row.has(earlier[0])):
        problem = f"the worksheet's mark {row.mark} is replaced by {result.mark}"
        concerns.append(row.concern(problem, DECLINE))
    if edited or old.is_format_1:
        kind = "edited feedback" if edited else "feedback of an earlier release"
        remedy = "restore any remarks of yours from the copy in review.csv"
        concerns.append(row.concern(f"the {kind} is replaced", remedy, row.comment or ""))
    if (old.before or old.after) and not old.is_html:
        problem = "your remarks keep their text, but lose any links, images and formatting"
        concerns.append(row.concern(problem, DECLINE))
    feedback = result.html(teachers_mark=agrees and not is_graders and not overwrite)
    return Decision(concerns, old.before + feedback + old.after)


def _keep(row: Row, result: Feedback, reason: str, remedy: str) -> Decision:
    mark = f"mark {row.mark}" if row.mark else "empty mark"
    new = "has new feedback" if row.has(result.mark) else f"gives {result.mark}"
    problem = f"the worksheet's {mark} is kept, but the grader {new} ({reason})"
    return Decision([row.concern(problem, f"to accept the grader's result, {remedy}")])
