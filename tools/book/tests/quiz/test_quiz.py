"""Tests that the GIFT export contains every self-check question, in a form that Moodle reads."""

import html
import re

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions
from book.quiz import command, gift, predictions
from book.quiz.question import Question, paragraphs
from book.tests import formats
from weave.errors import WeaveError

PREDICTS = [exercise for exercise in model.load_all() if exercise.kind == "predict"]


@pytest.fixture(scope="module")
def questions(tmp_path_factory):
    file = tmp_path_factory.mktemp("quiz") / "questions.txt"
    command.write([], file)
    return formats.gift(file.read_text())


def test_the_essays_are_the_self_check_questions_with_their_answers(questions):
    pages = [p.read_text().split("\nSelf-check\n")[1] for p in (ROOT / "chapters").glob("*.rst")]
    essays = [each for each in questions if not each["answers"]]
    assert len(essays) == sum(len(re.findall(r"^\.\. question::", page, re.M)) for page in pages)
    assert all(each["text"] and each["feedback"] for each in essays)
    assert len({each["name"] for each in questions}) == len(questions)


@pytest.mark.parametrize("exercise", PREDICTS, ids=lambda exercise: exercise.id)
def test_the_filled_blanks_equal_the_real_output(exercise):
    question = predictions.to_question(exercise)
    template = html.unescape(question.text.rpartition("<pre>")[2].removesuffix("</pre>"))
    filled = re.sub(r"\[(\d+)\]", lambda m: question.blanks[int(m[1]) - 1], template)
    expected = predictions._lines(solutions.predicted(exercise))
    assert " ".join(predictions._lines(filled)).replace("; ", " ") == " ".join(expected)


def test_blanks_are_graded_automatically(questions):
    named = {each["name"]: each["answers"] for each in questions}
    assert named["channels/what-is-left"][:3] == [("1", "2"), ("2", "0"), ("3", "2")]
    assert named["restart/applied-again, blank 2"] == [("", "4 5")]  # too few choices to match


def test_special_characters_are_escaped():
    text = 'a{1} = ~b::c # \\n -> "x\\\\y"\n\n  two'
    question = Question("q: {1}", text, text, ("~1", "=2", "#3"))
    (read,) = formats.gift(gift.write(question))
    assert (read["name"], read["text"], read["feedback"]) == ("q: {1}", text, text)
    assert read["answers"] == [("1", "~1"), ("2", "=2"), ("3", "#3")]


def test_plain_text_becomes_paragraphs_and_lists():
    assert paragraphs("one *word*\nmore\n\n- a < b\n- c\n  d") == (
        "<p>one <em>word</em> more</p><ul><li>a &lt; b</li><li>c d</li></ul>"
    )


def test_invalid_arguments_are_rejected(tmp_path):
    with pytest.raises(WeaveError, match="there is no chapter chanels"):
        command.write(["chanels"], tmp_path / "a.txt")
    with pytest.raises(Refusal, match="Moodle imports GIFT only from .txt files"):
        command.write(["channels"], tmp_path / "a.gift")
    assert not list(tmp_path.iterdir())
