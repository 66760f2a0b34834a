"""Builds the student pages for `./book handout`. BOOK_COURSE is the path of the course.toml.

The pages contain only the course's chapters and exercises. They omit the solutions, the code that
an exercise asks for, etcd's source, which would answer exercises, and the notes for teachers.
"""

import os
import re
from functools import cache
from pathlib import Path

from docutils import nodes
from sphinx.util.docutils import SphinxDirective
from sphinx.util.rst import escape

from book.exercises import workspace
from book.grading import course as courses
from book.teaching import milestones
from bookext import build, etcd_pane, exercises, guide, practice, reference, slides
from weave.pages.withheld import Task

EXTRA_PAGES = ("docs/glossary", "docs/go-for-cpp", "docs/errata", "docs/laptops")
FRONT = """:hide-toc:

{title}
{line}

Chapters of *Raft, Step by Step*, and exercises.
The code that an exercise asks for is left out.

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
        return []

    def solution(self, exercise):
        return []


class ForTeachers(SphinxDirective):
    has_content = True

    def run(self):
        return []


def task(exercise):
    """Returns the code to withhold: a Fill's functions, a Hunt's files or a Kill's tests."""
    index = workspace.symbols(exercise.stage)
    tests = [file for file in workspace.tree(exercise.stage) if file.endswith("_test.cpp")]
    return Task(
        exercise.title,
        "Your copy contains a bug for you to find" if exercise.bugs else "Yours to write",
        f"chapters/{exercise.chapter}",
        f"exercise-{exercise.path.name}",
        functions=tuple(index.find(hole.symbol).qualified for hole in exercise.holes),
        files=tuple(tests if exercise.kind == "kill" else (bug.file for bug in exercise.bugs)),
    )


def main_pages() -> list[str]:
    project = milestones.PAGES if any(item.milestone for item in course().items) else ()
    return [*(f"chapters/{slug}" for slug in course().chapters), *project]


def configure(app, config):
    pages = ("index", *EXTRA_PAGES, *main_pages())
    config.include_patterns = [f"{page}.rst" for page in pages]
    config.html_additional_pages = {}
    config.book_solves = False
    config.html_title = course().title or config.html_title
    config.weave_withheld = [task(item.exercise) for item in course().items if item.is_of_chapter]


def front_page(app, docname, source):
    if docname == "index":
        title = escape(course().title or app.config.project)
        chapters = "\n   ".join(main_pages())
        extra_pages = "\n   ".join(EXTRA_PAGES)
        line = "=" * len(title)
        source[0] = FRONT.format(title=title, line=line, chapters=chapters, extra_pages=extra_pages)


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
    for module in build.MODULES:
        if module not in (etcd_pane, guide, practice, reference, slides):
            module.setup(app)
    app.add_css_file("course.css")
    app.add_directive("exercises", Exercises, override=True)
    app.add_directive("for-teachers", ForTeachers, override=True)
    app.connect("config-inited", configure)
    app.connect("source-read", front_page)
    app.connect("missing-reference", unlink_missing, priority=900)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
