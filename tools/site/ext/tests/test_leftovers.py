"""Kills the build of a small book at several points, and examines the build that follows."""

import os
import subprocess
import sys

import pytest

from book.common.paths import EXTENSIONS
from bookext import build, leftovers

# Like the text-only build, SHOWN changes how pages are written, and READ how they are read.
CONF = f"""
import os, sys
sys.path.insert(0, {str(EXTENSIONS)!r})
extensions = ["bookext.leftovers"]
html_theme = "basic"
exclude_patterns = ["site"]
copyright = os.environ["SHOWN"]
html_context = {{"shown": copyright}}
rst_epilog = os.environ["READ"]

def setup(app):
    event, _, page = os.environ["KILLED_AT"].partition(" ")
    if event:
        app.connect(event, lambda app, name, *_: os._exit(9) if name == page else None)
"""


@pytest.fixture
def book(tmp_path):
    (tmp_path / "conf.py").write_text(CONF)
    (tmp_path / "index.rst").write_text("Front\n=====\n\n.. toctree::\n   :glob:\n\n   *\n")
    for name in "ab":
        (tmp_path / f"{name}.rst").write_text(f"{name}\n====\n")

    def run(shown="shown-1", read="read-1", killed_at=""):
        env = os.environ | {"SHOWN": shown, "READ": read, "KILLED_AT": killed_at}
        command = [sys.executable, "-B", "-m", "sphinx", "-q", tmp_path, tmp_path / "site"]
        assert subprocess.run(command, env=env).returncode == (9 if killed_at else 0)
        return {path.stem: path.read_text() for path in (tmp_path / "site").glob("?.html")}

    run()
    return run


def test_pages_that_a_killed_build_had_not_written_get_the_new_setting(book):
    book(shown="shown-2", killed_at="html-page-context b")
    assert "shown-2" in book(shown="shown-2")["b"]


def test_pages_that_a_killed_build_read_with_another_setting_are_read_again(book):
    book(read="read-2", killed_at="source-read b")
    assert "read-1" in book(shown="shown-2")["a"]


def test_a_deleted_page_leaves_the_site_and_the_others_are_not_written_again(book, tmp_path):
    (tmp_path / "b.rst").unlink()
    (tmp_path / "site/a.html").write_text("kept")
    assert book() == {"a": "kept"}


def test_both_editions_load_the_extension():
    assert leftovers in build.MODULES
