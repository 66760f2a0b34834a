"""Spreads the chapters evenly among the pages that Sphinx reads.

The chapters take the longest to read and sort next to each other, so the progress bar, which counts
pages, would hardly move during most of the build.
"""

from __future__ import annotations

from typing import Any

from sphinx.application import Sphinx


def spread(pages: list[str]) -> list[str]:
    """Returns the same pages, with the chapters at equal distances among the others."""
    chapters = [page for page in pages if page.startswith("chapters/")]
    others = [page for page in pages if not page.startswith("chapters/")]
    positions = {
        page: index / len(group) for group in (chapters, others) for index, page in enumerate(group)
    }
    return sorted(pages, key=positions.__getitem__)


def _reorder(app: Sphinx, env: Any, pages: list[str]) -> None:
    pages[:] = spread(pages)


def setup(app: Sphinx) -> None:
    app.connect("env-before-read-docs", _reorder)
