"""Draws the pictures of all pages in one batch, before Sphinx reads the first page.

tools/book/scenes/drawing.py does the drawing. The result is cached in build/pictures, keyed by a
digest of the inputs.
"""

import functools
import json
from pathlib import Path

from sphinx.errors import ExtensionError

from book.common.paths import TRACES
from book.scenes import drawing
from book.scenes.drawing import DESCRIPTION, IDENT, PictureError
from weave.digests import digest
from weave.lint.rooms import LIBRARIES

# The modules in the map of the node.
MODULES = tuple(module for module in LIBRARIES if module != "sim")
STATES = {module: chr(0xE010 + number) for number, module in enumerate(MODULES)}

_translations: dict[str, dict[str, str]] = {}  # the current build's table, by source folder


class Gallery:
    """The rendered scenes, legend and module map of a book."""

    def __init__(self, results):
        self.results = results

    def scene(self, name):
        if name not in self.results["scenes"]:
            raise PictureError(
                f"{TRACES}/{name}.json does not exist — check the scene's name, or record a new "
                "scene with ./book test --only scenes --rewrite"
            )
        return drawing.parse_scene(self.results["scenes"][name])

    def legend(self):
        return self.results["legend"]["html"]

    def module_maps(self, states, ident, description):
        """Returns the module map. `states` has each module's CSS class, which may be empty."""
        drawn = self.results["rooms"]["html"]
        for module, mark in STATES.items():
            drawn = drawn.replace(f" {mark}", f" {states[module]}" if states[module] else "")
        return drawing.fill_placeholders(drawn, ident, description)


@functools.cache
def gallery(srcdir):
    """Returns the pictures from the cache, or draws them again if an input has changed."""
    traces = {
        path.stem: path.read_text(encoding="utf-8")
        for path in sorted((Path(srcdir) / TRACES).glob("*.json"))
    }
    words = _translations.get(srcdir)
    folder = Path(srcdir) / "build" / "pictures" / ("translated" if words else "")
    key = digest(drawing.scripts_digest(), json.dumps([STATES, traces, words or {}]))
    cache_file = folder / f"{key[:20]}.json"
    if not cache_file.exists():
        legend, module_maps, *drawn = drawing.draw(
            [
                {"what": "legend"},
                {"what": "rooms", "states": STATES, "ident": IDENT, "description": DESCRIPTION},
                *(
                    drawing.draw_request(f"{TRACES}/{name}.json", text)
                    for name, text in traces.items()
                ),
            ],
            words,
        )
        folder.mkdir(parents=True, exist_ok=True)
        for old in folder.glob("*.json"):
            old.unlink()
        temporary = cache_file.with_suffix(".tmp")
        temporary.write_text(
            json.dumps(
                {"legend": legend, "rooms": module_maps, "scenes": dict(zip(traces, drawn))}
            ),
            encoding="utf-8",
        )
        temporary.replace(cache_file)
    return Gallery(json.loads(cache_file.read_text(encoding="utf-8")))


def _draw_all(app):
    """Fills the cache before Sphinx forks its parallel readers."""
    gallery.cache_clear()
    _translations[str(app.srcdir)] = app.config.book_words
    try:
        gallery(str(app.srcdir))
    except PictureError as error:
        raise ExtensionError(str(error)) from None


def setup(app):
    # Sphinx reads all pages again when the drawing scripts change.
    app.add_config_value("book_pictures", drawing.scripts_digest(), "env")
    app.add_config_value("book_words", {}, "env")  # the translations of the scripts' texts
    app.connect("builder-inited", _draw_all)
