"""An early build of `./book read`: chapters and docs, without the pages that take long to build.

BOOK_TEXT_ONLY turns it on. The API reference, the source browser and the slides are left out. The
complete build that follows uses the same doctrees, so it does not read the chapters again.
"""

import os

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.config import Config

from book.site.build import TEXT_ONLY
from bookext.titles import title_alone
from weave.files import GENERATED

MODULE_PAGE = "module-"  # starts the name of an API page that lists the headers of a module


def active() -> bool:
    """Returns whether this build leaves out the API reference, the sources and the slides."""
    return bool(os.environ.get(TEXT_ONLY))


def _is_api_page(docname: str) -> bool:
    return docname.startswith(f"{GENERATED}/")


class TextBuilder(StandaloneHTMLBuilder):
    """Writes every page except those of the API reference."""

    def write_doc(self, docname: str, doctree: nodes.document) -> None:
        if not _is_api_page(docname):
            super().write_doc(docname, doctree)

    def write_doc_serialized(self, docname: str, doctree: nodes.document) -> None:
        if not _is_api_page(docname):
            super().write_doc_serialized(docname, doctree)


def _leave_out_sources(app: Sphinx, config: Config) -> None:
    # When this value changes back, Sphinx writes all pages again. The chapters need that, because
    # their symbols then link to the API reference.
    config.weave_source_pages = False


def _read_title_only(app: Sphinx, docname: str, source: list[str]) -> None:
    """Keeps an API page in the navigation, and makes the next build read it in full."""
    if _is_api_page(docname) and not docname.startswith(f"{GENERATED}/{MODULE_PAGE}"):
        source[0] = title_alone(source[0])
        app.env.note_reread()


def setup(app: Sphinx) -> None:
    if active():
        app.add_builder(TextBuilder, override=True)
        app.connect("config-inited", _leave_out_sources)
        app.connect("source-read", _read_title_only)
