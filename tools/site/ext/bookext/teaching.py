"""The directives for teachers: a chapter's lecture times, a syllabus and the project's milestones.

The data comes from the modules in tools/book/teaching.
"""

from docutils import nodes
from docutils.parsers.rst import directives
from docutils.statemachine import StringList
from sphinx.util.docutils import SphinxDirective
from sphinx.util.nodes import nested_parse_with_titles

from book.common.refusal import Refusal
from book.teaching import milestones, syllabus, timings
from bookext.nodes import make, own, words
from weave.pages import times
from weave.pages.words import N_, _
from weave.sphinx_ext import base

ESTIMATED = N_("Estimated by the authors, not measured in a class.")
COURSES = "docs/teaching/courses"  # its syllabi begin with the opening lecture


class Minutes(SphinxDirective):
    """Lists the lecture time of each section, and the total, in the notes for teachers."""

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
        summary = own(self.state, f"{text} {_(ESTIMATED)}", self.lineno)
        parts = [
            make(
                "li",
                make("b", nodes.Text(str(row.minutes))),
                nodes.Text(" "),
                *self.words(row.words),
            )
            for row in rows
        ]
        return [make("p", *summary), make("ul", *parts, class_="minutes")]

    def words(self, text):
        return words(self.state, text, self.lineno, "a part of a lecture")


class Syllabus(SphinxDirective):
    """A table of chapters with their times and notes. The last row has the totals."""

    has_content = True
    optional_arguments = 1  # the heading of the first column; the default is "Week"
    final_argument_whitespace = True
    option_spec = {
        "course": directives.unchanged_required,
        "lecture": directives.positive_int,
        "lab": directives.positive_int,
        "after": directives.unchanged_required,
        "without": directives.unchanged_required,
    }

    def run(self):
        container = nodes.Element()
        self.state.nested_parse(self.content, self.content_offset, container)
        if len(container) != 1 or not isinstance(container[0], nodes.field_list):
            raise self.error("a syllabus may contain only rows — write :channels log: and a note")
        limits = [self.options.get(name) for name in ("lecture", "lab")]
        if None in limits:
            raise self.error("syllabus lacks :lecture: or :lab: — write the minutes of a week")
        try:
            rows, without = syllabus.parse(self.content), self.options.get("without", "").split()
            weeks = syllabus.weeks(syllabus.Syllabus(rows, without=tuple(without)), *limits)
        except Refusal as refusal:
            raise self.error(str(refusal)) from None
        self.env.note_dependency(str(milestones.FILE))
        notes = [
            [node for node in field[1] if not isinstance(node, nodes.field_list)]
            for field in container[0]
        ]
        return [self.table(weeks, notes), self.limits(*limits), *self.command()]

    def command(self):
        if "course" not in self.options:
            return []
        text = f"``./book course {self.options['course']} sheets`` writes its sheets."
        if without := self.options.get("without", "").split():
            text += f" They leave out {', '.join(f'``{name}``' for name in without)}."
        return [self.paragraph(text)]

    def paragraph(self, text: str) -> nodes.paragraph:
        return nodes.paragraph("", "", *words(self.state, text, self.lineno))

    def reading(self, row: syllabus.Row, earlier: set[str]) -> int:
        """Returns the week's reading time in minutes, without the chapters in `earlier`."""
        history, minutes = base.history(), 0
        for slug in (*row.chapters, *row.read):
            chapter = history.story.chapter(slug)
            effort = times.effort(history, chapter)
            exercises = map(str, timings.files(slug))
            base.note_files(self.env, chapter.page, *effort.files, *exercises)
            minutes += 0 if slug in earlier else effort.minutes_to_read
        for step in row.steps:
            page = f"docs/{step}.rst"
            base.note_files(self.env, page, f"exercises/{step}/exercise.toml")
            minutes += times.minutes_to_read_prose((history.root / page).read_text("utf-8"))
        return minutes

    def table(self, weeks, notes):
        head = [self.arguments[0] if self.arguments else "Week", "Subject"]
        head += ["Lecture", "Reading", "Lab", "Project"]
        group = nodes.tgroup(cols=len(head))
        group += [nodes.colspec(colwidth=width) for width in (8, 52, 10, 10, 10, 10)]
        group += nodes.thead("", _row(head))
        earlier: set[str] = set()
        body, columns = nodes.tbody(), []
        if self.env.docname == COURSES:
            base.note_files(self.env, f"{timings.LECTURE}.rst")
            columns.append((sum(timings.opening_lecture()), 0, 0, 0))
            subject = [self.paragraph(f"*Opening lecture:* :doc:`/{timings.LECTURE}`")]
            body += _row(["0", subject, *map(_hours, columns[-1])])
        for number, (week, note) in enumerate(zip(weeks, notes), 1):
            columns.append((week.lecture, self.reading(week.row, earlier), week.lab, week.project))
            earlier.update(week.row.read)
            body += _row([str(number), [*self.subject(week), *note], *map(_hours, columns[-1])])
        total_label = [nodes.paragraph("", "", nodes.strong("", "Together"))]
        body += _row(["", total_label, *(_hours(sum(column)) for column in zip(*columns))])
        group += body
        return nodes.table("", group, classes=["syllabus"])

    def subject(self, week: syllabus.Week) -> list[nodes.paragraph]:
        row = week.row
        lines = [f":chapter-number:`{slug}` :doc:`/chapters/{slug}`" for slug in row.chapters]
        if steps := [f":doc:`{step.partition('/')[2]} </docs/{step}>`" for step in row.steps]:
            lines.insert(0, f"*Tutorial:* {', '.join(steps)}")
        if read := [f":chapter-number:`{slug}` :doc:`/chapters/{slug}`" for slug in row.read]:
            lines.append(f"*Also read:* {'; '.join(read)}")
        for name in row.project:
            link = f":ref:`{name} <milestone-{name}>`"
            lines.append(f"*Project:* {link}{' is due' if name in week.due else ''}")
        return [self.paragraph(line) for line in lines]

    def limits(self, lecture, lab):
        unit = (self.arguments[0] if self.arguments else "Week").lower()
        return nodes.paragraph(
            "",
            f"A {unit} has at most {lecture} minutes of lecture and {lab} of lab. {ESTIMATED}",
            classes=["syllabus-limits"],
        )


class Milestones(SphinxDirective):
    """A section for each milestone of the project, with its task, hours and rubric."""

    def run(self) -> list[nodes.Node]:
        self.env.note_dependency(str(milestones.FILE))
        lines = [line for each in milestones.load_all().values() for line in _section(each)]
        container = nodes.Element()
        nested_parse_with_titles(self.state, StringList(lines, str(milestones.FILE)), container)
        return container.children


def _section(milestone: milestones.Milestone) -> list[str]:
    title = f"``{milestone.name}``: {milestone.title}"
    read = ", ".join(f":doc:`/chapters/{slug}`" for slug in milestone.read)
    lines = [
        f".. _milestone-{milestone.name}:",
        "",
        title,
        "~" * len(title),
        "",
        milestone.task,
        "",
    ]
    lines += [milestones.ESTIMATE.format(hours=milestone.hours), f"Read: {read}.", ""]
    lines += [".. list-table::", "   :header-rows: 1", "   :widths: 10 55 35", ""]
    rubric = [(r.points, r.shows, r.checked_by) for r in (*milestone.tests, *milestone.criteria)]
    for points, shows, checked_by in [("Points", "What must hold", "Checked by"), *rubric]:
        lines += [f"   * - {points}", f"     - {shows}", f"     - {checked_by}"]
    return [*lines, ""]


def _hours(minutes: int) -> str:
    return f"{minutes / 60:.1f}\N{NO-BREAK SPACE}h" if minutes else "none"


def _row(cells):
    """Returns a table row. Each cell is a string or a list of nodes."""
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
    app.add_directive("milestones", Milestones)
