"""Finds the comments that an excerpt's option `:fold-comments:` quotes."""

from weave.cpp import lexer
from weave.errors import WeaveError
from weave.trees.diff import ELIDED, Row


def select(rows: list[Row], quotations: str) -> frozenset[Row]:
    """Returns the rows of every comment that contains one of the `|`-separated quotations."""
    folded: set[Row] = set()
    for quotation in filter(None, (" ".join(part.split()) for part in quotations.split("|"))):
        found = [comment for comment in _comments(rows) if quotation in _text(comment)]
        if not found:
            problem = f"no comment in the excerpt contains “{quotation}”"
            remedy = "quote a few words of each comment, and separate the quotations with |"
            raise WeaveError("", None, problem, remedy)
        folded.update(*found)
    return frozenset(folded)


def has_code(row: Row) -> bool:
    return not row.text.lstrip().startswith("//")


def _column(row: Row) -> int | None:
    """Returns the column in which the row's `//` comment starts, if it has one."""
    tokens = lexer.TOKEN.finditer("" if row.kind == ELIDED else row.text)
    return next((token.start() for token in tokens if token["line"]), None)


def _comments(rows: list[Row]) -> list[list[Row]]:
    """A comment continues on each following row that has only a comment, in the same column."""
    comments: list[list[Row]] = []
    above = None
    for row in rows:
        column = _column(row)
        if column is not None:
            if column != above or has_code(row):
                comments.append([])
            comments[-1].append(row)
        above = column
    return comments


def _text(comment: list[Row]) -> str:
    return " ".join(word for row in comment for word in row.text[_column(row) :].split()[1:])
