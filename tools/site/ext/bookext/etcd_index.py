"""The directive `etcd-index`, and the links from the reference pages to the chapters."""

import posixpath
from collections.abc import Callable, Iterator, Mapping
from html import escape
from itertools import groupby
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from bookext import etcd_mentions, function_pages, functions
from bookext.etcd_mentions import Location, Name
from bookext.nodes import raw
from weave.etcd import links, origins, releases
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.story import ROOT

INDEX = "docs/etcd-index"
LINKING_PAGES = tuple(f"docs/reference/{page}" for page in ("flags", "metrics", "messages"))
KINDS = ("functions", "messages", "errors", "flags", "metrics")
Address = Callable[[Location], str]
Pages = Mapping[Name, str]  # the HTML of the links to the function pages


class EtcdIndex(SphinxDirective):
    """Marks the place of one list, which is filled in when all chapters have been read.

    A message that was not found in etcd's source is ours, unless a line of the content, in the
    form `PROGRAM: START OF THE MESSAGE`, names its program.
    """

    required_arguments = 1
    has_content = True

    def run(self) -> list[nodes.Node]:
        if self.arguments[0] not in KINDS:
            raise self.error(f"the index has no such list; write one of {', '.join(KINDS)}")
        base.note_files(self.env, releases.RECORD)
        rows = [line.partition(": ") for line in self.content if line]
        programs = {start: program for program, _colon, start in rows}
        if "" in programs:
            raise self.error(f"`{programs['']}` names no message; write PROGRAM: MESSAGE")
        return [nodes.container(etcd_index=self.arguments[0], programs=programs)]


def package_of(path: str) -> str:
    """The Go package of a file, without go.etcd.io and the major version."""
    return posixpath.dirname(f"{links.Link(path).repository}/{path}")


def _mark(name: Name, programs: Mapping[str, str]) -> str:
    """Returns the HTML that names a message's program, unless that is etcd."""
    if name.kind != "message" or name.path:
        return ""
    listed = (program for start, program in programs.items() if name.text.startswith(start))
    # Translators: marks a message of this book's programs in the index
    program = next(listed, _("ours"))
    return "" if program == "etcd" else f' <span class="etcd-program">{escape(program)}</span>'


def _row(name: Name, locations: list[Location], address: Address, mark: str) -> str:
    """Returns a list item: the name, linked to its best section, and the numbers of chapters."""

    def link(location: Location, text: str) -> str:
        return f'<a href="{address(location)}" title="{escape(location.heading)}">{text}</a>'

    code = link(locations[0], f"<code>{escape(name.text)}</code>")
    chapters = ((location, base.chapter_of(location.page)) for location in locations)
    numbers = ", ".join(
        link(location, str(chapter.number)) for location, chapter in chapters if chapter
    )
    older = releases.html(releases.verdicts(ROOT, name.kind, name.text, name.path))
    return f"<li>{code}{mark} <span>{numbers}</span>{older}</li>"


def _sort_key(name: Name) -> str:
    return (name.short if name.kind == "function" else name.text).lstrip("…-[ ").lower()


def _list(
    entries: dict[Name, list[Location]],
    names: list[Name],
    address: Address,
    mark: Callable[[Name], str],
) -> str:
    names = sorted(names, key=lambda name: (_sort_key(name), name))
    rows = (_row(name, entries[name], address, mark(name)) for name in names)
    return f"<ul>{''.join(rows)}</ul>"


def _by_file(
    entries: dict[Name, list[Location]], names: list[Name], address: Address, pages: Pages
) -> Iterator[str]:
    """Yields a fold for each package. The Raft library comes first, as in the book."""
    names = sorted(
        names, key=lambda n: (package_of(n.path)[:4] != "raft", package_of(n.path), n.path)
    )
    packages = {p: list(group) for p, group in groupby(names, lambda name: package_of(name.path))}
    for package, declared in packages.items():
        yield f'<details><summary id="{nodes.make_id(package)}">{package}</summary>'
        for path, group in groupby(declared, lambda name: name.path):
            yield f'<h3><a href="{links.Link(path).url}">{posixpath.basename(path)}</a></h3>'
            yield _list(entries, list(group), address, lambda name: pages.get(name, ""))
        yield "</details>"


def html(
    entries: dict[Name, list[Location]],
    group: str,
    address: Address,
    programs: Mapping[str, str],
    pages: Pages | None = None,
) -> str:
    names = [name for name in entries if f"{name.kind}s" == group]
    if group == "functions":
        body = "\n".join(_by_file(entries, names, address, pages or {}))
    else:
        body = _list(entries, names, address, lambda name: _mark(name, programs))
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
            location for location in locations if location.page.startswith("chapters/")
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
        """The query opens the section's block "In etcd"."""
        uri: str = app.builder.get_relative_uri(page, location.page)
        return f"{uri}?in-etcd#{location.anchor}" if location.anchor else uri

    entries = etcd_mentions.entries(app.env)
    link_literals(doctree, entries, address)
    pages = {
        Name("function", one.name, one.link.path): function_pages.link(app, page, one)
        for one in functions.explained(app.env)
    }
    for box in list(doctree.findall(nodes.container)):
        if "etcd_index" in box:
            box.replace_self(raw(html(entries, box["etcd_index"], address, box["programs"], pages)))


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
