"""Tests tables of submission times in common formats, and the late-day budget of a term."""

import csv
import unicodedata
from datetime import datetime

import pytest

from book.common import spreadsheets
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, course, times

EASY = "majorities/bars-and-blanks"
DUE = datetime.fromisoformat("2026-10-24T20:00:00+02:00")  # summer time ends the next night


def table(tmp_path, text, encoding="utf-8"):
    (tmp_path / "times.csv").write_bytes(text.encode(encoding))
    return times.load(tmp_path / "times.csv", None)


@pytest.mark.parametrize(
    "text, encoding",
    [
        ("submission;time\r\njörg;2026-10-26T19:00:00+01:00\r\n;\r\n", "cp1252"),
        ("Time , Submission\n2026-10-26 18:00, Jörg.zip\n", "utf-8-sig"),
        ("Sheet 2, late work, all groups\n\nsubmission;time\njörg;2026/10/26 18:00\n", "utf-8"),
        ("submission,time\rjörg,Oct 26, 2026, 6:00 PM\r", "utf-8"),
        ("submission\ttime\njörg\t26.10.2026 18:00\n", "utf-16"),
        ('sep=,\nsubmission,time\njörg,"Monday, 26 October 2026, 6:00 PM"\nmia,-\n', "utf-8"),
        ("submission,time\njörg,2026-10-26T18:00Z\njörg,2026-10-20T18:00Z\n", "utf-8"),
    ],
)
@pytest.mark.parametrize(
    "folder", [unicodedata.normalize("NFD", "jörg"), "JÖRG_17_assignsubmission_file_"]
)
def test_a_table_is_read_as_a_spreadsheet_saves_it(tmp_path, text, encoding, folder):
    loaded = table(tmp_path, text, encoding)
    assert loaded.days_late(folder, DUE) == 2
    assert (loaded.rows[0].ambiguity == times.NO_ZONE) == ("Z\n" not in text and "+01" not in text)


@pytest.mark.parametrize(
    "text, message",
    [
        ("name,time\n", "lacks the column submission"),
        ("", "lacks the column submission"),
        (
            "submission,time\nmia,11/02/2026 10:00\n",
            "mia has the invalid submission time `11/02/2026 10:00`",
        ),
        ("PK\3\4", "is a spreadsheet.* — save it as CSV"),
    ],
)
def test_an_invalid_table_is_rejected(tmp_path, text, message):
    with pytest.raises(Refusal, match=message):
        table(tmp_path, text)


@pytest.mark.parametrize(
    "zone, submitted, days",
    [
        ("", "2026-10-25T19:30:00+01:00", 1),
        ("", "2026-10-25T20:01:00+01:00", 2),
        ("", "2026-10-25T18:30:00Z", 2),
        ('zone = "Europe/Berlin"', "2026-10-25T18:30:00Z", 1),
        ('zone = "Europe/Berlin"', "24.10.2026 20:00", 0),
        ('zone = "Europe/Berlin"', "24.10.2026 20:01", 1),
    ],
)
def test_late_days_follow_daylight_saving_time(tmp_path, zone, submitted, days):
    loaded = course.load(sheet(tmp_path, "one", zone, lena=submitted))
    assert loaded.days_late("lena", loaded.items[0]) == days


def sheet(folder, name, rules, **submitted):
    rows = "".join(f"{student},{time}\n" for student, time in submitted.items())
    (folder / f"{name}.csv").write_text(f"submission,time\n{rows}")
    (folder / f"{name}.toml").write_text(
        f'due = {DUE.isoformat()}\ntimes = "{name}.csv"\n{rules}\n[[exercise]]\nid = "{EASY}"\n'
    )
    return folder / f"{name}.toml"


def test_late_days_are_spent_once_in_a_term(tmp_path):
    two_days = "2026-10-26T12:00Z"
    sheet(tmp_path, "one", "", anna=two_days, bob="2026-10-20T12:00Z")
    rules = "times_only_late = true\nlate_budget = 3\nlate_loss = 20\n"
    rules += 'earlier = ["one.toml", "./one.toml", "two.toml"]'
    second = sheet(tmp_path, "two", rules, anna=two_days, bob=two_days)
    for name in ("anna", "bob", "=cem()"):
        workspace.write(tmp_path / "in" / name / EASY, solutions.solution(model.find(EASY)))
    assert batch.run(tmp_path / "in", [], second, tmp_path / "out", 1)
    text = (tmp_path / "out" / "grades.csv").read_text()
    assert text.startswith(spreadsheets.BYTE_ORDER_MARK)
    rows = csv.DictReader(text[1:].splitlines())
    assert [(row["submission"], row["late days left"], row["points"]) for row in rows] == [
        ("'=cem()", "3", "10"),
        ("anna", "0", "8"),
        ("bob", "1", "10"),
    ]
