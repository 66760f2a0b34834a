"""The directive `on-slide`: what a slide says in place of prose that cannot be cut automatically.

The content is a short list, or a picture with its caption. The page itself does not show it.
"""

from __future__ import annotations

from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext.directives import Boxed
from bookext.nodes import make


class on_slide(nodes.General, nodes.Element):
    """Its children are the slide's title and its content."""


class OnSlide(Boxed):
    """The argument is the slide's title, by default the title of the section."""

    def run(self) -> list[nodes.Node]:
        body = self.body()
        if len(body) != 1 or not (isinstance(body[0], nodes.bullet_list) or body[0].get("tag")):
            raise self.error("on-slide needs one bullet list or one picture as its content")
        return [on_slide("", make("span", *self.title()), *body, classes=["on-slide"])]


def _omit(translator: Any, node: nodes.Node) -> None:
    raise nodes.SkipNode


def setup(app: Sphinx) -> None:
    omitted = (_omit, None)
    app.add_node(on_slide, html=omitted, latex=omitted, text=omitted)
    app.add_directive("on-slide", OnSlide)
