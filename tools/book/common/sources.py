"""Lists and hashes the source files of the book."""

import os
from collections.abc import Iterable, Iterator
from pathlib import Path

from book.common.paths import ROOT
from weave.digests import digest_of_files
from weave.files import GENERATED

SOURCES = ("chapters", "code", "diagrams", "docs", "examples", "exercises", "locale", "tools")
TOP = (
    "conf.py",
    "index.rst",
    "CMakeLists.txt",
    "CMakePresets.json",
    "book",
    ".python-version",
    "requirements.txt",
    "package.json",
    "package-lock.json",
)
IGNORED = {"__pycache__", ".pytest_cache", "node_modules"}


def files(paths: Iterable[str] = SOURCES + TOP, root: Path = ROOT) -> list[Path]:
    """Every source file at or below the places, sorted."""
    return sorted(map(Path, names(paths, root)))


def names(paths: Iterable[str] = SOURCES + TOP, root: Path = ROOT) -> Iterator[str]:
    """Yields the same files as strings, in any order. It is fast enough to poll for changes."""
    generated = str(root / GENERATED)
    for path in paths:
        if (root / path).is_file():
            yield str(root / path)
        else:
            yield from _below(str(root / path), generated)


def _below(folder: str, generated: str) -> Iterator[str]:
    try:
        entries = list(os.scandir(folder))
    except OSError:
        return
    for entry in entries:
        if entry.name in IGNORED or entry.path == generated:
            continue
        if entry.is_dir(follow_symlinks=False):
            yield from _below(entry.path, generated)
        elif entry.is_file() and not entry.name.startswith(".") and not entry.name.endswith(".pyc"):
            yield entry.path


def digest(paths: Iterable[str] = SOURCES + TOP) -> str:
    """Hashes every source file at or below `paths`."""
    return digest_of_files(files(paths), ROOT)
