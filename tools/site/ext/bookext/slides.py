"""Writes the deck of a chapter or a primer to slides/NAME.html when Sphinx writes its page.

deck.py and deck_primer.py select the content. The decks need reveal.js from npm, and are omitted if
it is missing.
"""

import math
import posixpath
import re
import shutil
from html import escape, unescape
from pathlib import Path

from docutils import nodes

from bookext import deck, deck_code, deck_primer, descriptions, pictures, runs, text_only, theme
from bookext.nodes import make, raw
from weave.pages.words import _
from weave.sphinx_ext import base

FOLDER = "slides"
REVEAL = ("reveal.js", "reveal.css", "plugin/notes.js")
SHEETS = ("fonts.css", "pygments.css", "weave.css", "walk.css", "picture.css", "reveal/reveal.css")
SLIDE_SHEETS = ("slides/colours.css", "slides/slides.css")
SCRIPTS = ("reveal/reveal.js", "reveal/notes.js", "slides/slides.js")
PLAYERS = {"<raft-scene": "play/start.js", "<cluster-run": "play/animation/start.js"}
WITH_DECK = re.compile(r"chapters/(.+)|docs/(what-raft-is-for|evening/.+)")
WINDOW = 355  # the height of a picture on one slide, in SVG units; more would be too small to read
QUESTION_LINE = 22  # units that each line of a scene's question takes from that height
LINE_CHARACTERS = 95  # characters per line of a question or a lead sentence
STEP_CHARACTERS = 115  # the same for a step of a call path, whose file and lines are in small type
SCALE = 1.5
OVERHANG = 12  # SVG units by which an arrow's label may extend into the next row, which is faded
ROW = re.compile(r'<rect x="[\d.]+" y="([\d.]+)" [^>]*class="hit"')
UNTIL = re.compile(r'<raft-scene [^>]*?\buntil="(\d+)"')
SIZE = re.compile(r'viewBox="0 0 ([\d.]+) ([\d.]+)"')
SIZE_OF_PICTURE = re.compile(r'viewBox="[-\d.]+ [-\d.]+ ([\d.]+) ([\d.]+)"')
PARAGRAPH = re.compile(r"<p\b.*?</p>", re.DOTALL)
PARTS = re.compile(
    r'</desc>(<defs>.*?</defs>)(.*?)(<g class="headers">.*?)(<g class="ev .*)</svg>', re.DOTALL
)
ARIA_ATTRIBUTES = re.compile(r' tabindex="0" role="img" aria-label="[^"]*"')
LOCAL = re.compile(r'(<a [^>]*?href=")(?![a-z]+:)([^"#]*)')
CODE = re.compile(r"<pre[^>]*>(.*)</pre>", re.DOTALL)
TAGS = re.compile(r"<[^>]+>")
EXCERPT_COLOURS = re.compile(r"^body,\n.*?^}\n", re.DOTALL | re.MULTILINE)  # in book.css


def library(srcdir):
    return Path(srcdir) / "node_modules" / "reveal.js" / "dist"


def has_reveal(srcdir):
    return (library(srcdir) / REVEAL[0]).exists()


def offered(srcdir: Path | str) -> bool:
    """Returns whether chapters link to their slides. A text-only build runs before npm does."""
    return has_reveal(srcdir) or text_only.active()


def deck_of(pagename: str) -> str:
    """Returns the name of a page's deck, such as slides/evening-store, or "" if it has none."""
    found = WITH_DECK.fullmatch(pagename)
    return f"{FOLDER}/{(found[1] or found[2]).replace('/', '-')}" if found else ""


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
        self.sprites = []

    def html(self, found):
        visitor = self.app.builder.create_translator(self.doctree, self.app.builder)
        for node in found:
            node.walkabout(visitor)
        return "".join(visitor.body)

    def slide(self, slide):
        title, notes = self.html(slide.title), self.html(slide.notes)
        notes = f'<aside class="notes">{notes}</aside>' if notes else ""
        if slide.kind == "scene":
            return self.scene(slide.shown[0], title, notes)
        if slide.kind == "figure":
            figure = slide.shown[0]
            # The title links to the figure on the chapter's page, which has the controls.
            link = f'<a href="#{figure["attrs"]["id"]}">{title}</a>'
            return f'<section class="s-figure"><h2>{link}</h2>{figure["slide"]}{notes}</section>'
        shown = self.html(slide.shown)
        if slide.kind in ("code", "break"):
            # reveal.js would treat a nested <section> as another slide.
            shown = re.sub(r"<(/?)section\b", r"<\1div", shown)
            shown = f'<div class="fits" style="{_size(shown)}">{shown}</div>'
        head = f"<h2>{title}</h2>"
        lead = self.html(slide.lead)
        if lead:
            head += f'<p class="s-lead">{lead}</p>'
        if slide.kind == "first":
            back = _("Raft, Step by Step")
            if self.chapter:
                back = _("Chapter {number}", number=self.chapter.number)
            number = f'<p class="s-number"><a href="">{back}</a></p>'
            head = f"{number}<h1>{title}</h1>"
        style = f"--lead:{_lines(lead)}"
        if slide.kind == "text":
            style += f";--lines:{deck_primer.lines(slide.shown)}"
        if slide.kind == "walk":
            lines = sum(max(1, _lines(p, STEP_CHARACTERS)) for p in PARAGRAPH.findall(shown))
            style += f";--lines:{lines}"
        if slide.kind == "idea":
            width, height = map(float, next(iter(SIZE_OF_PICTURE.findall(shown)), (1, 0)))
            style += f";--flow:{'column' if width > 2.6 * height else 'row'}"
            head, shown = f"<h2>{title}</h2>", f"<div><p>{lead}</p>{shown}</div>"
        return f'<section class="s-{slide.kind}" style="{style}">{head}{shown}{notes}</section>'

    def scene(self, figure, question, notes):
        """Splits a scene's picture over several slides, with the question above each part."""
        scene = pictures.gallery(str(self.app.srcdir)).scene(figure["scene"])
        ident = f"drawn-{len(self.sprites) + 1}"
        self.sprites.append(_sprite(scene.wide, ident))
        width, height = map(float, SIZE.findall(scene.wide)[0])
        tops = [float(top) for top in ROW.findall(scene.wide)]  # several events can share a row
        rows = sorted(set(tops))
        head = _window(f"{ident}-heads", 0, width, rows[0] - 12)
        playable = figure["attrs"]["id"]
        until = UNTIL.search(figure.astext())
        pause = first_row_after(tops, int(until[1])) if until else 0.0
        parts = paused(rows, height, pause, WINDOW - QUESTION_LINE * _lines(question))
        lead = f'<p class="s-lead">{question}</p>' if question else ""
        found = []
        # Even the first row would reveal the answer, so the question gets a slide of its own.
        if question and pause <= rows[0] and not figure.get("asks_about_all"):
            found.append(f'<section class="s-check"><h2>{question}</h2>{notes}</section>')
        for begin, end in parts:
            more = end < height
            overhang = OVERHANG * (more and end != pause)
            body = _window(f"{ident}-rows", begin, width, end - begin + overhang, more)
            aria = f'role="img" aria-label="{escape(figure["alt"])}"'
            # A scene's title states its outcome, so it appears only after the prediction.
            title = _("What happens next?") if question and end <= pause else escape(scene.title)
            if question and figure.get("asks_about_all"):
                title = _("Find the answer in this run")
            found.append(
                f'<section class="s-scene"><h2><a href="#{playable}">{title}</a></h2>'
                f"{lead}<div {aria}>{head}{body}</div>{notes}</section>"
            )
        return "".join(found)


def windows(rows, height, window=WINDOW):
    """Splits a picture's height into nearly equal ranges, without cutting through a row."""
    begin, found = rows[0] - 8, []
    for remaining in range(math.ceil((height - begin) / window), 0, -1):
        target = begin + (height - begin) / remaining
        later_rows = [row for row in rows if row > begin + 8]
        end = (
            min(later_rows, key=lambda row: abs(row - target))
            if remaining > 1 and later_rows
            else height
        )
        found.append((begin, end))
        begin = end
    return found


def first_row_after(tops: list[float], events: int) -> float:
    """The top of the first row below the first `events` events, or 0 if there is none."""
    return min((top for top in tops if top > max(tops[:events], default=0)), default=0.0)


def paused(rows: list[float], height: float, at: float, window: float) -> list[tuple[float, float]]:
    """Like `windows`, but a part ends at `at`, so that the class can predict the rest."""
    before, after = [row for row in rows if row < at], [row for row in rows if row >= at]
    return (windows(before, at, window) if before else []) + windows(after, height, window)


def _lines(html: str, characters: int = LINE_CHARACTERS) -> int:
    """Estimates how many lines a question or a lead sentence takes."""
    return math.ceil(deck_code.width(unescape(TAGS.sub("", html))) / characters)


def _window(ident, top, width, height, more=False):
    """Returns an SVG that shows one range of a sprite. `more` means that another range follows."""
    return (
        f'<svg class="st{" more" * more}" viewBox="0 {top:.1f} {width:.1f} {height:.1f}" '
        f'width="{width * SCALE:.0f}" height="{height * SCALE:.0f}"><use href="#{ident}"/></svg>'
    )


def _sprite(drawn, ident):
    [(marks, background, heads, rows)] = PARTS.findall(drawn.replace(pictures.IDENT, ident))
    rows = ARIA_ATTRIBUTES.sub("", rows)
    # A copy made by <use> does not match selectors for outer elements, so each group has the class.
    return (
        f'{marks}<g id="{ident}-rows" class="st">{background}{rows}</g>'
        f'<g id="{ident}-heads" class="st">{heads}</g>'
    )


def _size(html):
    """Returns the number of lines and columns of the code, as CSS variables."""
    lines = unescape(TAGS.sub("", CODE.findall(html)[0])).splitlines()
    return f"--lines:{len(lines)};--columns:{max(map(len, lines), default=1)}"


def page(title, body, sprites, metatags, language="en"):
    """Returns the complete HTML file of a deck."""
    players = [script for tag, script in PLAYERS.items() if tag in body]
    styles = [*SHEETS, *((*runs.STYLES, "play/play.css") if players else ()), *SLIDE_SHEETS]
    classic = list(SCRIPTS)
    if language != "en":
        styles.append(f"{language.partition('_')[0]}.css")
        classic.append("words.js")
    sheets = "".join(f'<link rel="stylesheet" href="../_static/{name}">' for name in styles)
    scripts = "".join(f'<script src="../_static/{name}"></script>' for name in classic)
    scripts += "".join(f'<script type="module" src="../_static/{s}"></script>' for s in players)
    return (
        f'<!doctype html><html lang="{language.replace("_", "-")}"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f"<title>{escape(title)}</title>{metatags}"
        f'<link rel="icon" href="../_static/favicon.svg">{sheets}</head><body>'
        f'<div class="reveal"><div class="slides">{body}</div></div>'
        f'<svg class="st sprites" aria-hidden="true">{"".join(sprites)}</svg>{scripts}'
        "</body></html>\n"
    )


def relocated(body: str, pagename: str) -> str:
    """Makes the links of a page's content relative to the folder of the decks."""
    folder, name = posixpath.split(f"../{pagename}.html")
    return LOCAL.sub(lambda a: a[1] + posixpath.normpath(f"{folder}/{a[2] or name}"), body)


def write(app, pagename, templatename, context, doctree, localize=lambda html, name: html):
    """Writes a page's deck. A translated edition adjusts the deck's addresses in `localize`."""
    name = deck_of(pagename) if doctree else ""
    if not name or not has_reveal(app.srcdir) or text_only.active():
        return
    chapter = base.chapter_of(pagename)
    writer = Writer(app, chapter, doctree)
    found = deck.slides(doctree) if chapter else deck_primer.slides(doctree)
    body = relocated("".join(map(writer.slide, found)), pagename)
    file = Path(app.outdir) / f"{name}.html"
    file.parent.mkdir(exist_ok=True)
    title = _("{title}: slides", title=doctree.next_node(nodes.title).astext())
    summary = descriptions.description(context["body"])
    metatags = descriptions.tags(title, summary, app.config.html_title)
    html = page(title, body, writer.sprites, metatags, app.config.language)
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
