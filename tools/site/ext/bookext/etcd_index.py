"""The directive `etcd-index`, and the links from the reference pages to the chapters."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator
from html import escape
from itertools import groupby
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from bookext import etcd_mentions
from bookext.etcd_mentions import Location, Name
from bookext.nodes import raw
from weave.etcd import links, origins
from weave.sphinx_ext import base

INDEX = "docs/etcd-index"
LINKING_PAGES = tuple(f"docs/reference/{page}" for page in ("flags", "metrics", "messages"))
KINDS = ("functions", "messages", "errors", "flags", "metrics")
Address = Callable[[Location], str]


class EtcdIndex(SphinxDirective):
    """Marks the place of one list, which is filled in when all chapters have been read."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        if self.arguments[0] not in KINDS:
            raise self.error(f"the index has no such list; write one of {', '.join(KINDS)}")
        return [nodes.container(etcd_index=self.arguments[0])]


def package_of(path: str) -> str:
    """The Go package of a file, without go.etcd.io and the major version."""
    return posixpath.dirname(f"{links.Link(path).repository}/{path}")


def _row(name: Name, locations: list[Location], address: Address) -> str:
    """Returns a list item: the name, linked to its best section, and the numbers of chapters."""

    def link(location: Location, text: str) -> str:
        return f'<a href="{address(location)}" title="{escape(location.heading)}">{text}</a>'

    code = link(locations[0], f"<code>{escape(name.text)}</code>")
    chapters = ((location, base.chapter_of(location.page)) for location in locations)
    numbers = ", ".join(
        link(location, str(chapter.number)) for location, chapter in chapters if chapter
    )
    return f"<li>{code} <span>{numbers}</span></li>"


def _sort_key(name: Name) -> str:
    return (name.short if name.kind == "function" else name.text).lstrip("…-[ ").lower()


def _list(entries: dict[Name, list[Location]], names: list[Name], address: Address) -> str:
    names = sorted(names, key=lambda name: (_sort_key(name), name))
    return f"<ul>{''.join(_row(name, entries[name], address) for name in names)}</ul>"


def _by_file(
    entries: dict[Name, list[Location]], names: list[Name], address: Address
) -> Iterator[str]:
    """Yields the HTML by package and file. The Raft library comes first, as in the book."""
    names = sorted(
        names, key=lambda n: (package_of(n.path)[:4] != "raft", package_of(n.path), n.path)
    )
    packages = {p: list(group) for p, group in groupby(names, lambda name: package_of(name.path))}
    jumps = (f'<a href="#{nodes.make_id(package)}">{package}</a>' for package in packages)
    yield f'<nav class="etcd-packages">{" ".join(jumps)}</nav>'
    for package, declared in packages.items():
        yield f'<h3 id="{nodes.make_id(package)}">{package}</h3>'
        for path, group in groupby(declared, lambda name: name.path):
            yield f'<h4><a href="{links.Link(path).url}">{posixpath.basename(path)}</a></h4>'
            yield _list(entries, list(group), address)


def html(entries: dict[Name, list[Location]], group: str, address: Address) -> str:
    names = [name for name in entries if f"{name.kind}s" == group]
    if group == "functions":
        body = "\n".join(_by_file(entries, names, address))
    else:
        body = _list(entries, names, address)
    return f'<div class="etcd-index is-{group}">{body}</div>'


def link_literals(
    doctree: nodes.document, entries: dict[Name, list[Location]], address: Address
) -> None:
    """Links each flag, metric and message in a table's first column to its best section."""

    def spelling(name: Name) -> str:
        is_message = name.kind == "message"
        return " ".join(origins.fixed_parts(name.short)) if is_message else name.text

    best = {
        spelling(name): next(
            location for location in locations if location.page not in LINKING_PAGES
        )
        for name, locations in entries.items()
    }
    for row in doctree.findall(nodes.row):
        for literal in list(row[0].findall(nodes.literal)):
            name = etcd_mentions.name_of(" ".join(literal.astext().split()), {})
            if name and spelling(name) in best and isinstance(literal.parent, nodes.paragraph):
                uri = address(best[spelling(name)])
                literal.replace_self(nodes.reference("", "", literal.deepcopy(), refuri=uri))


def _fill(app: Sphinx, doctree: nodes.document, page: str) -> None:
    if page != INDEX and page not in LINKING_PAGES:
        return

    def address(location: Location) -> str:
        uri: str = app.builder.get_relative_uri(page, location.page)
        return f"{uri}#{location.anchor}" if location.anchor else uri

    entries = etcd_mentions.entries(app.env)
    link_literals(doctree, entries, address)
    for box in list(doctree.findall(nodes.container)):
        if "etcd_index" in box:
            box.replace_self(raw(html(entries, box["etcd_index"], address)))


def _outdated(app: Sphinx, env: Any) -> list[str]:
    """Returns the pages to write again if a chapter's names have changed since the last build."""
    entries, before = etcd_mentions.entries(env), getattr(env, "etcd_index", None)
    env.etcd_index = entries
    return [] if entries == before else sorted({INDEX, *LINKING_PAGES} & env.found_docs)


def setup(app: Sphinx) -> None:
    etcd_mentions.setup(app)
    app.add_directive("etcd-index", EtcdIndex)
    app.connect("env-updated", _outdated)
    app.connect("doctree-resolved", _fill, priority=400)
