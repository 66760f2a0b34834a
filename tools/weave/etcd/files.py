"""Reads a file of etcd for display: its highlighted lines, its declarations and its credit."""

import re
import textwrap
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

import pygments
from pygments.lexers.dsls import ProtoBufLexer
from pygments.lexers.go import GoLexer
from pygments.lexers.special import TextLexer

from weave.disk_cache import cached
from weave.errors import WeaveError
from weave.etcd import facts, links
from weave.pages import render
from weave.story import ROOT

LICENCE = "Apache-2.0"
LEXERS = {".go": GoLexer, ".proto": ProtoBufLexer}
# Readers need no Go, so its parser is not available. In code that gofmt has formatted, a
# declaration starts and ends in the first column.
DECLARATION = re.compile(r"(?:func (?:\((?:\w+ )?\*?(\w+)[^)]*\) )?|type |message |enum )(\w+)")


@dataclass(frozen=True)
class Declaration:
    """A function, a method (`Receiver.method`) or a type, with its first and last line.

    A message or an enum of a .proto file is a type."""

    name: str
    first: int
    last: int
    is_type: bool


@dataclass(frozen=True)
class File:
    path: str
    text: str

    @property
    def credit(self) -> str:
        return links.PINNED[links.Link(self.path).repository].credit

    def lines(self) -> list[str]:
        """Returns every line as escaped, highlighted HTML."""
        lexer = LEXERS.get(Path(self.path).suffix, TextLexer)
        key = (pygments.__version__, lexer.name, self.text)
        lines: list[str] = cached(ROOT, "coloured", key, lambda: render.coloured(self.text, lexer))
        return lines[:-1] if self.text.endswith("\n") else lines

    def excerpt(self, link: links.Link) -> list[str]:
        """Returns the linked lines without their common indentation, and with spaces for tabs."""
        lines = self.lines()
        if link.last > len(lines):
            problem = f"{self.path} has only {len(lines)} lines"
            raise WeaveError("", None, problem, f"correct the range, and run {facts.REWRITE}")
        html = textwrap.dedent("\n".join(lines[link.first - 1 : link.last]))
        return html.replace("\t", "  ").split("\n")

    def declarations(self) -> Iterator[Declaration]:
        lines = self.text.split("\n") if self.path.endswith((".go", ".proto")) else []
        for first, line in enumerate(lines, 1):
            if match := DECLARATION.match(line):
                is_open = line.partition(" //")[0].endswith(("{", "(", ","))
                ends = (n for n in range(first, len(lines) + 1) if lines[n - 1] in ("}", "};"))
                name = ".".join(filter(None, match.groups()))
                last = next(ends, first) if is_open else first
                yield Declaration(name, first, last, not line.startswith("func"))


def read(repositories: Mapping[str, str], path: str) -> File:
    """Reads a file from the checkouts, which are given by their keys in `links.PINNED`."""
    file = Path(repositories[links.Link(path).repository], path)
    if not file.is_file():
        remedy = f"correct the link, and run {facts.REWRITE}"
        raise WeaveError("", None, f"etcd has no file {path}", remedy)
    return File(path, file.read_text(encoding="utf-8", errors="replace"))
