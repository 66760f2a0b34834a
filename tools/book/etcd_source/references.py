"""Finds every place where a file of the book names a file or lines of the pinned releases.

The search is textual, because renumbering needs exact positions, in catalogues as well as in pages.
Only the markup for the pinned releases matches, so a link to another release is never renumbered.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from weave.errors import WeaveError
from weave.etcd import links
from weave.etcd.links import Link
from weave.lint import literals

NOTES = "chapters/etcd-notes.toml"
TARGET = r"(?P<target>[\w./-]+(?:#L\d+(?:-L\d+)?)?)"
ROLE = re.compile(rf":etcd:`(?:[^`]*<)?{TARGET}>?`")
STEP = re.compile(r"^ +[\w.]+ (?P<target>[\w./-]+#L[\dL-]+)(?: via \w+)?:", re.M)
# A listing, with the `on-slide` before it. The options of both have line numbers without a file.
LISTING = re.compile(
    r"^(?P<indent> *)(?:\.\. on-slide::.*\n(?: +[^:\s].*\n)*(?P<slide>(?: +\S.*\n)*)"
    r"(?: *\n|(?P=indent) +\S.*\n)*(?P=indent))?"
    rf"\.\. etcd-source::\s+(?:[\w.]+\s+)?{TARGET} *$(?P<without>(?:\n +\S.*)*)",
    re.M,
)
# A declaration on a function page. Its branches and deciding lines have numbers without a file.
FUNCTION = re.compile(rf"^\.\. etcd-(?:function|type)::\s+[\w.]+\s+{TARGET} *$", re.M)
BRANCH = re.compile(r"^(?:\.\. branch::| +:deciding:)(.*)", re.M)
NUMBERS = re.compile(r"(?<!\S)\d+(?:-\d+)?(?!\S)")
NOTE_TABLE = re.compile(rf"""^\[["']{TARGET}["']\](?P<rows>.*(?:\n(?!\[).*)*)""", re.M)
NOTE_NUMBERS = re.compile(r"""^ *["'][\w.]+ (\d+-\d+) """, re.M)


@dataclass(frozen=True)
class Reference:
    """`span` is the position in the file's text. A reference that is written as bare numbers, such
    as `12-15`, takes its path from `parent`: a listing, a page's function, or a table of notes."""

    link: Link
    file: str
    line: int
    span: tuple[int, int]
    parent: Link | None = None


def in_book(root: Path) -> list[Reference]:
    """Returns the references of the English pages and of the source pane's notes."""
    templates = sorted(root.glob("docs/contributing/templates/*.rst"))
    return in_files(root, [*literals.pages(root), *templates, root / NOTES])


def in_files(root: Path, paths: list[Path]) -> list[Reference]:
    texts = {path.relative_to(root).as_posix(): path.read_text(encoding="utf-8") for path in paths}
    return [one for file, text in texts.items() for one in in_text(text, file)]


def in_text(text: str, file: str) -> Iterator[Reference]:
    def at(span: tuple[int, int], parent: Link | None = None) -> Reference:
        written, line = text[slice(*span)], text.count("\n", 0, span[0]) + 1
        target = f"{parent.path}#L{written.replace('-', '-L')}" if parent else written
        try:
            return Reference(links.parse(target), file, line, span, parent)
        except WeaveError as error:
            raise error.at(file, line) from None

    for pattern in (NOTE_TABLE,) if file == NOTES else (ROLE, STEP, LISTING, FUNCTION):
        for found in pattern.finditer(text):
            whole = at(found.span("target"))
            yield whole
            if pattern is NOTE_TABLE:
                for numbers in NOTE_NUMBERS.finditer(text, *found.span("rows")):
                    yield at(numbers.span(1), whole.link)
            spans = [found.span("slide"), found.span("without")] if pattern is LISTING else []
            if pattern is FUNCTION:
                following = FUNCTION.search(text, found.end())
                end = following.start() if following else len(text)
                spans = [branch.span(1) for branch in BRANCH.finditer(text, found.end(), end)]
            for span in spans:
                for numbers in NUMBERS.finditer(text, *span):
                    yield at(numbers.span(), whole.link)
