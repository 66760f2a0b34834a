"""The grade of one exercise, and the formatting of points."""

from dataclasses import dataclass
from typing import NamedTuple

from book.exercises.model import Exercise


class Doubt(NamedTuple):
    """Why a mark needs a review, what to do, and whether the mark must wait for that review."""

    problem: str
    remedy: str
    withholds: bool = True


@dataclass(frozen=True)
class Grade:
    """The result of grading one exercise. A course can set `course_points`, the maximum points,
    and `share`, the fraction that was earned."""

    exercise: Exercise
    name: str
    passed: bool
    started: bool
    output: str
    seconds: float
    hidden: bool = False
    course_points: float | None = None
    share: float | None = None
    page: str = ""  # an HTML page that replays the failure of a student's project
    concern: Doubt | None = None

    @property
    def is_withheld(self) -> bool:
        return bool(self.concern and self.concern.withholds)

    @property
    def max_points(self) -> float:
        return self.exercise.points if self.course_points is None else self.course_points

    @property
    def score(self) -> float:
        return plain(self.max_points * (self.passed if self.share is None else self.share))


def total(grades: list[Grade]) -> str:
    return f"{plain(sum(g.score for g in grades))} of {plain(sum(g.max_points for g in grades))}"


def headline(grades: list[Grade]) -> str:
    """The total for a student, which is only provisional if a grade is withheld."""
    text = f"{total(grades)} points"
    is_withheld = any(grade.is_withheld for grade in grades)
    return f"Withheld for review (provisionally {text})" if is_withheld else text


def plain(points: float) -> float:
    """Rounds points for display: 10 instead of 10.0, and at most two decimals."""
    rounded = round(points, 2)
    return int(rounded) if rounded == int(rounded) else rounded
