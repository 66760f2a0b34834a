"""Links the names in the listings of etcd's Go to their declarations, as weave.etcd.names has them.

As in name_links.py, the links go into the page's HTML, not into its doctree, so that the slides and
the search do not get them. Tested by tests/test_go_names.py.
"""

import re
from collections import defaultdict
from functools import lru_cache
from html import escape, unescape
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.osutil import relative_uri

from bookext import functions, go_explanations
from bookext.fill_answers import FIGURE, data
from weave.digests import digest
from weave.etcd import files, links, names
from weave.pages import definitions

ROW = re.compile(r'<\w+ class="(?:x|etcd)-line[^>]* data-n="(\d+)".*')
TAG = re.compile(r"<[^>]*>")


def key(declaration: names.Declaration) -> str:
    """Returns the value of the attribute `data-go`, by which a name selects its card."""
    return f"{declaration.path}:{declaration.line}:{declaration.column}"


def targets(recorded: names.Names, path: str) -> dict[int, dict[int, names.Declaration]]:
    """Returns where each name of a file leads, by its line and column. The name in a declaration
    leads to itself, because its card lists the uses. An embedded field leads to its type."""
    found: dict[int, dict[int, names.Declaration]] = defaultdict(dict)
    for one in recorded.declarations_in(path):
        found[one.line][one.column] = one.target
    for use in recorded.uses_in(path):
        found[use.line][use.column] = use.declaration
    return found


def linked_row(html: str, source: str, tags: dict[int, str]) -> str:
    """Links the names at these columns of `source`. The row may have other indentation or tabs."""
    shown = unescape(TAG.sub("", html))
    before, after = ([at for at, c in enumerate(one) if not c.isspace()] for one in (source, shown))
    moved = {new: tags[old] for old, new in zip(before, after, strict=False) if old in tags}
    return definitions.with_links(html, moved)


@lru_cache(maxsize=1)
def _headings(app: Sphinx) -> go_explanations.Headings:
    return go_explanations.of_book(app)


def _address(app: Sphinx, page: str, declaration: names.Declaration) -> str:
    heading = _headings(app).get(declaration.path, {}).get(declaration.name)
    if not heading:
        return links.Link(declaration.path, declaration.line, declaration.line).url
    target, _hash, anchor = heading.url.partition("#")
    uri = relative_uri(app.builder.get_target_uri(page), target)  # empty for the same page
    return functions.with_anchor(uri, anchor) or "#content"


def _linked(app: Sphinx, page: str, figure: str) -> str:
    if not figure.startswith('<figure class="excerpt x-etcd'):
        return figure
    path = data(figure, "file")
    lines = files.read(app.config.weave_etcd_source, path).text.split("\n")
    found = targets(names.recorded(Path(app.srcdir)), path)

    def link(row: re.Match[str]) -> str:
        tags = {
            column: f'<a class="x-name" tabindex="-1" data-go="{key(one)}" '
            f'href="{escape(_address(app, page, one))}">'
            for column, one in found.get(int(row[1]), {}).items()
        }
        return linked_row(row[0], lines[int(row[1]) - 1], tags)

    return ROW.sub(link, figure)


def add_to_page(app: Sphinx, page: str, context: dict[str, Any]) -> None:
    context["body"] = FIGURE.sub(lambda figure: _linked(app, page, figure[0]), context["body"])


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    if functions.boxes(doctree, "b-etcd"):
        app.env.metadata[app.env.docname]["lists_go"] = True


def _find_headings(app: Sphinx, env: Any) -> list[str]:
    """Returns the pages that list Go, if the record or a name's address has changed."""
    if not app.config.weave_etcd_source:
        return []
    _headings.cache_clear()
    record = Path(app.srcdir, names.RECORD)
    addresses = (
        f"{path} {name} {heading.url}"
        for path, headings in _headings(app).items()
        for name, heading in headings.items()
    )
    before = getattr(env, "go_addresses", None)
    env.go_addresses = digest(record.read_text("utf-8") if record.exists() else "", *addresses)
    pages = [page for page, metadata in env.metadata.items() if "lists_go" in metadata]
    return [] if env.go_addresses == before else pages


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", _collect)
    app.connect("env-updated", _find_headings, priority=600)  # after the source has been found
