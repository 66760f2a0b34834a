"""Ends a chapter before its Symptoms: with the link to the next chapter, and a block that holds all
later sections.

As with the blocks "In etcd", only the HTML nests those sections, so the slides and the search see
an ordinary page.
"""

from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext.deck import promise
from bookext.nodes import raw
from weave.pages.words import _
from weave.sphinx_ext import base

FIRST_SECTION = "symptoms"
END = "<!-- end of the chapter -->"  # page.html puts the reader's progress and the link here


def _wrap_reference(app: Sphinx, doctree: nodes.document, docname: str) -> None:
    first = doctree.ids.get(FIRST_SECTION)
    if not first or not base.chapter_of(docname):
        return
    start = f'{END}<details class="for-reference" open><summary>{_("For reference")}</summary>'
    first.parent.insert(first.parent.index(first), raw(start))
    first.parent.append(raw("</details>"))


def _on_page_context(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: Any
) -> None:
    """Passes the next chapter's opening paragraph to the page template."""
    context["chapter_end"] = END
    following = (app.builder.relations.get(pagename) or (None, None, None))[2]
    if following and pagename.startswith("chapters/"):
        found = promise(app.env.get_doctree(following))
        context["onward"] = found[0].astext() if found else ""


def setup(app: Sphinx) -> None:
    app.connect("doctree-resolved", _wrap_reference)
    app.connect("html-page-context", _on_page_context)
