"""Reads the self-check questions at the end of a chapter's page."""

from __future__ import annotations

from book.common.paths import ROOT
from book.quiz.question import Question, paragraphs
from weave.pages import rst
from weave.story import Chapter


def read_questions(chapter: Chapter) -> list[Question]:
    found = [d for d in rst.read(ROOT / chapter.page, ROOT).directives if d.name == "question"]
    return [
        Question(
            f"{chapter.title}, question {number}",
            paragraphs(rst.plain(each.argument)),
            paragraphs(rst.plain("\n".join(each.content))),
        )
        for number, each in enumerate(found, 1)
    ]
