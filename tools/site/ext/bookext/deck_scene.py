"""Puts a run on a slide: as a cluster that plays, or as a message chart from its first line."""

import json
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.errors import ExtensionError

from book.common.paths import TRACES
from bookext import play
from bookext.deck_text import text_of
from bookext.nodes import make, raw

SVG = '<svg class="'
PLAYER = re.compile(r"<(raft-scene|cluster-run)\b.*</\1>", re.DOTALL)
UNTIL = re.compile(r'<raft-scene [^>]*?\buntil="(\d+)"')
CITED_LINES = re.compile(
    r"(?:\b[Ll]ines?\s|第\s*(?=[\s\d到至～–]+行))(\d+)(?:\s*(?:to|[到至～–])\s*(\d+))?"
)
CLUSTER = re.compile(r'<raft-scene (?:[^">]|"[^"]*")*? cluster\b')


class chart(nodes.Element):
    """The first `lines` lines of the chart of `scene`, or all of them if `lines` is None.

    The lines in `cited` are highlighted. If `focus` has a first and a last line, the slide opens on
    those lines, and the next key shows the chart from its first line.
    """


def stage(figure: nodes.Element, at: int | None = None, cited: Sequence[int] = ()) -> nodes.Element:
    """Returns the player of a scene or of a recorded run; static/slides/stage.js starts it.

    A scene rests after `at` lines, or else at its end, and lists the `cited` lines.
    """
    player = next(PLAYER.finditer(figure.astext()))[0]
    return make(
        "div",
        make("article", make("figure", raw(player))),
        class_="s-stage",
        data_at=at,
        data_cited=" ".join(map(str, cited)) or None,
    )


def pause_of(figure: nodes.Element) -> int | None:
    """Returns how many lines the page shows with the scene's question, or None for all lines."""
    found = UNTIL.search(figure.astext())
    return int(found[1]) if found else None


def length_of(figure: nodes.Element) -> int:
    """Returns the number of a scene's last line."""
    return max(map(int, re.findall(r' data-seq="(\d+)"', figure.astext())), default=0)


def plays(figure: nodes.Element) -> bool:
    """Whether a scene is shown as a cluster. Only a chart shows threads, or a whole run at once."""
    return bool(CLUSTER.search(figure.astext())) and not figure["asks_about_all"]


def view(
    figure: nodes.Element, at: int | None, cited: Sequence[int], focus: Sequence[int] = ()
) -> nodes.Element:
    """Returns a scene after `at` lines."""
    if plays(figure):
        return stage(figure, at, cited=cited)
    # A class takes unexplained line numbers for times or revisions.
    texts = [*figure.findall(nodes.paragraph), *figure.get("cue", [])]
    is_numbered = bool(cited or cited_lines(texts))
    return chart(scene=figure["scene"], lines=at, cited=cited, focus=focus, is_numbered=is_numbered)


def cited_lines(text: list[nodes.Node]) -> list[int]:
    """Returns the lines of a scene that a text mentions."""
    ranges = CITED_LINES.findall(text_of(text))
    return [line for first, last in ranges for line in range(int(first), int(last or first) + 1)]


def _svg(app: Sphinx, scene: str, first: int, last: int | None, ident: str) -> str:
    trace = Path(app.srcdir, TRACES, f"{scene}.json")
    request = {"text": trace.read_text(encoding="utf-8"), "first": first, "last": last}
    drawn = subprocess.run(
        ["node", Path(app.srcdir, *play.SCRIPTS, "slide_chart.mjs")],
        input=json.dumps(request | {"ident": ident, "words": app.config.book_words}),
        capture_output=True,
        encoding="utf-8",
    )
    if drawn.returncode:
        raise ExtensionError(f"{trace.name} cannot be drawn on a slide — {drawn.stderr[-400:]}")
    return drawn.stdout


def draw(app: Sphinx, node: chart, ident: str) -> str:
    svg = _svg(app, node["scene"], 1, node["lines"], ident)
    if node["focus"]:
        first, last = node["focus"]
        step = '<svg data-fragment-index="0" class="fragment '
        opening = _svg(app, node["scene"], first, last, f"{ident}-focus")
        svg = opening.replace(SVG, f"{step}fade-out ", 1) + svg.replace(SVG, step, 1)
    for line in node["cited"]:
        svg = svg.replace(f' data-seq="{line}"', f' data-seq="{line}" data-cited')
    css = "picture-view" if node["is_numbered"] else "picture-view s-unnumbered"
    return f'<div class="{css}">{svg}</div>'
