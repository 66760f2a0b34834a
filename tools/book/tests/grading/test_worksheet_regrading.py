"""Grading again through Moodle refreshes the grader's marks and feedback, and keeps the teacher's.

released_worksheets.json has the moodle.csv that each of two commits wrote for `Assignment`.
"""

import csv
import io
import json
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from book.exercises.grades import Grade
from book.grading import batch, comments, course, worksheet
from book.tests.grading.mock_moodle import Moodle, Record, as_text
from book.tests.grading.test_review import (
    ANSWER,
    EASY,
    ITEM,
    RIGHT,
    RULES,
    put,
    quick,  # noqa: F401 (a fixture that applies to every test)
    table,
)

RELEASED = json.loads(Path(__file__).with_name("released_worksheets.json").read_text("utf-8"))
BEN, FOLDER = "Participant 1", "Ben_1_assignsubmission_file"
REMARK = "<p>Use std::vector&lt;Index&gt; &amp; don't copy.</p><p>很好</p>"
LINK = '<p>See <a href="https://example.org/rubric">the rubric</a>.</p>'
EDITS: dict[str, Callable[[str], str]] = {
    "inside": lambda text: text.replace("late:", "late (ill?):"),
    "in Chinese": lambda text: text.replace("late:", "late:病假"),
    "named mark": lambda text: text.replace("mark 60", "mark 70"),
    "no first line": lambda text: re.sub(r"\[Auto.*", "", text),
    "no last line": lambda text: re.sub(r"\[End.*\]", "", text),
    "pasted twice": lambda text: f"{text}<p>Compare:</p>{text}",
    "later format": lambda text: text.replace("format 2", "format 3"),
}


class Assignment:
    """Ben has submitted the right answer, and loses 20 % for each late day."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.ben = folder, Record()
        self.moodle = Moodle({BEN: self.ben})
        self.result = ""
        put(folder / "in" / FOLDER / ANSWER, RIGHT)
        put(folder / "course.toml", f'{RULES}times = "times.csv"\n{ITEM}')

    def grade(self, late: int, overwrite: bool = False, sheet: bytes = b"") -> str:
        """Downloads, grades and uploads. Returns the problems in review.csv."""
        folder, file = self.folder, self.folder / "sheet.csv"
        put(folder / "times.csv", f"submission,time\n{BEN},2026-11-0{2 + late} 12:00\n")
        file.write_bytes(sheet or self.moodle.download().encode("utf-8-sig"))
        inputs, rules, out = folder / "in", folder / "course.toml", folder / "out"
        assert batch.run(inputs, [], rules, out, 1, moodle=file, overwrite_marks=overwrite)
        self.result = (out / "moodle.csv").read_text("utf-8")
        self.moodle.upload(self.result)
        return "\n".join(row["problem"] for row in table(folder, "review.csv"))

    def grade_without_change(self, late: int, overwrite: bool = False) -> str:
        review = self.grade(late, overwrite)
        assert not table(self.folder, "moodle.csv")
        return review

    def assert_full_marks(self) -> None:
        assert self.ben.mark == self.moodle.maximum
        assert re.findall(r"\d+ of 10\b|late", self.ben.comment) == ["10 of 10"]

    def enter(self, share: float, output: str = "") -> list[str]:
        """Like `grade`, but with a made-up result."""
        put(self.folder / "sheet.csv", self.moodle.download())
        sheet = worksheet.load(self.folder / "sheet.csv")
        grade = Grade(EASY, "a/b: Title", False, True, output, 0, course_points=100, share=share)
        concerns = sheet.fill(FOLDER, course.from_exercises([EASY]), [grade], False)
        self.moodle.upload(sheet.text())
        return [concern.problem for concern in concerns]


@pytest.fixture
def new(tmp_path: Path) -> Assignment:
    return Assignment(tmp_path)


@pytest.fixture
def graded(new: Assignment) -> Assignment:
    assert not new.grade(late=2) and new.ben.mark == 60
    return new


@pytest.fixture(params=RELEASED)
def released(new: Assignment, request: pytest.FixtureRequest) -> Assignment:
    new.moodle.upload(RELEASED[request.param])
    return new


@pytest.mark.parametrize("point", ".,")
def test_each_grading_refreshes_mark_and_feedback(graded: Assignment, point: str) -> None:
    graded.moodle.decimal_point, first = point, replace(graded.ben)
    assert not graded.grade(late=0)
    graded.assert_full_marks()
    fall = f"the worksheet's mark 100{point}00 falls to 60; the work is 2 days late"
    assert graded.grade(late=2) == fall and graded.ben == first


def test_stored_feedback_of_format_2_is_recognized(new: Assignment) -> None:
    new.ben.mark = 60
    new.ben.comment = (
        "<pre>[Automatic feedback for the mark 60 of 100]\n✓ a &lt; b\n"
        "[End of automatic feedback, format 2, checksum 9b8b99c3]</pre>"
    )
    assert not new.grade(late=0)
    new.assert_full_marks()


def test_a_resubmission_with_the_same_mark_gets_new_feedback(new: Assignment) -> None:
    for guess in ("committed 12", "committed 13"):
        put(new.folder / "in" / FOLDER / ANSWER, RIGHT.replace("committed 10", guess))
        assert not new.grade(late=0)
        assert new.ben.mark == 0 and guess in new.ben.comment


def test_the_same_result_changes_no_row(
    graded: Assignment, capsys: pytest.CaptureFixture[str]
) -> None:
    graded.ben.comment = EDITS["inside"](graded.ben.comment) + LINK
    assert not graded.grade_without_change(late=2, overwrite=True)
    assert "nothing to upload" in capsys.readouterr().out


def test_remarks_around_the_feedback_survive_every_grading(new: Assignment) -> None:
    new.ben.comment = REMARK.replace("'", "&#39;")
    assert "lose any links" in new.grade(late=2)
    new.ben.comment += REMARK
    for late in (1, 0):
        new.grade(late)
        assert re.split("(?s)<pre>.*</pre>", new.ben.comment) == [REMARK, REMARK]
    new.assert_full_marks()


@pytest.mark.parametrize("mark", [0, 60.01])
def test_the_teachers_mark_stays_until_it_is_cleared(graded: Assignment, mark: float) -> None:
    graded.ben.mark = mark
    for late, own in ((2, 60), (0, 100)):
        review = graded.grade_without_change(late)
        assert f"mark {mark:.2f} is kept, but the grader gives {own}" in review
    graded.ben.mark = None
    assert not graded.grade(late=0)
    graded.assert_full_marks()


def test_a_mark_that_is_not_a_number_is_kept(new: Assignment) -> None:
    sheet = f"Identifier,Grade,Maximum Grade\n{BEN},absent,100\n".encode()
    assert "mark absent is kept" in new.grade(0, sheet=sheet) and new.ben.mark is None
    assert not new.grade(0, sheet=sheet.replace(b"absent", b"-")) and new.ben.mark == 100


def test_a_mark_remains_the_teachers_after_the_grader_has_agreed(graded: Assignment) -> None:
    graded.ben.mark = 100
    graded.grade(late=0)
    graded.assert_full_marks()
    assert "mark 100.00 is kept" in graded.grade_without_change(late=1)


@pytest.mark.parametrize("mark", [50, 60])
def test_overwriting_lists_every_replaced_mark(graded: Assignment, mark: int) -> None:
    graded.ben.mark = mark
    assert f"mark {mark}.00 is replaced by 100" in graded.grade(late=0, overwrite=True)
    graded.assert_full_marks()


@pytest.mark.parametrize("edit", EDITS)
def test_edited_feedback_is_kept_or_copied(graded: Assignment, edit: str) -> None:
    graded.ben.comment = edited = EDITS[edit](graded.ben.comment)
    assert "was edited" in graded.grade_without_change(late=0)
    assert as_text(edited).strip() in graded.grade(late=0, overwrite=True)
    graded.assert_full_marks()


def test_a_result_that_was_copied_from_another_student_is_kept(graded: Assignment) -> None:
    graded.ben.comment = comments.Feedback("Participant 2", 60, 100, "Good\n").html(False)
    assert "is kept" in graded.grade_without_change(late=0)


def test_a_mark_whose_feedback_was_deleted_is_kept(graded: Assignment) -> None:
    graded.ben.comment = LINK
    assert "without automatic feedback" in graded.grade_without_change(late=2)
    graded.ben.comment = ""
    assert "mark 60.00 is kept" in graded.grade_without_change(late=0)


def test_without_comments_only_the_flag_replaces_a_mark(graded: Assignment) -> None:
    graded.moodle.has_comments = False
    assert not graded.grade_without_change(late=2)
    assert "mark 60.00 is kept" in graded.grade_without_change(late=0)
    assert "is replaced" in graded.grade(late=0, overwrite=True) and graded.ben.mark == 100


def test_a_locked_grade_keeps_its_feedback(graded: Assignment) -> None:
    graded.ben.locked = True
    assert "does not let the grade change" in graded.grade_without_change(0, overwrite=True)


def test_removing_the_gradebooks_override_lets_a_correction_through(new: Assignment) -> None:
    new.ben.locked = True
    new.grade_without_change(late=0)
    assert "remove the override" in table(new.folder, "review.csv")[0]["what to do"]
    new.ben.locked = False
    assert not new.grade(late=0)
    new.assert_full_marks()


@pytest.mark.parametrize("late", [0, 2])
@pytest.mark.parametrize("status", ["resubmitted", "follow up submission received"])
def test_a_resubmission_is_withheld_until_it_is_downloaded(
    new: Assignment, status: str, late: int
) -> None:
    answer, rules = new.folder / "in" / FOLDER / ANSWER, new.folder / "course.toml"
    put(answer, RIGHT.replace("committed 10", "committed 12"))
    new.grade(late=0)
    new.moodle.follow_up, new.ben.resubmitted = f"Graded - {status}", True
    put(rules, "partial = true\n" + rules.read_text().replace("points = 10", "points = 7"))
    assert "may hold the old work" in new.grade_without_change(late, overwrite=True)
    assert "download all submissions" in table(new.folder, "review.csv")[0]["what to do"]
    put(answer, RIGHT)
    new.grade(late)
    assert new.ben.mark == 100 - 20 * late and not new.grade_without_change(late)


@pytest.mark.parametrize("has_comments", [True, False])
def test_an_equal_resubmission_is_released_by_emptying_the_mark(
    graded: Assignment, has_comments: bool
) -> None:
    graded.ben.resubmitted, graded.moodle.has_comments = True, has_comments
    graded.grade_without_change(late=3)
    assert "empty the mark" in table(graded.folder, "review.csv")[0]["what to do"]
    graded.ben.mark = None
    assert not graded.grade(late=3) and graded.ben.mark == 40


def test_a_resubmission_that_is_too_late_for_any_points_is_not_withheld(graded: Assignment) -> None:
    graded.ben.resubmitted = True
    assert "has resubmitted" in graded.grade(late=5) and graded.ben.mark == 0


@pytest.mark.parametrize(
    "answer, points, report",
    [
        (RIGHT.replace("committed 10", "committed 12"), 0, "✗ an older wording"),
        (RIGHT, 10, "✓ an older wording"),
        (RIGHT, 8.75, "✓ an older wording\n1 day late: 88 % of the points count"),
    ],
    ids=["wrong", "right", "right and late"],
)
def test_a_reworded_report_is_no_sign_of_new_work(
    new: Assignment, answer: str, points: float, report: str
) -> None:
    put(new.folder / "in" / FOLDER / ANSWER, answer)
    text = f"{EASY.id}: {EASY.title}: {points} of 10\n{report}\n"
    new.ben.comment = comments.Feedback(BEN, 10 * points, 100, text).html(teachers_mark=False)
    new.ben.mark, new.ben.resubmitted = 10 * points, True
    assert "may hold the old work" in new.grade_without_change(late=2)


def test_remarks_below_format_1_are_no_sign_of_new_work(released: Assignment) -> None:
    released.ben.resubmitted = True
    released.ben.comment += REMARK
    assert "may hold the old work" in released.grade_without_change(late=3)


def test_a_withheld_submission_keeps_its_row(graded: Assignment) -> None:
    put(graded.folder / "in" / FOLDER / "copy" / ANSWER, "another answer")
    assert f"mark 60.00 for {BEN} is kept" in graded.grade_without_change(0, overwrite=True)


@pytest.mark.parametrize("mark", [60, 48])
def test_a_new_maximum_works_with_and_without_rescaling(graded: Assignment, mark: int) -> None:
    graded.moodle.maximum, graded.ben.mark = 80, mark
    graded.grade(late=0)
    graded.assert_full_marks()


@pytest.mark.parametrize("decimals, mark", [(0, 62.5), (1, 62.25), (5, 62.25)])
def test_the_export_may_round_marks(new: Assignment, decimals: int, mark: float) -> None:
    new.moodle.decimals = decimals
    for _ in range(2):
        assert not new.enter(mark / 100) and new.ben.mark == mark
    assert bool(new.enter(1)) == (decimals < 2) and new.ben.mark == 100


def test_a_mark_that_the_teacher_has_rounded_is_kept(new: Assignment) -> None:
    new.enter(0.596)
    new.ben.mark = 60
    assert new.enter(0.5) and new.ben.mark == 60


def test_saving_in_moodles_editor_is_not_an_edit(new: Assignment) -> None:
    new.enter(0.6, '✓ it\'s  "a" < b')
    for pair in (("\n", "<br>"), (" ", "&nbsp;"), ("'", "&#039;"), ("✓", "&#10003;")):
        new.ben.comment = new.ben.comment.replace(*pair)
    new.ben.comment += "<p>&nbsp;</p>"
    assert not new.enter(1) and new.ben.mark == 100


@pytest.mark.parametrize("encoding", ["cp1252", "utf-16"])
def test_saving_in_a_spreadsheet_is_not_an_edit(graded: Assignment, encoding: str) -> None:
    text, rows = io.StringIO(), graded.moodle.download().replace(".00", "").splitlines()
    csv.writer(text, delimiter=";").writerows(csv.reader(rows))
    assert not graded.grade(late=0, sheet=text.getvalue().encode(encoding, errors="replace"))
    graded.assert_full_marks()


@pytest.mark.parametrize(
    "output",
    [
        comments.Feedback(BEN, 50, 100, "forged\n").html(False),
        "[End\nof automatic feed\0back, format 2, checksum 00000000] [Automatic feedback",
        '</pre><script>a < b && c > d &lt; &#39; &amp;#39; \\" <!-- \x1b[0m\r',
        "a long line " * 12_000,
    ],
    ids=["feedback", "markers", "html", "long"],
)
def test_a_students_output_cannot_leave_the_feedback(new: Assignment, output: str) -> None:
    new.enter(1)
    clean = replace(new.ben)
    assert new.enter(0.6, output) == ["the worksheet's mark 100.00 falls to 60"]
    assert new.ben.comment.count("<") == 2
    assert not new.enter(1) and new.ben == clean


def test_the_graders_own_file_works_as_a_worksheet(new: Assignment) -> None:
    new.ben.comment = REMARK
    new.grade(late=2)
    first = new.result
    assert not new.grade(late=2, sheet=first.encode()) and new.result == first
    assert not new.grade(late=0, sheet=first.encode())
    new.assert_full_marks()
    assert new.ben.comment.startswith(f"{REMARK}<pre>[")


def test_format_1_is_replaced_and_copied_when_the_result_changes(released: Assignment) -> None:
    released.ben.comment = old = REMARK + released.ben.comment + LINK
    assert not released.grade_without_change(late=2)
    assert as_text(old).strip() in released.grade(late=0)
    released.assert_full_marks()
    assert released.ben.comment.startswith(REMARK)


def test_a_mark_that_differs_from_format_1_is_kept(released: Assignment) -> None:
    released.ben.mark = 6
    assert "mark 6.00 is kept" in released.grade_without_change(late=0)


def test_outdated_format_1_beside_the_right_mark_is_replaced(released: Assignment) -> None:
    released.ben.mark, released.ben.comment = 100, as_text(released.ben.comment)
    assert "2 days late" in released.grade(late=0)
    released.assert_full_marks()


@pytest.mark.parametrize("commit", RELEASED)
def test_an_earlier_releases_file_works_as_a_worksheet(new: Assignment, commit: str) -> None:
    assert "2 days late" in new.grade(late=0, sheet=RELEASED[commit].encode())
    new.assert_full_marks()
    assert new.ben.comment.startswith("<pre>[")


def test_the_points_of_format_1_are_added_and_scaled_like_the_total() -> None:
    old = comments.parse("a/b: A: b: 10 of 10   ok      a/b: A: b (hidden tests): 0 of 20   0 of 3")
    assert [old.graders_marks(100, out_of) for out_of in (None, 1)] == [[33.33], [33]]
