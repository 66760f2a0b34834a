"""Reads the table of a request's path, and adds its probes to the page's copy of the server.

tools/site/prompt/README.md describes the table. Tested by tools/book/tests/cpp/test_probes.py.
"""

import re
import tomllib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal
from weave.cpp.symbols import Symbol, SymbolIndex
from weave.errors import WeaveError

TABLE = "tools/site/prompt/path.toml"
INCLUDE = '#include "probe.hpp"\n#line 1\n'  # a broken invariant still reports its own line
BODY = re.compile(r"\{\n")  # clang-format ends a function's head in this way


@dataclass(frozen=True)
class Row:
    name: str
    function: str = ""
    probe: Mapping[str, str] | None = None  # a C++ expression for each recorded value
    before: str = ""
    after: str = ""
    when: str = "true"
    says: str = ""
    section: str = ""
    etcd: str = ""
    differs: str = ""
    why: str = ""


def table(root: Path = ROOT) -> list[Row]:
    rows = tomllib.loads((root / TABLE).read_text(encoding="utf-8"))
    return [Row(name, **row) for name, row in rows.items()]


def _refusal(row: Row, problem: str) -> Refusal:
    return Refusal(f"{TABLE}, [{row.name}]: {problem}", "make the row match the code")


def symbol_of(row: Row, index: SymbolIndex) -> Symbol:
    try:
        return index.find(row.function)
    except WeaveError as error:
        raise _refusal(row, str(error)) from None


def _position(row: Row, symbol: Symbol, text: str) -> int:
    """Returns the offset in the file's text at which the row's probe belongs."""
    lines = text.splitlines(keepends=True)
    start = sum(map(len, lines[: symbol.line - 1]))
    function = "".join(lines[symbol.line - 1 : symbol.last_line])
    if not (anchor := row.before or row.after):
        if not (body := BODY.search(function)):
            raise _refusal(row, f"{row.function} has no body of several lines")
        return start + body.start() + 1
    if (count := function.count(anchor)) != 1:
        raise _refusal(row, f"`{anchor}` occurs {count} times in {row.function}, and not once")
    return start + function.index(anchor) + len(row.after)


def added(tree: Mapping[str, str], index: SymbolIndex, rows: Iterable[Row]) -> dict[str, str]:
    """Returns the files that get a probe. Every row's function must exist."""
    places = []
    for row in rows:
        symbol = symbol_of(row, index) if row.function else None
        if symbol and row.probe is not None:
            values = "".join(f'.add("{key}", {value})' for key, value in row.probe.items())
            code = f' if (page::isRecording && ({row.when})) page::Step("{row.name}"){values}; '
            places.append((symbol.file, _position(row, symbol, tree[symbol.file]), code))
    files: dict[str, str] = {}
    for file, at, code in sorted(places, reverse=True):  # so that the offsets stay valid
        text = files.get(file, tree[file])
        files[file] = text[:at] + code + text[at:]
    return {file: INCLUDE + text for file, text in files.items()}
