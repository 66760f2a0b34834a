"""Reads the option `--mark NAME=POINTS`, with which a teacher releases a withheld mark, and reports
a mark that hides newer work."""

import json
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from book.common.refusal import Refusal
from book.exercises.grades import plain
from book.grading import marks, people, regrading
from book.grading.course import Course
from book.grading.review import Concern
from weave.errors import did_you_mean

# The key in a feedback file's `extra_data` that has the points of --mark, and the digest of the
# uploads for which they were first given.
RECORD = "marked"


def parse(options: Sequence[str], names: list[str], course: Course) -> dict[str, float]:
    """Returns the total points by submission. `names` are the submissions."""
    _, maximum = course.total([g for item in course.items for g in marks.zero_grades(item, "")])
    found: dict[str, float] = {}
    for option in options:
        label, _, points = map(str.strip, option.rpartition("="))
        if not label or not regrading.NUMBER.fullmatch(points):
            raise Refusal(f"--mark {option} is not NAME=POINTS", "write, for example, --mark tom=8")
        if regrading.number(points) > maximum:
            raise Refusal(f"--mark {option} exceeds the maximum", f"give 0 to {maximum} points")
        similar = [name for name in names if people.identify(name).may_be(people.identify(label))]
        matching = [label] if label in names else similar
        if len(matching) != 1:
            remedy = did_you_mean(label, names, "copy the name from review.csv")
            raise Refusal(f"--mark {option} matches {len(matching)} submissions", remedy)
        if matching[0] in found:
            raise Refusal(f"--mark names {matching[0]} twice", "remove one")
        found[matching[0]] = plain(regrading.number(points))
    return found


def marked_uploads(feedback: Path, points: float, uploads: str) -> str:
    """Returns the digest of the uploads for which the teacher has chosen `points`. That is
    `uploads`, unless the earlier run that wrote `feedback` already had the same points."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        earlier_points, earlier = json.loads(feedback.read_text("utf-8"))["extra_data"][RECORD]
        if earlier_points == points:
            return str(earlier)
    return uploads


def concern(name: str, points: float, earned: float, has_changed: bool) -> Concern | None:
    """Reports `points` from --mark if they replace more points, or the points of uploads that have
    changed since the teacher chose the mark."""
    if points == earned or (points > earned and not has_changed):
        return None
    problem = f"the work in the folder earns {earned} points, but --mark sets {points}"
    problem = f"has newer work: {problem}" if has_changed else problem
    remedy = "if that mark was for earlier work, remove or change the --mark"
    return Concern(name, problem, remedy, withholds=False)


def note(points: float, maximum: float) -> str:
    """Returns the sentence that tells a student why the total is not the sum of the points."""
    return f"Your teacher has set the total to {points} of {maximum} points."
