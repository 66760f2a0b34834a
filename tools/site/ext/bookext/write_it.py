"""Prepares the chapters and the function pages for the choice "Write it yourself".

The marks, the links and the JSON for static/guide/write_it.js go into the page's HTML, not into its
doctree, so that the slides and the search do not get them.
"""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from book.exercises import model
from bookext import etcd_notes, fill_twins, functions, name_links
from bookext.fill_answers import (
    FIGURE,
    Answer,
    data,
    mark_attempts,
    mark_listing,
    mark_quotations,
    marked,
)
from weave.errors import WeaveError
from weave.etcd import files
from weave.pages import attempts, exercise_files
from weave.pages.words import _
from weave.sphinx_ext import base

EXERCISE = '<article class="exercise"'


def _listing(figure: str, answers: list[Answer], has_links: bool = True) -> str:
    """Marks a listing of our code, and links it to the exercises that it answers."""
    if not data(figure, "stage"):
        return figure
    figure = mark_listing(figure, answers, base.history())
    links = "".join(
        f'<a class="write-it-link" href="#{answer.task.anchor}">{_("Write it yourself")}</a>'
        for answer in answers
        if has_links and f'data-answers="{answer.exercise.id}"' in figure
    )
    return figure.replace("</figcaption>", f"{links}</figcaption>", 1)


def _etcd_parts(app: Sphinx, slug: str, body: str) -> Iterator[tuple[str, etcd_notes.Part]]:
    """Yields the parts of the files of etcd that the chapter lists or explains."""
    if not app.config.weave_etcd_source:
        return
    table = etcd_notes.table(Path(app.srcdir))
    paths = {lines.path for lines in fill_twins.listed(body)}
    paths |= {path for path in table for row in table[path].values() if row.startswith(f"{slug}#")}
    explained = list(functions.explained(app.env))
    branches = (branch for function in explained for branch in function.branches)
    paths |= {branch.link.path for branch in branches if branch.step.startswith(f"{slug}#")}
    for path in paths:
        with suppress(WeaveError):  # etcd_pane.py reports it
            file = files.read(app.config.weave_etcd_source, path)
            parts = etcd_notes.parts(file, table.get(path, {}), explained)
            yield from ((path, part) for part in parts)


def _mark_others(text: str, answer: Answer, twins: list[fill_twins.Lines], doctree: Any) -> str:
    """Marks the deliberate bugs, Go twins and quotations of an answer."""
    places = (box["bug_place"] for box in doctree.findall(nodes.container) if "bug_place" in box)
    bugs = [
        f'id="x-break-{number}"'
        for number, (stage, file, line) in enumerate(places, 1)
        if answer.holds(base.history().story.stage(stage), file, line)
    ]

    def mark(found: re.Match[str]) -> str:
        figure = found[0]
        belongs = any(bug in figure for bug in bugs) or any(one.are_in(figure) for one in twins)
        return marked(figure, answer if belongs and not data(figure, "answers") else None)

    return mark_quotations(FIGURE.sub(mark, text), answer)


def _fill_data(answer: Answer, twins: list[fill_twins.Lines]) -> dict[str, Any]:
    return {
        "anchor": answer.task.anchor,
        "names": [symbol.name for symbol in answer.symbols],
        "stage": answer.stage.name,
        "files": answer.files,
        "twins": twins,
    }


def _mark_functions(app: Sphinx, page: str, context: dict[str, Any]) -> None:
    """The exercises are in the chapters, so each entry of `fills` also has a page and a title."""
    declared = functions.of_page(app.env, page)
    ours = [f"::{name}" for function in declared for name in function.listed]
    found = (fill for hole, fill in name_links.holes() if any(one.endswith(hole) for one in ours))
    asked = list(dict.fromkeys(found))
    history, text, fills = base.history(), context["body"], {}
    answers = [Answer(model.load(history.root / "exercises" / one.id), history) for one in asked]
    text = FIGURE.sub(lambda figure: _listing(figure[0], answers, has_links=False), text)
    for answer, fill in zip(answers, asked, strict=True):
        twins = [lines for one in declared for lines in fill_twins.of_function(answer, one)]
        if twins or f'data-answers="{answer.exercise.id}"' in text:
            text = _mark_others(text, answer, twins, nodes.Element())
            address = app.builder.get_relative_uri(page, fill.page)
            titles = app.env.metadata.get(fill.page, {}).get("exercise_titles", {})  # translated
            title = titles.get(fill.id, answer.exercise.title)
            fills[fill.id] = _fill_data(answer, twins) | {"page": address, "title": title}
    if fills:
        app.add_css_file("guide/write_it.css", priority=900)
        context.update(body=text, fills=json.dumps(fills))


def add_to_page(
    app: Sphinx, page: str, _template: str, context: dict[str, Any], doctree: Any
) -> None:
    if functions.of_page(app.env, page):
        _mark_functions(app, page, context)
    chapter, history = base.chapter_of(page), base.history()
    text, tag, exercises = context.get("body", "").partition(EXERCISE)
    if chapter is None or app.config.weave_withheld is not None:
        return
    app.add_css_file("guide/write_it.css", priority=900)
    if "k-fill" not in exercises:
        context["fills"] = "{}"  # the script then says that there is nothing to write
        return
    found = (model.load(file.parent) for file in exercise_files.for_chapter(history.story, chapter))
    answers = [Answer(exercise, history) for exercise in found if exercise.kind == "fill"]
    text = FIGURE.sub(lambda figure: _listing(figure[0], answers), text)
    parts = list(_etcd_parts(app, chapter.slug, text))
    fills = {}
    for answer in answers:
        twins = fill_twins.find(answer, text, parts)
        text = _mark_others(text, answer, twins, doctree)
        text = mark_attempts(text, answer, attempts.of_chapter(history, chapter.slug))
        fills[answer.exercise.id] = _fill_data(answer, twins)
    context.update(body=text + tag + exercises, fills=json.dumps(fills))


def setup(app: Sphinx) -> None:
    app.connect("html-page-context", add_to_page, priority=700)
