"""Marks up the exercises that can be solved in the page.

Below the brief, a <raft-exercise> holds the JSON that tools/book/exercises/page.py produces for the
exercise. The markup never depends on what has been compiled: tools/site/play/js/exercises/start.js
reads the site's manifest, and refers the reader to the terminal if the site cannot grade the
exercise. Without JavaScript the element shows nothing.
"""

import json

from docutils import nodes

from book.exercises import page as in_page
from book.exercises.model import Exercise
from bookext import pane
from bookext.nodes import raw
from weave.pages import words

FOLDER = "exercises"
ROWS = range(8, 23)  # lines that an editor shows
SCRIPT_ROWS = 14  # the starter of a script is empty
CLASSES = {"fill": "code", "hunt": "code", "kill": "code", "step": "code step"}  # by kind


def editor(exercise: Exercise) -> list[nodes.Node]:
    """The element for an exercise's editor; an empty list if only the terminal can grade it."""
    said = told(exercise)  # the translation catalogues list these texts for every exercise
    if not (in_page.judges(exercise) or in_page.packed(exercise) or exercise.kind == "step"):
        return []
    return [_place(in_page.data(exercise) | said)]


def told(exercise):
    """Its author's words in that data, in the page's language."""
    name = exercise.path.name
    found = {"title": words.text(exercise.title, f"exercise {name}: title")}
    if exercise.kind != "hunt":  # whose reason names the bug
        found["why"] = words.text(exercise.why_it_fails, f"exercise {name}: why the starter fails")
    return found


def work(shown: list[nodes.Node]) -> list[nodes.Node]:
    """The element that saves all of a reader's work as a zip, if any exercise has an editor."""
    editors = any("<raft-exercise" in article.astext() for article in shown)
    return [raw("<raft-work></raft-work>")] if editors else []


def _place(data):
    lines = max(text.count("\n") + 2 for text in data["files"].values())
    rows = SCRIPT_ROWS if "task" in data else min(max(lines, ROWS.start), ROWS.stop - 1)
    text = json.dumps(data, ensure_ascii=False).replace(
        "<", "\\u003c"
    )  # no end of the script within it
    classes = "script" if "task" in data else CLASSES.get(data["kind"])
    kind = f' class="{classes}"' if classes else ""
    return raw(
        f'<raft-exercise{kind} style="--rows:{rows}">'
        f'<script type="application/json">{text}</script></raft-exercise>'
    )


def page(app, pagename, templatename, context, doctree):
    body = context.get("body", "")
    if '<raft-exercise class="code' in body or "<raft-recall" in body:
        pane.add_to_page(app, context)
    if "<raft-recall" in body:
        app.add_js_file("play/evening/recall.js", type="module")
    if "<raft-exercise" in body:
        app.add_css_file(f"play/{FOLDER}/exercises.css")
        app.add_js_file(f"play/{FOLDER}/start.js", type="module")
    if '<raft-exercise class="code' in body:
        app.add_css_file(f"play/{FOLDER}/code.css")
        app.add_css_file(f"play/{FOLDER}/dock.css")


def setup(app):
    app.connect("html-page-context", page)
