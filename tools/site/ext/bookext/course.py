"""Builds the student pages for `./book handout`. BOOK_COURSE is the path of the course.toml.

The pages contain only the course's chapters and exercises. They omit the solutions, the code that
an exercise asks for, etcd's source, which would answer exercises, and the notes for teachers.
"""

import os
import re
from functools import cache
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective
from sphinx.util.rst import escape

from book.exercises.model import Exercise
from book.grading import course as courses
from book.grading import handout, origin
from book.grading.handout_pages import EXTRA_PAGES, main_pages, tasks
from bookext import (
    build,
    etcd_pane,
    evening,
    exercises,
    guide,
    listings,
    old_anchors,
    practice,
    reference,
    slides,
)
from bookext.fill_answers import Answer
from weave.sphinx_ext import base
from weave.trees.history import History

TUTORIAL_OMISSIONS = re.compile(
    r"^\.\. toctree::\n(?:\n|   .*\n)*"  # the list of all steps
    r"|^\.\. fold::.*\n\n   \.\. evening-code:: raft\.cpp\n"  # the finished file
    r"|^(?:Work in this page|If you get stuck, take the solution)(?:.+\n)+",
    re.M,
)
FRONT = """:hide-toc:

{title}
{line}

Chapters of *Raft, Step by Step*, and exercises.
The code that an exercise asks for is left out.
The text also mentions pages that are only in the complete book.

.. toctree::
   :maxdepth: 1

   {chapters}

.. toctree::
   :hidden:

   {extra_pages}
"""


@cache
def course():
    return courses.load(Path(os.environ["BOOK_COURSE"]), submitted_at={})


class Exercises(exercises.Exercises):
    """Shows the course's exercises without an editor, because students solve them locally."""

    def run(self):
        return super().run() or [
            nodes.paragraph("", "Your course has no exercises from this chapter.")
        ]

    def chosen(self, slug):
        return [item.exercise for item in course().items if item.exercise.chapter == slug]

    def elsewhere(self, slug: str) -> list[nodes.Node]:
        return []

    def hints(self, exercise):
        return next(exercise.hints[: i.hints] for i in course().items if i.exercise is exercise)

    def commands(self, exercise):
        return f"$ ./check {exercise.id}"

    def editor(self, exercise):
        if not exercise.task:
            return []
        address = handout.address(exercise, course())
        if origin.site():
            return [self.say(f"`Solve this exercise at the prompt <{address}>`__.")]
        return [self.say(f"To solve this exercise at the prompt, open ``{address}`` on the site.")]

    def solution(self, exercise):
        return []


class Step(evening.Step):
    """Shows a step of the tutorial without its editor and solution."""

    def hints(self, exercise: Exercise) -> tuple[str, ...]:
        count = next((i.hints for i in course().items if i.exercise.id == exercise.id), 0)
        return exercise.hints[:count]

    def editor(self, exercise: Exercise) -> list[nodes.Node]:
        text = "This handout has no editor and no solutions. Run the commands above in a clone."
        return [nodes.paragraph("", text)]

    def solution(self, exercise: Exercise) -> list[nodes.Node]:
        return []


class ForTeachers(SphinxDirective):
    has_content = True

    def run(self):
        return []


def configure(app, config):
    pages = ("index", *EXTRA_PAGES, *main_pages(course()))
    config.include_patterns = [f"{page}.rst" for page in pages]
    config.html_additional_pages = {}
    config.book_solves = False
    config.html_title = course().title or config.html_title
    config.weave_withheld = tasks(course(), History(Path(app.srcdir)))


def adapt_source(app, docname, source):
    if docname.startswith("docs/evening/"):
        source[0] = TUTORIAL_OMISSIONS.sub("", source[0])
    elif docname == "index":
        title = escape(course().title or app.config.project)
        chapters = "\n   ".join(main_pages(course()))
        extra_pages = "\n   ".join(EXTRA_PAGES)
        line = "=" * len(title)
        source[0] = FRONT.format(title=title, line=line, chapters=chapters, extra_pages=extra_pages)


def withhold_quotations(app: Sphinx, doctree: nodes.document) -> None:
    """Edits the doctree rather than the HTML, so that the search index lacks the answers too."""
    if chapter := base.chapter_of(app.env.docname):
        history = base.history()
        slugs = {each.slug for each in (chapter, *history.story.siblings(chapter))}
        for exercise in (*(item.exercise for item in course().items), *course().later):
            if exercise.kind == "fill" and exercise.chapter in slugs:
                omit_quotations(doctree, Answer(exercise, history))


def withhold_explanations(app: Sphinx, doctree: nodes.document) -> None:
    """Replaces each block of the class `solves-NAME`, if the course has the exercise NAME."""
    exercises = (*(item.exercise for item in course().items), *course().later)
    classes = {f"solves-{exercise.id.rpartition('/')[2]}" for exercise in exercises}
    for block in [one for one in doctree.findall(nodes.Element) if classes & {*one["classes"]}]:
        text = "A passage that would solve an exercise is left out."
        block.replace_self(nodes.paragraph("", text, classes=["b-yours"]))


def omit_quotations(node: nodes.Element, answer: Answer, in_branches: bool = False) -> None:
    """Replaces the inline code that "Write it yourself" hides. Briefs and hints keep theirs."""
    classes = {*node["classes"], *node.get("attrs", {}).get("class", "").split()}
    if isinstance(node, nodes.literal):
        if answer.is_quoted_by(node.astext(), in_branches):
            node.replace_self(nodes.emphasis("", "(yours to write)"))
    elif "exercise" not in classes:
        for child in list(node.children):
            if isinstance(child, nodes.Element):
                omit_quotations(child, answer, in_branches or "b-branches" in classes)


def unlink_missing(app, env, node, contnode):
    """Turns a link to a page outside the course into plain text.

    Broken links are not reported here, because the build of the whole book reports them.
    """
    if node["reftype"] == "doc" and not node["refexplicit"]:
        _, page = env.relfn2path(f"{node['reftarget']}.rst", node["refdoc"])
        text = Path(page).read_text(encoding="utf-8")
        return nodes.inline("", re.findall(r"^(.+)\n===", text, re.MULTILINE)[0])
    return contnode


def setup(app):
    omitted = (etcd_pane, guide, listings, old_anchors, practice, reference, slides)
    for module in build.MODULES:
        if module not in omitted:
            module.setup(app)
    app.add_css_file("course.css")
    app.add_directive("exercises", Exercises, override=True)
    app.add_directive("evening-exercise", Step, override=True)
    app.add_directive("for-teachers", ForTeachers, override=True)
    app.connect("config-inited", configure)
    app.connect("source-read", adapt_source)
    app.connect("doctree-read", withhold_quotations, priority=400)
    app.connect("doctree-read", withhold_explanations, priority=400)
    app.connect("missing-reference", unlink_missing, priority=900)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
