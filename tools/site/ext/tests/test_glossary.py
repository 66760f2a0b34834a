"""The glossary is alphabetical, links to the chapters, and keeps its published anchors."""

import re
from pathlib import Path

from docutils import nodes

from bookext import glossary
from weave import story

SOURCE = (story.ROOT / "docs" / "glossary.rst").read_text(encoding="utf-8")
ENTRY = re.compile(r"^((?: {3}\S.*\n)+)((?: {6}.*\n)+)", re.MULTILINE)
ENTRIES = [
    ([term.strip() for term in terms.splitlines()], definition)
    for terms, definition in ENTRY.findall(SOURCE)
]


def test_headwords_are_in_alphabetical_order() -> None:
    headwords = [terms[0].lower() for terms, _definition in ENTRIES]
    assert SOURCE.count(".. glossary::") == 1 and len(headwords) > 150
    assert headwords == sorted(headwords)


def test_every_entry_links_to_a_written_chapter() -> None:
    written = {chapter.slug for chapter in story.load().chapters}
    for terms, definition in ENTRIES:
        linked = set(re.findall(r":chapter:`([\w-]+)`", definition))
        assert linked and linked <= written, terms[0]


def test_every_published_term_keeps_its_anchor() -> None:
    lines = Path(__file__).with_name("glossary_anchors.txt").read_text("utf-8").splitlines()
    published = {line for line in lines if not line.startswith("#")}
    assert published - {term for terms, _definition in ENTRIES for term in terms} == set()


def test_a_letter_links_to_its_first_entry() -> None:
    listing = nodes.definition_list()
    for word in ("log", "Log Matching", "WAL"):
        listing += nodes.definition_list_item("", nodes.term("", word, ids=[f"term-{word}"]))
    bar = glossary.letter_bar(listing)
    assert re.findall(r'href="#(.+?)">(\w)', bar) == [("term-log", "L"), ("term-WAL", "W")]
    assert "<span>A</span>" in bar
