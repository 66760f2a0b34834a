"""Registers the checks of the material for teachers."""

from book.checks import (
    decks,
    exam,
    handouts,
    incidents,
)
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, CHECKER, DRAWING, TREE, WEAVE
from book.checks.registrations.common import long_check


def of_teaching() -> list[Check]:
    return [
        long_check(
            "exam",
            "the exam's answers match the nodes' behaviour when the numbers vary",
            exam.check,
            TREE + WEAVE + ("docs/teaching/exam", "tools/book/teaching", *CHECKER),
            after=("scenes",),
        ),
        long_check(
            "incidents",
            "the incident lab's logs match the nodes' output, and its quotations match the "
            "chapters",
            incidents.check,
            TREE + WEAVE + ("chapters", "docs/teaching/incidents", "tools/book/teaching", *DRAWING),
            after=("exam",),  # which builds the same program
        ),
        long_check(
            "handouts",
            "no handout of a syllabus contains the answers to its own or to later sheets",
            handouts.check,
            BOOK + ("tools/book/grading", "tools/book/teaching", "tools/book/checks"),
            depth=Depth.ALL,
        ),
        long_check(
            "slides",
            "every deck has its page's parts in order, whole scenes, few words and no early answer",
            decks.check,
            BOOK,
            depth=Depth.DEEP,
            needs=("book",),
            tools="site",
        ),
    ]
