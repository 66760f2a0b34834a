"""The directive `interactive`: a figure whose controls select among recorded states.

The build draws the initial state of diagrams/recordings/NAME.json, which is all that print, slides
and readers without JavaScript get. tools/site/play/js/figures enables the controls in the browser.
"""

from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.application import Sphinx

from book.common.paths import RECORDINGS
from book.scenes import drawing
from bookext.directives import Boxed
from bookext.nodes import make, raw
from weave.pages.words import _, text


class Interactive(Boxed):
    """The argument names the recording, and the content is the caption."""

    required_arguments, optional_arguments = 1, 0
    option_spec = {"alt": directives.unchanged_required}

    def run(self) -> list[nodes.Node]:
        name = self.arguments[0]
        shown = self._initial_state(name)
        sentence = f'<p class="figure-sentence">{escape(shown["sentence"])}</p>'
        figure = make(
            "figure",
            raw(
                f'<raft-figure name="{name}">'
                f'<div class="picture-view">{shown["wide"]}{shown["narrow"]}</div>'
                f"{shown['controls']}{sentence}</raft-figure>"
            ),
            make(
                "figcaption",
                *self.body(),
                raw(f'<p class="from-run">{_("Drawn from runs of the code.")}</p>'),
            ),
            class_="picture interactive",
            id=self.serial(f"figure-{name}"),
            style=f"--w:{shown['width']}px",
        )
        # The slides show this drawing.
        figure["drawing"] = f'<div class="picture-view">{shown["wide"]}</div>'
        figure["figure"] = name  # for slide-of
        return [figure]

    def _initial_state(self, name: str) -> dict[str, Any]:
        if "alt" not in self.options:
            raise self.error(
                f"interactive {name} has no :alt: — say in a sentence or two what it shows"
            )
        path = Path(self.env.srcdir) / RECORDINGS / f"{name}.json"
        self.env.note_dependency(str(path))
        if not path.exists():
            raise self.error(
                f"{RECORDINGS}/{name}.json does not exist — check the figure's name, or record a "
                "new figure with ./book test --only scenes --rewrite"
            )
        request = {
            "what": "figure",
            "name": name,
            "text": path.read_text(encoding="utf-8"),
            "description": text(self.options["alt"], f"figure {name}, for those who can't see it"),
        }
        try:
            shown = drawing.draw_one(request, self.config.book_words)
        except drawing.PictureError as error:
            raise self.error(str(error)) from None
        if "complaint" in shown:
            raise self.error(shown["complaint"])
        return shown


def _add_scripts(
    app: Sphinx, pagename: str, template: str, context: dict[str, Any], doctree: nodes.document
) -> None:
    if "<raft-figure" in context.get("body", ""):
        app.add_css_file("play/figures/figures.css")
        app.add_js_file("play/figures/start.js", type="module")


def setup(app: Sphinx) -> None:
    app.add_directive("interactive", Interactive)
    app.connect("html-page-context", _add_scripts)
