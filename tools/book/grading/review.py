"""Collects the problems that a teacher must review, and decides which marks are withheld until
then."""

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, NamedTuple

from book.common import spreadsheets, terminal
from book.common.paths import shown
from book.exercises import hidden_tests
from book.exercises.grades import plain
from book.grading import people, submissions
from book.grading.prepared import Paper
from book.grading.submissions import Submission
from weave.files import write_if_changed

FILE = "review.csv"
WITHHELD = "withheld"  # the folder for the feedback on withheld marks
COLUMNS = ("submission", "mark", "provisional points", "problem", "what to do")
LATE_COLUMNS = ("days late", "late penalty")
# What browsers and file managers append to the name of a second download or a copy.
DUPLICATE = re.compile(r"( ?\(\d+\)|( -)? copy( \d+)?)+$")


@dataclass(frozen=True)
class Concern:
    """A problem for the teacher to review. If `withholds` is set, it withholds the mark of
    `submission`, or the marks of the whole class if `submission` is empty. `quotation` follows the
    problem in the file, but is too long for the terminal."""

    submission: str
    problem: str
    remedy: str
    withholds: bool = True
    quotation: str = ""
    settled_by_mark: bool = True  # --mark releases the submission

    def __str__(self) -> str:
        return f"{self.submission}{': ' * bool(self.submission)}{self.problem} — {self.remedy}"


class Late(NamedTuple):
    """A submission's late days, and what they cost, such as "40 %". The penalty may be empty."""

    days: int
    penalty: str


@dataclass
class Review:
    """`by_hand` has the totals from --mark, or is None if the command lacks that option. `late`
    has the late submissions. `details` has a remark for the first row of a withheld mark."""

    concerns: list[Concern] = field(default_factory=list)
    by_hand: dict[str, float] | None = None
    late: dict[str, Late] = field(default_factory=dict)
    details: dict[str, str] = field(default_factory=dict)

    def add(self, *concerns: Concern) -> None:
        self.concerns.extend(concerns)

    def withholding(self, name: str) -> list[Concern]:
        found = [each for each in self.concerns if each.withholds and each.submission in ("", name)]
        is_marked = name in (self.by_hand or {})
        return [each for each in found if not (is_marked and each.settled_by_mark)]

    def withholding_reason(self, name: str) -> str:
        """Why a submission's mark is withheld; empty if the mark is certain."""
        problems = "; ".join(dict.fromkeys(each.problem for each in self.withholding(name)))
        return problems and f"withheld for review: {problems}"

    def write(self, file: Path, names: list[str], provisional: Mapping[str, float]) -> None:
        """Writes the review list even if it is empty, so that no list from an earlier run
        remains."""
        concerns = sorted(dict.fromkeys(self.concerns), key=lambda each: each.submission)
        rows: list[list[object]] = [[*COLUMNS, *LATE_COLUMNS]]
        details = dict(self.details)
        for concern in concerns:
            terminal.warn(str(concern))
            problem = ": ".join(filter(None, (concern.problem, concern.quotation)))
            for name in (
                names if concern.withholds and not concern.submission else [concern.submission]
            ):
                reasons = self.withholding(name) if name else []
                points = plain(provisional[name]) if reasons and name in provisional else ""
                detail = details.pop(name, "") if concern in reasons else ""
                text = "; ".join(filter(None, (problem, detail)))
                remedy = self._remedy(concern, reasons, name, f"{name}={points}")
                late = self.late.get(name, ("", ""))
                rows.append([name, WITHHELD * bool(reasons), points, text, remedy, *late])
        write_if_changed(file, spreadsheets.to_csv(rows))
        if concerns:
            count = sum(bool(self.withholding(name)) for name in names)
            terminal.line(f"Marks withheld: {count} of {len(names)}. Review {shown(file)}.")

    def _remedy(self, concern: Concern, reasons: list[Concern], name: str, mark: str) -> str:
        """Returns a row's advice. `reasons` withhold the row's mark, which is NAME=POINTS."""
        if not reasons:
            return "check the points that --mark sets" if concern.withholds else concern.remedy
        text = concern.remedy
        if concern not in reasons:
            text += f"; to release the mark, {reasons[0].remedy}"
        if self.by_hand is not None and all(each.settled_by_mark for each in reasons):
            penalty = self.late[name].penalty if name in self.late else ""
            which = f"the points that remain after the late penalty of {penalty}"
            option = f"--mark {shlex.quote(mark)}"
            text += f" (to enter {which if penalty else 'points'} by hand, run again with {option})"
        return text


def merged(concerns: Iterable[Concern]) -> list[Concern]:
    """Joins the problems that differ in nothing else, so that one cause gets one row even if it
    affects several exercises or files."""
    problems: dict[Concern, list[str]] = {}
    for concern in dict.fromkeys(concerns):
        problems.setdefault(replace(concern, problem=""), []).append(concern.problem)
    return [replace(concern, problem="; ".join(texts)) for concern, texts in problems.items()]


def submission_concerns(directory: Path, found: list[Submission]) -> Iterator[Concern]:
    """Yields concerns about stray files, and about submissions that may be from one student."""
    for name in submissions.stray_files(directory):
        problem = f"{name} is neither a folder nor an archive, so it is not graded"
        yield Concern(
            "", problem, "if it is a submission, unpack it into a folder", withholds=False
        )
    persons = {
        each.name: people.identify(DUPLICATE.sub("", people.plain(each.name))) for each in found
    }
    for submission in found:
        name = submission.name
        duplicates = [
            n for n, other in persons.items() if n != name and persons[name].may_be(other)
        ]
        if duplicates:
            problem = f"may be from the same student as {', '.join(duplicates)}"
            yield Concern(name, problem, "keep one submission, or give them distinct names")
        for upload in submission.more if persons[name].participant else ():
            if people.differ(persons[name], people.identify(upload.name)):
                problem = f"has the same participant ID as {upload.name}"
                yield Concern(name, problem, "download all submissions into an empty folder")


def hidden_test_concerns(
    file: Path, data: dict[str, Any], papers: list[tuple[Paper, ...]]
) -> tuple[Concern, ...]:
    """Hidden tests that no exercise uses, and points for hidden tests that do not exist.

    `papers` has the tests for each [[exercise]] of the course file: the book's, then any hidden.
    """
    folder = file.parent / data["hidden"] if "hidden" in data else None
    without = [public.exercise for public, *hidden in papers if not hidden]
    # A misplaced test may be meant for any exercise that can have hidden tests and has none.
    wanted = any(exercise.kind in hidden_tests.FILES for exercise in without)
    found = [
        Concern(
            "",
            f"{shown(path)} is not a hidden test of any exercise, so it is not run",
            "name it CHAPTER/EXERCISE/test.cpp, judge.cpp or mutants.toml, or remove it",
            wanted or any(path.parent.match(public.exercise.id) for public, *_ in papers),
        )
        for path in (hidden_tests.unused(folder) if folder else ())
    ]
    for table, (public, *hidden) in zip(data["exercise"], papers):
        if table.get("hidden_points") and not hidden:
            name = public.exercise.id
            add = f"add them in {shown(folder / name)}" if folder else "set `hidden`"
            problem = f"{name} has `hidden_points` but no hidden tests"
            found.append(Concern("", problem, f"{add}, or remove `hidden_points`"))
    return tuple(found)
