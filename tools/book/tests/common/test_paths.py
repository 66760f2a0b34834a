"""Tests that printed paths and commands work from the user's working directory."""

import os
import shlex
from pathlib import Path

import pytest

from book.common import paths, terminal

SPECIAL_NAMES = [
    "a b",
    "ü",
    "a&b",
    "it's",
    '"q"',
    "50%",
    "$HOME",
    "#",
    "a;b",
    "[x]",
    "(x)",
    "*",
    "\\",
    "~",
]


@pytest.fixture
def root(tmp_path, monkeypatch):
    monkeypatch.setattr(paths, "ROOT", tmp_path / "book's")
    (tmp_path / "book's" / "docs").mkdir(parents=True)
    return tmp_path / "book's"


@pytest.mark.parametrize("name", SPECIAL_NAMES)
def test_a_printed_path_is_valid_in_any_working_directory(root, monkeypatch, name):
    file = root / name / "file"
    (root / name).mkdir()
    file.touch()
    for cwd in (root, root / "docs", root / name, root.parent, root.parent.parent):
        monkeypatch.chdir(cwd)
        assert Path(paths.shown(file)).samefile(file)
        assert [os.path.realpath(word) for word in shlex.split(paths.typed(file))] == [str(file)]


def test_the_shortest_form_of_a_path_is_printed(root, monkeypatch):
    for cwd, expected in (
        (root, "docs/x"),
        (root / "docs", "x"),
        (root.parent, "book's/docs/x"),
        ("/", None),
    ):
        monkeypatch.chdir(cwd)
        assert paths.shown(root / "docs/x") == (expected or str(root / "docs/x")[1:])
    monkeypatch.chdir(root / "docs")
    assert paths.shown(root / "code/x") == "../code/x"
    assert paths.shown("as/it/is") == "as/it/is"


def test_a_printed_command_is_relative_to_the_working_directory(root, monkeypatch):
    monkeypatch.chdir(root)
    assert terminal.from_here("x — ./book list shows") == "x — ./book list shows"
    monkeypatch.chdir(root / "docs")
    assert terminal.from_here("./book a, ./book b") == "../book a, ../book b"
    unchanged = ["./book/x", "a./book list", "../book list", "/x/./book list", "./book."]
    assert [terminal.from_here(text) for text in unchanged] == unchanged
    monkeypatch.chdir(root.parent)
    assert terminal.from_here("./book list") == shlex.quote("book's/book") + " list"
