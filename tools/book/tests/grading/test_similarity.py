"""Tests exporting the answers again after a student has resubmitted."""

import shutil

import pytest

from book.common.refusal import Refusal
from book.exercises import model, workspace
from book.grading import batch, course, similarity, submissions

EASY = "majorities/bars-and-blanks"


def hand_in(place, name, text):
    workspace.write(place / "in" / name / EASY, {"answer.txt": text})


def lay_out(place):
    sheet = course.of([model.find(EASY)])
    similarity.write(place / "alike", sheet, submissions.find(place / "in"))
    return place / "alike" / EASY / "answers"


def test_a_second_run_replaces_the_first(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    hand_in(tmp_path, "ben", "gone\n")
    lay_out(tmp_path)
    hand_in(tmp_path, "anna", "second\n")
    shutil.rmtree(tmp_path / "in" / "ben")
    workspace.write(tmp_path / "alike", {".DS_Store": "", ".git/HEAD": "kept"})
    answers = lay_out(tmp_path)
    assert {path.name for path in answers.iterdir()} == {"anna", similarity.BOOK}
    assert (answers / "anna" / "answer.txt").read_text() == "second\n"
    assert (tmp_path / "alike" / ".git" / "HEAD").read_text() == "kept"


def test_notes_among_the_answers_are_named_and_nothing_is_touched(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    anna = lay_out(tmp_path) / "anna"
    (anna / "notes.txt").write_text("ask her")
    hand_in(tmp_path, "anna", "second\n")
    with pytest.raises(Refusal, match="answers/anna/notes.txt, which --similarity did not write"):
        lay_out(tmp_path)
    assert {path.read_text() for path in anna.iterdir()} == {"first\n", "ask her"}


def test_somebody_elses_folder_is_refused(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    workspace.write(tmp_path / "alike", {"thesis.tex": ""})
    with pytest.raises(Refusal, match="alike is not empty"):
        lay_out(tmp_path)


def test_the_folder_is_not_left_where_the_next_run_would_mark_it(tmp_path):
    hand_in(tmp_path, "anna", "first\n")
    with pytest.raises(Refusal, match="alike is inside the submissions directory"):
        batch.run(tmp_path / "in", [EASY], None, None, 1, compared=tmp_path / "in" / "alike")
