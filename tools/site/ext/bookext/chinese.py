"""Typography for Chinese pages: a style sheet, emphasis without italics, and a glossary that is
sorted by pinyin."""

import re
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.transforms import SphinxTransform

HAN = "\u3400-\u9fff"
RUN = re.compile(f"[{HAN}]+")
MAX_DOTTED = 8  # the maximum number of characters that are emphasized with dots below them


def classify_emphasis(app: Sphinx, doctree: nodes.document) -> None:
    """Gives emphasis a class of zh.css: "dotted" (dots below) or "brushed" (the Kaiti font)."""
    for node in doctree.findall(nodes.emphasis):
        if length := len("".join(RUN.findall(node.astext()))):
            node["classes"].append("dotted" if length <= MAX_DOTTED else "brushed")


def pinyin_key(text: str) -> bytes:
    """Returns a sort key. GB 2312 orders the common characters by pinyin, after Latin letters."""
    return text.lower().encode("gb18030")


class Glossary(SphinxTransform):
    """Sorts the glossary, shows each term's English original, and indexes both forms."""

    default_priority = 600  # after Sphinx sorts the entries, and before it collects them

    def apply(self, **_options: Any) -> None:
        for found in self.document.findall(addnodes.glossary):
            self.arrange(found)

    def arrange(self, found: nodes.Element) -> None:
        for listing in found.findall(nodes.definition_list):
            listing.children.sort(key=lambda item: pinyin_key(item[0].astext()))
        for term in [term for term in found.findall(nodes.term) if "english" in term]:
            word, english = term.astext(), term["english"]
            index = term.next_node(addnodes.index)
            kind, _name, *rest = index["entries"][0]
            index["entries"].append((kind, word, *rest))
            if english.lower() not in word.lower():
                classes = ["english-term", "language-en"]
                term += [nodes.Text(" "), nodes.inline("", english, classes=classes)]


def _enable(app: Sphinx, config: Any) -> None:
    if config.language.startswith("zh"):
        app.add_css_file("zh.css", priority=900)
        app.connect("doctree-read", classify_emphasis)
        app.add_transform(Glossary)


def setup(app: Sphinx) -> None:
    app.connect("config-inited", _enable)
