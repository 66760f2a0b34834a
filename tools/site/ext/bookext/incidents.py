"""The directives for incidents to diagnose, and for a table that lists them.

Each incident's cause and rubric are folded below it. tools/book/teaching/incidents.py defines the
format of an incident.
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
        origin = f"{self.env.docname}.rst:{self.lineno}"
        try:
            incident = incidents.incident(
                self.arguments[0], self.options, list(self.content), origin
            )
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        self.env.note_dependency(str(incident.file))
        self.env.note_dependency(str(ROOT / story.load().chapter(incident.chapter).page))
        section = nodes.section("", nodes.title("", incident.title), ids=[incident.name])
        section += self.parsed(incident.parts["Seen"])
        section += _console(incident_log.numbered(incident.logs.log))
        section += _folded(f"The cause, and {incident.points} points", self.answer(incident))
        return [section]

    def answer(self, incident: incidents.Incident) -> list[nodes.Node]:
        chapter = story.load().chapter(incident.chapter)
        page = self.env.app.builder.get_relative_uri(
            self.env.docname, chapter.page.removesuffix(".rst")
        )
        anchor = incidents.name_of(incident.section)
        link = f"`{chapter.title}, {incident.section} <{page}#{anchor}>`__"
        marks = [
            make("li", make("b", nodes.Text(str(points))), *self.inline(f" {item}"))
            for points, item in incident.marks
        ]
        report = f"`{incident.issue_name} <{incident.issue}>`__"
        return [
            *self.parsed(incident.parts["Cause"]),
            *self.parsed(f"**In the book:** {link}: “{incident.quotation}”"),
            make("ul", *marks, class_="minutes rubric"),
            *self.parsed(f"**The report:** {report}.\n{incident.parts['Report']}"),
            *self.parsed(f"**The run.** {incidents.KINDS[incident.kind]}\n{incident.parts['Run']}"),
            *([_console("\n".join(incident.logs.cure))] if incident.logs.cure else []),
            _console(f"$ ./book scenario {in_repository(incident.file)}", "console"),
        ]

    def inline(self, text: str) -> list[nodes.Node]:
        return list(words(self.state, text, self.lineno))

    def parsed(self, markup: str) -> list[nodes.Node]:
        container = nodes.Element()
        text = StringList(markup.splitlines(), source=self.env.docname)
        self.state.nested_parse(text, self.content_offset, container)
        return list(container.children)


class IncidentTable(SphinxDirective):
    """The table is folded, because an incident's chapter gives away part of the answer."""

    def run(self) -> list[nodes.Node]:
        try:
            listed = incidents.load_all()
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
            for each in sorted(listed, key=lambda each: order.index(each.chapter))
        ]
        table = base.table(["Incident", "Explained in", "Run"], rows)
        return [_folded(f"The {len(listed)} incidents by chapter", [table])]


def _folded(summary: str, children: list[nodes.Node]) -> nodes.Node:
    inside = make("div", *children, class_="folded")
    return make("details", make("summary", nodes.Text(summary)), inside, class_="answer incident")


def _console(text: str, language: str = "text") -> nodes.Node:
    return nodes.literal_block(text, text, language=language, linenos=False)


def setup(app):
    app.add_directive("incident", Incident)
    app.add_directive("incident-table", IncidentTable)
