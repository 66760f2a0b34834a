"""Writes the deck of a chapter or a primer to slides/NAME.html when Sphinx writes its page.

deck.py and deck_primer.py select the content. The decks need reveal.js from npm, and are omitted if
it is missing.
"""

import posixpath
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache, partial
from html import escape
from pathlib import Path

from docutils import nodes

from book.common.refusal import Refusal
from book.exercises import model
from bookext import (
    deck,
    deck_answers,
    deck_primer,
    deck_scene,
    descriptions,
    runs,
    text_only,
    theme,
)
from bookext.nodes import make, raw
from weave.pages import attempts
from weave.pages.words import _
from weave.sphinx_ext import base

FOLDER = "slides"
REVEAL = ("reveal.js", "reveal.css", "plugin/notes.js")
SHEETS = ("fonts.css", "pygments.css", "weave.css", "walk.css", "picture.css", "reveal/reveal.css")
SLIDE_SHEETS = ("slides/colours.css", "slides/slides.css", "slides/stage.css")
SCRIPTS = (
    "reveal/reveal.js",
    "reveal/notes.js",
    "slides/stage.js",
    "slides/slides.js",
    "slides/presenting.js",
)
PLAYERS = {
    "<raft-scene": "play/start.js",
    "<cluster-run": "play/animation/start.js",
    "<front-stage": "play/front/start.js",
    "<lecture-run": "play/lecture/start.js",
}
WITH_DECK = re.compile(r"chapters/(.+)|docs/(what-raft-is-for|evening/.+)")
LOCAL = re.compile(r'(<a [^>]*?href=")(?![a-z]+:)([^"#]*)')
EXCERPT_COLOURS = re.compile(r"^body,\n.*?^}\n", re.DOTALL | re.MULTILINE)  # in book.css


@dataclass(frozen=True)
class Source:
    """A deck's file name, the function that selects its slides, and its own style sheets."""

    name: str
    select: Callable[[nodes.document], list[deck.Slide]]
    sheets: tuple[str, ...] = ()


SOURCES: dict[str, Source] = {}  # by page, the decks that other modules register


def source_of(pagename: str) -> Source | None:
    if found := WITH_DECK.fullmatch(pagename):
        if found[1]:
            return Source(found[1].replace("/", "-"), partial(_chapter_slides, found[1]))
        return Source(found[2].replace("/", "-"), deck_primer.slides)
    return SOURCES.get(pagename)


def _chapter_slides(slug: str, page: nodes.document) -> list[deck.Slide]:
    return deck.slides(page, attempts.of_chapter(base.history(), slug))


def library(srcdir):
    return Path(srcdir) / "node_modules" / "reveal.js" / "dist"


def has_reveal(srcdir):
    return (library(srcdir) / REVEAL[0]).exists()


def offered(srcdir: Path | str) -> bool:
    """Returns whether chapters link to their slides. A text-only build runs before npm does."""
    return has_reveal(srcdir) or text_only.active()


def deck_of(pagename: str) -> str:
    """Returns the name of a page's deck, such as slides/evening-store, or "" if it has none."""
    source = source_of(pagename)
    return f"{FOLDER}/{source.name}" if source else ""


def link(env):
    """Returns the link from a page's notes for teachers to its slides, as 0 or 1 nodes."""
    if not offered(env.srcdir) or not deck_of(env.docname):
        return []
    address = "../" * env.docname.count("/") + deck_of(env.docname)
    is_chapter = env.docname.startswith("chapters/")
    text = _("Slides of this chapter") if is_chapter else _("Slides of this page")
    return [make("p", raw(f'<a href="{address}.html">{text}</a>'))]


class Writer:
    """Renders the slides of one page as HTML. `chapter` is None for a primer."""

    def __init__(self, app, chapter, doctree):
        self.app, self.chapter, self.doctree = app, chapter, doctree
        self.charts = 0

    def html(self, found):
        visitor = self.app.builder.create_translator(self.doctree, self.app.builder)
        for node in found:
            if isinstance(node, deck_scene.chart):
                self.charts += 1
                node = raw(deck_scene.draw(self.app, node, f"chart-{self.charts}"))
            node.walkabout(visitor)
        # reveal.js would treat a nested <section> as another slide.
        return re.sub(r"<(/?)section\b", r"<\1div", "".join(visitor.body))

    def slide(self, slide):
        parts = slide.title, slide.lead, slide.shown, slide.notes
        title, lead, shown, notes = map(self.html, parts)
        head = f"<h2>{title}</h2>"
        if slide.kind == "first":
            back = _("Raft, Step by Step")
            if self.chapter:
                back = _("Chapter {number}", number=self.chapter.number)
            head = f'<p class="s-number"><a href="">{back}</a></p><h1>{title}</h1>'
        if slide.kind == "check":
            head = f'<p class="s-number">{_("Self-check")}</p>{head}'
        if '<figure class="excerpt' in shown:
            exercises, history = _exercises(Path(self.app.srcdir)), base.history()
            found = deck_answers.ATTEMPT.search(shown)
            attempt = attempts.named(history, self.chapter.slug, found[1]) if found else None
            for exercise in deck_answers.answered(shown, exercises, history, attempt):
                text = _("Shows the answer to the exercise {name}", name=exercise.id)
                if attempt and "data-repairs" not in shown:
                    text = _("Shows part of the answer to the exercise {name}", name=exercise.id)
                if exercise.kind == "fill":
                    mark = f'<span class="s-answer">{text}</span>'
                    shown = shown.replace("</figcaption>", f"{mark}</figcaption>")
                else:  # on the slide, a Hunt's name would tell the class where its bug is
                    notes = f"<p><strong>{text}</strong></p>{notes}"
        lead = f'<p class="s-lead">{lead}</p>' if lead else ""
        notes = f'<aside class="notes">{notes}</aside>' if notes else ""
        body = f'<div class="s-body">{lead}{shown}</div>'
        return f'<section class="s-{slide.kind}">{head}{body}{notes}</section>'


@cache
def _exercises(root: Path) -> list[model.Exercise]:
    try:
        return model.load_all(root / "exercises")
    except Refusal:  # the directive `exercises` reports it
        return []


def page(title, body, metatags, language="en", own_sheets=(), query=""):
    """Returns the complete HTML file of a deck. `query` ends the addresses of its modules."""
    players = [script + query for tag, script in PLAYERS.items() if tag in body]
    styles = [*SHEETS, *((*runs.STYLES, "play/play.css") if players else ()), *SLIDE_SHEETS]
    styles += own_sheets
    classic = list(SCRIPTS)
    if language != "en":
        styles.append(f"{language.partition('_')[0]}.css")
        classic.append("words.js")
    sheets = "".join(f'<link rel="stylesheet" href="../_static/{name}">' for name in styles)
    scripts = "".join(f'<script src="../_static/{name}"></script>' for name in classic)
    scripts += "".join(f'<script type="module" src="../_static/{s}"></script>' for s in players)
    hint = _("To print the slides, open this address, and print again:")
    return (
        f'<!doctype html><html lang="{language.replace("_", "-")}"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f"<title>{escape(title)}</title>{metatags}{descriptions.NOINDEX}"
        f'<link rel="icon" href="../_static/favicon.svg">{sheets}</head><body>'
        f'<p class="s-print-hint" hidden>{hint} <code></code></p>'
        f'<div class="reveal"><div class="slides">{body}</div></div>'
        f"{scripts}</body></html>\n"
    )


def relocated(body: str, pagename: str) -> str:
    """Makes the links of a page's content relative to the folder of the decks."""
    folder, name = posixpath.split(f"../{pagename}.html")
    return LOCAL.sub(lambda a: a[1] + posixpath.normpath(f"{folder}/{a[2] or name}"), body)


def write(app, pagename, templatename, context, doctree, localize=lambda html, name: html):
    """Writes a page's deck. A translated edition adjusts the deck's addresses in `localize`."""
    source, name = source_of(pagename), deck_of(pagename)
    if not doctree or not source or not has_reveal(app.srcdir) or text_only.active():
        return
    writer = Writer(app, base.chapter_of(pagename), doctree)
    body = relocated("".join(map(writer.slide, source.select(doctree))), pagename)
    file = Path(app.outdir) / f"{name}.html"
    file.parent.mkdir(exist_ok=True)
    title = _("{title}: slides", title=doctree.next_node(nodes.title).astext())
    summary = descriptions.description(context["body"])
    metatags = descriptions.tags(title, summary, app.config.html_title, app.config.book_url)
    query = app.config.book_script_query
    html = page(title, body, metatags, app.config.language, source.sheets, query)
    file.write_text(localize(html, name), encoding="utf-8")


def copy_assets(app):
    """Copies reveal.js into the site, and writes a style sheet with the site's colours."""
    static = Path(app.outdir) / "_static"
    shutil.rmtree(static / "reveal", ignore_errors=True)
    if not has_reveal(app.srcdir):
        shutil.rmtree(Path(app.outdir) / FOLDER, ignore_errors=True)
        return
    for folder in ("reveal", FOLDER):
        (static / folder).mkdir(parents=True, exist_ok=True)
    for name in REVEAL:
        shutil.copyfile(library(app.srcdir) / name, static / "reveal" / Path(name).name)
    shutil.copyfile(library(app.srcdir).parent / "LICENSE", static / "reveal" / "LICENSE")
    (static / SLIDE_SHEETS[0]).write_text(_colours(app.srcdir), encoding="utf-8")


def _colours(srcdir):
    css = (Path(srcdir) / "tools" / "site" / "static" / "book.css").read_text(encoding="utf-8")
    options = theme.furo_options()
    light, dark = (
        "".join(f"--{name}:{value};" for name, value in options[f"{scheme}_css_variables"].items())
        for scheme in ("light", "dark")
    )
    return (
        f'body{{{light}}}body[data-theme="dark"]{{{dark}}}'
        f'@media(prefers-color-scheme:dark){{body:not([data-theme="light"]){{{dark}}}}}\n'
        + EXCERPT_COLOURS.findall(css)[0]
    )


def setup(app):
    # Sphinx rebuilds the pages when reveal.js is installed or removed.
    app.add_config_value("book_slides", offered(app.srcdir), "env")
    app.connect("builder-inited", copy_assets)
    app.connect("html-page-context", write)
