"""Only the book's own pages offer "Edit and run": handouts, slides and paper do not."""

import sys
from pathlib import Path
from unittest.mock import MagicMock, patch

import lxml.html
import pytest
from docutils import nodes
from docutils.utils import new_document

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from book.paper import pages  # noqa: E402
from bookext import build, course, listings  # noqa: E402
from weave.trees.history import History  # noqa: E402

PAGE = "chapters/front-door"
BODY = '<section><div class="b-break"><p>A bug.</p></div></section>'


@pytest.fixture(scope="module")
def offered() -> tuple[nodes.document, str]:
    """Returns a doctree that was empty, and BODY, after the extension has processed both."""
    app, doctree, context = MagicMock(), new_document(PAGE), {"body": BODY}
    app.env.docname = PAGE
    with patch("weave.sphinx_ext.base.history", return_value=History()):
        listings.collect(app, doctree)
        listings.add_to_page(app, PAGE, "page.html", context, doctree)
    assert "<raft-listings" in context["body"] and "bug-commands" in context["body"]
    return doctree, context["body"]


def test_the_doctree_from_which_slides_are_made_gets_no_element(
    offered: tuple[nodes.document, str],
) -> None:
    assert not offered[0].children


def test_paper_gets_no_editor_and_no_commands(offered: tuple[nodes.document, str]) -> None:
    edition = MagicMock()
    edition.page.return_value = lxml.html.fromstring(f'<div id="content">{offered[1]}</div>')
    assert lxml.html.tostring(pages.text_of(edition, PAGE), encoding="unicode") == BODY


def test_a_handout_does_not_load_the_extension(monkeypatch: pytest.MonkeyPatch) -> None:
    other, setup = MagicMock(), MagicMock()
    monkeypatch.setattr(listings, "setup", setup)
    monkeypatch.setattr(build, "MODULES", (listings, other))
    course.setup(MagicMock())
    assert other.setup.called and not setup.called


def test_the_commands_of_a_bug_say_where_to_run_them(offered: tuple[nodes.document, str]) -> None:
    assert "repository's root.</p></details>" in offered[1]


def test_a_book_command_after_commands_in_the_stage_says_where_to_run_it() -> None:
    commands = ["./book stage A\n$ cd practice/A", "./book a", "./book b", "b/test", "./book c"]
    block = '<div class="highlight-console"><div><pre>$ {}</pre></div>\n</div>'
    body = listings.with_reminders("|".join(map(block.format, commands)))
    assert ["root" in part for part in body.split("|")] == [False, True, False, False, True]
    assert listings.with_reminders(body) == body
