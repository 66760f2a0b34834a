"""Reads the self-check questions at the end of a chapter's page."""

from book.common.paths import ROOT
from book.quiz.question import Question, paragraphs
from weave.pages import rst
from weave.story import Chapter


def read_questions(chapter: Chapter) -> list[Question]:
    """Omits the questions in the steps, which need the example and the code above them."""
    page = ROOT / chapter.page
    start = page.read_text(encoding="utf-8").partition("\nSelf-check\n")[0].count("\n")
    found = [d for d in rst.read(page, ROOT).directives if d.name == "question" and d.line > start]
    return [
        Question(
            f"{chapter.title}, question {number}",
            paragraphs(rst.plain(each.argument)),
            paragraphs(rst.plain("\n".join(each.content))),
        )
        for number, each in enumerate(found, 1)
    ]
