"""Puts an A to Z bar above the glossary, and exports the definitions for the pop-ups that
tools/site/static/terms.js shows."""

import json
import re
from pathlib import Path
from string import ascii_uppercase
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx

from bookext import invariants
from bookext.nodes import raw

PAGE = "docs/glossary"
DEFINITIONS = "definitions.js"  # a script, because a page opened from the disk cannot fetch JSON
SCRIPTS = {"std-term": DEFINITIONS, "#inv-": invariants.STATEMENTS}  # by what a page contains
ENTRY = re.compile(r'(<dt[^>]* id="term-.*?)<dd>(.*?)</dd>', re.DOTALL)
# Only links to chapters stay links, because an edition may not have the other pages.
OTHER_LINK = re.compile(r'<a (?![^>]*href="\.\./chapters/)[^>]*>(.*?)</a>', re.DOTALL)
TERM = re.compile(r'<dt[^>]* id="([^"]+)"[^>]*>(.*?)(?:<a class="headerlink"|</dt>)', re.DOTALL)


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


def definitions(page: str) -> list[dict[str, Any]]:
    """Returns the anchors, the headword and the definition of each entry in the glossary's HTML."""
    found = []
    for terms, definition in ENTRY.findall(page):
        anchors, words = zip(*TERM.findall(terms))
        text = OTHER_LINK.sub(r"\1", definition.strip())
        found.append({"anchors": anchors, "headword": words[0], "definition": text})
    return found


def _on_page_context(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: Any
) -> None:
    """Writes the definitions, and adds the pop-up scripts to each page that needs them."""
    body = context.get("body", "")
    if pagename == PAGE:
        file = Path(app.outdir, "_static", DEFINITIONS)
        file.parent.mkdir(parents=True, exist_ok=True)
        data = json.dumps(definitions(body), ensure_ascii=False)
        file.write_text(f"globalThis.BOOK_DEFINITIONS = {data};\n", encoding="utf-8")
    needed = [script for mark, script in SCRIPTS.items() if mark in body]
    for script in needed:
        app.add_js_file(script, defer="defer")
    if needed:
        app.add_js_file("terms.js", defer="defer")


def setup(app: Sphinx) -> None:
    invariants.setup(app)
    app.add_css_file("reference.css")
    app.connect("doctree-read", _add_bar)
    app.connect("html-page-context", _on_page_context)
