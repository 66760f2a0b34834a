"""State pictures: Graphviz sources become SVG in the book's type and colours.

A source says what is connected, not how it looks. In it, `class="leader"` (candidate, follower,
learner, down, accent, bad, quiet) on a node or an edge picks a colour of the book.

Drawings come from the golden files of `weave.pages.graphviz`. Graphviz runs only for a source or a
translation that has changed since those files were written.
"""

import re
from html import escape
from pathlib import Path

from weave.pages import graphviz
from weave.pages.graphviz import SCALE, DotError


def svg(path: Path, alt: str, ident: str) -> str:
    """The source at `path` as inline SVG with `alt` as its description; turned for a phone if it is
    wide.
    """
    if not path.exists():
        raise DotError(
            f"{path.name}: there is no such file in {path.parent.name}/ — "
            "create it, or correct the name"
        )

    def drawing_of(source: str, _layout: str) -> str:
        return graphviz.committed(source, path) or graphviz.draw(source, path)

    english = path.read_text(encoding="utf-8")
    try:
        drawings = graphviz.layouts(graphviz.translated(english, path.stem), drawing_of)
    except graphviz.NotInstalledError:
        # If only the translation has changed, the edition can still show the English labels.
        drawings = graphviz.layouts(english, drawing_of)
    wide = restyle(drawings[0], alt, ident)
    if len(drawings) == 1:
        return wide
    narrow = restyle(drawings[1], alt, ident + "-n")
    return wide.replace('class="dot"', 'class="dot dot-wide"', 1) + narrow.replace(
        'class="dot"', 'class="dot dot-narrow"', 1
    )


def width(picture):
    return int(re.findall(r'width="(\d+)"', picture)[0])


def restyle(text, alt, ident):
    """Graphviz's SVG without its fixed colours, tooltips and prolog; ids made unique."""
    text = text[text.index("<svg") :]
    text = re.sub(r"<!--.*?-->", "", text, flags=re.S)
    text = re.sub(r"<title>.*?</title>", "", text, flags=re.S)
    text = re.sub(r'id="(\w+)"', rf'id="{ident}-\1"', text)
    text, links = re.subn(r'<a xlink:href=("[^"]*")[^>]*>', r"<a href=\1>", text)
    role = "group" if links else "img"  # screen readers skip the links inside an image
    for key in ("fill", "stroke"):
        text = re.sub(rf' {key}="(black|#000000)"', f' {key}="currentColor"', text)
    text = re.sub(
        r'<svg width="(\d+)pt" height="(\d+)pt"',
        lambda m: (
            f'<svg width="{int(int(m[1]) * SCALE)}" height="{int(int(m[2]) * SCALE)}" '
            f'class="dot" role="{role}"'
            f' aria-labelledby="{ident}-alt"'
        ),
        text,
        count=1,
    )
    at = text.index(">") + 1
    return (text[:at] + f'<title id="{ident}-alt">{escape(alt)}</title>' + text[at:]).strip()
