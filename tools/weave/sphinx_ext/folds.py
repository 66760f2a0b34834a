"""Routine is folded, and several folds in a row are one: a page ends its step with a line, not with
a list of lines to pass over.
"""

from __future__ import annotations

from typing import Any

from docutils import nodes

from weave.pages.words import _
from weave.sphinx_ext import base

FEW = 3  # so many in a row are gathered
FOLD = '<details class="x-fold">'


def gather(app: Any, doctree: nodes.document) -> None:
    """Puts each row of folded excerpts into one fold."""
    for section in list(doctree.findall(nodes.section)):
        row: list[nodes.Node] = []
        for child in [*section.children, None]:
            if isinstance(child, nodes.raw) and child.astext().startswith(FOLD):
                row.append(child)
                continue
            if len(row) >= FEW:
                _wrap(section, row)
            row = []


def _wrap(section: nodes.section, row: list[nodes.Node]) -> None:
    first = section.index(row[0])
    rest = _("The remaining code of this step, in {count} excerpts", count=len(row))
    title = f"<summary>{rest}</summary>"
    begin = base.raw(f'<details class="x-fold x-rest">{title}<div class="folded">')
    section[first : first + len(row)] = [begin, *row, base.raw("</div></details>")]


def setup(app: Any) -> None:
    app.connect("doctree-read", gather)
