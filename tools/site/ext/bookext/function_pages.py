"""Completes the function pages when all pages have been read, and links the call paths to them.

A page gets its table of branches, its links into the chapters, etcd's code and log lines, and the
next function on each path of the overview. Tested by tests/test_functions.py.
"""

import posixpath
from collections.abc import Iterator
from html import escape
from itertools import pairwise
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util.nodes import make_refnode

from bookext import etcd_notes, function_source, functions, symptoms
from bookext.functions import OVERVIEW, Branch, Function, boxes
from weave.errors import WeaveError
from weave.etcd import files, links, releases
from weave.pages.words import _
from weave.sphinx_ext import base


def link(app: Sphinx, page: str, function: Function) -> str:
    """Returns the HTML of a link that follows a mention of the function."""
    uri = app.builder.get_relative_uri(page, function.page)
    return f' <a class="whole-function" href="{escape(uri)}">{_("whole function")}</a>'


def _to_branch(branch: Branch) -> nodes.reference:
    return nodes.reference("", branch.heading, refid=branch.anchor)


def _section(anchor: str, title: str, content: nodes.Node) -> nodes.section:
    return nodes.section("", nodes.title("", title), content, ids=[anchor])


def _into_the_book(notes: etcd_notes.Notes, function: Function, branch: Branch) -> nodes.paragraph:
    root = "../" * function.page.count("/")
    if not (step := notes.section(branch.step)):
        problem = f"the book has no section {branch.step}"
        raise WeaveError(f"{function.page}.rst", None, problem, "correct the option :step:")
    found = [nodes.reference("", step["text"], refuri=root + step["url"].replace("#", "?in-etcd#"))]
    if branch.run:  # the check `links` verifies its anchor
        chapter, _hash, anchor = branch.run.partition("#")
        text = _("scene") if anchor.startswith("scene-") else _("failing run")
        found.append(nodes.reference("", text, refuri=f"{root}chapters/{chapter}.html#{anchor}"))
    found.append(functions.lines_link(branch.link))
    return nodes.paragraph("", "", *found, classes=["branch-links"])


def _add_source(app: Sphinx, function: Function, top: nodes.Element) -> None:
    file = files.read(app.config.weave_etcd_source, function.link.path)
    function_source.check(function, file)
    coloured = file.lines()
    for branch, box in zip(function.branches, boxes(top, "b-etcd"), strict=True):
        box += base.raw(function_source.figure(branch, file, coloured))
    rows = []
    for line in function_source.log_lines(function, file):
        places: list[nodes.Node] = [_to_branch(line.branch)]
        for entry in filter(line.is_linked_from, symptoms.entries(app.env)):
            places.append(entry.link(app, function.page, nodes.strong("", _("symptom"))))
        message: list[nodes.Node] = [nodes.literal("", line.message)]
        rows.append([[nodes.Text(line.level)], message, base.joined(places, " · ")])
    table = base.table([_("Level"), _("Message"), _("Explanation")], rows, "function-logs")
    nothing = nodes.paragraph("", _("The function itself logs nothing."))
    top += _section("log-lines", _("Log lines"), table if rows else nothing)


def _place(app: Sphinx, function: Function) -> list[nodes.Node]:
    """Returns the rest of the line below the title: the credit, and the older releases."""
    html = f"<span>{escape(links.PINNED[function.link.repository].credit)}"
    if app.config.weave_etcd_source:
        licence = "../" * function.page.count("/") + links.LICENCE_ADDRESS
        html += f', <a href="{licence}">{files.LICENCE}</a>'
    verdicts = releases.verdicts(Path(app.srcdir), "function", function.name, function.link.path)
    return [base.raw(f"{html}</span>{releases.html(verdicts)}")]


def _onward(app: Sphinx, function: Function) -> Iterator[list[nodes.Node]]:
    """Yields a line for each path of the overview that passes through the function."""
    for anchor, title, pages in app.env.metadata[OVERVIEW].get("paths", ()):
        for page, after in pairwise([*pages, ""]):
            if page == function.page:
                path = make_refnode(app.builder, page, OVERVIEW, anchor, nodes.Text(title))
                if following := functions.of_page(app.env, after):
                    name = nodes.literal("", following.name)
                    yield [
                        path,
                        nodes.Text(" → "),
                        make_refnode(app.builder, page, after, "", name),
                    ]
                else:
                    yield [path, nodes.Text(_(" ends here."))]


def _complete(app: Sphinx, function: Function, top: nodes.Element) -> None:
    notes, rows = etcd_notes.Notes(app), []
    for branch, text in zip(function.branches, boxes(top, "branch-text"), strict=True):
        text += _into_the_book(notes, function, branch)
        rows.append([text[0].deepcopy().children, [_to_branch(branch)]])
    table = base.table([_("When"), _("What the branch does")], rows, "function-branches")
    top.insert(top.first_child_matching_class(nodes.section), table)
    boxes(top, "function-place")[0].extend(_place(app, function))
    if app.config.weave_etcd_source:
        _add_source(app, function, top)
    items = [nodes.list_item("", nodes.paragraph("", "", *one)) for one in _onward(app, function)]
    if not items:
        problem = "no path leads to this page"
        raise WeaveError(f"{function.page}.rst", None, problem, f"list it in {OVERVIEW}.rst")
    paths = nodes.bullet_list("", *items, classes=["function-paths"])
    top += _section("next-function", _("The next function"), paths)


def _link_call_paths(
    app: Sphinx, page: str, _template: str, context: dict[str, Any], doctree: Any
) -> None:
    """Links the first step of each function in each call path. The links go into the page's HTML,
    not into its doctree, so that the slides do not get them."""
    for walk in boxes(doctree, "b-walk") if doctree else ():
        linked = set()
        for step in walk.findall(nodes.list_item):
            function = functions.find(app.env, *step["function"])
            if function and function.page not in linked:
                linked.add(function.page)
                body = context["body"]
                end = body.index("</p>", body.index(f'id="{step["ids"][0]}"'))
                context["body"] = body[:end] + link(app, page, function) + body[end:]


def _fill(app: Sphinx, doctree: nodes.document, page: str) -> None:
    function = functions.of_page(app.env, page)
    if function and not boxes(doctree, "excerpt-error"):
        try:
            _complete(app, function, doctree.next_node(nodes.section))
        except WeaveError as error:
            base.logger.error("%s", error, type="weave")


def _collect_paths(app: Sphinx, doctree: nodes.document) -> None:
    """In the overview, a path is a numbered list whose items link to one page each."""
    if app.env.docname == OVERVIEW:
        folder = posixpath.dirname(OVERVIEW)
        app.env.metadata[OVERVIEW]["paths"] = [
            (
                path.parent["ids"][0],
                path.parent[0].astext(),
                [
                    f"{folder}/{one['reftarget']}"
                    for one in path.findall(addnodes.pending_xref)
                    if one["reftype"] == "doc"
                ],
            )
            for path in doctree.findall(nodes.enumerated_list)
        ]


def _outdated(app: Sphinx, env: Any) -> list[str]:
    """Returns the function pages if a path or a linked heading has changed since the last build."""
    explained = list(functions.explained(env))
    if not explained:
        return []
    notes = etcd_notes.Notes(app)
    steps = [notes.section(branch.step) for one in explained for branch in one.branches]
    before = getattr(env, "function_links", None)
    env.function_links = (steps, env.metadata[OVERVIEW].get("paths"))
    return [] if env.function_links == before else [one.page for one in explained]


def _add_style(app: Sphinx, page: str, *_others: Any) -> None:
    if functions.of_page(app.env, page):
        app.add_css_file("function.css", priority=950)


def setup(app: Sphinx) -> None:
    functions.setup(app)
    app.connect("doctree-read", _collect_paths)
    app.connect("env-updated", _outdated)
    app.connect("doctree-resolved", _fill, priority=300)
    app.connect("html-page-context", _add_style)
    app.connect("html-page-context", _link_call_paths, priority=700)
