"""Tests the preview of the next chapter at the end of a chapter."""

import sys
from pathlib import Path
from types import SimpleNamespace

from docutils import nodes

sys.path[:0] = [str(Path(__file__).resolve().parents[1])]

from bookext import chapter_end  # noqa: E402


def page(*paragraphs):
    found = nodes.section()
    for classes, text in paragraphs:
        found += nodes.paragraph("", text, classes=classes)
    return found


PAGES = {"chapters/b": page([[], "First."], [["chapter-promise"], "It is agreed on."])}
PAGES["docs/c"] = page([[], "No chapter."])


def context(name, following):
    app = SimpleNamespace(
        builder=SimpleNamespace(relations={name: ("index", None, following)}),
        env=SimpleNamespace(get_doctree=PAGES.get),
    )
    values: dict[str, str] = {}
    chapter_end._on_page_context(app, name, "page.html", values, None)
    return values.get("onward", "")


def test_a_chapter_ends_with_the_promise_of_the_next():
    assert context("chapters/a", "chapters/b") == "It is agreed on."


def test_other_pages_and_the_last_chapter_have_no_preview():
    assert context("docs/a", "chapters/b") == ""
    assert context("chapters/b", "docs/c") == ""
    assert context("chapters/b", None) == ""
