"""A page that has been read in English gets the words of an edition.

Sphinx can do that by itself, but only for an English text that its catalogue has to the letter:
a paragraph in which a sentence has changed would turn English again, and nobody be told. Here the
page is merged with its catalogue as `./book translate` would do it, and says what is behind.
Names of sections and terms stay English, so an address is the same in all editions.
"""

from __future__ import annotations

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
from book.translation.voice import Voice
from weave.pages import markup, words
from weave.pages.words import _
from weave.sphinx_ext.messages import said

KINDS = {
    nodes.paragraph: "",
    nodes.title: "heading",
    nodes.term: "term",
    nodes.caption: "caption",
    nodes.rubric: "heading",
    nodes.line: "",
    said: "",
}
ENGLISH = "language-en"  # docutils makes lang="en" of it
_voices: list[Voice] = []


def speak(ours: Voice) -> None:
    _voices[:] = [ours]
    words.speak(ours)


def voice() -> Voice:
    return _voices[0]


def _english(node: nodes.Element) -> str:
    """The two colons before a literal block are shown as one."""
    line = one_line(node.rawsource)
    return line[:-1] if line.endswith("::") else line


def _what(node: nodes.Element) -> str:
    above = node.parent
    while above is not None and not isinstance(above, nodes.entry | nodes.system_message):
        above = above.parent
    return node.get("what") or KINDS[type(node)] or ("in a table" if above is not None else "")


def texts(document: nodes.document) -> Iterator[tuple[nodes.Element, Entry]]:
    for node in list(document.findall(lambda node: type(node) in KINDS)):
        if has_words(_english(node)):
            yield node, Entry(_english(node), _what(node))


class Translate(SphinxTransform):
    """Before all else that looks at the words of a page."""

    default_priority = 5

    def apply(self, **_how: Any) -> None:
        ours = voice()
        for tree in self.document.findall(addnodes.toctree):
            if tree.get("caption"):
                tree["caption"] = ours.text(tree["caption"], "in the navigation")
        found = list(texts(self.document))
        wanted = [entry for _node, entry in found] + ours.asked
        merged = catalogues.merge(ours.known, wanted)
        by_key = {entry.key: entry for entry in merged}
        self.inliner = Inliner()
        self.inliner.init_customizations(self.document.settings)
        for node, entry in found:
            self.put(node, by_key[entry.key])
        for node in list(self.document.findall(said)):
            node.parent.replace(node, node.children)
        self.env.metadata[self.env.docname] |= {
            "messages": [(entry.english, entry.what, entry.plain) for entry in merged],
            "scenes": [n["scene"] for n in self.document.findall(nodes.Element) if "scene" in n],
            "translated": catalogues.share(merged),
        }

    def put(self, node: nodes.Element, entry: Entry) -> None:
        english = [child for child in node.children if not isinstance(child, addnodes.index)]
        index = [child for child in node.children if isinstance(child, addnodes.index)]
        if entry.done and entry.same:
            node["classes"].append(ENGLISH)
        elif entry.done:
            node[:] = self.parsed(node, entry.translation) + index
            if index:
                node["english"] = entry.english  # of a term of the glossary
        elif self.has_room(node) and self.still_leads_somewhere(entry):
            note = nodes.inline("", _("The English has changed since this was translated:"))
            now = nodes.inline("", "", *english, classes=[ENGLISH])
            today = nodes.inline("", "", note, nodes.Text(" "), now, classes=["english-today"])
            self.mark(node, [*self.parsed(node, entry.translation), today], ["older"])
        else:
            self.mark(node, english, ["untranslated", ENGLISH])
            node += index

    def has_room(self, node: nodes.Element) -> bool:
        """For both languages. A heading stands in the navigation, too."""
        return isinstance(node, nodes.paragraph | said)

    def still_leads_somewhere(self, entry: Entry) -> bool:
        """What only the older text names may be gone."""
        named = set(markup.targets(entry.translation))
        return (
            entry.older and bool(entry.translation) and named <= set(markup.targets(entry.english))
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
        found, warnings = self.inliner.parse(markup.set_apart(text), node.line or 1, memo, node)
        return [*found, *warnings]
