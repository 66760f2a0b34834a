"""Records, while Sphinx reads a page, which definitions its listings use and which they show."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache

from docutils import nodes
from sphinx.application import Sphinx

from weave.cpp.lookup import LINKED, Program
from weave.cpp.symbols import Symbol
from weave.pages import definitions, excerpts
from weave.sphinx_ext import base, folds
from weave.sphinx_ext.excerpt import annotated
from weave.story import Stage
from weave.trees.history import History

LISTING = re.compile(
    rf'<figure class="excerpt x-(?P<verb>{"|".join(excerpts.VERBS)})" id="(?P<id>[^"]+)"'
    r'[^>]* data-stage="(?P<stage>\w+)" data-file="(?P<file>[^"]+pp)".*?</figure>',
    re.S,
)
ROW = re.compile(
    r'<(?P<tag>\w+) class="x-line [^"]*"(?: data-o="(?P<old>\d+)")?(?: data-n="(?P<new>\d+)")?.*'
)


@dataclass(frozen=True)
class Use:
    symbol: Symbol
    stage: int  # its number
    source: str  # the address on a source page; empty in a handout
    functions: tuple[str, ...]  # the qualified names of the bodies within the definition


@dataclass(frozen=True)
class Listing:
    """A listing that introduces, changes or recalls a definition."""

    page: str
    anchor: str
    heading: str
    stage: int
    version: str
    is_open: bool
    is_whole: bool
    is_recalled: bool


@dataclass
class PageNames:
    """The part that other pages need, which is therefore stored in Sphinx's environment."""

    uses: dict[str, Use] = field(default_factory=dict)  # by version
    listings: list[tuple[Symbol, Listing]] = field(default_factory=list)


@lru_cache(maxsize=4)
def _program(history: History, stage: Stage) -> Program:
    return Program(history.tree(stage), history.index(stage))


def _heading(node: nodes.Element) -> str:
    while node.parent and not isinstance(node, nodes.section):
        node = node.parent
    return node[0].astext() if node.parent else ""


def _is_folded(node: nodes.Element) -> bool:
    return node.get("tag") == "details" or bool(node.parent and _is_folded(node.parent))


def _shown(
    page: str, node: nodes.Element, figure: re.Match[str]
) -> Iterator[tuple[Symbol, Listing]]:
    stage = base.history().story.stage(figure["stage"])
    program = _program(base.history(), stage)
    rows = {int(row["new"]): row["tag"] for row in ROW.finditer(figure[0]) if row["new"]}
    text = program.tree.get(figure["file"], "").split("\n")
    for symbol in program.index.of_file(figure["file"]):
        if symbol.line not in rows or not symbol.defined or symbol.kind not in LINKED:
            continue
        span = range(symbol.first_line, symbol.last_line + 1)
        tags = {rows.get(line) for line in span if text[line - 1].strip()}
        if "ins" in tags or figure["verb"] == "recall":
            listing = Listing(
                page,
                figure["id"],
                _heading(node),
                stage.number,
                definitions.version(program, symbol),
                is_open=not figure.string.startswith(folds.FOLD) and not _is_folded(node),
                is_whole=None not in tags,
                is_recalled=figure["verb"] == "recall",
            )
            yield symbol, listing


def _note_uses(
    app: Sphinx, doctree: nodes.document, figure: re.Match[str], names: PageNames
) -> None:
    history, files = base.history(), set()
    listed = history.story.stage(figure["stage"])
    for row in ROW.finditer(figure[0]):
        line = row["new"] or row["old"]
        stage = listed if row["new"] else history.previous(listed)
        if not line or not stage:
            continue
        program = _program(history, stage)
        file = program.file(figure["file"])
        files |= file.visible  # a new overload in a header can change what a name means
        for column, symbol in file.names_on(int(line)):
            key = definitions.version(program, symbol)
            doctree["name_rows"].setdefault(row_key(figure, row), {})[column] = key
            if key not in names.uses:
                files.add(symbol.file)
                uri = base.stage_uri(app.builder, app.env.docname, stage, symbol.file, symbol.line)
                inner = (s for s in program.index.of_file(symbol.file) if symbol.holds(s.line))
                bodies = tuple(s.qualified for s in inner if s.kind == "function" and s.defined)
                names.uses[key] = Use(symbol, stage.number, uri, bodies)
                doctree["name_definitions"][key] = definitions.of(program, symbol)
    base.note_files(app.env, *files)


def row_key(figure: re.Match[str], row: re.Match[str]) -> tuple[str, ...]:
    return figure["id"], row["old"], row["new"]


def collect(app: Sphinx, doctree: nodes.document) -> None:
    page, names = app.env.docname, PageNames()
    doctree["name_rows"], doctree["name_definitions"] = {}, {}
    for node in doctree.findall(lambda node: isinstance(node, nodes.raw | annotated)):
        if figure := LISTING.search(node.get("excerpt") or node.astext()):
            names.listings += _shown(page, node, figure)
            _note_uses(app, doctree, figure, names)
    if names.uses or names.listings:
        app.env.metadata[page]["names"] = names  # Sphinx purges and merges the metadata
