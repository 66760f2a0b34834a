"""Tests the Chinese edition of a small book, before and after the English text changes."""

import re
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import lxml.html
import pytest

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from book.common.refusal import Refusal  # noqa: E402
from book.common.terminal import Quiet  # noqa: E402
from book.site import editions as sites  # noqa: E402
from book.translation import catalogues, editions  # noqa: E402
from book.translation.voice import CatalogueTranslator  # noqa: E402
from bookext.edition import localize_page  # noqa: E402
from weave.pages.words import use_translator  # noqa: E402

CONF = f"""
import os, sys
sys.path[:0] = [{str(EXT)!r}, {str(ROOT / "tools")!r}]
ours = ["weave.sphinx_ext", "bookext.edition"]
extensions = ours if os.environ.get("BOOK_LANGUAGE") else ["bookext.nodes"]
weave_root = {str(ROOT)!r}
html_theme = "furo"
html_copy_source = html_use_index = False
include_patterns = ["*.rst", "docs/*.rst"]
"""
INDEX = """
Majorities
==========

A leader has five numbers.
It sorts them, and takes the *one in the middle*.

Any two majorities of the same voters share a :term:`voter`.

.. question:: Is half of the voters enough?

   No: see :ref:`deep`, and :doc:`docs/later`.

.. invariant:: INV-LOG-1

   The log has no gap.

.. in-etcd:: The check

   It keeps :inv:`INV-LOG-1`.

.. glossary::

   voter
      Who is asked.

   log
      What is agreed on.

.. toctree::

   docs/later
"""
CHINESE = {
    "Majorities": "多数派",
    "A leader": "领导者有五个数字。它把数字排好，取*中间*的那个。",
    "Any two": "同一组:term:`投票者 <voter>`的两个多数派必有交集。",
    "Is half": "一半够吗？",
    "No: see": "不够：见:ref:`deep`和:doc:`docs/later`。",
    "The log has": "日志没有空洞。",
    "The check": "检查",
    "It keeps": "它维持 :inv:`INV-LOG-1`。",
    "voter": "投票者",
    "Who is": "要问的节点。",
    "log": "日志",
    "What is": "达成一致的东西。",
}


@pytest.fixture(autouse=True)
def without_etcd_source(monkeypatch):
    """The small book has no notes on etcd, even if the user's environment asks for the source."""
    monkeypatch.setenv("BOOK_ETCD_SOURCE", "off")


@pytest.fixture(scope="module")
def book(tmp_path_factory):
    """Returns the fully translated edition of a book whose English site is already built."""
    root = tmp_path_factory.mktemp("book")
    directory = root / "locale" / "zh_CN"
    for folder in (directory, root / "docs"):
        folder.mkdir(parents=True)
    (directory / "edition.toml").write_text(
        'name = "中文"\nfolder = "zh"\npages = ["index"]\n', "utf-8"
    )
    (root / "conf.py").write_text(CONF)
    (root / "index.rst").write_text(INDEX)
    later = "Later\n=====\n\n.. _deep:\n\nDeep down\n---------\n\n.. toctree::\n\n   last\n"
    (root / "docs/later.rst").write_text(later)
    (root / "docs/last.rst").write_text("Last\n====\n")
    english = [sys.executable, "-m", "sphinx", "-Q", root, root / "site"]
    subprocess.run(english, check=True)
    edition = editions.load(directory)
    sites.update_pages(edition)
    entries = [
        replace(entry, translation=text)
        for entry in catalogues.read(edition.catalogue("index"))
        for begin, text in CHINESE.items()
        if entry.english.startswith(begin)
    ]
    catalogues.write(edition.catalogue("index"), edition.language, entries)
    return edition


def built(edition):
    site = edition.root / "site"
    assert sites.build(edition, site, edition.root / "doctrees") == []
    return (site / "zh" / "index.html").read_text("utf-8")


def marked(page):
    return re.findall(r'<p class="(?:older|untranslated)".*?</p>', page, re.DOTALL)


def test_the_edition_is_built_inside_the_english_site_and_can_be_removed(book, monkeypatch):
    site = book.root / "site"
    before = (site / "index.html").read_text("utf-8")
    page = built(book)
    assert 'data-translated="100"' in page and not marked(page)
    assert '<section id="majorities">\n<h1>多数派' in page
    assert '取<em class="dotted">中间</em>的那个。' in page
    assert "<summary>一半够吗？</summary>" in page
    assert re.findall(r'<dt id="term-(\w+)">(\w+)', page) == [("log", "日志"), ("voter", "投票者")]
    assert "</b> 检查</summary>" in page and 'src="_static/invariants.js' in page
    assert "日志没有空洞" in (site / "zh/_static/invariants.js").read_text("utf-8")
    index = (site / "zh" / "searchindex.js").read_text("utf-8")
    assert "领导者有五个数字" in index and "docs/later.html" not in index
    # Links to untranslated pages and to static files lead to the English site.
    assert 'href="../docs/later.html#deep"><span>Deep down' in page
    assert 'href="../_static/zh.css' in page
    assert sorted(path.name for path in site.glob("zh/**/*.html")) == [
        "index.html",
        "search.html",
    ]
    assert 'href="../index.html">English</a>' in page
    assert 'href="../zh/index.html">中文</a>' in (site / "docs/later.html").read_text("utf-8")

    monkeypatch.setattr(editions, "every", lambda: [book])
    monkeypatch.setenv(sites.LANGUAGE_VARIABLE, "")
    sites.build_selected(site, book.root / "doctrees", Quiet)
    assert (site / "index.html").read_text("utf-8") == before and not (site / "zh").exists()


def test_the_theme_has_no_english_words_except_names(book):
    interface = book.catalogue(editions.INTERFACE)
    shutil.copy(editions.named("zh").catalogue(editions.INTERFACE), interface)
    try:
        page = lxml.html.fromstring(built(book))
    finally:
        interface.unlink()
    for element in page.xpath("//article | //script | //style"):
        element.drop_tree()
    shown = " ".join(page.xpath("//text() | //@aria-label | //@title | //@placeholder | //@alt"))
    names = "Raft Step by etcd CC BY Apache Sphinx pradyunsg Furo English"
    untranslated_title = "Later"
    assert set(re.findall("[A-Za-z]+", shown)) == {*names.split(), untranslated_title}


def test_the_sidebars_switches_and_the_links_of_headings_are_translated(book):
    english, edition = (book.root / "site/index.html").read_text("utf-8"), editions.named("zh")
    with use_translator(CatalogueTranslator(edition)):
        page = localize_page(english, "index", edition)
    assert 'aria-label="展开或收起“Later”"' in page
    assert "Link to this" in english and "Link to this" not in page


def test_a_changed_sentence_marks_exactly_its_paragraph_before_and_after_the_command(book):
    (book.root / "index.rst").write_text(INDEX.replace("five numbers", "seven numbers"))
    page = built(book)
    [paragraph] = marked(page)
    assert "领导者有五个数字" in paragraph and "A leader has seven numbers" in paragraph
    assert 'data-translated="100"' not in page

    sites.update_pages(book)
    outdated = [entry for entry in catalogues.read(book.catalogue("index")) if not entry.done]
    assert [(entry.english[:18], entry.previous[:17]) for entry in outdated] == [
        ("A leader has seven", "A leader has five")
    ]
    assert marked(built(book)) == [paragraph]


def test_a_page_with_an_error_keeps_its_translations(book):
    before = book.catalogue("index").read_text()
    (book.root / "index.rst").write_text("Title\n=====\n\n.. no-such-directive::\n")
    with pytest.raises(Refusal, match="no-such-directive"):
        sites.update_pages(book)
    assert book.catalogue("index").read_text() == before


def test_an_outdated_translation_with_a_broken_link_falls_back_to_english(book):
    (book.root / "index.rst").write_text(re.sub(r"\bvoter\b", "member", INDEX))
    [paragraph] = marked(built(book))
    assert paragraph.startswith('<p class="untranslated" lang="en">Any two majorities')


def test_the_themes_words_are_translated_but_an_identifier_with_the_same_spelling_is_not():
    page = '<article role="main"><span class="pre">Next</span></article><span>Next</span>'
    edition = editions.named("zh")
    with use_translator(CatalogueTranslator(edition)):
        assert localize_page(page, "index", edition) == page.replace("<span>Next", "<span>下一页")


def test_the_title_of_a_warning_is_translated():
    page, edition = '<p class="admonition-title">Warning</p>', editions.named("zh")
    with use_translator(CatalogueTranslator(edition)):
        assert localize_page(page, "index", edition) == page.replace("Warning", "警告")


def test_a_title_may_break_after_full_width_punctuation():
    page = '<h1>解析：step<a title="甲：乙">吗？</a></h1><th>甲、乙</th><p>甲：乙</p>'
    expected = page.replace("解析：", "解析：<wbr>").replace("甲、", "甲、<wbr>")
    assert localize_page(page, "index", editions.named("zh")) == expected
