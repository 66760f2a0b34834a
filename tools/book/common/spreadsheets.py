"""Tables that come from a spreadsheet, or go to one."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable
from pathlib import Path

from book.common import saved
from book.common.paths import shown
from book.common.refusal import Refusal

MARK = "\N{ZERO WIDTH NO-BREAK SPACE}"  # without it, Excel takes UTF-8 for Windows-1252
SEPARATORS = ",;\t"
FORMULA = ("=", "+", "-", "@", "\t", "\r")


def read(file: Path) -> list[list[str]]:
    """Its rows that are not empty. The first line shows what parts the cells."""
    try:
        text = saved.text(file.read_bytes(), shown(file), "CSV")
    except OSError as error:
        raise Refusal(f"{shown(file)} can't be read: {error.strerror}") from None
    text = re.sub(r"\Asep=.\n", "", text)
    separator = max(SEPARATORS, key=text.lstrip().partition("\n")[0].count)
    try:
        rows = list(csv.reader(io.StringIO(text), delimiter=separator))
    except csv.Error as error:
        raise Refusal(f"{shown(file)} is not a valid CSV file: {error}", "save it as CSV") from None
    return [row for row in rows if any(cell.strip() for cell in row)]


def written(rows: Iterable[Iterable[object]]) -> str:
    """As CSV, in which no text is taken for a formula."""
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(map(_cell, row) for row in rows)
    return MARK + text.getvalue()


def _cell(value: object) -> object:
    return f"'{value}" if isinstance(value, str) and value.startswith(FORMULA) else value
