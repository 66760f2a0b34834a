"""Plays random terms against the mock of Moodle. Each mark is right, or review.csv names a doubt.

The right marks are calculated here from what the students did, without the grader's code.
To play more terms, set TERMS to their number.
"""

import os
import random
import shutil
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import NamedTuple
from zoneinfo import ZoneInfo

import pytest

from book.exercises.checker import Verdict
from book.grading import batch, doubts, marks, sandbox
from book.grading.submissions import Submission
from book.tests.grading.mock_moodle import NOTHING, REOPENED, SUBMITTED, Moodle, Record
from book.tests.grading.test_doubts import OTHER, progress, zipped
from book.tests.grading.test_review import (
    ANSWER,
    ITEM,
    RIGHT,
    STARTER,
    put,
    quick,  # noqa: F401 (a fixture that applies to every test)
    table,
)
from book.tests.grading.test_unread import DOWNLOAD, EARLIER, LITTER, UNREAD

pytestmark = pytest.mark.filterwarnings("ignore:Duplicate name")
TERMS = int(os.environ.get("TERMS", "24"))
NAMES = ("Ada", "Ben", "Cem", "Dana", "Eva", "Finn")
NEARLY = RIGHT.replace("committed 10", "committed 12")  # 16 of the 17 lines that count
# Each sheet also has a Fill without points, whose only answer compiles in the page alone.
FILL = f'[[exercise]]\nid = "{OTHER}"\npoints = 0\n'
CODE = {"code/raft/quorum/majority.cpp": "auto index = std::max(0ULL, Index{});\n"}
UNCOMPILED = tuple((f"{OTHER}/{path}", text) for path, text in CODE.items())


class Work(NamedTuple):
    """The members of a zip file, and their mark. The mark is None if it must be withheld."""

    worth: float | None
    members: tuple[tuple[str, str], ...]


CERTAIN = [
    Work(100, ((ANSWER, RIGHT),)),
    Work(100, ((ANSWER, RIGHT), (ANSWER, RIGHT), progress())),
    Work(100 * 16 / 17, ((ANSWER, NEARLY), progress("started"))),
    Work(0, ((ANSWER, STARTER), ("progress.json", "{"))),
    Work(100, ((DOWNLOAD, RIGHT.replace("committed 10", "committed 10  # the third")),)),
    Work(0, ((ANSWER, STARTER), *LITTER.items(), *EARLIER.items())),
]
LISTED = Work(100, ((ANSWER, RIGHT), *UNCOMPILED, progress("started", OTHER, compiled=["0"])))
DOUBTFUL = [
    Work(None, ((ANSWER, NEARLY), progress())),
    Work(None, ((ANSWER, "{\\rtf1 " + RIGHT),)),
    Work(None, ((ANSWER, RIGHT), (ANSWER, STARTER))),
    Work(None, (*UNCOMPILED, progress("started", OTHER, compiled=[doubts.checksum(CODE)]))),
    *(Work(None, ((ANSWER, STARTER), file)) for file in UNREAD.items()),
]
# Days on which the clocks changed.
CHANGES = [
    ("Europe/Berlin", datetime(2025, 10, 26)),
    ("Europe/London", datetime(2025, 3, 30)),
    ("America/New_York", datetime(2025, 11, 2)),
    ("Australia/Sydney", datetime(2025, 10, 5)),
]
TEACHERS_MARK = 77
BY_HAND = 4.5  # points of 10, for --mark
DAY = timedelta(days=1)


@dataclass
class Student:
    """What a student has really done on one sheet."""

    id: int
    record: Record
    work: Work | None = None
    uploaded_at: datetime | None = None
    attempts: int = 1
    downloaded: Work | None = None  # the work in the teacher's folder
    saved_days: int = 0  # the late days when the teacher last saved `times`
    marked: Work | None = None  # the work for which the teacher has chosen a --mark

    @property
    def folder(self) -> str:
        return f"{self.record.name}_{self.id}_assignsubmission_file"


@dataclass
class Sheet:
    folder: Path
    due: datetime
    students: list[Student]
    moodle: Moodle
    now: datetime
    is_copied: bool = False  # the old download was unpacked again, which hides its age
    earlier: list[Sheet] = field(default_factory=list)

    def days_late(self, student: Student) -> int:
        """A late day ends when the local clock shows the deadline's time of day again."""
        end, days = student.record.extension or self.due, 0
        while student.uploaded_at and student.uploaded_at > (end + days * DAY).astimezone(UTC):
            days += 1
        return days


class Term:
    """In an orderly term, students upload once, and the teacher edits and forgets nothing."""

    def __init__(self, folder: Path, seed: int, is_orderly: bool) -> None:
        self.rng = rng = random.Random(seed)
        self.is_orderly = is_orderly
        zone, change = rng.choice(CHANGES)
        self.zone = ZoneInfo(zone)
        self.loss, self.free_days = rng.choice([10, 20, 50, 100]), rng.choice([0, 0, 1])
        self.times = rng.choice(["", "saved.csv", "saved.csv", "own.csv"])
        self.budget = rng.choice([0, 2, 3]) if self.times else 0
        first = change - rng.randint(1, 6) * DAY + timedelta(minutes=rng.choice([720, 1439]))
        self.sheets: list[Sheet] = []
        for week in range(3):
            self._add_sheet(folder / str(week), (first + 7 * week * DAY).replace(tzinfo=self.zone))

    def _add_sheet(self, folder: Path, due: datetime) -> None:
        ids = self.rng.sample(range(100, 120), len(NAMES))
        students = [Student(n, Record(name=name, status=NOTHING)) for n, name in zip(ids, NAMES)]
        moodle = Moodle({f"Participant {s.id}": s.record for s in students}, zone=self.zone)
        sheet = Sheet(folder, due, students, moodle, due.astimezone(UTC) - DAY)
        sheet.earlier = list(self.sheets)
        self.sheets.append(sheet)
        offsets = ["", f"{due:%z}"] + [f"{self.sheets[0].due:%z}"] * (not self.is_orderly)
        rules = [
            f'due = "{due:%Y-%m-%dT%H:%M}{self.rng.choice(offsets)}"\nzone = "{self.zone}"',
            f"partial = true\nlate_loss = {self.loss}\nfree_days = {self.free_days}",
        ]
        if self.times:
            rules.append(f'times = "{self.times}"')
        if self.times == "own.csv":
            rules.append('extensions = "saved.csv"')
        if self.budget:
            earlier = [str(each.folder / "course.toml") for each in sheet.earlier]
            rules.append(f"late_budget = {self.budget}\nearlier = {earlier}")
        put(folder / "course.toml", "\n".join([*rules, ITEM, FILL]))

    def play(self) -> None:
        for sheet in self.sheets:
            self._upload(sheet, sheet.students[0])  # the grader rejects an empty folder
            for _ in range(3):
                self._play_round(sheet)
            if sheet.earlier:
                self._play_round(self.rng.choice(sheet.earlier))

    def _play_round(self, sheet: Sheet) -> None:
        start, days = sheet.now, self.rng.randint(1, 3)
        for student in sheet.students:
            # Half of the events are within an hour of the deadline's time of day.
            minutes = self.rng.choice([self.rng.randint(-60, 60), self.rng.randint(-1300, 0)])
            sheet.now = max(
                start + timedelta(minutes=1),
                sheet.due.astimezone(UTC)
                + ((start - sheet.due).days + self.rng.randint(1, days)) * DAY
                + timedelta(minutes=minutes),
            )
            self._act(sheet, student)
        sheet.now = start + days * DAY + timedelta(minutes=61)
        self._download(sheet)
        self._grade(sheet)

    def _act(self, sheet: Sheet, student: Student) -> None:
        record, rng = student.record, self.rng
        if rng.random() < 0.1 and not (self.is_orderly and record.extension):
            record.extension = sheet.due + rng.randint(1, 4) * DAY
        if record.status != SUBMITTED:
            if rng.random() < 0.6:
                self._upload(sheet, student)
            return
        actions = ["wait", "wait", "upload", "upload", "reopen", "remove", "edit", "empty"]
        action = "wait" if self.is_orderly else rng.choice(actions)
        if action == "upload":
            self._upload(sheet, student)
        elif action in ("edit", "empty"):
            record.mark = TEACHERS_MARK if action == "edit" else None
            record.resubmitted = False
        elif student is sheet.students[0]:
            return
        elif action == "reopen":
            record.reopen(sheet.now)
            student.attempts += 1
        elif action == "remove" and student.attempts == 1:
            record.status, student.work, student.uploaded_at = NOTHING, None, None

    def _upload(self, sheet: Sheet, student: Student) -> None:
        works = self.rng.choices([CERTAIN, [LISTED], DOUBTFUL[:4], DOUBTFUL], [14, 1, 2, 3])[0]
        works = CERTAIN if self.is_orderly else works
        student.work, student.uploaded_at = self.rng.choice(works), sheet.now
        student.record.submit(sheet.now)

    def _download(self, sheet: Sheet) -> None:
        folder = sheet.folder
        may_forget = not self.is_orderly and (folder / "in").exists()
        put(folder / "fresh.csv", sheet.moodle.download())
        if not may_forget or self.rng.random() < 0.6:
            shutil.copy(folder / "fresh.csv", folder / "saved.csv")
            rows = [f"{s.record.name},{s.uploaded_at or '-'}" for s in sheet.students]
            put(folder / "own.csv", "\n".join(["submission,time", *rows]))
            for student in sheet.students:
                student.saved_days = sheet.days_late(student)
        action = self.rng.choice(["download", "keep", "copy"]) if may_forget else "download"
        if action == "keep":
            return
        sheet.is_copied = action == "copy"
        shutil.rmtree(folder / "in", ignore_errors=True)
        for student in sheet.students:
            if action == "download":
                student.downloaded = student.work if student.record.status == SUBMITTED else None
            if student.downloaded:
                zipped(folder / "in" / student.folder / "work.zip", student.downloaded.members)
                os.utime(folder / "in" / student.folder, (0, sheet.now.timestamp()))

    def right_mark(self, sheet: Sheet, student: Student) -> float | None:
        """As the manual says, the budget counts earlier sheets as their `times` were saved."""
        if student.work is None or student.work.worth is None:
            return None
        at = sheet.students.index(student)
        spent = sum(max(0, each.students[at].saved_days - self.free_days) for each in sheet.earlier)
        days = sheet.days_late(student) - self.free_days - max(0, self.budget - spent)
        return student.work.worth * max(0, 100 - self.loss * max(0, days)) / 100

    def _grade(self, sheet: Sheet) -> None:
        folder = sheet.folder
        rules, worksheet = folder / "course.toml", folder / "fresh.csv"
        for student in sheet.students:
            if not student.downloaded:
                student.marked = None
            elif student.downloaded in DOUBTFUL and not student.marked and self.rng.random() < 0.3:
                student.marked = student.downloaded
        hand = [f"{student.folder}={BY_HAND}" for student in sheet.students if student.marked]
        out = folder / "out"
        assert batch.run(folder / "in", [], rules, out, 1, moodle=worksheet, by_hand=hand)
        review = table(folder, "review.csv")
        assert not (self.is_orderly and review)
        before = [(s.record.mark, s.record.resubmitted) for s in sheet.students]
        sheet.moodle.upload((folder / "out/moodle.csv").read_text("utf-8"))
        for student, (old, was_resubmitted) in zip(sheet.students, before):
            problems = [
                row["problem"]
                for row in review
                if row["submission"] == student.folder or f"t {student.id} " in row["problem"]
            ]
            new = student.record.mark
            assert old != TEACHERS_MARK or new == old, f"the teacher's mark is lost: {student}"
            rows = [row for row in review if row["submission"] == student.folder]
            self._assert_rows(sheet, student, rows)
            if student.downloaded in DOUBTFUL and not student.marked:
                is_withheld = any(row["mark"] for row in rows)
                assert is_withheld and new == old, f"a doubtful mark is uploaded: {student}"
            if old is not None and new is not None and new < old:
                fall = f"{old:.2f} falls to {new:g}"
                assert any(fall in each for each in problems), f"an unlisted fall: {student}"
            if all("falls to" in each or each.endswith("does not compile") for each in problems):
                self._assert_right(sheet, student, old, was_resubmitted)

    def _assert_rows(self, sheet: Sheet, student: Student, rows: list[dict[str, str]]) -> None:
        """Checks what a student's rows in review.csv must say."""
        problems = [row["problem"] for row in rows]
        assert sum("not graded" in each for each in problems) <= 1, f"a cause twice: {student}"
        if student.downloaded == LISTED:
            assert f"the answer to {OTHER} does not compile" in problems, student
        if student.marked and student.marked != student.downloaded:
            assert any("has newer work" in each for each in problems), f"hidden: {student}"
        is_time_certain = not self.times and f"{sheet.due:%z}" == f"{self.sheets[0].due:%z}"
        if is_time_certain and student.record.status == SUBMITTED:
            days = sheet.days_late(student)
            loss = min(100, self.loss * max(0, days - self.free_days))
            late = (str(days or ""), f"{loss} %" * bool(loss))
            assert all((row["days late"], row["late penalty"]) == late for row in rows), student

    def _assert_right(
        self, sheet: Sheet, student: Student, old: float | None, was_resubmitted: bool
    ) -> None:
        """Checks a student about whom review.csv names no doubt."""
        record = student.record
        if record.status != SUBMITTED and record.mark == old:
            return  # Moodle has no work to grade
        if student.downloaded and self.budget:  # later sheets depend on the saved days
            is_saved = student.saved_days == sheet.days_late(student) or record.status == REOPENED
            assert is_saved, f"outdated times: {student}"
        is_hidden = sheet.is_copied and record.status == SUBMITTED and not was_resubmitted
        if is_hidden and student.downloaded != student.work:
            return  # the manual names this limit
        right = self.right_mark(sheet, student)
        assert record.mark == pytest.approx(right, abs=0.06), f"a wrong mark: {student}"


@pytest.fixture(autouse=True)
def one_sandbox(monkeypatch: pytest.MonkeyPatch) -> None:
    """Saves the two processes that each grading would start to try the sandbox."""
    monkeypatch.setattr(sandbox, "find", cache(sandbox.find))


@pytest.fixture(autouse=True)
def no_compiler(monkeypatch: pytest.MonkeyPatch) -> None:
    """Gives the Fill's result without a build. test_uncompiled.py uses the real compiler."""
    validated, check_answer = batch.validated, marks.check_answer
    unbuilt, broken = marks.GradingSetup(None, frozenset()), Verdict(False, ["✗"], broken=True)
    monkeypatch.setattr(
        batch, "validated", lambda p, box: unbuilt if p.exercise.id == OTHER else validated(p, box)
    )
    monkeypatch.setattr(
        marks,
        "check_answer",
        lambda p, *a: broken if p.exercise.id == OTHER else check_answer(p, *a),
    )


@pytest.fixture(autouse=True)
def simulated_download_times(monkeypatch: pytest.MonkeyPatch) -> None:
    """A test can set a folder's modification time, but not its change time."""

    def arrived_at(submission: Submission) -> datetime:
        return datetime.fromtimestamp(submission.path.stat().st_mtime, UTC)

    monkeypatch.setattr(Submission, "arrived_at", arrived_at)


@pytest.mark.parametrize("seed", range(TERMS))
def test_each_mark_is_right_or_listed(tmp_path: Path, seed: int) -> None:
    Term(tmp_path, seed, is_orderly=False).play()


@pytest.mark.parametrize("seed", range(TERMS // 3))
def test_an_orderly_term_has_right_marks_and_no_review(tmp_path: Path, seed: int) -> None:
    Term(tmp_path, seed, is_orderly=True).play()
