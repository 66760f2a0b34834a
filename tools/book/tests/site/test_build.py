"""The pages' build: what it waits for, and when there is nothing to do."""

import re

from book.common import sources
from book.common.paths import ROOT
from book.common.process import Done
from book.common.terminal import Quiet
from book.site import build


def test_pages_are_built_once_when_their_compiler_is_there(monkeypatch, tmp_path):
    made = []
    monkeypatch.setattr(sources, "digest", lambda: "all")
    monkeypatch.setattr(build, "extensions_digest", lambda: "extensions")
    monkeypatch.setattr(build, "make_scenes", lambda *_: 0)
    monkeypatch.setattr(build, "make_compiler", lambda _: made.append("compiler") or "")
    monkeypatch.setattr(build, "sphinx", lambda *_, **__: made.append("pages") or Done(0, "", 0.0))
    monkeypatch.setattr(build, "SITE", tmp_path)
    monkeypatch.setattr(build, "STAMP", tmp_path / "stamp")
    assert not build.was_built()
    build.build_site(Quiet)
    assert made == ["compiler", "pages"] and build.was_built()


def test_another_address_for_mistakes_is_another_site(monkeypatch, tmp_path):
    (tmp_path / "index.html").touch()
    monkeypatch.setattr(build, "SITE", tmp_path)
    monkeypatch.setattr(build, "STAMP", tmp_path / "stamp")
    monkeypatch.setattr(build.core, "absent", lambda: "no compiler")
    monkeypatch.setattr(build.compiler, "absent", lambda: "no compiler")
    monkeypatch.delenv("BOOK_REPOSITORY", raising=False)
    build.remember(build.everything_digest(), "")
    assert build.up_to_date()
    monkeypatch.setenv("BOOK_REPOSITORY", "https://github.com/somebody/book")
    assert not build.up_to_date()


def test_a_compiler_that_tests_have_made_is_not_yet_in_the_pages(monkeypatch, tmp_path):
    """`./book test` beside `./book read`: the pages that are read wait for a build of their own."""
    (tmp_path / "index.html").touch()
    monkeypatch.setattr(build, "SITE", tmp_path)
    monkeypatch.setattr(build, "STAMP", tmp_path / "stamp")
    for tools in (build.core, build.compiler, build.bundle):
        monkeypatch.setattr(tools, "absent", lambda: "")
    monkeypatch.setattr(build.core, "MODULE", tmp_path / "index.html")
    build.remember(build.everything_digest(), "")
    assert not build.up_to_date()
    (tmp_path / build.EDITOR).parent.mkdir(parents=True)
    (tmp_path / build.EDITOR).touch()
    assert build.up_to_date()


def test_what_the_pages_ask_the_environment_is_seen():
    asked = re.findall(r"environ\W+(?:get\W+)?(\w+)", (ROOT / "conf.py").read_text())
    assert asked and all(name.startswith("BOOK_") for name in asked)
