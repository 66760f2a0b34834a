"""The book's releases, and the tests that an exercise had in each of them.

A released test.cpp only grows at its end, so cutting it gives the file of an earlier release.
Tested by tests/exercises/test_released_tests.py.
"""

import re
import tomllib
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from book.common.paths import ROOT

HEADER = "code/raftdaemon/help.hpp"
TABLE = "tools/book/releases.toml"
MARKER = re.compile(r"^\n// Tests added in release (\d+\.\d+\.\d+)\.$", re.MULTILINE)


class Release(NamedTuple):
    major: int
    minor: int
    patch: int

    def __str__(self) -> str:
        return f"{self.major}.{self.minor}.{self.patch}"


DEFAULT = Release(1, 4, 0)  # for grading: the last release whose course files name no release


def parse(text: str) -> Release:
    """Accepts 1.5.0, 1.5 and v1.5.0. Raises ValueError for any other form."""
    found = re.fullmatch(r"[vV]?(\d+)\.(\d+)(?:\.(\d+))?", text.strip())
    if not found:
        raise ValueError(text)
    return Release(*map(int, found.groups("0")))


def current(root: Path = ROOT) -> Release:
    """Returns the number of the book at `root`, which has no pin until it is released."""
    return parse(re.findall(r' kRelease = "(.*?)"', (root / HEADER).read_text("utf-8"))[0])


@cache
def table() -> dict[str, Any]:
    return tomllib.loads((ROOT / TABLE).read_text("utf-8"))


def commits() -> dict[str, str]:
    """Returns the commit of every release by its name, the oldest first."""
    return dict(table()["commits"])


def pins() -> dict[Release, str]:
    """Returns the commits of the releases that have a version."""
    return {parse(name): commit for name, commit in commits().items() if "." in name}


def newest() -> Release:
    """Returns the release that a new class should use: the last one with a pin."""
    return max(pins())


def ungraded(release: Release) -> list[str]:
    """Returns parts of the paths of the tests that earn a tree of `release` no points."""
    lists = {parse(name): parts for name, parts in table()["ungraded"].items()}
    return list(lists[max(since for since in lists if since <= release)])


def tests_of(release: Release, source: str) -> str:
    """Returns the text of a test.cpp without the tests that later releases added."""
    later = (found.start() for found in MARKER.finditer(source) if parse(found[1]) > release)
    return source[: next(later, None)]
