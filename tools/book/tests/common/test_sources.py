"""Tests the list of the book's source files."""

from book.common import sources
from weave.files import GENERATED


def test_generated_files_are_not_sources(tmp_path):
    (tmp_path / GENERATED).mkdir(parents=True)
    (tmp_path / GENERATED / "a.rst").touch()
    (tmp_path / "docs" / "b.rst").touch()
    assert sources.files(("docs",), tmp_path) == [tmp_path / "docs" / "b.rst"]
