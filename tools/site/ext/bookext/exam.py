"""The directives for exam questions with their folded rubrics, and for a table that counts them.

tools/book/teaching/exam.py defines the format of a question.
"""

from docutils import nodes
from docutils.parsers.rst import directives
from docutils.statemachine import StringList
from sphinx.util.docutils import SphinxDirective

from book.common.refusal import Refusal
from book.teaching import exam
from bookext.nodes import make, words
from weave import story
from weave.sphinx_ext import base


class ExamQuestion(SphinxDirective):
    required_arguments = 1
    has_content = True
    option_spec = {"chapters": directives.unchanged_required}

    def run(self):
        name = self.arguments[0]
        location = f"{self.env.docname}.rst:{self.lineno}"
        try:
            question = exam.question(
                name, self.options.get("chapters", ""), list(self.content), location
            )
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        self.env.note_dependency(str(exam.RUNS / f"{name}.txt"))
        points = sum(question.points)
        chapters = ", ".join(f":doc:`/chapters/{slug}`" for slug in question.chapters)
        head = words(self.state, f"{points} points · {chapters}", self.lineno)
        run = question.run
        return [
            make(
                "section",
                make("p", *head, class_="exam-head"),
                *self.parsed(question.prompt),
                *([_console(run.prompt)] if run else []),
                make(
                    "details",
                    make("summary", nodes.Text("What earns points")),
                    make(
                        "div",
                        *([_console(run.answer)] if run else []),
                        make("ul", *self.rubric(question), class_="minutes rubric"),
                        class_="folded",
                    ),
                    class_="answer",
                ),
                class_="exam-question",
                id=name,
            )
        ]

    def parsed(self, lines):
        container = nodes.Element()
        text = StringList(list(lines), source=self.env.docname)
        self.state.nested_parse(text, self.content_offset, container)
        return container.children

    def rubric(self, question):
        for item, points in zip(question.rubric, question.points):
            description = words(self.state, f" {item}", self.lineno)
            yield make("li", make("b", nodes.Text(str(points))), *description)


class ExamTable(SphinxDirective):
    """A table with the number of questions for each chapter."""

    def run(self):
        try:
            questions = exam.questions()
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        for page in exam.FOLDER.glob("*.rst"):
            self.env.note_dependency(str(page))
        runs = sum(question.run is not None for question in questions)
        text = f"There are {len(questions)} questions, {runs} of them about runs."
        rows = []
        for chapter in story.load().chapters:
            names = [question.name for question in questions if chapter.slug in question.chapters]
            if names:
                link = words(self.state, f":doc:`/chapters/{chapter.slug}`", self.lineno)
                rows.append([link, [nodes.Text(str(len(names)))]])
        return [nodes.paragraph("", text), base.table(["Chapter", "Questions"], rows)]


def _console(text):
    block = nodes.literal_block(text, text, language="text")
    block["linenos"] = False
    return block


def setup(app):
    app.add_directive("exam-question", ExamQuestion)
    app.add_directive("exam-table", ExamTable)
