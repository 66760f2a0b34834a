"""The line "Assigned in" below a field, from the record of Go's type checker.

Tested by tests/test_function_forms.py.
"""

from pathlib import Path
from typing import Any

from docutils import nodes

from bookext import functions
from bookext.functions import Function
from bookext.nodes import make, summary
from weave.etcd import names
from weave.etcd.links import Link
from weave.pages.words import _
from weave.sphinx_ext import base

MAX_OPEN = 8  # a longer list is folded
Places = dict[tuple[str, str], Link]  # by the file and the name of the assigning function


def _places(record: names.Names, function: Function, field: str) -> Places:
    """Returns the first assignment of the field in each function."""
    declared = record.find(*functions.in_go(function.link.path, f"{function.name}.{field}"))
    found: Places = {}
    for use in record.uses_of(declared) if declared else ():
        is_in_harness = use.path.startswith("rafttest/")
        if (
            use.is_assignment
            and not is_in_harness
            and (outer := record.enclosing(use.path, use.line))
        ):
            found.setdefault((use.path, outer.name), Link(use.path, use.line, use.line))
    return dict(sorted(found.items(), key=lambda place: place[0][0] != function.link.path))


def _line(label: str, places: Places) -> nodes.Element:
    links: list[nodes.Node] = [
        nodes.reference("", "", nodes.literal("", name), refuri=link.url)
        for (_path, name), link in places.items()
    ]
    start: list[nodes.Node] = [nodes.Text(f"{label}: ")] if label else []
    if len(links) <= MAX_OPEN:
        return nodes.paragraph("", "", *start, *base.joined(links))
    title = (f"{label}: " if label else "") + _("{count} places", count=len(links))
    fold: nodes.Element = make("details", summary(title), *base.joined(links))
    return fold


def add_assignments(env: Any, function: Function, fields: list[str], parent: nodes.Element) -> None:
    """Adds the line to the box of facts in `parent`, which may not have a box yet."""
    env.note_dependency(str(Path(env.srcdir, names.RECORD)))
    record = names.recorded(Path(env.srcdir))
    found = {field: _places(record, function, field) for field in fields}
    lines = [_line(field if len(fields) > 1 else "", at) for field, at in found.items() if at]
    if not lines:  # the methods of an interface, for example
        return
    if (box := parent.next_node(nodes.field_list)) is None:
        parent += (box := nodes.field_list())
    box += nodes.field("", nodes.field_name("", _("Assigned in")), nodes.field_body("", *lines))
