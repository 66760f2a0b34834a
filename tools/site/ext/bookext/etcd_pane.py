"""Adds the source pane and the cards of Go's names to the pages, and has their data written.

Without etcd's source, nothing is added, and the links lead to GitHub. The scripts are in
tools/site/static/pane. Tested by tools/site/ext/tests/test_etcd_pane.py.
"""

import json
import shutil
from functools import partial
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

from book.etcd_source import checkouts
from bookext import (
    entry_pages,
    etcd_notes,
    etcd_scripts,
    go_explanations,
    go_links,
    name_links,
    pane,
    play,
)
from weave.errors import WeaveError
from weave.etcd import files, links, names
from weave.files import write_if_changed
from weave.sphinx_ext import base

NOTES = "etcd-notes.js"  # in each edition's _static, because the notes quote headings
PREFIXES = {key: repository.files_url for key, repository in links.PINNED.items()}


def _find_source(app: Sphinx, _: object) -> None:
    app.config.weave_etcd_source = checkouts.for_site()


def _add_scripts(app: Sphinx, page: str, _: str, context: dict[str, Any], doctree: Any) -> None:
    if page == "search" and app.config.weave_etcd_source:
        app.add_js_file(NOTES)  # for a query that names a line of a file
    body = context.get("body", "")
    # A note's link to our C++ keeps the pane open, so the pages of our source also need it.
    is_needed = page.startswith("source/") or any(url in body for url in PREFIXES.values())
    if not app.config.weave_etcd_source or not (is_needed or play.has_prompt(body)):
        return
    pane.add_to_page(app, context)
    context["has_etcd"] = True
    scripts: dict[str, dict[str, str]] = {
        "etcd_file": {"root": "../" * page.count("/") or "./"},
        "etcd_links": {**PREFIXES, "etcd-folders": " ".join(links.ETCD_FOLDERS)},
        "etcd_cards": {},
        **({"branches": {}} if '"b-compare"' in body else {}),
    }
    for name, data in scripts.items():
        attributes: dict[str, Any] = {f"data-{key}": value for key, value in data.items()}
        app.add_js_file(f"pane/{name}.js", defer="defer", **attributes)
    app.add_css_file("pane/etcd.css", priority=900)


def _link_names(app: Sphinx, page: str, _: str, context: dict[str, Any], doctree: Any) -> None:
    if context.get("has_etcd"):
        go_links.add_to_page(app, page, context)
        name_links.add_scripts(app, context)


def _write_notes(app: Sphinx, shown: list[files.File]) -> None:
    notes, annotated = etcd_notes.Notes(app), {}
    for file in [] if entry_pages.active() else shown:  # notes need all chapters and the last stage
        try:
            if found := notes.of(file):
                annotated[file.path] = found
        except WeaveError as error:
            base.logger.warning("%s", error, type="weave")
    variables = {"BOOK_ETCD_NOTES": annotated, "BOOK_ETCD_EXPLAINED": go_explanations.of_book(app)}
    as_json = partial(json.dumps, ensure_ascii=False, default=vars)
    script = "".join(f"globalThis.{name} = {as_json(data)};\n" for name, data in variables.items())
    write_if_changed(Path(app.outdir, "_static", NOTES), script)


def _write(app: Sphinx, exception: Exception | None) -> None:
    if exception or app.builder.format != "html":
        return
    root, out, repositories = Path(app.srcdir), Path(app.outdir), app.config.weave_etcd_source
    if not repositories:
        shutil.rmtree(out / links.SITE_FOLDER, ignore_errors=True)
        (out / "_static" / NOTES).unlink(missing_ok=True)
        return
    linked = []
    for path in etcd_notes.Notes(app).paths():
        try:
            linked.append(files.read(repositories, path))
        except WeaveError as error:
            base.logger.warning("%s", error, type="weave")
    _write_notes(app, linked)
    if "bookext.edition" in app.extensions:  # an edition uses the English site's files
        return
    # The reader is waiting for the entry pages, and the next build adds the other files.
    recorded = set() if entry_pages.active() else {*names.recorded(root).paths}
    try:
        others = [files.read(repositories, path) for path in recorded - {f.path for f in linked}]
        etcd_scripts.write(root, out, repositories, linked + others)
    except WeaveError as error:
        base.logger.error("%s", error, type="weave")
        app.statuscode = 1


def setup(app: Sphinx) -> None:
    app.connect("config-inited", _find_source)
    if entry_pages.active():  # this build starts together with the download
        app.connect("env-updated", _find_source)
    app.connect("doctree-read", etcd_notes.collect, priority=900)
    app.connect("html-page-context", _add_scripts)
    app.connect("html-page-context", _link_names, priority=810)  # after name_links
    go_links.setup(app)
    app.connect("build-finished", _write)
