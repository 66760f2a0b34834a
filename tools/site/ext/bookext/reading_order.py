"""Spreads the chapters evenly among the pages that Sphinx reads or writes.

The chapters take the longest and sort next to each other. Sphinx writes the pages in batches of
dozens, so one process would write all chapters while the others are idle. The progress bar, which
counts pages, would also hardly move during most of the reading.
"""

from typing import Any

from sphinx.application import Sphinx
from sphinx.builders import Builder

_original_write = Builder._write_parallel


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


def _write_parallel(builder: Builder, pages: list[str], nproc: int) -> None:
    # Sphinx reserves a core for its main process, although that process mostly waits.
    _original_write(builder, spread(pages), nproc + 1)


def setup(app: Sphinx) -> None:
    Builder._write_parallel = _write_parallel
    app.connect("env-before-read-docs", _reorder)
