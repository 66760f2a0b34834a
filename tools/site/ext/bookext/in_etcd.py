"""The directive `in-etcd`: a block about etcd's code, which a reader can close.

Only the HTML nests the content. In the doctree, the content stays among the children of its
section, so the slides, the search and the other readers of a section treat it as ordinary text.
"""

from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext.deck_points import on_slide
from bookext.directives import Boxed
from bookext.nodes import raw, skip
from weave.pages.words import _


class block_start(nodes.General, nodes.TextElement):
    """Opens a block. Its children are the block's title."""


class InEtcd(Boxed):
    def run(self) -> list[nodes.Node]:
        start, body = block_start("", "", *self.title()), self.body()
        if all("listing" in part or isinstance(part, on_slide) for part in body):
            raise self.error("in-etcd would be empty without etcd's source — add a paragraph")
        for part in (start, *body):
            part["in_etcd"] = True
        return [start, *body, raw("</div></details>")]


def _visit(writer: Any, node: block_start) -> None:
    label = _("In etcd:") if node.children else _("In etcd")
    tag = writer.starttag(node, "details", "", CLASS="b-in-etcd", open="")
    writer.body.append(f"{tag}<summary><b>{label}</b> ")


def _depart(writer: Any, node: block_start) -> None:
    writer.body.append('</summary><div class="folded">')


def _mark_sections(app: Sphinx, doctree: nodes.document) -> None:
    """Marks the sections that have nothing but blocks, whose headings close with the blocks."""
    for section in {start.parent for start in doctree.findall(block_start)}:
        others = [part for part in section[1:] if not part.get("in_etcd")]
        if all(isinstance(part, nodes.Invisible) or _ends_a_block(part) for part in others):
            section["classes"].append("only-in-etcd")


def _ends_a_block(part: nodes.Element) -> bool:
    """Returns whether a part only ends a block."""
    return isinstance(part, nodes.raw) and part.astext().startswith("</div>")


def setup(app: Sphinx) -> None:
    app.add_node(block_start, html=(_visit, _depart), latex=(skip, skip), text=(skip, skip))
    app.add_directive("in-etcd", InEtcd)
    app.connect("doctree-read", _mark_sections)
    app.add_css_file("guide/in_etcd.css", priority=900)
