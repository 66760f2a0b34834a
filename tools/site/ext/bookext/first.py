"""The front page and the first chapter, which `./book read` shows while it builds the others.

Of those, Sphinx reads the title alone, so that links and the navigation are whole. The glossary is
read too, for its terms.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.config import Config

from book.site import first
from bookext import build, offline, practice, reference, slides
from bookext.titles import title_alone
from weave.files import GENERATED


def choose(app: Sphinx, config: Config) -> None:
    config.exclude_patterns = [*config.exclude_patterns, GENERATED]
    config.html_additional_pages = {}
    config.weave_source_pages = False


def begin_page(app: Sphinx, docname: str, source: list[str]) -> None:
    if docname not in first.pages():
        source[0] = title_alone(source[0])


def not_yet(app: Sphinx, env: Any, node: Any, contnode: nodes.Node) -> nodes.Node:
    """A symbol or a label of a page that is still to come."""
    return contnode


class Pages(StandaloneHTMLBuilder):
    def write_doc(self, docname: str, doctree: nodes.document) -> None:
        if docname in first.pages():
            super().write_doc(docname, doctree)


def leave_out_search(app: Sphinx, exception: Exception | None) -> None:
    """It would find next to nothing, and comes with the other pages."""
    Path(app.outdir, "search.html").unlink(missing_ok=True)


def setup(app: Sphinx) -> dict[str, Any]:
    for module in build.MODULES:
        if module not in (offline, practice, reference, slides):
            module.setup(app)
    app.add_builder(Pages, override=True)
    app.connect("config-inited", choose)
    app.connect("source-read", begin_page)
    app.connect("missing-reference", not_yet, priority=900)
    app.connect("build-finished", leave_out_search)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
