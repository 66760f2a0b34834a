"""Replaces the English text in a page's doctree with an edition's translations.

Sphinx's own translation needs an exact match in the catalogue, so a paragraph with one changed
sentence would silently revert to English. This transform instead merges the page with its
catalogue, as `./book translate` does, and marks outdated translations. The IDs of sections and
terms stay English, so that anchors are the same in all editions.
"""

from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

from docutils import nodes
from docutils.parsers.rst import languages
from docutils.parsers.rst.states import Inliner
from sphinx import addnodes
from sphinx.transforms import SphinxTransform

from book.translation import catalogues
from book.translation.catalogues import Entry, has_words, one_line
from book.translation.voice import CatalogueTranslator
from weave.pages import markup, words
from weave.pages.words import _
from weave.sphinx_ext.messages import translatable

KINDS = {
    nodes.paragraph: "",
    nodes.title: "heading",
    nodes.term: "term",
    nodes.caption: "caption",
    nodes.rubric: "heading",
    nodes.line: "",
    translatable: "",
}
ENGLISH = "language-en"  # docutils turns this class into lang="en"
_translators: list[CatalogueTranslator] = []


def set_translator(current: CatalogueTranslator) -> None:
    _translators[:] = [current]
    words.set_translator(current)


def translator() -> CatalogueTranslator:
    return _translators[0]


def _english(node: nodes.Element) -> str:
    """Returns the node's source text. A `::` before a literal block becomes `:`, as displayed."""
    line = one_line(node.rawsource)
    return line[:-1] if line.endswith("::") else line


def _translator_hint(node: nodes.Element) -> str:
    above = node.parent
    while above is not None and not isinstance(above, nodes.entry | nodes.system_message):
        above = above.parent
    return node.get("what") or KINDS[type(node)] or ("in a table" if above is not None else "")


def texts(document: nodes.document) -> Iterator[tuple[nodes.Element, Entry]]:
    for node in list(document.findall(lambda node: type(node) in KINDS)):
        if has_words(_english(node)):
            yield node, Entry(_english(node), _translator_hint(node))


class Translate(SphinxTransform):
    """Runs before every other transform that reads the text of a page."""

    default_priority = 5

    def apply(self, **_options: Any) -> None:
        current = translator()
        for tree in self.document.findall(addnodes.toctree):
            if tree.get("caption"):
                tree["caption"] = current.text(tree["caption"], "in the navigation")
        for meta in self.document.findall(nodes.meta):
            if meta.get("name") == "description":
                meta["content"] = current.text(meta["content"], "the page's description")
        found = list(texts(self.document))
        wanted = [entry for _node, entry in found] + current.requested
        merged = catalogues.merge(current.known, wanted)
        by_key = {entry.key: entry for entry in merged}
        self.inliner = Inliner()
        self.inliner.init_customizations(self.document.settings)
        for node, entry in found:
            self.translate_node(node, by_key[entry.key])
        for node in list(self.document.findall(translatable)):
            node.parent.replace(node, node.children)
        self.env.metadata[self.env.docname] |= {
            "messages": [(entry.english, entry.context_note, entry.plain) for entry in merged],
            "scenes": [n["scene"] for n in self.document.findall(nodes.Element) if "scene" in n],
            "translated": catalogues.share(merged),
        }

    def translate_node(self, node: nodes.Element, entry: Entry) -> None:
        english = [child for child in node.children if not isinstance(child, addnodes.index)]
        index = [child for child in node.children if isinstance(child, addnodes.index)]
        if entry.done and entry.same:
            node["classes"].append(ENGLISH)
        elif entry.done:
            node[:] = self.parsed(node, entry.translation) + index
            if index:
                node["english"] = entry.english  # the original of a glossary term
        elif self.can_show_both(node) and self.has_valid_links(entry):
            note = nodes.inline("", _("The English has changed since this was translated:"))
            english_text = nodes.inline("", "", *english, classes=[ENGLISH])
            update = nodes.inline(
                "", "", note, nodes.Text(" "), english_text, classes=["english-today"]
            )
            # The class "older" marks an outdated translation, and "english-today" the current text.
            self.mark(node, [*self.parsed(node, entry.translation), update], ["older"])
        else:
            self.mark(node, english, ["untranslated", ENGLISH])
            node += index

    def can_show_both(self, node: nodes.Element) -> bool:
        """Whether both languages fit. They do not in a heading, which the navigation repeats."""
        return isinstance(node, nodes.paragraph | translatable)

    def has_valid_links(self, entry: Entry) -> bool:
        """Whether an outdated translation links only to targets that the English text still has."""
        named = set(markup.targets(entry.translation))
        return (
            entry.is_outdated
            and bool(entry.translation)
            and named <= set(markup.targets(entry.english))
        )

    def mark(self, node: nodes.Element, children: list[nodes.Node], classes: list[str]) -> None:
        if isinstance(node, nodes.paragraph):
            node[:] = children
            node["classes"] += classes
        else:
            node[:] = [nodes.inline("", "", *children, classes=classes)]

    def parsed(self, node: nodes.Element, text: str) -> list[nodes.Node]:
        memo = SimpleNamespace(
            document=self.document,
            reporter=self.document.reporter,
            language=languages.get_language("en"),
        )
        found, warnings = self.inliner.parse(
            markup.with_escaped_spaces(text), node.line or 1, memo, node
        )
        return [*found, *warnings]
