"""Answers, progress and an own tree open unchanged. saved_work.c5a26887 has files as that
release's `./book start`, `check`, `solution` and `own start --essentials` wrote them.
page-fc0b77000.zip comes from that release's button *Save all as a zip*."""

import json
import zipfile
from pathlib import Path

import pytest

from book.exercises import editor, judge, loop, model, progress, workspace
from book.own import commands, folder
from book.work import archive

SAVED = json.loads(Path(__file__).with_name("saved_work.c5a26887").read_text(encoding="utf-8"))
RING = "code/csp/ring.hpp"


@pytest.fixture
def practice(tmp_path, monkeypatch):
    for module in (model, progress, folder):
        monkeypatch.setattr(module, "PRACTICE", tmp_path)
    monkeypatch.setattr(progress, "PROGRESS", tmp_path / "progress.json")
    monkeypatch.setattr(editor, "write_compile_commands", lambda _: None)
    workspace.write(tmp_path, SAVED["practice"])
    return tmp_path


def test_answers_and_progress_open_unchanged_and_a_right_answer_passes(practice):
    exercises = [loop.pick(name) for name in ("who-hears-what", "deleted-yesterday")]
    assert [progress.state(each) for each in exercises] == ["passed", "shown"]
    assert {path: (practice / path).read_text() for path in SAVED["practice"]} == SAVED["practice"]
    assert judge.judge(exercises[0], workspace.readers_files(exercises[0])).passed


def test_a_zip_from_an_earlier_page_is_imported_and_exported_unchanged(tmp_path, monkeypatch):
    for module in (model, progress, archive):
        monkeypatch.setattr(module, "PRACTICE", tmp_path)
    monkeypatch.setattr(progress, "PROGRESS", tmp_path / "progress.json")
    monkeypatch.setattr(editor, "write_compile_commands", lambda _: None)
    saved = Path(__file__).with_name("page-fc0b77000.zip")
    archive.read(saved)
    archive.write(tmp_path / "again.zip")
    with zipfile.ZipFile(saved) as old, zipfile.ZipFile(tmp_path / "again.zip") as new:
        assert sorted(new.namelist()) == sorted(old.namelist())
        for name in set(old.namelist()) - {"practice/progress.json"}:
            assert new.read(name) == old.read(name)
        before, after = (json.loads(each.read("practice/progress.json")) for each in (old, new))
    for name, entry in after["exercises"].items():
        assert before["exercises"][name].items() <= entry.items()


def test_a_pass_stays_although_the_exercise_now_rejects_the_answer(practice):
    exercise = model.find("who-hears-what")
    workspace.write(exercise.workspace, {"answer.txt": "wrong"})
    assert not loop.check(exercise) and progress.state(exercise) == "passed"


def test_an_essentials_tree_keeps_its_stubs_and_the_functions_that_it_was_given(practice):
    """That release left the ring buffer to the reader, and supplied trySend."""
    workspace.write(practice / "own", workspace.tree("CHANNEL") | SAVED["own"])
    commands.update(folder.read(practice / "own"))
    sources = {path: text for path, text in SAVED["own"].items() if path != folder.STATE}
    assert {path: (practice / "own" / path).read_text() for path in sources} == sources
    commands.advance(folder.read(practice / "own"), force=True)
    own = folder.read(practice / "own")
    assert own.essentials and own.text(RING) == SAVED["own"][RING]
    names = {name for _, _, name in own.stubs()}
    assert names == {"csp::Ring::push", "csp::Ring::pop", "csp::tryInOrder", "csp::poll"}
