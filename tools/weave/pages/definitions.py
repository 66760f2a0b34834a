"""Renders the definition of a function or type for a pop-up, and links names in coloured code."""

import re
from dataclasses import dataclass
from html import unescape
from textwrap import dedent

from weave.cpp.lookup import Program
from weave.cpp.symbols import Symbol
from weave.digests import digest
from weave.pages.render import highlighted

MAX_LINES = 60  # the link leads to the rest
PIECE = re.compile(r"<[^>]*>|&#?\w+;|\w+|[^<&\w]+")


@dataclass(frozen=True)
class Definition:
    """The code of a pop-up. Each line is HTML."""

    comment: list[str]  # from a separate declaration
    lines: list[str]
    signature: str  # plain text, without comments
    is_virtual: bool


def _lines(program: Program, symbol: Symbol) -> list[str]:
    return program.tree[symbol.file].split("\n")[symbol.first_line - 1 : symbol.last_line]


def version(program: Program, symbol: Symbol) -> str:
    """Returns a short key that changes with the symbol's text, but not with its line numbers."""
    return digest("\n".join([symbol.file, symbol.qualified, *_lines(program, symbol)]))[:8]


def _coloured(program: Program, symbol: Symbol) -> list[str]:
    first = _lines(program, symbol)[0]
    indent = re.compile(rf"^((?:<[^>]*>)?) {{0,{len(first) - len(first.lstrip())}}}")
    lines = highlighted(program.tree[symbol.file])[symbol.first_line - 1 : symbol.last_line]
    return [indent.sub(r"\1", line) for line in lines]


def _signature(program: Program, symbol: Symbol) -> str:
    file, name = program.place(symbol)
    tokens = file.tokens
    start = tokens.on_lines(symbol.first_line, symbol.last_line).start
    end = tokens.next_of(name or start, "{", ":", ";")
    lines = program.tree[symbol.file].split("\n")[tokens.lines[start] - 1 : tokens.lines[end]]
    return dedent("\n".join([*lines[:-1], lines[-1][: tokens.columns[end]]])).rstrip()


def of(program: Program, symbol: Symbol) -> Definition:
    same = [s for s in program.symbols[symbol.qualified] if s.args == symbol.args]
    declared = next((s for s in same if not s.defined and not symbol.hidden), symbol)
    header = [] if declared is symbol else _coloured(program, declared)
    lines = _coloured(program, symbol)
    return Definition(
        comment=re.findall(r'<span class="c1">///(?!&lt;).*', "\n".join(header)),
        lines=lines if len(lines) <= MAX_LINES else [*lines[:MAX_LINES], "⋯"],
        signature=_signature(program, symbol),
        is_virtual="virtual" in _signature(program, declared).split(),
    )


def with_links(line: str, tags: dict[int, str]) -> str:
    """Wraps the words that start at these columns of a coloured line in these <a> tags."""
    column, pieces = 0, []
    for piece in PIECE.findall(line):
        is_text = not piece.startswith("<")
        pieces.append(f"{tags[column]}{piece}</a>" if is_text and column in tags else piece)
        column += len(unescape(piece)) if is_text else 0
    return "".join(pieces)
