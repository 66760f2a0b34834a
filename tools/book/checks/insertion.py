"""Builds the pages with the current Sphinx, Breathe and Furo from PyPI; `book` uses Debian's.

The check once inserted a chapter first, and keeps its name because check names are stable. The lint
forbids written chapter numbers, and weave's tests cover the renumbering.
"""

from __future__ import annotations

import sys

from book.checks import copies, pypi
from book.checks.outcome import Context, Outcome, broken
from book.common.paths import BUILD
from book.site import build

COPY = BUILD / "insertion"  # the build generates files among the sources, as `book` does


def check(_: Context) -> Outcome:
    if pypi.python() == sys.executable:
        return Outcome(skipped="the packages from PyPI are not installed; see the check pypi")
    copies.copy_sources(COPY)
    site = COPY / "build" / "site"
    done = build.sphinx(
        site, COPY / "build" / "doctrees", strict=True, root=COPY, python=pypi.python()
    )
    return Outcome(len(list(site.rglob("*.html")))) if done.ok else broken(done.tail(20))
