"""The Sphinx extension: `extensions = ["weave.sphinx_ext"]` with tools/ on sys.path.

newborn grow recall retire   excerpts of the code, by symbol
after                        prose between the lines of an excerpt
attempt example repair       a wrong function, the recorded output of a run, and *Repair it*
chapter map proofs measured  what a page says about its stage, generated
run break-it                 commands and breaks, re-run by `weave outputs`
shell                        a session of `./book shell`, typed again by `weave outputs`
invariant, :inv:             a named invariant, and links to it
etcd-walk etcd-source        a call path through etcd, and lines of etcd
supporting                   files that a chapter lists instead of teaching
rules                        what a node does with each message
:sym: :stage: :etcd: :issue: :paper:   links that are checked, or pinned
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from sphinx.errors import SphinxError

from weave.errors import WeaveError, WeaveErrors
from weave.sphinx_ext import (
    attempt,
    base,
    etcd_listing,
    etcd_walk,
    excerpt,
    folds,
    page,
    roles,
    rules,
    shell,
    source,
    supporting,
)


class WeaveFailed(SphinxError):
    category = "weave"


def _begin(app: Any) -> None:
    root = app.config.weave_root or app.srcdir
    try:
        base.begin(root, app.builder)
    except (WeaveError, WeaveErrors) as error:
        raise WeaveFailed(str(error)) from None
    static = str(Path(__file__).parents[1] / "static")
    if static not in app.config.html_static_path:
        app.config.html_static_path.append(static)


def _end(app: Any, exception: Exception | None) -> None:
    """A page with a refusal fails the build, also when it was read in an earlier one."""
    if exception is None and app.env and base.report_again(app.env):
        app.statuscode = 1


def setup(app: Any) -> dict[str, Any]:
    app.add_config_value("weave_root", None, "env")
    app.add_config_value("weave_withheld", None, "env")  # a handout's tasks, possibly []
    app.add_config_value("weave_source_pages", True, "html")  # or another build writes them
    excerpt.setup(app)
    attempt.setup(app)
    app.add_directive("etcd-walk", etcd_walk.WalkDirective)
    app.add_directive("supporting", supporting.SupportingDirective)
    etcd_listing.setup(app)
    page.setup(app)
    shell.setup(app)
    roles.setup(app)
    rules.setup(app)
    folds.setup(app)
    source.setup(app)
    app.add_css_file("weave.css")
    app.add_css_file("walk.css")
    app.add_css_file("measured.css")
    app.add_js_file("weave.js", loading_method="defer")
    app.connect("builder-inited", _begin)
    app.connect("env-purge-doc", base.purge)
    app.connect("env-merge-info", base.merge)
    app.connect("missing-reference", base.resolve_in_source)
    app.connect("build-finished", _end)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
