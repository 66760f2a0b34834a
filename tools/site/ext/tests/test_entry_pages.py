"""Builds the book's real entry pages, as the first start of `./book read` does."""

import re

import pytest

from book.common.paths import ROOT
from book.common.terminal import Quiet
from book.serving.server import COMING
from book.site import build
from bookext.entry_pages import COMPLETE
from weave import story


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    scratch = tmp_path_factory.mktemp("build")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("BOOK_ETCD_SOURCE", "off")
        patch.setattr(build, "BUILD", scratch)
        patch.setattr(build, "STAMP", scratch / "site.json")
        with build.entry_pages(Quiet) as folder:
            yield folder


def test_no_reduced_page_and_no_partial_search_index_is_left(site):
    pages = {path.relative_to(site).with_suffix("").as_posix() for path in site.rglob("*.html")}
    assert pages == set(build.ENTRY_PAGES) and not (site / "searchindex.js").exists()


@pytest.mark.parametrize("page", build.ENTRY_PAGES)
def test_an_entry_page_has_all_its_links_and_the_whole_navigation(site, page):
    html = (site / f"{page}.html").read_text()
    assert not re.findall(r'(?<!">)<span class="xref std[^>]*>[^<]*', html)
    numbers = re.findall(r'data-number="(\d+)"', html)
    assert len(numbers) >= len(story.load().chapters) - 1  # the current page has no label


def test_the_chapter_has_its_code_its_definitions_and_the_next_promise(site):
    html = (site / "chapters" / "front-door.html").read_text()
    assert 'data-file="code/node/node.cpp"' in html
    assert "term-proposal" in (site / "_static" / "definitions.js").read_text()
    following = (ROOT / "chapters" / "one-thread-owns-everything.rst").read_text()
    preview = html.partition('<p class="onward">')[2].partition("</p>")[0]
    assert re.search(r":promise: (\w+ \w+)", following)[1] in preview


def test_no_entry_page_needs_the_index_of_the_last_stage():
    others = [page for page in COMPLETE if not page.startswith("chapters/")]
    assert [page for page in others if ":sym:" in (ROOT / f"{page}.rst").read_text()] == []


def test_the_notice_links_to_the_entry_pages():
    links = re.findall(r'<a href="/([^".]*)', COMING.read_text())
    assert [link or "index" for link in links] == list(build.ENTRY_PAGES)
