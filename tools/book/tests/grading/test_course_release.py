"""The key `release` selects a course's tests and its rule for partial credit.

released_class.json comes from commit 4e9d39b1: two exercises of the file that `./book course
three-weeks` wrote, their solutions, each student's edits to them, and the resulting grades.csv.
"""

import json
import tomllib
import zipfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from book.common.refusal import Refusal
from book.exercises import grading, model, releases, workspace
from book.grading import course, gradescope, handout, marks, origin, plans
from book.tests.grading.test_review import ANSWER, ITEM, RIGHT, graded, put, table

RELEASED = json.loads(Path(__file__).with_name("released_class.json").read_text("utf-8"))
VOTE, COMMIT = "elections/whom-to-vote-for", "what-is-committed/who-has-not-heard"
KEY = 'release = "1.5.0"\n'


def loaded(folder: Path, text: str) -> course.Course:
    put(folder / "course.toml", text)
    return course.load(folder / "course.toml")


@pytest.mark.usefixtures("box")
def test_a_class_of_4e9d39b1_keeps_its_marks_until_the_key_is_added(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    for student, mistakes in RELEASED["mistakes"].items():
        files = RELEASED["solutions"]
        for old, new in mistakes:
            files = {path: text.replace(old, new) for path, text in files.items()}
        workspace.write(tmp_path / "in" / student, files)
    put(tmp_path / "course.toml", RELEASED["course"])
    for _ in range(2):  # the second run reuses the saved results
        graded(tmp_path)
        assert (tmp_path / "out/grades.csv").read_text("utf-8-sig") == RELEASED["grades"]
        (row,) = table(tmp_path, "review.csv")
        assert row["submission"] == "unnoticed" and row["problem"].startswith(VOTE)
        assert capsys.readouterr().out.count("For a new class") == 1

    put(tmp_path / "course.toml", KEY + RELEASED["course"])
    assert graded(tmp_path)["correct"] == "40" and not table(tmp_path, "review.csv")
    unnoticed = table(tmp_path, "grades.csv")[-1]
    assert 0 < float(unnoticed[VOTE]) < 19 and 0 < float(unnoticed[COMMIT]) < 19
    assert "For a new class" not in capsys.readouterr().out


@pytest.mark.parametrize("key, share", [("", 1), (KEY, 0.5)])
def test_breaking_a_test_that_the_starter_passes(tmp_path: Path, key: str, share: float) -> None:
    item = loaded(tmp_path, key + RELEASED["course"]).items[0]
    setup = marks.GradingSetup(Mock(paper=item.papers[0]), frozenset("ab"))
    result = Mock(passed=False, parts={"a": True, "b": True, "c": False})
    assert marks.share(setup, result, item) == share


def test_rounding_gives_a_failing_answer_no_full_marks(tmp_path: Path) -> None:
    put(tmp_path / "in/mia" / ANSWER, RIGHT.replace("committed 10", "committed 12"))
    for key, points in (("", "0.05"), (KEY, "0.04")):
        put(tmp_path / "course.toml", f"{key}partial = true\n{ITEM.replace('10', '0.05')}")
        assert graded(tmp_path) == {"mia": points}


@pytest.mark.parametrize("value", ["1.5", "1.5.0", "v1.5 # new", '"v1.5.0"', "'1.5'", "“1.5.0”"])
def test_the_key_is_read_as_people_type_it(tmp_path: Path, value: str) -> None:
    assert loaded(tmp_path, f"release = {value}\r\n{ITEM}").release == (1, 5, 0)


@pytest.mark.parametrize(
    "text, message",
    [
        (f"release = 1.500\n{ITEM}", "update the book"),
        (f"release = 1.3\n{ITEM}", "remove the key"),
        (f"release = 9\n{ITEM}", "not a version number"),
        (f'release = "latest"\n{ITEM}', "not a version number"),
        (ITEM + KEY, "move it above the first"),
    ],
)
def test_an_unusable_key_is_rejected(tmp_path: Path, text: str, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        loaded(tmp_path, text)


@pytest.mark.parametrize("key", ["", KEY])
def test_handouts_and_autograders_follow_the_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, key: str
) -> None:
    monkeypatch.setattr(origin, "remote", lambda: "https://github.com/a/b")
    monkeypatch.setattr(origin, "commit", lambda: "abc123")
    monkeypatch.setattr(gradescope.sources, "files", list)
    sheet, out = loaded(tmp_path, key + RELEASED["course"]), tmp_path / "out"
    handout.write_texts(sheet, out)
    assert bool(releases.MARKER.search((out / COMMIT / "test.cpp").read_text())) == bool(key)
    assert (KEY.strip() in (out / ".github/autograder.py").read_text()) == bool(key)
    gradescope.write(tmp_path / "course.toml", tmp_path / "a.zip")
    with zipfile.ZipFile(tmp_path / "a.zip") as archive:
        archive.extractall(out)
    for file in ("course.toml", "course/course.toml"):
        assert course.load(out / file).items == sheet.items


def test_grading_without_a_course_file_omits_the_newer_tests() -> None:
    public = model.find(COMMIT)
    assert releases.MARKER.search(public.text("test.cpp"))
    assert not releases.MARKER.search(course.from_exercises([public]).items[0].papers[0].source)
    assert not releases.MARKER.search(grading.grade([public])[0].exercise.text("test.cpp"))


def test_every_new_sheet_gets_the_key_and_an_existing_course_does_not(tmp_path: Path) -> None:
    plans.write("three-weeks", tmp_path)
    named = {tomllib.loads(file.read_text())["release"] for file in tmp_path.iterdir()}
    assert named == {str(releases.newest())}
    with pytest.raises(Refusal, match="is not empty"):
        plans.write("three-weeks", tmp_path)
