"""The source pane's notes: the section that explains some lines of etcd, and their C++ counterpart.

A table names the sections, because the section that links a function most often is frequently one
that only passes through the function. A function that has its own page takes its notes from there.
"""

import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext import etcd_mentions, functions
from bookext.subheadings import divided
from weave.cpp.symbols import Symbol
from weave.errors import WeaveError
from weave.etcd import files, links
from weave.pages.words import _
from weave.sphinx_ext import base

TABLE = "chapters/etcd-notes.toml"
KEY = re.compile(r"(?P<name>[\w.]+)(?: (?P<first>\d+)-(?P<last>\d+) (?P<branch>.+))?")


@dataclass(frozen=True)
class Part:
    """A declaration of etcd, or one of its branches."""

    lines: files.Declaration
    branch: str = ""
    section: str = ""  # CHAPTER#ANCHOR
    ours: str = ""  # the qualified names of our functions, unless one is named like etcd's
    page: str = ""  # PAGE#ANCHOR of the branch on its function's page
    text: str = ""  # the branch's commentary there


def table(root: Path) -> dict[str, dict[str, str]]:
    """Returns the table's rows for each file of etcd."""
    path = root / TABLE
    return tomllib.loads(path.read_text(encoding="utf-8")) if path.exists() else {}


def _error(problem: str) -> WeaveError:
    return WeaveError(TABLE, None, problem, "correct or delete the row")


def _branch(function: functions.Function, branch: functions.Branch) -> Part:
    lines = files.Declaration(function.name, branch.link.first, branch.link.last, function.is_type)
    page, ours = f"{function.page}#{branch.anchor}", " ".join(branch.ours or function.ours)
    heading = "" if branch.anchor == function.anchor else branch.heading
    return Part(lines, heading, branch.step, ours, page, branch.text)


def parts(
    file: files.File, rows: dict[str, str], explained: Iterable[functions.Function] = ()
) -> list[Part]:
    """Returns the parts that the rows and the function pages name, and all other declarations, in
    the file's order."""
    declared = {one.name: one for one in file.declarations()}
    here = [function for function in explained if function.link.path == file.path]
    found = [_branch(function, branch) for function in here for branch in function.branches]
    for key, value in rows.items():
        match = KEY.fullmatch(key)
        if not match or match["name"] not in declared:
            raise _error(f"`{key}` is not NAME or NAME FIRST-LAST LABEL for a name in {file.path}")
        whole = declared[match["name"]]
        first, last = int(match["first"] or whole.first), int(match["last"] or whole.last)
        if not whole.first <= first <= last <= whole.last:
            raise _error(f"`{key}` is not within lines {whole.first}-{whole.last} of {file.path}")
        section, _space, ours = value.partition(" ")
        lines = replace(whole, first=first, last=last)
        found.append(Part(lines, match["branch"] or "", section, ours))
    named = {part.lines.name for part in found}
    found += [Part(one) for one in declared.values() if one.name not in named]
    found.sort(key=lambda part: part.lines.first)
    for above, below in pairwise(found):
        if below.lines.first <= above.lines.last:
            raise _error(f"two notes cover line {below.lines.first} of {file.path}")
    return found


def collect(app: Sphinx, doctree: nodes.document) -> None:
    """Records a page's headings, and the files of etcd that it links or lists."""
    found = (
        node["listing"].link if "listing" in node else links.from_url(node.get("refuri", ""))
        for node in doctree.findall(lambda one: isinstance(one, nodes.reference | nodes.container))
    )
    parts = (part for section in doctree.findall(nodes.section) for part in divided(section))
    app.env.metadata[app.env.docname].update(
        etcd_paths={link.path for link in found if link},
        headings={anchor: heading for anchors, heading, _content in parts for anchor in anchors},
    )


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
        self._env, self.table = app.env, table(Path(app.srcdir))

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
        linked = (path for one in self._env.metadata.values() for path in one.get("etcd_paths", ()))
        indexed = (one.path for one in etcd_mentions.entries(self._env) if one.kind == "function")
        return sorted({*linked, *indexed})

    def of(self, file: files.File) -> list[dict[str, Any]]:
        """Returns a note for each part that has a section or a counterpart."""
        notes = []
        for part in parts(file, self.table.get(file.path, {}), functions.explained(self._env)):
            found = {"section": self._section(part), "ours": self._ours(file.path, part)}
            if part.page:
                page, _hash, anchor = part.page.partition("#")
                url = f"{self._builder.get_target_uri(page)}#{anchor}"
                found["page"] = {"url": url, "text": part.text}
            if any(found.values()):
                lines = part.lines
                name = " · ".join(filter(None, (lines.name, part.branch)))
                notes.append({"name": name, "first": lines.first, "last": lines.last, **found})
        return notes

    def _section(self, part: Part) -> dict[str, str] | None:
        if not part.section:
            return None
        if not (found := self.section(part.section)):
            raise _error(f"the book has no section {part.section}")
        return found

    def section(self, name: str) -> dict[str, str] | None:
        """Returns the address and the title of CHAPTER#ANCHOR, if the book has that section."""
        page, _hash, anchor = f"chapters/{name}".partition("#")
        chapter = base.chapter_of(page)
        heading = self._env.metadata.get(page, {}).get("headings", {}).get(anchor)
        if not chapter or not heading:
            return None
        if anchor == "how-etcd-does-it":  # every chapter has this heading, so its title says more
            heading = self._env.titles[page].astext()
        number = _("chapter {number}", number=chapter.number)
        url = f"{self._builder.get_target_uri(page)}#{anchor}"
        return {"url": url, "text": f"{number} · {heading}"}

    def _ours(self, path: str, part: Part) -> dict[str, str] | None:
        ours = part.ours.partition(" ")[0]
        last_name = re.split("[.:]", ours or part.lines.name)[-1]
        candidates = self._symbols[last_name.lower(), part.lines.is_type]
        if ours:
            candidates = [*candidates, *self._symbols[last_name.lower(), not part.lines.is_type]]
            symbol = next((one for one in candidates if one.qualified == ours), None)
            if not symbol and part.page:  # a field, which the page has verified
                return None
            if not symbol:
                raise _error(f"our code does not define {ours}")
        elif part.page or not (symbol := counterpart(path, part.lines.name, candidates)):
            return None
        url = base.stage_uri(self._builder, "index", self._stage, symbol.file, symbol.line)
        return {"url": url, "text": symbol.qualified}
