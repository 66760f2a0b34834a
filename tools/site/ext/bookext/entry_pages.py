"""The very first build of `./book read`: only the pages that a new reader opens first.

BOOK_ENTRY_ONLY turns it on, together with text_only.py. Every other page is reduced to what the
navigation needs, so Doxygen indexes only the few stages that the entry pages show.
Tested by tools/site/ext/tests/test_entry_pages.py.
"""

import os
import re

from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.config import Config

from book.site.build import ENTRY_ONLY, ENTRY_PAGES
from bookext import glossary
from bookext.titles import title_alone
from weave.files import GENERATED
from weave.sphinx_ext import base

COMPLETE = (*ENTRY_PAGES, glossary.PAGE)  # the glossary supplies the pop-up definitions
DIRECTIVE = re.compile(r"^\.\. ([\w-]+)::.*\n(?: .*\n|\n)*", re.MULTILINE)


def active() -> bool:
    return bool(os.environ.get(ENTRY_ONLY))


class EntryBuilder(StandaloneHTMLBuilder):
    """Neither resolves nor writes the reduced pages."""

    def write_documents(self, docnames: set[str]) -> None:
        self._write_serial(sorted(COMPLETE))


def _follows_an_entry_page(docname: str) -> bool:
    chapter = base.chapter_of(docname)
    entry_chapters = filter(None, map(base.chapter_of, ENTRY_PAGES))
    return any(chapter and chapter.number == one.number + 1 for one in entry_chapters)


def _reduce(app: Sphinx, docname: str, source: list[str]) -> None:
    if docname in COMPLETE:
        return
    kept = ["toctree", "part-chapters"]
    if _follows_an_entry_page(docname):  # a chapter ends with the next chapter's promise
        kept.append("chapter")
    blocks = (found[0] for found in DIRECTIVE.finditer(source[0]) if found[1] in kept)
    source[0] = "\n".join([title_alone(source[0]), *blocks])


def _exclude_api_pages(app: Sphinx, config: Config) -> None:
    config.exclude_patterns = [*config.exclude_patterns, GENERATED]


def setup(app: Sphinx) -> None:
    if active():
        app.add_builder(EntryBuilder, override=True)
        app.connect("config-inited", _exclude_api_pages)
        app.connect("source-read", _reduce)
