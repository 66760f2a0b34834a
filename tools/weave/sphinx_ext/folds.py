"""Combines consecutive folded excerpts into one fold, so that a step does not end in a long
list."""

from typing import Any

from docutils import nodes

from weave.pages.words import _
from weave.sphinx_ext import base

MIN_RUN = 3  # shorter runs of folds are left separate
FOLD = '<details class="x-fold">'


def combine(app: Any, doctree: nodes.document) -> None:
    """Wraps each run of at least MIN_RUN folded excerpts in one fold."""
    for section in list(doctree.findall(nodes.section)):
        run: list[nodes.Node] = []
        for child in [*section.children, None]:
            if isinstance(child, nodes.raw) and child.astext().startswith(FOLD):
                run.append(child)
                continue
            if len(run) >= MIN_RUN:
                _wrap(section, run)
            run = []


def _wrap(section: nodes.section, run: list[nodes.Node]) -> None:
    first = section.index(run[0])
    rest = _("The remaining code of this step, in {count} excerpts", count=len(run))
    section[first : first + len(run)] = base.folded(rest, *run)


def setup(app: Any) -> None:
    app.connect("doctree-read", combine)
