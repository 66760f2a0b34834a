"""The directives of the lectures, such as "Raft in 80 minutes". Each subsection is one slide.

docs/contributing/directives.rst describes the directives, and slides.py writes the deck.
"""

import json
import subprocess
from functools import partial
from pathlib import Path
from typing import Any

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from book.teaching.timings import LECTURES
from bookext import deck_borrowed, front, play, slides
from bookext.deck import Slide
from bookext.deck_text import as_lead, sentences
from bookext.directives import Boxed
from bookext.nodes import make, raw
from weave.pages.words import N_, _

RUNS = Path("diagrams", "lecture")
SHEET = "play/lecture/lecture.css"
SHOWN = ("roles", "terms", "commits", "votes", "disk", "ids", "deletions", "clients", "message")
LABELS = {
    "wrong-rule": N_("Tempting rule"),
    "right-rule": N_("Raft’s rule"),
    "ask": N_("Your turn"),
}


class Box(SphinxDirective):
    """A rule, or a question to the class."""

    has_content = True

    def run(self) -> list[nodes.Node]:
        box = nodes.container("", classes=["lecture-box", self.name])
        box += make("b", nodes.Text(_(LABELS[self.name])))
        self.state.nested_parse(self.content, self.content_offset, box)
        return [box]


class Notes(Boxed):
    """The speaker's notes. They begin with the slide's place on the lecture's clock."""

    optional_arguments = 0
    option_spec = {"minutes": directives.positive_int}

    def run(self) -> list[nodes.Node]:
        if "minutes" not in self.options:
            raise self.error("speaker-notes has no :minutes: — add the time for this slide")
        start = self.env.temp_data.get("lecture_clock", 0)
        end = self.env.temp_data["lecture_clock"] = start + self.options["minutes"]
        clock = make("b", nodes.Text(_("Minutes {start} to {end}", start=start, end=end)))
        notes = nodes.container("", clock, *self.body(), classes=["lecture-notes"])
        return [notes] if start else [*slides.link(self.env), notes]


class Run(SphinxDirective):
    """The nodes at one step of a recorded run. With :play:, the steps before it can be played."""

    required_arguments = 1
    option_spec = dict.fromkeys(("at", "play", "show", "focus"), directives.unchanged)

    def run(self) -> list[nodes.Node]:
        files = {file.stem: file for file in Path(self.env.srcdir, RUNS).glob("*.json")}
        self._require(self.arguments, sorted(files))
        script = Path(self.env.srcdir, *play.SCRIPTS, "still_lecture.mjs")
        for file in (files[self.arguments[0]], script, *front.imported(script)):
            self.env.note_dependency(str(file))
        trace = json.loads(files[self.arguments[0]].read_text("utf-8"))
        at, start, show, focus = (self.options.get(name, "") for name in self.option_spec)
        self._require([mark for mark in (at, start) if mark], list(trace["marks"]))
        self._require(show.split(), list(SHOWN))
        self._require(focus.split(), [lane["id"] for lane in trace["lanes"]])
        if at and start and trace["marks"][start] > trace["marks"][at]:
            raise self.error(f"the mark {start} comes after {at} — swap :play: and :at:")
        request = {"trace": trace, "at": at, "from": start, "show": show, "focus": focus}
        given = json.dumps(request | {"words": self.config.book_words})
        drawn = subprocess.run(["node", script], input=given, capture_output=True, encoding="utf-8")
        if drawn.returncode:
            raise self.error(f"the run cannot be drawn — {drawn.stderr.strip()[-400:]}")
        plays = "play" in self.options
        data = f'<script type="application/json">{json.dumps(request)}</script>' if plays else ""
        attributes = f'class="{"plays" if plays else "in-rows"}" data-show="{show}"'
        return [raw(f"<lecture-run {attributes}>{data}{drawn.stdout}</lecture-run>")]

    def _require(self, names: list[str], known: list[str]) -> None:
        for name in names:
            if name not in known:
                raise self.error(f"lecture-run does not know {name} — choose from {known}")


def select(app: Sphinx, name: str, page: nodes.Element) -> list[Slide]:
    top = next(page.findall(nodes.section))
    title, shown, notes = _parts(top)
    found = [Slide("first", title, shown[:2], notes)]  # the subtitle and the credit
    for section in top.findall(nodes.section, include_self=False):
        title, shown, notes = _parts(section)
        lead: list[nodes.Node] = []
        if shown and "slide_of" in shown[-1]:
            *own, link = shown
            other = deck_borrowed.slide(app.env, link, name)
            lead = as_lead([one for part in own for one in sentences(part)]) if own else other.lead
            shown, notes = other.shown, [*notes, link]
        if shown:
            topic = make("small", nodes.Text(section.parent[0].astext()))
            found.append(Slide("lecture", [topic, *title], shown, notes, lead))
    return found


def _parts(section: nodes.section) -> tuple[list[nodes.Node], ...]:
    """Returns a section's title, the content of its slide, and its notes."""
    title, *rest = (n for n in section if not isinstance(n, nodes.section | nodes.Invisible))
    notes = [part for part in rest if "lecture-notes" in part["classes"]]
    return title.children, [part for part in rest if part not in notes], notes


def _add_assets(app: Sphinx, pagename: str, *_context: Any) -> None:
    if pagename in LECTURES:
        app.add_css_file("play/animation/cluster.css")
        app.add_css_file(SHEET, priority=900)
        app.add_js_file("play/lecture/start.js", type="module")


def setup(app: Sphinx) -> None:
    sheets = (SHEET, "slides/lecture.css")
    for page in LECTURES:
        slides.SOURCES[page] = slides.Source(Path(page).name, partial(select, app, page), sheets)
    for name in LABELS:
        app.add_directive(name, Box)
    app.add_directive("speaker-notes", Notes)
    app.add_directive("lecture-run", Run)
    app.add_directive("slide-of", deck_borrowed.SlideOf)
    app.connect("html-page-context", _add_assets)
