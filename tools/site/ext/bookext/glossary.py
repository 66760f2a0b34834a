"""Puts an A to Z bar above the glossary. Each letter links to its first entry."""

from __future__ import annotations

from string import ascii_uppercase

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx

from bookext.nodes import raw


def letter_bar(glossary: nodes.Element) -> str:
    first: dict[str, str] = {}
    for entry in glossary.findall(nodes.definition_list_item):
        first.setdefault(entry[0].astext()[0].upper(), entry[0]["ids"][0])
    letters = " ".join(
        f'<a href="#{first[letter]}">{letter}</a>' if letter in first else f"<span>{letter}</span>"
        for letter in ascii_uppercase
    )
    return f'<nav class="glossary-letters" aria-label="Glossary from A to Z">{letters}</nav>'


def _add_bar(app: Sphinx, doctree: nodes.document) -> None:
    if app.config.language == "en":  # a translated glossary has another order
        for glossary in doctree.findall(addnodes.glossary):
            glossary.insert(0, raw(letter_bar(glossary)))


def setup(app: Sphinx) -> None:
    app.add_css_file("reference.css")
    app.connect("doctree-read", _add_bar)
