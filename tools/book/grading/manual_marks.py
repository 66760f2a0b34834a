"""Reads the option `--mark NAME=POINTS`, with which a teacher releases a withheld mark."""

from __future__ import annotations

from collections.abc import Sequence

from book.common.refusal import Refusal
from book.exercises.grades import plain
from book.grading import marks, people, regrading
from book.grading.course import Course
from weave.errors import did_you_mean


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


def note(points: float, maximum: float) -> str:
    """Returns the sentence that tells a student why the total is not the sum of the points."""
    return f"Your teacher has set the total to {points} of {maximum} points."
