"""Writes the files of etcd that the source pane shows, and adds the pane's scripts to the pages.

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
from bookext import entry_pages, etcd_notes, pane, play
from weave.errors import WeaveError
from weave.etcd import files, links, releases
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
    scripts: dict[str, dict[str, str]] = {
        "etcd_file": {"root": "../" * page.count("/") or "./"},
        "etcd_links": {**PREFIXES, "etcd-folders": " ".join(links.ETCD_FOLDERS)},
        **({"branches": {}} if '"b-compare"' in body else {}),
    }
    for name, data in scripts.items():
        attributes: dict[str, Any] = {f"data-{key}": value for key, value in data.items()}
        app.add_js_file(f"pane/{name}.js", defer="defer", **attributes)
    app.add_css_file("pane/etcd.css", priority=900)


def _script(root: Path, file: files.File) -> str:
    licence = {"url": links.LICENCE_ADDRESS, "text": files.LICENCE}
    older = partial(releases.verdicts, root, "function")
    found = [
        {**vars(one), "verdicts": list(map(vars, older(one.name, file.path)))}
        for one in file.declarations()
    ]
    data = json.dumps(
        {"credit": file.credit, "licence": licence, "lines": file.lines(), "declarations": found}
    )
    return f"(globalThis.BOOK_ETCD ??= {{}})[{json.dumps(file.path)}] = {data};\n"


def _licence(repositories: dict[str, str]) -> str:
    """Returns the credits and the licence, which is the same for both repositories."""
    credits = "\n\n".join(one.credit for one in links.PINNED.values())
    return f"{credits}\n\n{Path(repositories['etcd'], 'LICENSE').read_text(encoding='utf-8')}"


def _write(app: Sphinx, exception: Exception | None) -> None:
    if exception or app.builder.format != "html":
        return
    out, repositories = Path(app.outdir), app.config.weave_etcd_source
    shutil.rmtree(out / links.SITE_FOLDER, ignore_errors=True)
    (out / "_static" / NOTES).unlink(missing_ok=True)
    if not repositories:
        return
    notes = etcd_notes.Notes(app)
    shown, annotated = [], {}
    for path in notes.paths():
        try:
            shown.append(files.read(repositories, path))
            if not entry_pages.active():  # the notes need all chapters, and the last stage
                annotated[path] = notes.of(shown[-1])
        except WeaveError as error:
            base.logger.warning("%s", error, type="weave")
    data = json.dumps(annotated, ensure_ascii=False)
    write_if_changed(out / "_static" / NOTES, f"globalThis.BOOK_ETCD_NOTES = {data};\n")
    if "bookext.edition" not in app.extensions:  # an edition uses the English site's files
        # The byte order mark tells a browser the encoding of a text file.
        write_if_changed(out / links.LICENCE_ADDRESS, "\ufeff" + _licence(repositories))
        for file in shown:
            script = _script(Path(app.srcdir), file)
            write_if_changed(out / links.SITE_FOLDER / f"{file.path}.js", script)


def setup(app: Sphinx) -> None:
    app.connect("config-inited", _find_source)
    if entry_pages.active():  # this build starts together with the download
        app.connect("env-updated", _find_source)
    app.connect("doctree-read", etcd_notes.collect, priority=900)
    app.connect("html-page-context", _add_scripts)
    app.connect("build-finished", _write)
