"""How long things take in class: a chapter's minutes, and the table of a course.

Both are sums of what the chapters say; see tools/book/teaching/timings.py.
"""

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.util.docutils import SphinxDirective

from book.common.refusal import Refusal
from book.teaching import syllabus, timings
from bookext.nodes import make, own, words
from weave import story
from weave.pages.words import N_, _
from weave.sphinx_ext import base

ESTIMATED = N_("Estimated by the authors, not measured in a class.")


class Minutes(SphinxDirective):
    """In the corner for teachers: the lecture, section by section, and its sum."""

    has_content = True
    option_spec = {"lab": directives.positive_int}

    def run(self):
        slug = self.env.docname.rpartition("/")[2]
        for file in timings.files(slug):
            self.env.note_dependency(str(file))
        try:
            rows = timings.sections(list(self.content), f"{self.env.docname}.rst")
            practice = timings.practice(slug)
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        lecture = sum(row.minutes for row in rows)
        lab = practice + self.options.get("lab", 0)
        if practice:
            text = _(
                "**{lecture} minutes** of lecture, {lab} of exercises.", lecture=lecture, lab=lab
            )
        else:
            text = _("**{lecture} minutes** of lecture, {lab} of lab.", lecture=lecture, lab=lab)
        whole = own(self.state, f"{text} {_(ESTIMATED)}", self.lineno)
        parts = [
            make(
                "li",
                make("b", nodes.Text(str(row.minutes))),
                nodes.Text(" "),
                *self.words(row.words),
            )
            for row in rows
        ]
        return [make("p", *whole), make("ul", *parts, class_="minutes")]

    def words(self, text):
        return words(self.state, text, self.lineno, "a part of a lecture")


class Syllabus(SphinxDirective):
    """Rows of chapters, each with what stands beside them; the last row is their sum."""

    has_content = True
    optional_arguments = 1  # what a row is called
    final_argument_whitespace = True
    option_spec = {
        "course": directives.unchanged_required,
        "lecture": directives.positive_int,
        "lab": directives.positive_int,
    }

    def run(self):
        holder = nodes.Element()
        self.state.nested_parse(self.content, self.content_offset, holder)
        fields = list(holder.findall(nodes.field))
        if not fields or len(holder) != 1:
            raise self.error("syllabus has rows and nothing else — write :channels log: and a note")
        limits = [self.options.get(name) for name in ("lecture", "lab")]
        if None in limits:
            raise self.error("syllabus lacks :lecture: or :lab: — write the minutes of a week")
        try:
            weeks = syllabus.weeks([field[0].astext() for field in fields], *limits)
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        self.note([slug for week in weeks for slug in week.chapters])
        table = self.table(weeks, [field[1].children for field in fields])
        return [table, self.limits(*limits), *self.command()]

    def command(self):
        if "course" not in self.options:
            return []
        text = f"``./book course {self.options['course']} sheets`` writes its sheets."
        return [nodes.paragraph("", "", *words(self.state, text, self.lineno))]

    def note(self, slugs):
        exercises = [str(file) for slug in slugs for file in timings.files(slug)]
        pages = [story.load().chapter(slug).page for slug in slugs]
        base.note_files(self.env, *pages, *exercises)

    def table(self, weeks, notes):
        noted = any(notes)
        head = [self.arguments[0] if self.arguments else "Week", "Chapters", "Lecture", "Lab"]
        widths = [8, 28, 12, 12, 40] if noted else [12, 52, 18, 18]
        group = nodes.tgroup(cols=len(widths))
        group += [nodes.colspec(colwidth=width) for width in widths]
        group += nodes.thead("", _row([*head, "Before and after"][: len(widths)]))
        body = nodes.tbody()
        for number, (week, note) in enumerate(zip(weeks, notes), 1):
            cells = [str(number), self.chapters(week), *_minutes(week.lecture, week.lab)]
            body += _row([*cells, note] if noted else cells)
        sums = [sum(week.lecture for week in weeks), sum(week.lab for week in weeks)]
        last = ["", [nodes.paragraph("", "", nodes.strong("", "Together"))], *_minutes(*sums)]
        body += _row([*last, ""] if noted else last)
        group += body
        return nodes.table("", group, classes=["syllabus"])

    def chapters(self, week):
        titles = [f":chapter-number:`{slug}` :doc:`/chapters/{slug}`" for slug in week.chapters]
        return [nodes.paragraph("", "", *words(self.state, t, self.lineno)) for t in titles]

    def limits(self, lecture, lab):
        unit = (self.arguments[0] if self.arguments else "Week").lower()
        return nodes.paragraph(
            "",
            f"A {unit} has at most {lecture} minutes of lecture and {lab} of lab. {ESTIMATED}",
            classes=["syllabus-limits"],
        )


def _minutes(*numbers):
    return [f"{number}\N{NO-BREAK SPACE}min" for number in numbers]


def _row(cells):
    """Of texts, or lists of nodes."""
    return nodes.row(
        "",
        *[
            nodes.entry("", *(nodes.paragraph("", cell),) if isinstance(cell, str) else cell)
            for cell in cells
        ],
    )


def setup(app):
    app.add_directive("minutes", Minutes)
    app.add_directive("syllabus", Syllabus)
