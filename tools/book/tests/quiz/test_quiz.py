"""The pages' questions in GIFT: all are there, and Moodle reads what the pages say."""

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
def everything(tmp_path_factory):
    file = tmp_path_factory.mktemp("quiz") / "questions.txt"
    command.write([], file)
    return formats.gift(file.read_text())


def test_every_question_of_every_page_is_there_with_its_answer(everything):
    pages = [path.read_text() for path in (ROOT / "chapters").glob("*.rst")]
    essays = [each for each in everything if not each["answers"]]
    assert len(essays) == sum(len(re.findall(r"^\.\. question::", page, re.M)) for page in pages)
    assert all(each["text"] and each["feedback"] for each in essays)
    assert len({each["name"] for each in everything}) == len(everything)


@pytest.mark.parametrize("exercise", PREDICTS, ids=lambda exercise: exercise.id)
def test_the_answers_in_their_places_are_what_the_run_said(exercise):
    question = predictions.of(exercise)
    template = html.unescape(question.text.rpartition("<pre>")[2].removesuffix("</pre>"))
    filled = re.sub(r"\[(\d+)\]", lambda m: question.blanks[int(m[1]) - 1], template)
    right = predictions._lines(solutions.predicted(exercise))
    assert " ".join(predictions._lines(filled)).replace("; ", " ") == " ".join(right)


def test_a_machine_marks_each_blank(everything):
    named = {each["name"]: each["answers"] for each in everything}
    assert named["channels/what-is-left"][:3] == [("1", "2"), ("2", "0"), ("3", "2")]
    assert named["restart/applied-again, blank 2"] == [("", "4 5")]  # of two, one would guess


def test_signs_that_mean_something_in_gift_are_read_as_they_are():
    odd = 'a{1} = ~b::c # \\n -> "x\\\\y"\n\n  two'
    question = Question("q: {1}", odd, odd, ("~1", "=2", "#3"))
    (read,) = formats.gift(gift.write(question))
    assert (read["name"], read["text"], read["feedback"]) == ("q: {1}", odd, odd)
    assert read["answers"] == [("1", "~1"), ("2", "=2"), ("3", "#3")]


def test_plain_text_becomes_paragraphs_and_lists():
    assert paragraphs("one *word*\nmore\n\n- a < b\n- c\n  d") == (
        "<p>one <em>word</em> more</p><ul><li>a &lt; b</li><li>c d</li></ul>"
    )


def test_mistakes_are_one_line(tmp_path):
    with pytest.raises(WeaveError, match="there is no chapter chanels"):
        command.write(["chanels"], tmp_path / "a.txt")
    with pytest.raises(Refusal, match="Moodle imports GIFT only from .txt files"):
        command.write(["channels"], tmp_path / "a.gift")
    assert not list(tmp_path.iterdir())
