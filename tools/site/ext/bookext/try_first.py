"""Offers a Fill exercise just before the first excerpt of a chapter that prints its answer."""

from __future__ import annotations

from docutils import nodes
from sphinx.application import Sphinx

from book.common.refusal import Refusal
from book.exercises import model
from book.exercises.model import Exercise
from bookext.nodes import make, own
from weave.pages import exercise_files
from weave.pages.excerpts import Excerpt
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.story import Story
from weave.trees.diff import ELIDED
from weave.trees.history import History

PENDING_KEY = "exercises_to_offer"  # a key of the page's temporary data


def fills(story: Story, slug: str) -> list[Exercise]:
    """The Fill exercises of a chapter, and of the chapters that share its stage."""
    chapters = [
        c for each in story.chapters if each.slug == slug for c in (each, *story.siblings(each))
    ]
    files = (file for chapter in chapters for file in exercise_files.for_chapter(story, chapter))
    return [exercise for file in files if (exercise := model.load(file.parent)).kind == "fill"]


def revealed_function(exercise: Exercise, excerpt: Excerpt, history: History) -> str:
    """The name of a function that the exercise asks for and the excerpt shows, if there is one."""
    shown = [row.new for row in excerpt.rows if row.new and row.kind != ELIDED]
    for hole in exercise.holes:
        for symbol in history.index(excerpt.stage).matches(hole.symbol):
            if symbol.defined and symbol.file == excerpt.file and any(map(symbol.holds, shown)):
                return hole.symbol.rpartition("::")[2]
    return ""


def offers(app: Sphinx, directive: base.WeaveDirective, excerpt: Excerpt) -> list[nodes.Node]:
    """Returns the offers as HTML elements, because the slides would pick up docutils paragraphs."""
    # A course's pages withhold the answers of its exercises, and omit all other exercises.
    if "bookext.course" in app.extensions:
        return []
    history, data = base.history(), app.env.temp_data
    if PENDING_KEY not in data:
        try:
            data[PENDING_KEY] = fills(history.story, app.env.docname.removeprefix("chapters/"))
        except Refusal:  # the directive `exercises` reports it
            data[PENDING_KEY] = []
    found = []
    for exercise in list(data[PENDING_KEY]):
        if name := revealed_function(exercise, excerpt, history):
            data[PENDING_KEY].remove(exercise)
            if isinstance(directive.state.parent.parent, nodes.document):
                continue  # in a chapter's opening, the function is not explained yet
            page = directive.page_uri(f"chapters/{exercise.chapter}")
            text = _(
                "`Try it first <{link}>`__: write ``{name}`` yourself before you read it.",
                link=f"{page}#exercise-{exercise.path.name}",
                name=name,
            )
            content = own(directive.state, text, directive.lineno)
            found.append(make("p", *content, class_="b-yours try-first"))
    return found


def setup(app: Sphinx) -> None:
    app.connect("weave-before-excerpt", offers)
