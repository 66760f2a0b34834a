"""Tests the settings of course.toml, and the one-line errors for invalid values."""

import json
from datetime import datetime, timedelta

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import solutions, workspace
from book.grading import batch, course
from book.tests.grading import conftest

PAGE = ROOT / "docs" / "teaching" / "grading.rst"
ITEM = '[[exercise]]\nid = "say-why"\n'
DUE = "due = 2026-11-02T23:59:00+01:00\n"


def write(folder, text, **files):
    for name, content in files.items():
        path = folder / name.replace("__", "/").replace("_csv", ".csv").replace("_toml", ".toml")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    (folder / "course.toml").write_text(text)
    return folder / "course.toml"


def test_the_page_has_every_key():
    page = PAGE.read_text()
    for key in (*course.COURSE, *course.EXERCISE):
        assert f"``{key}``" in page or f"``[[{key}]]``" in page, key


@pytest.mark.parametrize(
    "text, message",
    [
        ("a = ", "is not TOML"),
        ("", r"has no \[\[exercise\]\] — add one"),
        ("titel = 'a'\n" + ITEM, "`titel` is unknown — did you mean title?"),
        (ITEM + "points = '3'", "say-why: `points` is '3' — write a number"),
        (ITEM + "points = true", "`points` is True — write a number"),
        (ITEM + "points = -1", "`points` is -1 — write 0 or more"),
        (ITEM + "point = 1", "`point` is unknown — did you mean points?"),
        (ITEM + ITEM, "say-why twice"),
        ("[[exercise]]\npoints = 3", "lacks `id`"),
        ("[[exercise]]\nid = 3", "`id` is 3 — write a text"),
        ("[[exercise]]\nid = 'no/such'", "there is no exercise no/such"),
        ("exercise = [1]", "lacks `id`"),
        (DUE + ITEM, "`due` needs `times`"),
        ("due = 2026-11-02\n" + ITEM, "write a date with a time"),
        ("due = 2026-11-02T10:00:00\n" + ITEM, "has no UTC offset — set zone"),
        ("due = 02/11/2026 10:00\n" + ITEM, "can mean 11 February 2026 or 2 November 2026"),
        ("zone = 'Europe/Berlin'\ndue = 2026-10-25T02:30:00\n" + ITEM, "change of the clocks"),
        ("times = 'none.csv'\n" + ITEM, "none.csv can't be read"),
        ("times = 'course.toml'\n" + ITEM, "is not a table of submission times"),
        ("chapters = 'log'\n" + ITEM, "`chapters` is 'log' — write a list of names"),
        ("chapters = ['lgo']\n" + ITEM, "`chapters`: there is no chapter lgo — did you mean log"),
        ("hidden = 'none'\n" + ITEM, "none is not a directory — correct `hidden`"),
    ],
)
def test_a_mistake_gives_a_one_line_error(exercises, tmp_path, text, message):
    with pytest.raises(Refusal, match=message) as found:
        course.load(write(tmp_path, text))
    assert "\n" not in str(found.value)


def test_students_get_the_chapters_of_their_exercises_and_those_that_are_named(exercises, tmp_path):
    assert course.load(write(tmp_path, ITEM)).chapters == ("life-of-a-put",)
    loaded = course.load(write(tmp_path, 'chapters = ["log", "channels"]\n' + ITEM))
    assert loaded.chapters == ("life-of-a-put", "channels", "log")


def test_the_late_penalty_follows_the_course_file(exercises, tmp_path):
    times = (
        "submission,time\nearly,2026-11-02T22:59:00Z\nlate,2026-11-03T00:00:00+01:00\n"
        "later,2026-11-06T00:00:00+01:00\n"
    )
    text = DUE + 'times = "times.csv"\nfree_days = 1\nlate_loss = 30\n' + ITEM
    loaded = course.load(write(tmp_path, text, times_csv=times))
    (item,) = loaded.items
    days = [loaded.days_late(name, item) for name in ("early", "late", "later", "unknown")]
    assert days == [0, 1, 4, 0]
    assert [loaded.late_factor(number) for number in (0, 1, 2, 9)] == [1, 1, 0.7, 0]
    assert item.due is not None and item.due - datetime.fromisoformat("2026-11-02T22:59Z") == (
        timedelta()
    )


def test_a_faulty_hidden_test_is_reported_to_the_teacher(exercises, box, tmp_path):
    """Grading never uses a test that the solution fails, or a mutant that it does not catch."""
    hunt, kill = exercises
    workspace.write(tmp_path / "in" / "anna" / hunt.id, solutions.solution(hunt))
    failing_test = '#include <gtest/gtest.h>\nTEST(Hidden, Fails) { FAIL() << "a slip"; }\n'
    file = write(tmp_path, f'hidden = "h"\n{ITEM}', **{f"h/{hunt.id}/test.cpp": failing_test})
    with pytest.raises(
        Refusal, match="the solution does not pass the hidden tests, so no submission"
    ):
        batch.run(tmp_path / "in", [], file, tmp_path / "out", 1)
    with pytest.raises(Refusal, match="the starter with the hidden tests does not compile"):
        write(tmp_path, f'hidden = "h"\n{ITEM}', **{f"h/{hunt.id}/test.cpp": failing_test + "}"})
        batch.run(tmp_path / "in", [], file, tmp_path / "out", 1)
    mutant = '[[mutant]]\nname = "right"\nfile = "code/base/check.cpp"\nfind = "std::abort();"\n'
    mutant += 'replace = "std::abort(); "\n'
    text = 'hidden = "h"\n[[exercise]]\nid = "two-wrong-checks"\n'
    write(tmp_path, text, **{f"h/{kill.id}/mutants_toml": mutant})
    with pytest.raises(Refusal, match="failed: kills: right"):
        batch.run(tmp_path / "in", [], file, tmp_path / "out", 1)
    assert not (tmp_path / "out").exists()


def test_points_shares_and_hidden_tests(exercises, box, tmp_path):
    hunt, kill = exercises
    hidden = conftest.TEST.replace("SaysWhy", "Secret")
    half = conftest.TEST.replace('"invariant: no"', '"invariant: (no|0)"')  # one of two survives
    text = (
        'hidden = "h"\npartial = true\nout_of = 10\n'
        f"{ITEM}points = 4\nhidden_points = 6\n"
        '[[exercise]]\nid = "two-wrong-checks"\npoints = 10\n'
    )
    file = write(tmp_path, text, **{f"h/{hunt.id}/test.cpp": hidden})
    for name, hunted, killed in (
        ("anna", solutions.solution(hunt), solutions.solution(kill)),
        ("bob", workspace.starter(hunt), {"answer.cpp": half}),
    ):
        workspace.write(tmp_path / "in" / name / hunt.id, hunted)
        workspace.write(tmp_path / "in" / name / kill.id, killed)
    assert batch.run(tmp_path / "in", [], file, tmp_path / "out", 1)
    rows = (tmp_path / "out" / "grades.csv").read_text().splitlines()
    assert rows[0].split(",")[1:4] == [hunt.id, f"{hunt.id} (hidden)", kill.id]
    assert rows[1:] == ["anna,4,6,10,0,10,10,", "bob,0,0,5,0,2.5,10,"]
    tests = json.loads((tmp_path / "out" / "bob.json").read_text())["tests"]
    assert tests[1]["visibility"] == "after_published"
    assert "Secret" not in json.dumps(tests) and "hidden checks pass" in tests[1]["output"]
