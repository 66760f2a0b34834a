"""Writes the grader's feedback as a Moodle comment, and recognizes it in a later worksheet.

Moodle stores a comment as HTML, but exports it as one line of plain text, so only visible text can
identify the feedback. Moodle may hold feedback in two formats:

1. Releases up to 1.3.0 wrote each exercise's heading and output. Nothing visible marks the end.
2. The same text is between a line that names the mark and a line with a checksum.
"""

import re
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from html import escape, unescape

from book.exercises.grades import Grade, plain

POINTS = r"(\d+(?:\.\d+)?)\s+of\s+(\d+(?:\.\d+)?)"
HEADING = re.compile(rf"(?<![a-z\d-])[a-z\d-]+/[a-z\d-]+:(?:\s\S+){{1,20}}?:\s{POINTS}")
MARKER = re.compile(r"\[(?=(?:Automatic|End\s+of\s+automatic)\s+feedback)")
FIRST_LINE = re.compile(rf"\[Automatic\s+feedback\s+for\s+the\s+(teacher's\s+)?mark\s+{POINTS}\]")
LAST_LINE = re.compile(r"\[End\s+of\s+automatic\s+feedback,\s+format\s+2,\s+checksum\s+(\w{8})\]")
LATE_DAYS = re.compile(r"(\d+)\s+days?\s+late:")
LATE_PERCENT = re.compile(rf"{LATE_DAYS.pattern}\s+(\d+)\s+%")
APOSTROPHE = re.compile(r"&(#0*39|#x27|apos);")  # the entity that Moodle's export does not decode
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f]")


@dataclass(frozen=True)
class Feedback:
    """The grader's result for the row with the identifier `student`."""

    student: str
    mark: float
    maximum: float
    text: str
    by_hand: bool = False  # the teacher has replaced the grader's total

    @property
    def checksum(self) -> str:
        content = f"{self.student}|{plain(self.mark)}|{plain(self.maximum)}|{self.text}"
        return f"{zlib.crc32(_normalized(content).encode()):08x}"

    def html(self, teachers_mark: bool) -> str:
        """`teachers_mark` says that the teacher has entered the same mark, and still owns it."""
        label = "teacher's mark" if teachers_mark or self.by_hand else "mark"
        return (
            f"<pre>[Automatic feedback for the {label} {self.mark} of {plain(self.maximum)}]\n"
            f"{_escaped(self.text)}"
            f"[End of automatic feedback, format 2, checksum {self.checksum}]</pre>"
        )


@dataclass(frozen=True)
class Comment:
    """A worksheet's comment: `feedback` as plain text, between the teacher's remarks as HTML."""

    before: str
    feedback: str = ""
    after: str = ""
    is_html: bool = False  # the cell comes from moodle.csv and not from Moodle's export

    @property
    def is_format_1(self) -> bool:
        return bool(self.feedback) and not MARKER.search(self.feedback)

    def is_edited(self, student: str) -> bool:
        """Whether feedback of format 2 differs from what the grader wrote for this student."""
        first, last = FIRST_LINE.match(self.feedback), LAST_LINE.search(self.feedback)
        if not first or not last or last.end() < len(self.feedback):
            return bool(MARKER.search(self.feedback))
        text = self.feedback[first.end() : last.start()]
        return Feedback(student, float(first[2]), float(first[3]), text).checksum != last[1]

    def reports(self, result: Feedback) -> bool:
        """Whether the feedback was written for this result, even if the teacher has added to it."""
        if not self.is_format_1:
            return LAST_LINE.findall(self.feedback) == [result.checksum]
        return _normalized(self.feedback).startswith(_normalized(result.text)) and all(
            len(line.findall(self.feedback)) == len(line.findall(result.text))
            for line in (HEADING, LATE_DAYS)
        )

    def is_about_other_work(self, student: str, grades: list[Grade]) -> bool:
        """Whether an answer that lost points in this feedback passes now. A different report or
        different points prove nothing, because the book or the course's rules may have changed.
        For the same reason, hidden tests do not count."""
        if self.is_format_1 or self.is_edited(student):
            return False
        solved = {g.exercise.id for g in grades if g.passed and not g.hidden and not g.concern}
        return not solved.isdisjoint(_unsolved(self.feedback))

    def graders_marks(self, maximum: float, out_of: float | None) -> list[float]:
        """Returns the values that the grader's earlier mark can have now. Moodle may or may not
        have rescaled the mark to a new `maximum`. `out_of` is the course's total."""
        if first := FIRST_LINE.match(self.feedback):
            mark, old_maximum = float(first[2]), float(first[3])
            return [] if first[1] else [mark, mark * maximum / (old_maximum or 1)]
        headings = HEADING.findall(self.feedback) if self.is_format_1 else []
        points, total = (sum(float(heading[n]) for heading in headings) for n in (0, 1))
        if out_of and total:
            points, total = points * out_of / total, out_of
        return [plain(plain(points) / plain(total) * maximum)] if plain(total) else []


def describe(grades: list[Grade]) -> str:
    """Returns the feedback's text. A student controls parts of the output, so imitations of the
    first and the last line lose their opening bracket."""
    text = "\n".join(f"{g.name}: {g.score} of {plain(g.max_points)}\n{g.output}\n" for g in grades)
    return MARKER.sub("(", CONTROL.sub("", text))


def late_days(text: str) -> int:
    return max(map(int, LATE_DAYS.findall(text)), default=0)


def _unsolved(text: str) -> Iterator[str]:
    """Yields the IDs of the exercises that lost more points than their late penalty explains."""
    headings = list(HEADING.finditer(text))
    for heading, end in zip(headings, [*(each.start() for each in headings[1:]), len(text)]):
        late = LATE_PERCENT.search(text, heading.end(), end)
        factor = (int(late[2]) - 0.5) / 100 if late else 1  # the percentage was rounded
        points, maximum = map(float, heading.groups())
        if "(hidden tests)" not in heading[0] and points < plain(maximum * factor):
            yield heading[0].partition(":")[0]


def parse(cell: str) -> Comment:
    cell = APOSTROPHE.sub("'", cell)
    starts = [found.start() for line in (MARKER, HEADING) if (found := line.search(cell))]
    if not starts:
        return Comment(_paragraphs(cell))
    before, rest = cell[: min(starts)], cell[min(starts) :]
    if before.endswith("<pre>") and "</pre>" in rest:
        feedback, _, after = rest.partition("</pre>")
        return Comment(before.removesuffix("<pre>"), unescape(feedback), after, is_html=True)
    end = max((last.end() for last in LAST_LINE.finditer(rest)), default=len(rest))
    return Comment(_paragraphs(before), rest[:end], _paragraphs(rest[end:]))


def _paragraphs(text: str) -> str:
    """Converts exported text to HTML. The export has three spaces where a paragraph ended."""
    parts = (part.strip() for part in re.split(r" {3,}|\n", text))
    return "".join(f"<p>{_escaped(part)}</p>" for part in parts if part)


def _escaped(text: str) -> str:
    """Also escapes double quotes, because PHP's CSV reader misreads one after a backslash."""
    return escape(text, quote=False).replace('"', "&quot;")


def _normalized(text: str) -> str:
    """Removes the differences that are not edits: Moodle and its editor change white space, and a
    spreadsheet saves a question mark for a character that its encoding lacks."""
    visible = re.sub(r"[\s\u200b\ufeff]", "", APOSTROPHE.sub("'", text))
    return visible.encode("ascii", errors="replace").decode()
