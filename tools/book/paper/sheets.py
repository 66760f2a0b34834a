"""Builds a volume's style sheets. CSS variables are substituted, because many e-readers lack
them."""

import re
from collections.abc import Mapping
from pathlib import Path

from book.paper.edition import Edition

FOLDER = Path(__file__).with_name("styles")
# Each stack has the book's font, a fallback for its missing glyphs, and a generic family.
FACES = {
    "serif": ("Alegreya", '"DejaVu Serif", "DejaVu Sans"', "serif"),
    "sans": ('"Source Sans 3"', '"DejaVu Sans"', "sans-serif"),
    "mono": ('"JetBrains Mono"', '"DejaVu Sans Mono", "DejaVu Sans"', "monospace"),
}
PALE_RED = re.compile(r"color-mix\(in srgb, red (\d+)%, #ffffff\)")
HEI = '"WenQuanYi Micro Hei"'  # it also has the rare characters that the Song face lacks


def values(edition: Edition, printed: bool) -> dict[str, str]:
    """Returns the values of the CSS variables. An EPUB uses the e-reader's own Chinese fonts."""
    faces = {}
    for name, (own, signs, kind) in FACES.items():
        faces[name] = f"{own}, {signs}, {kind}" if printed else f"{own}, {kind}"
        if printed and edition.language == "zh":
            marks = "" if name == "mono" else '"Chinese marks", '
            chinese = f'"Chinese text", {HEI}' if name == "serif" else HEI
            faces[name] = f"{marks}{own}, {chinese}, {signs}, {kind}"
    return edition.colours | faces | {"p-bg": "#ffffff"}


def resolved(css: str, known: Mapping[str, str]) -> str:
    css = re.sub(r"var\(--([\w-]+)(?:,\s*([^()]*))?\)", lambda v: known.get(v[1]) or v[2], css)
    # An e-reader without color-mix() would fill the pale red of a figure with black.
    return PALE_RED.sub(lambda mix: "rgb(100%, {0}%, {0}%)".format(100 - int(mix[1])), css)


def faces(edition: Edition) -> dict[str, str]:
    """Returns the site's @font-face rules, keyed by their file names in `fonts`."""
    rules = re.findall(r"@font-face \{[^}]*\}", edition.static("fonts.css").read_text("utf-8"))
    return {
        file[1]: re.sub(r"\s*font-display:[^;]*;", "", rule)
        for rule in rules
        if (file := re.search(r"url\(fonts/([^)]+)\)", rule))
    }


def tokens(edition: Edition) -> dict[str, str]:
    """Returns the colour of each Pygments class that differs from the text colour."""
    css = edition.static("pygments.css").read_text("utf-8")
    found = re.findall(r"^\.highlight \.(\w+) \{ color: (#\w+)", css, re.MULTILINE)
    return {name: colour for name, colour in found if colour.lower() != edition.colours["ink"]}


def sheet(edition: Edition, *names: str, printed: bool) -> str:
    """Concatenates the font rules, the syntax colours and the style sheets in `names`."""
    if printed and edition.language == "zh":
        names = ("chinese", *names)
    own = "\n".join((FOLDER / f"{name}.css").read_text("utf-8") for name in names)
    code = [f".listing .{name} {{ color: {colour}; }}" for name, colour in tokens(edition).items()]
    return "\n".join([*faces(edition).values(), *code, resolved(own, values(edition, printed))])
