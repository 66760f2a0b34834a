"""Gives the pages the anchors that they had in earlier releases, which a data file lists.

Links from other sites and saved reading positions name those anchors. Each becomes an empty
element at the start of the passage that now has its subject, so it needs no script.
"""

import tomllib
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util import logging

from bookext.nodes import raw

TABLE = "chapters/old-anchors.toml"
logger = logging.getLogger(__name__)


def _read_table(app: Sphinx, env: Any) -> list[str]:
    """Returns the pages whose rows have changed, which Sphinx then writes again."""
    before, path = getattr(env, "old_anchors", {}), Path(app.srcdir) / TABLE
    env.old_anchors = table = tomllib.loads(path.read_text("utf-8")) if path.exists() else {}
    return [page for page in env.found_docs if table.get(page) != before.get(page)]


def _places(doctree: nodes.document) -> dict[str, nodes.Element]:
    """Returns the element at which each anchor of a page begins."""
    places = {}
    for element in doctree.findall(nodes.Element):
        for anchor in (*element.get("ids", ()), element.get("attrs", {}).get("id")):
            places[anchor] = element
    return places


def _insert(app: Sphinx, doctree: nodes.document, page: str) -> None:
    rows = getattr(app.env, "old_anchors", {}).get(page)
    if not rows:
        return
    places = _places(doctree)
    for anchor, former in rows.items():
        for taken in places.keys() & former:
            logger.warning(f"the page has #{taken} again — remove it from {TABLE}", location=page)
        place = places.get(anchor)
        if place is None:
            remedy = f"in {TABLE}, name the passage that now has its subject"
            if app.config.language == "en":  # an edition has only the titles of untranslated pages
                logger.warning(f"the page has no #{anchor} — {remedy}", location=page)
        elif isinstance(place, nodes.section):
            place["ids"] += former
        else:
            spans = raw("".join(f'<span id="{old}"></span>' for old in former))
            place.parent.insert(place.parent.index(place), spans)


def setup(app: Sphinx) -> None:
    app.connect("env-updated", _read_table)
    app.connect("doctree-resolved", _insert, priority=900)  # after the readers of a section's IDs
