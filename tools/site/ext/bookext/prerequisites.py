"""Adds the chapter's title to each link in a list of prerequisites."""

import re
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.transforms.post_transforms import SphinxPostTransform

from weave.pages.words import _


def short_title(title: str) -> str:
    """Returns the topic with which a title starts: "Quorums" of "Quorums: counting majorities"."""
    return re.split(": |：", title)[0]


class AddTitles(SphinxPostTransform):
    default_priority = 5  # before Sphinx resolves the links

    def run(self, **_options: Any) -> None:
        for needs in self.document.findall(nodes.paragraph):
            if "chapter-needs" in needs["classes"]:
                for link in list(needs.findall(addnodes.pending_xref)):
                    self._add_title(link)

    def _add_title(self, link: addnodes.pending_xref) -> None:
        label = link.next_node(nodes.inline)
        title = self.env.titles.get(link["reftarget"].lstrip("/"))  # a course may lack the chapter
        if not (title and label and "chapter-ref" in label["classes"]):
            return
        chapter = label.astext()
        # In Chinese, the word for "chapter" follows the number, and the title must follow the word.
        word = _("chapter {number}", number="#").partition("#")[2]
        after = link.next_node(descend=False, siblings=True)
        rest = after.astext() if isinstance(after, nodes.Text) else ""
        if word and chapter.isdigit() and rest.startswith(word):
            link.parent.replace(after, nodes.Text(rest.removeprefix(word)))
            chapter += word
        text = _("{chapter} ({title})", chapter=chapter, title=short_title(title.astext()))
        label[:] = [nodes.Text(text)]


def setup(app: Sphinx) -> None:
    app.add_post_transform(AddTitles)
