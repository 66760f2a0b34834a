"""Extensions, groups and odd file names give the right mark, or a mark that is withheld."""

import json
import os

import pytest

from book.common import spreadsheets
from book.grading import batch, gradescope
from book.tests.grading.test_review import (
    ANSWER,
    EASY,
    HEAD,
    ITEM,
    RIGHT,
    RULES,
    graded,
    put,
    quick,  # noqa: F401 (a fixture that applies to every test)
    table,
)

MIA = "Mia Berg_101_assignsubmission_file"
GRANTED = "Submitted for grading - Extension granted until: {}, 11:59 PM"
GBK_NAME = os.fsdecode("学生甲".encode("gbk"))


def worksheet(folder, status, name="sheet.csv"):
    """Mia has submitted two days after the course's deadline."""
    row = ["Participant 101", "Mia Berg", "m@example.org", status, "", "10", "4 Nov 2026, 9:30 AM"]
    put(folder / name, spreadsheets.to_csv([[*HEAD, "Last modified (submission)"], row]))
    put(folder / "in" / MIA / ANSWER, RIGHT)
    return folder / name


@pytest.mark.parametrize(
    "status, points",
    [
        ("Submitted for grading", "6"),
        (GRANTED.format("Friday, 6 November 2026"), "10"),
        (GRANTED.format("Friday, 6 November 2026") + " - Graded", "10"),
        (GRANTED.format("Tuesday, 3 November 2026"), "8"),
        (GRANTED.format("Sunday, 1 November 2026"), "6"),
        (GRANTED.format("Freitag"), ""),
        ("Submitted, with an extension", ""),
    ],
)
@pytest.mark.parametrize("own_table", ["", 'times = "times.csv"\n'])
def test_late_days_count_from_the_end_of_a_moodle_extension(tmp_path, status, points, own_table):
    put(tmp_path / "course.toml", f"{RULES}{own_table}{ITEM}")
    put(tmp_path / "times.csv", "submission,time\nMia Berg,2026-11-04 09:30\n")
    assert graded(tmp_path, worksheet(tmp_path, status)) == {MIA: points}
    assert [row["Grade"] for row in table(tmp_path, "moodle.csv")] == ([points] if points else [])


def test_an_extension_without_a_time_zone_is_reviewed(tmp_path):
    put(tmp_path / "course.toml", f"due = 2026-11-02T23:59:00+01:00\n{ITEM}")
    assert graded(tmp_path, worksheet(tmp_path, GRANTED.format("6 November 2026"))) == {MIA: ""}
    assert "has an extension" in table(tmp_path, "review.csv")[-1]["problem"]


@pytest.mark.parametrize("until, points", [("6 November 2026", "10"), ("Freitag", "")])
def test_an_extension_on_an_earlier_sheet_costs_no_late_budget(tmp_path, until, points):
    worksheet(tmp_path, GRANTED.format(until), "old.csv")
    put(tmp_path / "old.toml", f'{RULES}times = "old.csv"\n{ITEM}')
    put(tmp_path / "course.toml", f'{RULES}late_budget = 2\nearlier = ["old.toml"]\n{ITEM}')
    assert graded(tmp_path, worksheet(tmp_path, "Submitted")) == {MIA: points}


def test_the_column_due_extends_only_the_deadline_of_its_row(tmp_path):
    dues = {"ann": "", "bob": "2026-11-06 23:59", "eva": "2026-11-06"}
    rows = [[name, due, "2026-11-04 09:30"] for name, due in dues.items()]
    put(tmp_path / "times.csv", spreadsheets.to_csv([["submission", "due", "time"], *rows]))
    put(tmp_path / "course.toml", f'{RULES}times = "times.csv"\n{ITEM}')
    for name in dues:
        put(tmp_path / "in" / name / ANSWER, RIGHT)
    assert graded(tmp_path) == {"ann": "6", "bob": "10", "eva": ""}


@pytest.mark.parametrize(
    "rules, own_days, points",
    [
        ("late_loss = 20\n", [3], 8),
        ("late_loss = 20\n", [3, 6], 10),
        (RULES, [3], 6),
        (RULES, [6], 10),
    ],
)
def test_gradescope_uses_the_students_own_due_date(tmp_path, rules, own_days, points):
    def due(day):
        return {"assignment": {"due_date": f"2026-11-0{day}T23:59:00+01:00"}}

    metadata = due(3) | {"created_at": "2026-11-04T09:30:00Z", "users": [*map(due, own_days)]}
    put(tmp_path / "submission_metadata.json", json.dumps(metadata))
    put(tmp_path / gradescope.COURSE, rules + ITEM)
    put(tmp_path / "submission" / ANSWER, RIGHT)
    gradescope.grade_submission(tmp_path)
    assert json.loads((tmp_path / "results" / "results.json").read_text())["score"] == points


def test_no_file_name_stops_the_class(tmp_path):
    folder = tmp_path / "in"
    for name in ("plain", GBK_NAME, GBK_NAME * 30, "x" * 255, "x" * 254 + "y", "two\nlines"):
        put(folder / name / ANSWER, RIGHT)
    put(folder / "plain" / EASY.id / f"{GBK_NAME}.txt", "notes")
    (folder / "plain" / "link").symlink_to(GBK_NAME)
    put(folder / f"{GBK_NAME}.zip", {ANSWER: RIGHT})
    put(folder / f"{GBK_NAME}2.zip", "damaged")
    put(folder / f"{GBK_NAME}.csv2" / f"{GBK_NAME}-answer.txt", RIGHT)
    put(folder / f"list {GBK_NAME}.csv", "")
    put(tmp_path / "course.toml", ITEM)
    out, alike = tmp_path / "out", tmp_path / "alike"
    assert batch.run(folder, [], tmp_path / "course.toml", out, 1, compared=alike)
    points = [row["points"] for row in table(tmp_path, "grades.csv")]
    assert sorted(points) == ["", "", *["10"] * 6]
    assert len(list(out.glob("*.json"))) == 6
    assert r"\xd7.txt" in json.loads((out / "plain.json").read_text())["tests"][0]["output"]


@pytest.mark.parametrize(
    "name, groups",
    [
        ("第一组", ["第一组", "第二组"]),
        ("Team Wang", ["Team Wang", "Team Li"]),
        ("1", ["1", "2"]),
        ("学生甲", ["", ""]),
        ("Li Wang", ["", ""]),
    ],
)
def test_a_folder_with_the_id_of_another_student_gives_that_student_no_mark(tmp_path, name, groups):
    students = ["Li Wang", "Mei Wang"] if name.isascii() else ["学生甲", "学生丙"]
    rows = [[f"Participant {n}", *cells, "", "10"] for n, *cells in zip((1, 3), students, groups)]
    head = ["Identifier", "Full name", "Group", "Grade", "Maximum Grade"]
    put(tmp_path / "sheet.csv", spreadsheets.to_csv([head, *rows]))
    put(tmp_path / "course.toml", ITEM)
    put(tmp_path / "in" / f"{name}_3_assignsubmission_file" / ANSWER, RIGHT)
    graded(tmp_path, tmp_path / "sheet.csv")
    assert not table(tmp_path, "moodle.csv")
    (concern,) = table(tmp_path, "review.csv")
    assert concern["provisional points"] == "10"
    assert ("group" in concern["problem"]) == any(groups)


def test_a_group_does_not_get_the_submission_time_of_another_student(tmp_path):
    worksheet(tmp_path, "Submitted")
    (tmp_path / "in" / MIA).rename(tmp_path / "in" / MIA.replace("Mia Berg", "第一组"))
    put(tmp_path / "course.toml", f'{RULES}times = "sheet.csv"\n{ITEM}')
    assert list(graded(tmp_path).values()) == [""]


@pytest.mark.parametrize(
    "name, folder, encoding",
    [
        ("张 玥", "张玥", "GBK"),
        ("学生甲", "学生甲", "GBK"),
        ("Jörg Größe", "Jorg Große", "Windows-1252"),
    ],
)
def test_a_worksheet_in_a_legacy_encoding_keeps_its_names(tmp_path, capsys, name, folder, encoding):
    sheet = f"Identifier,Full name,Grade,Maximum Grade\r\nParticipant 1,{name},,10\r\n"
    (tmp_path / "sheet.csv").write_bytes(sheet.encode(encoding))
    put(tmp_path / "course.toml", ITEM)
    put(tmp_path / "in" / f"{folder}_1_assignsubmission_file" / ANSWER, RIGHT)
    graded(tmp_path, tmp_path / "sheet.csv")
    (row,) = table(tmp_path, "moodle.csv")
    assert (row["Full name"], row["Grade"]) == (name, "10")
    assert capsys.readouterr().err.count(f"is read as {encoding}") == 1
