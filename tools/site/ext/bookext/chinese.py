"""What Chinese pages need beside their words: a style sheet, emphasis without italics, and a
glossary in the order of pinyin.
"""

from __future__ import annotations

import re
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.transforms import SphinxTransform

HAN = "\u3400-\u9fff"
RUN = re.compile(f"[{HAN}]+")
DOTTED = 8  # so many characters at most are stressed by dots below them


def emphasis(app: Sphinx, doctree: nodes.document) -> None:
    for node in doctree.findall(nodes.emphasis):
        if length := len("".join(RUN.findall(node.astext()))):
            node["classes"].append("dotted" if length <= DOTTED else "brushed")


def by_sound(text: str) -> bytes:
    """GB 2312 has the common characters in the order of their pinyin, behind the Latin letters."""
    return text.lower().encode("gb18030")


class Glossary(SphinxTransform):
    """Each term has its English beside it, and is found by both."""

    default_priority = 600  # behind Sphinx's sorting, before it collects the entries

    def apply(self, **_how: Any) -> None:
        for found in self.document.findall(addnodes.glossary):
            self.arrange(found)

    def arrange(self, found: nodes.Element) -> None:
        for listing in found.findall(nodes.definition_list):
            listing.children.sort(key=lambda item: by_sound(item[0].astext()))
        for term in [term for term in found.findall(nodes.term) if "english" in term]:
            word, english = term.astext(), term["english"]
            index = term.next_node(addnodes.index)
            kind, _name, *rest = index["entries"][0]
            index["entries"].append((kind, word, *rest))
            if english.lower() not in word.lower():
                classes = ["english-term", "language-en"]
                term += [nodes.Text(" "), nodes.inline("", english, classes=classes)]


def begin(app: Sphinx, config: Any) -> None:
    if config.language.startswith("zh"):
        app.add_css_file("zh.css", priority=900)
        app.connect("doctree-read", emphasis)
        app.add_transform(Glossary)


def setup(app: Sphinx) -> None:
    app.connect("config-inited", begin)
