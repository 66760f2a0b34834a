"""The source pane's notes: for each declaration of etcd, its section and its C++ counterpart."""

from __future__ import annotations

from collections import Counter, defaultdict
from functools import cached_property
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext import etcd_mentions
from bookext.etcd_mentions import Location, Name
from weave.cpp.symbols import Symbol
from weave.etcd import files, links
from weave.pages.words import _
from weave.sphinx_ext import base

LONG_FUNCTION_LINES = 80


def collect_links(app: Sphinx, doctree: nodes.document) -> None:
    """Records each link and listing of a page with its innermost section."""
    page, found = app.env.docname, []
    for node in doctree.findall(lambda node: isinstance(node, nodes.reference | nodes.container)):
        link = node["listing"].link if "listing" in node else links.from_url(node.get("refuri", ""))
        if link:
            found.append((link, etcd_mentions.location_of(page, node)))
    app.env.metadata[page]["etcd_links"] = found


def counterpart(path: str, name: str, candidates: list[Symbol]) -> Symbol | None:
    """Chooses among our symbols that have the last name of etcd's `name`.

    Names such as `Close` are common, so the class must match too, and one of our folders must be
    named like a folder of etcd's file. Our port of the Raft library is closer, so there a plain
    function also matches a method.
    """
    receiver = name.rpartition(".")[0].lower()
    is_raft = links.Link(path).repository == "raft"
    folders = {*path.split("/"), *(("raft", "node") if is_raft else ())}
    found = [
        symbol
        for symbol in candidates
        if folders & set(symbol.file.split("/"))
        and (receiver == symbol.scope.rpartition("::")[2].lower() or (is_raft and not receiver))
    ]
    return found[0] if len({symbol.qualified for symbol in found}) == 1 else None


class Notes:
    """The notes for the pages that a build has read."""

    def __init__(self, app: Sphinx) -> None:
        self._builder, self._stage = app.builder, base.history().story.last
        self._entries, self._titles = etcd_mentions.entries(app.env), app.env.titles
        self._links: defaultdict[str, list[tuple[int, Location]]] = defaultdict(list)
        for page in sorted(app.env.metadata):
            for link, location in app.env.metadata[page].get("etcd_links", ()):
                self._links[link.path].append((link.first, location))

    @cached_property
    def _symbols(self) -> defaultdict[tuple[str, bool], list[Symbol]]:
        found: defaultdict[tuple[str, bool], list[Symbol]] = defaultdict(list)
        for symbol in base.history().index(self._stage).symbols:
            is_type = symbol.kind in ("class", "struct", "enum")
            is_function = symbol.kind == "function"
            is_library = "_test." not in symbol.file and "_main." not in symbol.file
            if symbol.defined and (is_type or is_function) and is_library:
                found[symbol.name.lower(), is_type].append(symbol)
        return found

    def paths(self) -> list[str]:
        """Returns the files to which a page or the index of etcd links."""
        indexed = (name.path for name in self._entries if name.kind == "function")
        return sorted({*self._links, *indexed})

    def of(self, file: files.File) -> list[dict[str, Any]]:
        """Returns a note for each declaration that has a section or a counterpart."""
        notes = []
        for one in file.declarations():
            found = {"section": self._section(file.path, one), "ours": self._ours(file.path, one)}
            if any(found.values()):
                notes.append({"name": one.name, "first": one.first, "last": one.last, **found})
        return notes

    def _section(self, path: str, declaration: files.Declaration) -> dict[str, str] | None:
        """Follows the index of etcd. For a name that the index lacks, counts the links instead."""
        lines = range(declaration.first, declaration.last + 1)
        linking = Counter(location for line, location in self._links[path] if line in lines)
        ranked = self._entries.get(Name("function", declaration.name, path), [])
        if len(lines) > LONG_FUNCTION_LINES:
            # Many chapters name a long function. The best one links most of its branches.
            linked = {(at.page, line) for line, at in self._links[path] if line in lines}
            branches = Counter(page for page, _line in linked)
            ranked = sorted(ranked, key=lambda location: -branches[location.page])
        for location in (*ranked, *dict(linking.most_common())):
            if chapter := base.chapter_of(location.page):
                number = _("chapter {number}", number=chapter.number)
                url = f"{self._builder.get_target_uri(location.page)}#{location.anchor}"
                # Every chapter has this heading, so the chapter's title says more.
                is_generic = location.anchor == "how-etcd-does-it"
                heading = self._titles[location.page].astext() if is_generic else location.heading
                return {"url": url, "text": f"{number} · {heading}"}
        return None

    def _ours(self, path: str, declaration: files.Declaration) -> dict[str, str] | None:
        key = declaration.name.rpartition(".")[2].lower(), declaration.is_type
        symbol = counterpart(path, declaration.name, self._symbols[key])
        if not symbol:
            return None
        url = base.stage_uri(self._builder, "index", self._stage, symbol.file, symbol.line)
        return {"url": url, "text": symbol.qualified}
