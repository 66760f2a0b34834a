"""Tests that Moodle's grading worksheet is filled in with the marks of its submissions."""

import csv
import zipfile

import pytest

from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, worksheet

EASY = model.find("majorities/bars-and-blanks")  # nothing has to be compiled for it
HEAD = (
    'Identifier,"Full name","Email address",Status,Grade,"Maximum Grade","Grade can be changed",'
    '"Last modified (submission)","Last modified (grade)","Feedback comments"\n'
)
ROW = 'Participant {},{},{}@example.org,Submitted,{},"20,00",Yes,"Monday, 2 November",-,\n'


@pytest.fixture
def moodle(tmp_path):
    """Three students: a zip, a folder without an answer, and nothing."""
    names = (("12345", "Anna B"), ("345", "Carl"), ("7", "Dora"))
    sheet = HEAD + "".join(ROW.format(n, name, name.split()[0].lower(), "") for n, name in names)
    (tmp_path / "worksheet.csv").write_text("\ufeff" + sheet, encoding="utf-8")
    anna = tmp_path / "in" / "Anna B_12345_assignsubmission_file"
    anna.mkdir(parents=True)
    with zipfile.ZipFile(anna / "my work.zip", "w") as archive:
        for path, text in solutions.solution(EASY).items():
            archive.writestr(f"practice/{EASY.id}/{path}", text)
    carl = tmp_path / "in" / "Carl_345_assignsubmission_file" / EASY.id
    workspace.write(carl, workspace.starter(EASY))
    return tmp_path


def graded(folder, **more):
    sheet = folder / "worksheet.csv"
    assert batch.run(folder / "in", [], None, folder / "out", 1, moodle=sheet, **more)
    with (folder / "out" / "moodle.csv").open(newline="") as file:
        return {row["Email address"].split("@")[0]: row for row in csv.DictReader(file)}


def test_each_row_gets_the_marks_of_its_student(moodle):
    rows = graded(moodle)
    assert [rows[name]["Grade"] for name in ("anna", "carl", "dora")] == ["20", "0", ""]
    assert "10 of 10\n✓ all 37 lines" in rows["anna"]["Feedback comments"]
    assert "a blank is left" in rows["carl"]["Feedback comments"]
    assert rows["anna"]["Last modified (submission)"] == "Monday, 2 November"


def test_folders_may_have_the_names_of_students(moodle, capsys):
    (moodle / "in" / "Carl_345_assignsubmission_file").rename(moodle / "in" / "Carl@example.org")
    workspace.write(moodle / "in" / "guest" / EASY.id, solutions.solution(EASY))
    assert graded(moodle)["carl"]["Grade"] == "0"
    assert "guest: matches no student in the Moodle worksheet" in capsys.readouterr().err


def regraded(folder, mark, comment, **more):
    """Grades with this mark and comment in Anna's row. Returns both afterwards, and the review."""
    with (folder / "worksheet.csv").open(newline="", encoding="utf-8") as file:
        rows = list(csv.reader(file))
    rows[1][4], rows[1][-1] = mark, comment
    with (folder / "worksheet.csv").open("w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows(rows)
    row = graded(folder, **more)["anna"]
    return row["Grade"], row["Feedback comments"], (folder / "out" / "review.csv").read_text()


def test_a_different_mark_is_kept_and_listed_until_the_teacher_accepts_the_new_one(moodle, capsys):
    for old in ("0", "12,50", "absent"):
        mark, comment, review = regraded(moodle, old, "")
        assert (mark, comment) == (old, "")
        assert f"mark {old} is kept, but the grader gives 20" in review
        assert "--overwrite-marks" in capsys.readouterr().out
    for old, overwrite in (("20,00", False), ("-", False), ("0", True)):
        mark, comment, review = regraded(moodle, old, "See me.", overwrite_marks=overwrite)
        assert (mark, comment) == ("20", "See me.") and "Anna" not in review


def test_only_the_graders_unedited_comment_is_replaced(moodle):
    rows = graded(moodle)
    current, outdated = (rows[name]["Feedback comments"] for name in ("anna", "carl"))
    released = f"<pre>{EASY.id}: 0 of 10\nnot handed in\n</pre>"  # as 9c6e9bca writes it
    for comment in (outdated.replace("\n", "\r\n"), released):
        assert regraded(moodle, "", comment)[1] == current
    for comment in (f"{outdated}Why?", outdated.replace("\n", "\nWhy?", 1), "<pre>x = 1</pre>"):
        assert regraded(moodle, "", comment)[1] == comment


def test_a_mark_that_was_entered_for_a_withheld_submission_stays(moodle):
    workspace.write(moodle / "in" / "anna@example.org" / EASY.id, solutions.solution(EASY))
    mark, _, review = regraded(moodle, "15", "", overwrite_marks=True)
    assert mark == "15" and "mark 15 for Participant 12345 Anna B is kept" in review


@pytest.mark.parametrize(
    "text, message",
    [
        ("", "has no column Identifier — download the assignment's grading worksheet again"),
        (HEAD.replace("Maximum Grade", "Scale"), "has no column Maximum grade"),
        (HEAD + ROW.replace('"20,00"', "").format(1, "A", "a", ""), "has no valid maximum"),
        (HEAD + "Participant 1\n", "of Participant 1 has no valid maximum grade"),
    ],
)
def test_an_invalid_worksheet_is_rejected(tmp_path, text, message):
    (tmp_path / "w.csv").write_text(text)
    with pytest.raises(Refusal, match=message):
        worksheet.load(tmp_path / "w.csv")
