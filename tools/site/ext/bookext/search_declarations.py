"""Writes searchdeclarations.js, the declarations of etcd's Go that the search finds by name.

The search page loads the file only for a query that looks like a name or a line of a file.
Tested by tests/test_search.py and tools/site/search_test/declarations.test.mjs.
"""

import json
import posixpath
import re
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

from bookext import entry_pages, go_explanations, search
from weave.etcd import links, names
from weave.files import write_if_changed

SCRIPT = "searchdeclarations.js"
PANE_PAGE = "docs/etcd-index"  # shows a declaration that no heading explains


def _file(path: str, package: str) -> dict[str, str]:
    """`folder` is the end of the package's import path, without the module's major version."""
    link = links.Link(path)
    folder = re.sub(r"/v\d+\b", "", posixpath.dirname(f"{link.repository}/{path}"))
    return {"path": path, "package": package, "folder": folder, "url": link.url}


def data(app: Sphinx) -> dict[str, Any]:
    record, headings = names.recorded(Path(app.srcdir)), go_explanations.of_book(app)
    pages = (page for page in app.env.found_docs if search.is_written(app, page))
    written = set(map(app.builder.get_target_uri, pages))

    def heading_of(one: names.Declaration) -> go_explanations.Heading | None:
        heading = headings.get(one.target.path, {}).get(one.target.name)
        return heading if heading and heading.url.partition("#")[0] in written else None

    def rank(one: names.Declaration) -> tuple[bool, bool, str, bool, bool, int]:
        """Orders equal names: a field follows the others, and the better explained comes first."""
        heading, is_member = heading_of(one), "." in one.name
        page = heading.url if heading and heading.sentence else ""  # only a function page has one
        return (
            is_member and one.target.kind != "method",
            not page,
            page,
            not heading,
            is_member,
            -len(record.uses_of(one)),
        )

    packages = {one.path: one.package for one in record.declarations}
    numbers = {path: number for number, path in enumerate(packages)}
    rows = []
    for one in sorted(record.declarations, key=rank):
        row: list[Any] = [numbers[one.path], one.name, one.kind, one.line, one.last]
        if heading := heading_of(one):
            row.append({"url": heading.url, "text": heading.text})
        rows.append(row)
    pane = app.builder.get_target_uri(PANE_PAGE) if app.config.weave_etcd_source else ""
    return {"pane": pane, "files": [_file(*one) for one in packages.items()], "declarations": rows}


def _write(app: Sphinx, exception: Exception | None) -> None:
    if exception or app.builder.format != "html" or entry_pages.active():
        return
    text = json.dumps(data(app), ensure_ascii=False, separators=(",", ":"))
    write_if_changed(Path(app.outdir, SCRIPT), f"globalThis.SEARCH_DECLARATIONS = {text};\n")


def setup(app: Sphinx) -> None:
    app.connect("build-finished", _write)
