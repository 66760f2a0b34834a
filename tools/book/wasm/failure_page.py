"""Generates tools/raftcheck/page/failure.html, the page that raftcheck fills with a trace.

The file is committed, because raftcheck must build, and run from a package, without Node.
"""

import base64
import re

from book.common.paths import BUILD, ROOT
from book.scenes import colours
from book.wasm import bundle

FOLDER = ROOT / "tools" / "raftcheck" / "page"
PAGE = FOLDER / "failure.html"
STATIC = ROOT / "tools" / "site" / "static"
ANIMATION = ROOT / "tools" / "site" / "play" / "js" / "animation"
FONTS = (
    ("Alegreya", 600, "alegreya"),
    ("Source Sans 3", 400, "source-sans-3"),
    ("Source Sans 3", 600, "source-sans-3"),
    ("JetBrains Mono", 400, "jetbrains-mono"),
)


def generate() -> str:
    """Returns the page, with the marker @TRACE@ in the place of the trace."""
    script = BUILD / "play" / "failure-page.js"
    bundle.bundle(FOLDER / "page.js", script, bundle.player_scripts())
    parts = {"STYLES": _styles(), "SCRIPT": script.read_text(encoding="utf-8").strip()}
    template = (FOLDER / "template.html").read_text(encoding="utf-8")
    return re.sub("@(STYLES|SCRIPT)@", lambda marker: parts[marker[1]], template)


def _styles() -> str:
    # The rest of picture.css styles pictures that this page does not have.
    chart = (STATIC / "picture.css").read_text(encoding="utf-8").split("/* Two layouts")[0]
    files = (ANIMATION / "cluster.css", ANIMATION / "player.css", FOLDER / "page.css")
    rules = chart + "".join(path.read_text(encoding="utf-8") for path in files)
    compact = re.sub(r"\s+", " ", re.sub(r"/\*.*?\*/", "", rules, flags=re.DOTALL))
    fonts = [_font(*font) for font in FONTS]
    return "\n".join([*fonts, colours.standalone(":root", with_page=True), compact])


def _font(family: str, weight: int, name: str) -> str:
    data = (STATIC / "fonts" / f"{name}-latin-{weight}-normal.woff2").read_bytes()
    address = "data:font/woff2;base64," + base64.b64encode(data).decode()
    return f'@font-face{{font-family:"{family}";font-weight:{weight};src:url({address})}}'
