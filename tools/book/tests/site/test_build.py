"""The levels of the site's build, and when a build has nothing to do."""

import re
import time
from types import SimpleNamespace

import pytest

from book.common.paths import ROOT
from book.common.process import Done
from book.common.refusal import Refusal
from book.common.terminal import Quiet
from book.setup import needs
from book.site import build
from book.site.build import Level


@pytest.fixture
def steps(monkeypatch, tmp_path):
    """Replaces the expensive steps, and returns the list of those that were run."""
    ran = []

    def sphinx(*_, text_only, **__):
        build.SITE.mkdir(exist_ok=True)
        (build.SITE / "index.html").touch()
        ran.append("text" if text_only else "pages")
        return Done(0, "", 0.0)

    monkeypatch.setattr(build, "sphinx", sphinx)
    monkeypatch.setattr(build, "index_symbols", lambda _: None)
    monkeypatch.setattr(build.products, "make_all", lambda _: ran.append("compile"))
    monkeypatch.setattr(build.player, "install", lambda _: None)
    monkeypatch.setattr(build, "SITE", tmp_path / "site")
    monkeypatch.setattr(build, "VOLUMES", tmp_path / "site" / "paper")
    monkeypatch.setattr(build, "DOCTREES", tmp_path)
    monkeypatch.setattr(build, "STAMP", tmp_path / "site.json")
    monkeypatch.delenv("BOOK_REPOSITORY", raising=False)
    return ran


def test_each_level_adds_its_own_step_and_only_publishing_compiles(steps):
    for level in (Level.TEXT, Level.TEXT, Level.PAGES, Level.TEXT, Level.PUBLISHED, Level.PAGES):
        build.build_site(Quiet, level)
    assert steps == ["text", "pages", "compile"]


def test_the_default_level_builds_everything(steps):
    build.build_site(Quiet)
    assert steps == ["pages", "compile"] and build.up_to_date()


def test_a_changed_setting_makes_the_site_outdated(steps, monkeypatch):
    build.build_site(Quiet)
    monkeypatch.setenv("BOOK_REPOSITORY", "https://github.com/somebody/book")
    assert not build.up_to_date()


def test_a_toolchain_that_is_installed_later_makes_the_site_outdated(steps, monkeypatch):
    monkeypatch.setattr(build.compiler, "absent", lambda: "clang is not installed")
    build.build_site(Quiet)
    monkeypatch.setattr(build.compiler, "absent", lambda: "")
    assert not build.up_to_date()


def test_a_failed_build_does_not_count_as_a_site(steps, monkeypatch):
    build.build_site(Quiet, Level.PAGES)
    monkeypatch.setenv("BOOK_REPOSITORY", "https://github.com/somebody/book")
    monkeypatch.setattr(build, "sphinx", lambda *_, **__: Done(1, "a.rst:1: ERROR: wrong", 0.0))
    with pytest.raises(Refusal, match="a.rst:1"):
        build.build_site(Quiet, Level.PAGES)
    assert build.stamp().level == Level.NOTHING


def test_a_page_that_is_marked_as_outdated_is_read_again(steps, tmp_path):
    build.build_site(Quiet, Level.PAGES)
    (tmp_path / "index.doctree").touch()
    build.mark_outdated(["index"])
    assert not (tmp_path / "index.doctree").exists() and not build.up_to_date(Level.PAGES)


def test_only_code_that_sphinx_loads_forces_a_build_from_nothing():
    files = {path.relative_to(ROOT).as_posix() for path in build.extension_files()}
    assert {"conf.py", "tools/site/ext/bookext/deck.py", "tools/weave/pages/render.py"} <= files
    assert not [name for name in files if re.search("/(tests|checks|cluster|serving)/", name)]


def test_the_tests_of_the_tools_are_not_inputs_of_the_site():
    assert not build.is_input(__file__) and build.is_input(ROOT / "chapters" / "log.rst")


def test_the_chapters_are_served_before_any_compiler_is_installed():
    first = {need.name for need in needs.GROUPS["text"]}
    assert not first & {"gcc", "clang-19", "cmake", "graphviz"}
    assert first < {need.name for need in needs.GROUPS["read"]}


def test_the_digest_covers_every_variable_that_the_pages_read():
    variables = re.findall(r"environ\W+(?:get\W+)?(\w+)", (ROOT / "conf.py").read_text())
    assert variables and all(name.startswith("BOOK_") for name in variables)


def test_a_first_build_can_start_from_a_copy_but_a_readers_site_is_kept(tmp_path, monkeypatch):
    for name in ("SITE", "DOCTREES", "STAMP"):
        monkeypatch.setattr(build, name, tmp_path / name)
    other = tmp_path / "other"
    other.mkdir()
    for text in ("first", "second"):
        (other / "index.html").write_text(text)
        build.start_from(other, other)
    assert (build.SITE / "index.html").read_text() == "first"
    assert build.stamp() == build.Stamp(extensions=build.extensions_digest())


@pytest.fixture
def book(steps, monkeypatch):
    """Replaces Sphinx by a function that, like Sphinx, reads only a page without a doctree. The
    front page links to a deck, which is written only when that page is read."""
    book = SimpleNamespace(warning="", has_deck=True, is_interrupted=False)

    def sphinx(out, doctrees, *, fresh, **_):
        if not fresh and (doctrees / "index.doctree").exists():
            return Done(0, "", 0.0)
        out.mkdir(exist_ok=True)
        time.sleep(0.02)  # a file's time may lag behind the clock
        (doctrees / "index.doctree").touch()
        (out / "index.html").write_text('<a href="deck.html#lost">Slides</a>')
        if book.is_interrupted:
            raise KeyboardInterrupt
        if book.has_deck:
            (out / "deck.html").touch()
        return Done(0, book.warning, 0.0)

    monkeypatch.setattr(build, "sphinx", sphinx)
    monkeypatch.setattr(build, "everything_digest", lambda: "sources")
    monkeypatch.setattr(build, "extensions_digest", lambda: "extensions")
    return book


def test_a_site_that_lacks_a_linked_file_is_built_again_and_keeps_its_volumes(book):
    build.build_site(Quiet)
    (build.SITE / "deck.html").unlink()
    (build.SITE / "former.html").write_text('<a href="deleted.html">')
    build.VOLUMES.mkdir()
    build.build_site(Quiet)
    assert {path.name for path in build.SITE.iterdir()} == {"index.html", "deck.html", "paper"}
    assert build.up_to_date()


def test_a_link_to_a_missing_file_fails_publishing_every_time_but_not_reading(book):
    book.has_deck = False
    for _attempt in range(2):
        with pytest.raises(Refusal, match="index.html:1: deck.html"):
            build.build_site(Quiet)
        assert not build.up_to_date()
        build.build_site(Quiet, Level.PAGES)


def test_an_interrupted_build_with_other_extensions_is_not_reused(book, monkeypatch):
    build.build_site(Quiet, Level.PAGES)
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(build, "extensions_digest", lambda: "other")
        patch.setattr(book, "is_interrupted", True)
        build.mark_outdated(["index"])
        build.build_site(Quiet, Level.PAGES)
    build.build_site(Quiet, Level.PAGES)
    assert (build.SITE / "deck.html").exists()


def test_a_warning_of_an_earlier_build_is_reported_until_it_is_fixed(book):
    book.warning = "index.rst:1: WARNING: undefined label"
    build.build_site(Quiet, Level.PAGES)
    for expected in ([book.warning], [book.warning], []):
        book.warning = "".join(expected)
        with build.verified_pages() as warnings:
            assert warnings == expected
    assert build.stamp().warnings_since == 0 and not build.up_to_date(Level.PAGES)
