"""Incidents to diagnose, each with its cause and marks folded below it; and a table of them.

What an incident has to have, tools/book/teaching/incidents.py says.
"""

from docutils import nodes
from docutils.parsers.rst import directives
from docutils.statemachine import StringList
from sphinx.util.docutils import SphinxDirective

from book.common.paths import ROOT, in_repository
from book.common.refusal import Refusal
from book.teaching import incident_log, incidents
from bookext.nodes import make, words
from weave import story
from weave.sphinx_ext import base


class Incident(SphinxDirective):
    required_arguments = 1
    final_argument_whitespace = True
    has_content = True
    option_spec = dict.fromkeys(incidents.OPTIONS, directives.unchanged_required)

    def run(self) -> list[nodes.Node]:
        place = f"{self.env.docname}.rst:{self.lineno}"
        try:
            told = incidents.incident(self.arguments[0], self.options, list(self.content), place)
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        self.env.note_dependency(str(told.file))
        self.env.note_dependency(str(ROOT / story.load().chapter(told.chapter).page))
        section = nodes.section("", nodes.title("", told.title), ids=[told.name])
        section += self.parsed(told.parts["Seen"])
        section += _console(incident_log.numbered(told.logs.log))
        section += _folded(f"The cause, and {told.points} points", self.answer(told))
        return [section]

    def answer(self, told: incidents.Incident) -> list[nodes.Node]:
        chapter = story.load().chapter(told.chapter)
        page = self.env.app.builder.get_relative_uri(
            self.env.docname, chapter.page.removesuffix(".rst")
        )
        where = f"`{chapter.title}, {told.section} <{page}#{incidents.name_of(told.section)}>`__"
        marks = [
            make("li", make("b", nodes.Text(str(points))), *self.inline(f" {item}"))
            for points, item in told.marks
        ]
        report = f"`{told.issue_name} <{told.issue}>`__"
        return [
            *self.parsed(told.parts["Cause"]),
            *self.parsed(f"**In the book:** {where}: “{told.says}”"),
            make("ul", *marks, class_="minutes rubric"),
            *self.parsed(f"**The report:** {report}.\n{told.parts['Report']}"),
            *self.parsed(f"**The run.** {incidents.KINDS[told.kind]}\n{told.parts['Run']}"),
            *([_console("\n".join(told.logs.cure))] if told.logs.cure else []),
            _console(f"$ ./book scenario {in_repository(told.file)}", "console"),
        ]

    def inline(self, text: str) -> list[nodes.Node]:
        return list(words(self.state, text, self.lineno))

    def parsed(self, markup: str) -> list[nodes.Node]:
        holder = nodes.Element()
        text = StringList(markup.splitlines(), source=self.env.docname)
        self.state.nested_parse(text, self.content_offset, holder)
        return list(holder.children)


class IncidentTable(SphinxDirective):
    """Folded, because the chapter of an incident is a part of its answer."""

    def run(self) -> list[nodes.Node]:
        try:
            every = incidents.every()
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        for page in incidents.FOLDER.glob("*.rst"):
            self.env.note_dependency(str(page))
        order = [chapter.slug for chapter in story.load().chapters]
        rows = [
            [
                [nodes.Text(each.name)],
                words(self.state, f":doc:`/chapters/{each.chapter}`", self.lineno),
                [nodes.Text(each.kind)],
            ]
            for each in sorted(every, key=lambda each: order.index(each.chapter))
        ]
        table = base.table(["Incident", "Explained in", "Run"], rows)
        return [_folded(f"The {len(every)} incidents by chapter", [table])]


def _folded(summary: str, children: list[nodes.Node]) -> nodes.Node:
    inside = make("div", *children, class_="folded")
    return make("details", make("summary", nodes.Text(summary)), inside, class_="answer incident")


def _console(text: str, language: str = "text") -> nodes.Node:
    return nodes.literal_block(text, text, language=language, linenos=False)


def setup(app):
    app.add_directive("incident", Incident)
    app.add_directive("incident-table", IncidentTable)
