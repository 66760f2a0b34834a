"""A Sphinx process that stays alive and renders single pages; preview.py starts it.

    python3 -m book.serving.preview_worker DOCTREES OUT

It reads one JSON request per line, {"changed": [files], "open": [pages]}, and answers each with
{"pages": [pages], "warnings": [lines]}. A page is a Sphinx document name.

Sphinx has no public call for this: `Sphinx.build` also saves the environment and writes the search
index, which takes many times longer than the page.
"""

import io
import json
import sys
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any

from book.common.paths import ROOT

MAX_DEPENDENT_PAGES = 2  # if more pages depend on a file, only those open in a browser are rendered


def affected(env: Any, changed: list[str], open_pages: list[str]) -> list[str]:
    """Returns the pages to render at once, the most urgent first. The full build does the rest."""
    files = set(map(Path, changed))
    edited = {page for page in env.all_docs if Path(env.doc2path(page)) in files}
    names = {file.name for file in files}
    dependent = {
        page
        for page, used in env.dependencies.items()
        for name in map(str, used)
        if name.rpartition("/")[2] in names and Path(env.srcdir, name).resolve() in files
    }
    if edited or len(dependent) > MAX_DEPENDENT_PAGES:
        dependent &= set(open_pages)
    existing = (page for page in edited | dependent if Path(env.doc2path(page)).exists())
    return sorted(existing, key=lambda page: (page not in open_pages, page))


def render(app: Any, page: str) -> None:
    """Reads one page again and writes its HTML."""
    app.emit("env-purge-doc", app.env, page)
    app.env.clear_doc(page)
    app.builder.read_doc(page)
    doctree = app.env.get_and_resolve_doctree(page, app.builder)
    app.builder.write_doc_serialized(page, doctree)
    app.builder.write_doc(page, doctree)


def _answer(app: Any, request: dict[str, list[str]], warnings: io.StringIO) -> dict[str, list[str]]:
    warnings.seek(0)
    warnings.truncate()
    pages = affected(app.env, request["changed"], request["open"])
    for page in pages:
        render(app, page)
    return {"pages": pages, "warnings": warnings.getvalue().splitlines()}


def main() -> None:
    # Every module of this package must be importable before Sphinx has been installed.
    from sphinx.application import Sphinx
    from sphinx.util.console import nocolor
    from sphinx.util.docutils import docutils_namespace, patch_docutils

    from weave.sphinx_ext import base

    doctrees, out = sys.argv[1:]
    answers, warnings = sys.stdout, io.StringIO()
    nocolor()
    with patch_docutils(str(ROOT)), docutils_namespace(), redirect_stdout(sys.stderr):
        app = Sphinx(str(ROOT), str(ROOT), out, doctrees, "html", status=None, warning=warnings)
        app.builder.prepare_writing(set())
        history = base.history()
        for stage in history.story.stages:  # loaded now, so that the first edit does not wait
            history.index(stage)
        for line in sys.stdin:
            request = json.loads(line)
            if any(Path(file).is_relative_to(ROOT / "code") for file in request["changed"]):
                base.begin(app.srcdir, app.builder)  # discards the cached source trees
            print(json.dumps(_answer(app, request, warnings)), file=answers, flush=True)


if __name__ == "__main__":
    main()
