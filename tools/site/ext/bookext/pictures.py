"""The pictures of all pages: drawn together, before the first page is read, and kept by content in
build/pictures. What draws one is tools/book/scenes/drawing.py.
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

ROOMS = tuple(room for room in LIBRARIES if room != "sim")  # of the node, and what stands on it
STATES = {room: chr(0xE010 + number) for number, room in enumerate(ROOMS)}

_words: dict[str, dict[str, str]] = {}  # by source folder, the table of the build under way


class Gallery:
    """All that the pages of a book show."""

    def __init__(self, answers):
        self.answers = answers

    def scene(self, name):
        if name not in self.answers["scenes"]:
            raise PictureError(
                f"{TRACES}/{name}.json does not exist — check the scene's name, or record a new "
                "scene with ./book test --only scenes --rewrite"
            )
        return drawing.answered_scene(self.answers["scenes"][name])

    def legend(self):
        return self.answers["legend"]["html"]

    def rooms(self, states, ident, description):
        """The map of the rooms; `states` has a class for each, or none."""
        drawn = self.answers["rooms"]["html"]
        for room, mark in STATES.items():
            drawn = drawn.replace(f" {mark}", f" {states[room]}" if states[room] else "")
        return drawing.named(drawn, ident, description)


@functools.cache
def gallery(srcdir):
    """Drawn if anything has changed since the last build."""
    traces = {
        path.stem: path.read_text(encoding="utf-8")
        for path in sorted((Path(srcdir) / TRACES).glob("*.json"))
    }
    words = _words.get(srcdir)
    place = Path(srcdir) / "build" / "pictures" / ("translated" if words else "")
    known = digest(drawing.scripts_digest(), json.dumps([STATES, traces, words or {}]))
    kept = place / f"{known[:20]}.json"
    if not kept.exists():
        legend, rooms, *drawn = drawing.draw(
            [
                {"what": "legend"},
                {"what": "rooms", "states": STATES, "ident": IDENT, "description": DESCRIPTION},
                *(drawing.question(f"{TRACES}/{name}.json", text) for name, text in traces.items()),
            ],
            words,
        )
        place.mkdir(parents=True, exist_ok=True)
        for old in place.glob("*.json"):
            old.unlink()
        draft = kept.with_suffix(".draft")
        draft.write_text(
            json.dumps({"legend": legend, "rooms": rooms, "scenes": dict(zip(traces, drawn))}),
            encoding="utf-8",
        )
        draft.replace(kept)
    return Gallery(json.loads(kept.read_text(encoding="utf-8")))


def hang(app):
    """Before anything is read, and before readers are many."""
    gallery.cache_clear()
    _words[str(app.srcdir)] = app.config.book_words
    try:
        gallery(str(app.srcdir))
    except PictureError as error:
        raise ExtensionError(str(error)) from None


def setup(app):
    app.add_config_value(
        "book_pictures", drawing.scripts_digest(), "env"
    )  # pages are made anew when pictures are drawn in another way
    app.add_config_value("book_words", {}, "env")  # of a translation: what scripts say instead
    app.connect("builder-inited", hang)
