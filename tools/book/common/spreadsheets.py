"""Reads and writes CSV files for spreadsheet programs."""

import csv
import io
import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from functools import cache
from pathlib import Path

from book.common import saved, terminal
from book.common.paths import shown
from book.common.refusal import Refusal

BYTE_ORDER_MARK = "\N{ZERO WIDTH NO-BREAK SPACE}"  # without it, Excel reads UTF-8 as Windows-1252
SEPARATORS = ",;\t|"
FORMULA = ("=", "+", "-", "@", "\t", "\r")
# A word of only two-byte characters. In Windows-1252, accented letters have ASCII neighbours.
GBK_WORD = re.compile(rb"(?<![A-Za-z\x80-\xff])(?:[\xb0-\xf7][\xa1-\xfe])+(?![A-Za-z])")


def read(file: Path, columns: Collection[Collection[str]]) -> tuple[list[str], list[list[str]]]:
    """The header, and the rows below it that are not empty.

    Each item of `columns` lists the accepted names of one required column, in lower case. The
    header is the first row that has the most of these columns, under any separator, so title rows
    above the header are skipped.
    """
    try:
        text = _decoded(file.read_bytes(), shown(file))
    except OSError as error:
        raise Refusal(f"{shown(file)} can't be read: {error.strerror}") from None
    csv.field_size_limit(max(csv.field_size_limit(), len(text)))  # feedback can exceed the default
    try:
        tables = [list(csv.reader(io.StringIO(text), delimiter=each)) for each in SEPARATORS]
    except csv.Error as error:
        raise Refusal(f"{shown(file)} is not a valid CSV file: {error}", "save it as CSV") from None

    def matching_columns(row: list[str]) -> int:
        return sum(any(heading(cell) in names for cell in row) for names in columns)

    starts = [(rows, at) for rows in tables for at in range(len(rows))]
    if not starts:
        return [], []
    rows, at = max(starts, key=lambda start: matching_columns(start[0][start[1]]))
    head = rows[at]
    for name in {name for names in columns for name in names}:
        if list(map(heading, head)).count(name) > 1:
            raise Refusal(f"{shown(file)} has two columns called {name}", "remove one of them")
    return head, [row for row in rows[at + 1 :] if row != head and "".join(row).strip()]


@cache  # a table may be read several times, but gets one warning
def _decoded(data: bytes, name: str) -> str:
    """Decodes a table. Excel saves CSV files in the system's encoding, which has to be guessed."""
    text, encoding = saved.text(data, name, "CSV"), "Windows-1252"
    if data.startswith(saved.UTF16_BOMS) or data.decode(errors="ignore").encode() == data:
        return text
    if GBK_WORD.search(data):
        with suppress(UnicodeDecodeError):
            text, encoding = saved.text(data.decode("gb18030").encode(), name), "GBK"
    terminal.warn(
        f"{name} is not UTF-8, so it is read as {encoding} — if names look wrong, save it as "
        "CSV UTF-8"
    )
    return text


def heading(cell: str) -> str:
    """Normalizes a column's name for comparison."""
    return " ".join(cell.replace(BYTE_ORDER_MARK, "").casefold().split())


def to_csv(rows: Iterable[Iterable[object]]) -> str:
    """Formats rows as CSV, escaping text that a spreadsheet would evaluate as a formula."""
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(map(_cell, row) for row in rows)
    return BYTE_ORDER_MARK + saved.printable(text.getvalue())


def _cell(value: object) -> object:
    return f"'{value}" if isinstance(value, str) and value.startswith(FORMULA) else value
