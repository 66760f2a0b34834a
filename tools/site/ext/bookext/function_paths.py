"""The overview of the function pages: its paths, its lists of pages, and links to a branch.

Tested by tests/test_functions.py and tests/test_function_forms.py.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.roles import XRefRole
from sphinx.util.nodes import make_refnode

from bookext import functions
from bookext.functions import FOLDER, OVERVIEW, boxes
from weave.errors import WeaveError
from weave.pages.words import _
from weave.sphinx_ext import base

KINDS = ("types", "functions")


class Stop(NamedTuple):
    """An item of a path."""

    page: str
    anchor: str
    name: str


class BranchRole(XRefRole):
    """Links to PAGE#ANCHOR of a function page."""

    innernodeclass = nodes.inline

    def process_link(self, env: Any, node: Any, explicit: bool, title: str, target: str) -> Any:
        env.metadata[env.docname]["links_branches"] = True
        return title if explicit else target.rpartition("#")[2], target


class PageList(base.WeaveDirective):
    """Lists the pages that begin with a type, or those that begin with a function."""

    required_arguments = 1

    def make(self) -> list[nodes.Node]:
        if (kind := self.arguments[0]) not in KINDS:
            raise WeaveError("", None, f"there is no list of {kind}", f"use {' or '.join(KINDS)}")
        return [nodes.container(classes=["function-list"], kind=kind)]


def _stop(link: addnodes.pending_xref) -> Stop:
    page, _hash, anchor = link["reftarget"].partition("#")
    return Stop(f"{FOLDER}/{page}", anchor, link.astext())


def _resolve(app: Sphinx, env: Any, node: Any, text: nodes.Element) -> nodes.Node | None:
    if node["reftype"] != "branch":
        return None
    page, anchor, _name = _stop(node)
    # Of an untranslated page, an edition reads only the title.
    is_read = bool(functions.of_page(env, page))
    if page not in env.found_docs or (is_read and anchor not in env.metadata[page]["headings"]):
        return None
    return make_refnode(app.builder, node["refdoc"], page, anchor, text)


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    """In the overview, a path is a numbered list whose items link to one page or branch each."""
    if app.env.docname == OVERVIEW:
        app.env.metadata[OVERVIEW]["paths"] = [
            (
                path.parent["ids"][0],
                path.parent[0].astext(),
                [
                    _stop(one)
                    for one in path.findall(addnodes.pending_xref)
                    if one["reftype"] in ("doc", "branch")
                ],
            )
            for path in doctree.findall(nodes.enumerated_list)
        ]


def onward(app: Sphinx, page: str) -> Iterator[list[nodes.Node]]:
    """Yields a line for each path of the overview that leaves the page or ends there."""
    for anchor, title, stops in app.env.metadata[OVERVIEW].get("paths", ()):
        for stop, after in zip(stops, [*stops[1:], None], strict=False):
            if stop.page != page or (after and after.page == page):
                continue
            path = make_refnode(app.builder, page, OVERVIEW, anchor, nodes.Text(title))
            if after:
                name = nodes.literal("", after.name)
                link = make_refnode(app.builder, page, after.page, after.anchor, name)
                yield [path, nodes.Text(" → "), link]
            else:
                yield [path, nodes.Text(_(" ends here."))]


def _item(app: Sphinx, page: str) -> nodes.list_item:
    """Links a page by its title, followed by its declarations if it has several."""
    title = nodes.Text(app.env.titles[page].astext())
    line = nodes.paragraph("", "", make_refnode(app.builder, OVERVIEW, page, "", title))
    if len(declared := functions.of_page(app.env, page)) > 1:
        names: list[nodes.Node] = [
            make_refnode(app.builder, OVERVIEW, page, one.anchor, nodes.literal("", one.name))
            for one in declared
        ]
        line += [nodes.Text(" · "), *base.joined(names)]
    return nodes.list_item("", line)


def _fill_lists(app: Sphinx, doctree: nodes.document, page: str) -> None:
    for box in boxes(doctree, "function-list") if page == OVERVIEW else ():
        pages = [
            name
            for name in sorted(app.env.metadata)
            for first in functions.of_page(app.env, name)[:1]
            if first.is_type == (box["kind"] == "types")
        ]
        if pages:
            box += nodes.bullet_list("", *(_item(app, name) for name in pages))


def _outdated(app: Sphinx, env: Any) -> list[str]:
    """Returns the pages with a list or a link to a branch, if a heading has changed."""
    pages = {one.page for one in functions.explained(env)}
    before = getattr(env, "function_headings", None)
    env.function_headings = {page: env.metadata[page].get("headings") for page in pages}
    linking = {page for page, known in env.metadata.items() if "links_branches" in known}
    return [] if env.function_headings == before else sorted(linking | {OVERVIEW} & env.found_docs)


def setup(app: Sphinx) -> None:
    app.add_role("branch", BranchRole(warn_dangling=True))
    app.add_directive("function-list", PageList)
    app.connect("doctree-read", _collect)
    app.connect("missing-reference", _resolve)
    app.connect("env-updated", _outdated)
    app.connect("doctree-resolved", _fill_lists, priority=300)
