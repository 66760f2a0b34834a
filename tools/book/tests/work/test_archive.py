"""The reader's work in a zip: from practice/, from a page, and joined with what is there."""

import json
import zipfile

import pytest

from book.common.refusal import Refusal
from book.exercises import loop, model, progress
from book.grading import copies
from book.grading.submissions import find
from book.tests.samples import hunt_toml
from book.work import archive

CODE = "code/base/check.hpp"
TOML = hunt_toml(
    fails_with="should stop",
    why="The check lets everything pass.",
    file=CODE,
    find="((condition) ? void()",
    bug="((condition) || true ? void()",
    name="it stops always",
    wrong="((condition) && false ? void()",
)
ID = "life-of-a-put/say-why"
BOTH = {"answer": "broken invariant: X\n", "code": "// mine\n"}


@pytest.fixture
def hunt(tmp_path, monkeypatch):
    practice = tmp_path / "practice"
    for module in (model, progress, archive):
        monkeypatch.setattr(module, "PRACTICE", practice)
    monkeypatch.setattr(progress, "PROGRESS", practice / "progress.json")
    place = tmp_path / "exercises" / ID
    place.mkdir(parents=True)
    (place / "exercise.toml").write_text(TOML)
    (place / "brief.rst").write_text("Find it.\n")
    (place / "test.cpp").write_text("// a test\n")
    monkeypatch.setattr(model.load_all, "__defaults__", (tmp_path / "exercises",))
    return model.load(place)


def page(file, state="passed", **texts):
    """A zip as a page saves it: see tests/exercises/work.test.mjs."""
    marks = {"exercises": {ID: {"state": state, "hints": 2, "tries": 3}}}
    with zipfile.ZipFile(file, "w") as zipped:
        for name, text in (texts or BOTH).items():
            zipped.writestr(f"practice/{ID}/{CODE if name == 'code' else 'answer.txt'}", text)
        zipped.writestr("practice/progress.json", json.dumps(marks))
    return file


def test_a_page_s_work_comes_with_its_marks(hunt, tmp_path):
    archive.read(page(tmp_path / "page.zip"))
    assert (hunt.workspace / CODE).read_text() == "// mine\n"
    assert (hunt.workspace / "BRIEF.txt").exists()
    marks = progress.load()["exercises"][ID]
    assert (marks["state"], marks["hints"], marks["tries"]) == ("passed", 2, 3)


def test_a_zip_is_imported_whatever_the_case_of_its_extension(hunt, tmp_path):
    archive.read(page(tmp_path / "WORK.ZIP"))
    assert (hunt.workspace / CODE).read_text() == "// mine\n"


def test_what_is_exported_comes_back_the_same_and_can_be_graded(hunt, tmp_path, capsys):
    loop.start(hunt)
    with pytest.raises(Refusal, match="there is no work to export"):
        archive.write(None)
    (hunt.workspace / CODE).write_text("// mine\n")
    progress.tried(hunt, True)
    handed = tmp_path / "handed-in"
    handed.mkdir()
    archive.write(handed / "ann.zip")
    [ann] = find(handed)
    assert (ann.name, copies.ids(ann, [hunt])) == ("ann", {ID})
    before = {p: p.read_bytes() for p in hunt.workspace.rglob("*") if p.is_file()}
    capsys.readouterr()
    archive.read(handed / "ann.zip")
    assert "contains nothing new" in capsys.readouterr().out
    assert {p: p.read_bytes() for p in hunt.workspace.rglob("*") if p.is_file()} == before


def test_where_two_texts_meet_none_is_lost(hunt, tmp_path):
    loop.start(hunt)
    archive.read(page(tmp_path / "page.zip", "started"))
    mine = hunt.workspace / CODE
    assert mine.read_text() == "// mine\n"
    assert not list(hunt.workspace.rglob("*.bak"))  # an unchanged starter needs no backup
    mine.write_text("// later\n")
    archive.read(tmp_path / "page.zip")
    assert mine.read_text() == "// mine\n"
    assert mine.with_name("check.hpp.bak").read_text() == "// later\n"


def test_what_is_solved_here_stays_in_its_place(hunt, tmp_path):
    loop.start(hunt)
    mine = hunt.workspace / CODE
    mine.write_text("// solved\n")
    progress.tried(hunt, True)
    for _ in range(2):
        archive.read(page(tmp_path / "page.zip", "started"))
    assert mine.read_text() == "// solved\n"
    assert [p.read_text() for p in mine.parent.glob("*.bak*")] == ["// mine\n"]
    assert progress.state(hunt) == "passed"


def test_a_file_that_can_t_be_taken_changes_nothing(hunt, tmp_path, capsys):
    (tmp_path / "no.zip").write_text("no")
    page(tmp_path / "marks.zip")
    with zipfile.ZipFile(tmp_path / "empty.zip", "w") as zipped:
        zipped.writestr("else/where.txt", "")
    with zipfile.ZipFile(tmp_path / "broken.zip", "w") as zipped:
        zipped.writestr(f"practice/{ID}/answer.txt", "x")
        zipped.writestr("practice/progress.json", "{")
    for name, words in {
        "gone.zip": "does not exist",
        "no.zip": "can't be unpacked",
        "empty.zip": "contains no exercise",
        "broken.zip": "is not a valid progress file",
    }.items():
        with pytest.raises(Refusal, match=words):
            archive.read(tmp_path / name)
    page(tmp_path / "half.zip", answer="broken invariant: X\n")
    archive.read(tmp_path / "half.zip")
    assert "was not imported" in capsys.readouterr().err
    assert not hunt.workspace.exists()
