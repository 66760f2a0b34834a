"""The record of the function pages, which the rest of the site reads.

A function page shows functions or types of etcd whole, cut into branches. function_directives.py
fills the record, and function_pages.py completes the page when it is written.
Tested by tests/test_functions.py and tests/test_function_forms.py.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from docutils import nodes

from weave.etcd.links import Link
from weave.pages.words import _

FOLDER = "docs/functions"
OVERVIEW = f"{FOLDER}/index"


@dataclass
class Branch:
    """Consecutive lines of a function or of a type, with their commentary."""

    link: Link
    deciding: set[int]
    step: str  # CHAPTER#ANCHOR of the section that explains the lines, if there is one
    run: str  # CHAPTER#ANCHOR of a failing attempt or of a scene
    ours: list[str]  # the qualified names of our counterparts
    fields: list[str]  # the fields of a type that the commentary explains
    is_main: bool  # whether the branch is on the function's main path
    anchor: str = ""
    # These two are in the edition's language.
    heading: str = ""
    text: str = ""  # the first paragraph; backquotes enclose code


@dataclass
class Function:
    """A declaration that a page explains: a function, a type, or a message of a .proto file."""

    page: str
    name: str
    link: Link
    is_type: bool
    ours: list[str]  # our counterparts of the whole declaration
    branches: list[Branch] = field(default_factory=list)
    listed: set[str] = field(default_factory=set)  # the functions in its listings of our C++
    anchor: str = ""  # empty if the page's title is the declaration's heading
    heading: str = ""
    text: str = ""

    @property
    def next_line(self) -> int:
        """The first line that no branch covers."""
        return self.branches[-1].link.last + 1 if self.branches else self.link.first


@dataclass(frozen=True)
class Explanation:
    """Where a function, a type or a field is explained, and the paragraph that introduces it."""

    path: str
    name: str  # without a package: stepLeader, raftLog, raftLog.applied
    kind: str  # function, type or field
    page: str
    anchor: str
    text: str

    def uri(self, builder: Any) -> str:
        """Returns the address relative to the edition's root."""
        return with_anchor(builder.get_target_uri(self.page), self.anchor)


def with_anchor(uri: str, anchor: str) -> str:
    return f"{uri}#{anchor}" if anchor else uri


def of_page(env: Any, page: str) -> list[Function]:
    """Returns a page's declarations in order. Other pages than function pages have none."""
    found: list[Function] = env.metadata.get(page, {}).get("functions", [])
    return found


def explained(env: Any) -> Iterator[Function]:
    """Yields the declarations of the pages that this build has read."""
    return (one for page in sorted(env.metadata) for one in of_page(env, page))


def find(env: Any, path: str, name: str) -> Function | None:
    return next((one for one in explained(env) if (one.link.path, one.name) == (path, name)), None)


def in_go(path: str, name: str) -> tuple[str, str]:
    """Returns the file and the name that the compiler of a .proto file generates for a message or
    a field. A name of a Go file is returned unchanged."""
    if not path.endswith(".proto"):
        return path, name
    parts = ("".join(w[:1].upper() + w[1:] for w in part.split("_")) for part in name.split("."))
    return path.removesuffix(".proto") + ".pb.go", ".".join(parts)


def explanations(env: Any) -> Iterator[Explanation]:
    """Yields every name that a page explains. A name of a .proto file also comes as in its Go."""
    for one in explained(env):
        path, kind = one.link.path, "type" if one.is_type else "function"
        found = [Explanation(path, one.name, kind, one.page, one.anchor, one.text)]
        for branch in one.branches:
            names = (f"{one.name}.{name}" for name in branch.fields)
            found += [Explanation(path, n, "field", one.page, n, branch.text) for n in names]
        for explanation in found:
            yield explanation
            go_path, go_name = in_go(path, explanation.name)
            if go_path != path:
                yield replace(explanation, path=go_path, name=go_name)


def lines_link(link: Link) -> nodes.reference:
    if link.first == link.last:
        text = _("line {first}", first=link.first)
    else:
        text = _("lines {first}–{last}", first=link.first, last=link.last)
    return nodes.reference("", text, refuri=link.url, classes=["branch-range"])


def boxes(doctree: nodes.Element, css_class: str) -> list[nodes.Element]:
    return [one for one in doctree.findall(nodes.Element) if css_class in one["classes"]]
