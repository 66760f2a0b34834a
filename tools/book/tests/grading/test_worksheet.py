"""Tests that Moodle's grading worksheet is filled in with the marks of its submissions."""

import csv
import zipfile

import pytest

from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, worksheet
from book.tests.grading.test_review import quick  # noqa: F401 (a fixture for every test)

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


def graded(folder):
    sheet = folder / "worksheet.csv"
    assert batch.run(folder / "in", [], None, folder / "out", 1, moodle=sheet)
    with (folder / "out" / "moodle.csv").open(newline="") as file:
        return {row["Email address"].split("@")[0]: row for row in csv.DictReader(file)}


def test_each_row_gets_the_marks_of_its_student(moodle):
    rows = graded(moodle)
    assert {name: row["Grade"] for name, row in rows.items()} == {"anna": "20", "carl": "0"}
    assert "10 of 10\n✓ all 37 lines" in rows["anna"]["Feedback comments"]
    assert "a blank is left" in rows["carl"]["Feedback comments"]
    assert rows["anna"]["Last modified (submission)"] == "Monday, 2 November"


def test_folders_may_have_the_names_of_students(moodle, capsys):
    (moodle / "in" / "Carl_345_assignsubmission_file").rename(moodle / "in" / "Carl@example.org")
    workspace.write(moodle / "in" / "guest" / EASY.id, solutions.solution(EASY))
    assert graded(moodle)["carl"]["Grade"] == "0"
    assert "guest: matches no student in the Moodle worksheet" in capsys.readouterr().err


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
