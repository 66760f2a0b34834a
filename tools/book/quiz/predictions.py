"""Converts prediction exercises to quiz questions. Each blank's answer is what a real run
printed."""

import itertools
import re

from book.common.refusal import Refusal
from book.exercises import solutions
from book.exercises.model import Exercise
from book.quiz.question import Question, listing, paragraphs
from weave.pages import rst

# Adjacent blanks count as one, because their boundaries are ambiguous.
BLANK = re.compile(r"__+(?:[ \t]+__+)*")
PROGRAM = "program.cpp"
TASK = "The blanks are numbered. What belongs in each?"


def to_question(exercise: Exercise) -> Question:
    text = "".join(
        line
        for line in exercise.text("answer.txt").splitlines(keepends=True)
        # The instruction to fill in the blanks.
        if not (line.startswith("#") and BLANK.search(line))
    )
    solution, numbers = solutions.predicted(exercise), itertools.count(1)
    shown = paragraphs(rst.plain(exercise.text("brief.rst")))
    if (exercise.path / PROGRAM).is_file():
        shown += listing(exercise.text(PROGRAM))
    shown += paragraphs(TASK) + listing(BLANK.sub(lambda _: f"[{next(numbers)}]", text))
    return Question(exercise.id, shown, listing(solution), blanks(exercise, text, solution))


def blanks(exercise: Exercise, text: str, solution: str) -> tuple[str, ...]:
    """Returns the solution's text for each blank. A blank on its own line may match several
    lines."""
    lines = [
        "(.+(?:\n.+)*?)"
        if BLANK.fullmatch(line)
        else "(.+?)".join(map(re.escape, BLANK.split(line)))
        for line in _lines(text)
    ]
    found = re.fullmatch("\n".join(lines), "\n".join(_lines(solution)))
    if not found:
        raise Refusal(
            f"{exercise.id}: the lines of answer.txt do not match those of the solution",
            "fix answer.txt",
        )
    return tuple("; ".join(blank.split("\n")) for blank in found.groups())


def _lines(text: str) -> list[str]:
    """Returns the lines that the checker compares: no comments or empty lines."""
    lines = (" ".join(line.split()) for line in text.splitlines())
    return [line for line in lines if line and not line.startswith("#")]
