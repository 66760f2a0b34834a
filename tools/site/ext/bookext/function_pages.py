"""Completes the function pages when all pages have been read, and links the call paths to them.

A page gets its table of branches, its links into the chapters, etcd's code and log lines, and the
next function on each path of the overview.
Tested by tests/test_functions.py and tests/test_function_forms.py.
"""

import re
from collections.abc import Iterator
from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext import (
    etcd_notes,
    function_directives,
    function_paths,
    function_source,
    functions,
    symptoms,
)
from bookext.functions import OVERVIEW, Branch, Function, boxes
from weave.errors import WeaveError
from weave.etcd import files, links, releases
from weave.pages.words import _
from weave.sphinx_ext import base

Row = list[list[nodes.Node]]
TITLE = re.compile(r"(?<=<h1>)[^<]*")
WORD_IN_NAME = re.compile(r"(?<=[a-z.])(?=[A-Z])|(?<=\w\.)(?=[a-z])")


def link(app: Sphinx, page: str, function: Function) -> str:
    """Returns the HTML of a link that follows a mention of the function."""
    uri = functions.with_anchor(app.builder.get_relative_uri(page, function.page), function.anchor)
    return f' <a class="whole-function" href="{escape(uri)}">{_("whole function")}</a>'


def _to_branch(branch: Branch) -> nodes.reference:
    return nodes.reference("", branch.heading, refid=branch.anchor)


def _section(anchor: str, title: str, content: nodes.Node) -> nodes.section:
    return nodes.section("", nodes.title("", title), content, ids=[anchor])


def _into_the_book(notes: etcd_notes.Notes, page: str, branch: Branch) -> nodes.paragraph:
    root, found = "../" * page.count("/"), []
    if branch.step:
        if not (step := notes.section(branch.step)):
            problem = f"the book has no section {branch.step}"
            raise WeaveError(f"{page}.rst", None, problem, "correct the option :step:")
        uri = root + step["url"].replace("#", "?in-etcd#")
        found.append(nodes.reference("", step["text"], refuri=uri))
    if branch.run:  # the check `links` verifies its anchor
        chapter, _hash, anchor = branch.run.partition("#")
        text = _("scene") if anchor.startswith("scene-") else _("failing run")
        found.append(nodes.reference("", text, refuri=f"{root}chapters/{chapter}.html#{anchor}"))
    found.append(functions.lines_link(branch.link))
    return nodes.paragraph("", "", *found, classes=["branch-links"])


def _named_row(heading: str, anchor: str) -> Row:
    """Divides a heading such as "applied: reported as applied" between the two columns."""
    name, *meaning = re.split(r": |：", heading, maxsplit=1)
    return [[nodes.reference("", name, refid=anchor)], [nodes.Text("".join(meaning))]]


def _rows(declared: list[Function], texts: Iterator[nodes.Element]) -> Iterator[tuple[Row, str]]:
    """Yields each row of the table of branches, with its CSS class."""
    for function in declared:
        if function.anchor:
            is_divided = function.branches[0].anchor != function.anchor
            yield _named_row(function.heading, function.anchor), "is-group" if is_divided else ""
        for branch in function.branches:
            when, css_class = boxes(next(texts), "branch-when"), "is-main" if branch.is_main else ""
            if branch.anchor == function.anchor:
                continue
            if when:
                yield [when[0].deepcopy().children, [_to_branch(branch)]], css_class
            else:
                yield _named_row(branch.heading, branch.anchor), css_class


def _table(declared: list[Function], top: nodes.Element) -> nodes.container:
    head = [_("Name"), _("Meaning")]
    if boxes(top, "branch-when"):
        head = [_("When"), _("What the branch does")]
        if len(declared) > 1:
            head = [_("Name or condition"), _("Meaning")]
    rows = list(_rows(declared, iter(boxes(top, "branch-text"))))
    table = base.table(head, [cells for cells, _class in rows])
    for row, (_cells, css_class) in zip(table.next_node(nodes.tbody), rows, strict=True):
        row["classes"] += css_class.split()
    box = nodes.container("", table, classes=["function-branches"])
    for row in boxes(table, "is-main"):
        row[1][0].insert(0, base.raw(f'<span role="img" aria-label="{_("main path")}">▸ </span>'))
    if boxes(table, "is-main"):
        box += nodes.paragraph("", f"▸ {_('main path')}", classes=["function-legend"])
    return box


def _add_source(app: Sphinx, declared: list[Function], top: nodes.Element) -> None:
    rows, places = [], (box for box in boxes(top, "b-etcd") if "listing" not in box)
    for function in declared:
        file = files.read(app.config.weave_etcd_source, function.link.path)
        function_source.check(function, file)
        coloured = file.lines()
        for branch in function.branches:
            next(places).append(base.raw(function_source.figure(branch, file, coloured)))
        for line in function_source.log_lines(function, file):
            found: list[nodes.Node] = [_to_branch(line.branch)]
            for entry in filter(line.is_linked_from, symptoms.entries(app.env)):
                found.append(entry.link(app, function.page, nodes.strong("", _("symptom"))))
            message: list[nodes.Node] = [nodes.literal("", line.message)]
            rows.append([[nodes.Text(line.level)], message, base.joined(found, " · ")])
    if not all(function.is_type for function in declared):
        table = base.table([_("Level"), _("Message"), _("Explanation")], rows, "function-logs")
        text = _("The code on this page calls no logger, but the functions that it calls may log.")
        top += _section("log-lines", _("Log lines"), table if rows else nodes.paragraph("", text))


def _add_places(app: Sphinx, declared: list[Function], top: nodes.Element) -> None:
    """Adds the credit below the title, and the older releases below each declaration's heading."""
    places = boxes(top, "function-place")
    if declared[0].anchor:
        top.insert(1, nodes.container(classes=["function-place"]))
    credits = dict.fromkeys(links.PINNED[one.link.repository].credit for one in declared)
    html = escape("; ".join(credits))
    if app.config.weave_etcd_source:
        licence = "../" * declared[0].page.count("/") + links.LICENCE_ADDRESS
        html += f', <a href="{licence}">{files.LICENCE}</a>'
    boxes(top, "function-place")[0].append(base.raw(f"<span>{html}</span>"))
    for function, place in zip(declared, places, strict=True):
        found = releases.verdicts(Path(app.srcdir), "function", function.name, function.link.path)
        place += base.raw(releases.html(found))


def _complete(app: Sphinx, page: str, top: nodes.Element) -> None:
    notes, declared = etcd_notes.Notes(app), functions.of_page(app.env, page)
    branches = [branch for function in declared for branch in function.branches]
    for branch, text in zip(branches, boxes(top, "branch-text"), strict=True):
        text += _into_the_book(notes, page, branch)
    if (first_section := top.first_child_matching_class(nodes.section)) is not None:
        top.insert(first_section, _table(declared, top))
    _add_places(app, declared, top)
    if app.config.weave_etcd_source:
        _add_source(app, declared, top)
    lines = (nodes.paragraph("", "", *line) for line in function_paths.onward(app, page))
    if items := [nodes.list_item("", line) for line in lines]:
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
            if function and id(function) not in linked:
                linked.add(id(function))
                body = context["body"]
                end = body.index("</p>", body.index(f'id="{step["ids"][0]}"'))
                context["body"] = body[:end] + link(app, page, function) + body[end:]


def _fill(app: Sphinx, doctree: nodes.document, page: str) -> None:
    declared = functions.of_page(app.env, page)
    if declared and all(one.heading for one in declared):  # otherwise, the page was refused
        try:
            _complete(app, page, doctree.next_node(nodes.section))
        except WeaveError as error:
            base.logger.error("%s", error, type="weave")


def _outdated(app: Sphinx, env: Any) -> list[str]:
    """Returns the function pages if a path or a linked heading has changed since the last build."""
    explained = list(functions.explained(env))
    if not explained:
        return []
    notes = etcd_notes.Notes(app)
    steps = [notes.section(branch.step) for one in explained for branch in one.branches]
    before = getattr(env, "function_links", None)
    env.function_links = (steps, env.metadata[OVERVIEW].get("paths"))
    return [] if env.function_links == before else sorted({one.page for one in explained})


def _style(app: Sphinx, page: str, _template: str, context: dict[str, Any], _tree: Any) -> None:
    """Also lets a long name in the title break between its words."""
    if functions.of_page(app.env, page):
        app.add_css_file("function.css", priority=950)
        body = context["body"]
        context["body"] = TITLE.sub(lambda title: WORD_IN_NAME.sub("<wbr>", title[0]), body, 1)


def setup(app: Sphinx) -> None:
    function_directives.setup(app)
    function_paths.setup(app)
    app.connect("env-updated", _outdated)
    app.connect("doctree-resolved", _fill, priority=300)
    app.connect("html-page-context", _style)
    app.connect("html-page-context", _link_call_paths, priority=700)
