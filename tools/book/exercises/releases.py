"""The book's releases, and the tests that an exercise had in each of them.

A released test.cpp only grows at its end, so cutting it gives the file of an earlier release.
Tested by tests/exercises/test_released_tests.py.
"""

import re
from typing import NamedTuple

from book.common.paths import ROOT

HEADER = ROOT / "code/raftdaemon/help.hpp"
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


def current() -> Release:
    return parse(re.findall(r' kRelease = "(.*?)"', HEADER.read_text("utf-8"))[0])


def tests_of(release: Release, source: str) -> str:
    """Returns the text of a test.cpp without the tests that later releases added."""
    later = (found.start() for found in MARKER.finditer(source) if parse(found[1]) > release)
    return source[: next(later, None)]
