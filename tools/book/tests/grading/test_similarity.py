"""Tests exporting the answers again after a student has resubmitted."""

import shutil

import pytest

from book.common.refusal import Refusal
from book.exercises import model, workspace
from book.grading import batch, course, similarity, submissions

EASY = "majorities/bars-and-blanks"


def hand_in(path, name, text):
    workspace.write(path / "in" / name / EASY, {"answer.txt": text})


def export(path):
    sheet = course.from_exercises([model.find(EASY)])
    similarity.write(path / "alike", sheet, submissions.find(path / "in"))
    return path / "alike" / EASY / "answers"


def test_a_second_run_replaces_the_first(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    hand_in(tmp_path, "ben", "gone\n")
    export(tmp_path)
    hand_in(tmp_path, "anna", "second\n")
    shutil.rmtree(tmp_path / "in" / "ben")
    workspace.write(tmp_path / "alike", {".DS_Store": "", ".git/HEAD": "kept"})
    answers = export(tmp_path)
    assert {path.name for path in answers.iterdir()} == {"anna", similarity.BOOK}
    assert (answers / "anna" / "answer.txt").read_text() == "second\n"
    assert (tmp_path / "alike" / ".git" / "HEAD").read_text() == "kept"


def test_notes_among_the_answers_are_named_and_nothing_is_touched(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    anna = export(tmp_path) / "anna"
    (anna / "notes.txt").write_text("ask her")
    hand_in(tmp_path, "anna", "second\n")
    with pytest.raises(Refusal, match="answers/anna/notes.txt, which --similarity did not write"):
        export(tmp_path)
    assert {path.read_text() for path in anna.iterdir()} == {"first\n", "ask her"}


def test_a_folder_with_unrelated_files_is_rejected(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    workspace.write(tmp_path / "alike", {"thesis.tex": ""})
    with pytest.raises(Refusal, match="alike is not empty"):
        export(tmp_path)


def test_the_output_must_be_outside_the_submissions_folder(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    with pytest.raises(Refusal, match="alike is inside the submissions directory"):
        batch.run(tmp_path / "in", [EASY], None, None, 1, compared=tmp_path / "in" / "alike")
