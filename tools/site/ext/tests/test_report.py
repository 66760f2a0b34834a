"""The link that reports a mistake."""

import sys
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import parse_qs, urlsplit

sys.path[:0] = [str(Path(__file__).resolve().parents[1])]

from bookext import report  # noqa: E402


def context(repository):
    app = SimpleNamespace(
        config=SimpleNamespace(book_repository=repository), env=SimpleNamespace(book_commit="abc")
    )
    values = {"pathto": lambda name: f"../{name}.html"}
    report._on_page_context(app, "chapters/log", "page.html", values, None)
    return values["report_mistake"]


def test_an_issue_names_the_page_and_the_commit():
    address = urlsplit(context("https://github.com/example/book/"))
    assert address.path == "/example/book/issues/new"
    query = parse_qs(address.query)
    assert query["title"] == ["chapters/log: "]
    assert "Page: chapters/log\nCommit: abc\n" in query["body"][0]


def test_without_a_repository_the_link_leads_to_the_errata_page():
    assert context("") == "../docs/errata.html"


def test_outside_a_repository_no_commit_is_known(tmp_path):
    assert report.commit(tmp_path) == ""
