"""Shortens an excerpt until it fits on a slide, and keeps the lines that the text talks about.

The code is formatted, so indentation is enough to find its definitions, blocks and statements.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from html import unescape
from itertools import pairwise

LINE = re.compile(r'<(?:span|ins|del) class="x-line(?![^"]*x-comment)')
FOLDED_COMMENT = re.compile(r'<(span|ins|del) class="x-line[^"]*x-comment[^\n]*\n</\1>')
COMMENT = re.compile(r'<span class="c1">[^<\n]*</span>')
PREAMBLE = re.compile(r"//|#include|#pragma|using namespace|namespace\b|\}  // namespace")
COMFORTABLE_LINES = 16  # beyond this length, comments and other definitions are omitted
MAX_LINES = 20  # beyond this length, statements are omitted too
GAP = "⋯"


def code_of(html: str) -> str:
    return unescape(re.sub(r"<[^>]*>", "", html))


@dataclass
class Row:
    html: str

    def __post_init__(self) -> None:
        self.text = code_of(self.html).rstrip().expandtabs(2)
        self.code = re.sub(r"(?:^|\s)//.*", "", self.text).strip()
        self.indent = len(self.text) - len(self.text.lstrip())


def split(excerpt: str) -> tuple[str, list[Row], str]:
    """Returns the HTML before an excerpt's lines, the unfolded lines, and the HTML after them."""
    html = FOLDED_COMMENT.sub("", excerpt)
    bounds = [*(found.start() for found in LINE.finditer(html)), html.rindex("</code></pre>")]
    return html[: bounds[0]], [Row(html[a:b]) for a, b in pairwise(bounds)], html[bounds[-1] :]


def statements(rows: list[Row], indent: int) -> Iterator[slice]:
    """Yields the statements or definitions that start at this indent, with their inner lines."""
    start = None
    for at, row in enumerate([*rows, Row("end")]):
        continues = row.indent > indent or row.code[:1] in ("", GAP)
        if row.indent == indent and at:
            continues |= row.code.startswith(("}", ")", "else", "case ", "default:"))
            continues |= rows[at - 1].code.startswith("template")
        if not continues:
            if start is not None:
                yield slice(start, at)
            start = at if row.indent == indent else None


def without_comments(rows: list[Row]) -> list[Row]:
    return [row for row in rows if row.code]


def abridged(rows: list[Row], weights: Mapping[str, float]) -> list[Row]:
    """`weights` says how much each identifier matters to the text around the excerpt."""

    def weight(some: list[Row]) -> float:
        names = {name for row in some for name in re.findall(r"\w+", row.code)}
        return sum(weights.get(name, 0) for name in names)

    if len(rows) <= COMFORTABLE_LINES:
        return rows
    rows = [row for row in rows if not PREAMBLE.match(row.text)]
    definitions = [rows[span] for span in statements(rows, without_comments(rows)[0].indent)]
    # An excerpt that starts inside a function has statements instead of definitions.
    if sum(len(without_comments(d)) for d in definitions) == len(without_comments(rows)):
        while (
            len(definitions) > 1 and sum(len(without_comments(d)) for d in definitions) > MAX_LINES
        ):
            definitions.remove(
                min(definitions, key=lambda d: (weight(_head(d)), weight(d), len(d)))
            )
        rows = [row for definition in definitions for row in definition]
    while rows[-1].code[:1] in ("", GAP):
        rows.pop()
    if rows[-1].text == "};" and len(without_comments(rows)) > MAX_LINES:
        rows = _main_members(without_comments(rows), weight)
    if len(rows) > COMFORTABLE_LINES + 2:
        rows = [row for row in rows if row.text]
    if len(rows) > COMFORTABLE_LINES + 2:
        rows = without_comments(rows)
    if len(rows) > MAX_LINES:
        rows = _without_logging(rows)
    while len(rows) > MAX_LINES and (span := _least_missed(rows, weight)):
        rows = _omitted(rows, span)
    return rows


def around_change(excerpt: str) -> str:
    """Keeps the whole statements around an injected bug, but no comment, which would explain it."""
    head, rows, tail = split(COMMENT.sub("", excerpt))
    rows = without_comments(rows)
    changed = [at for at, row in enumerate(rows) if "x-ctx" not in row.html]
    if len(changed) in (0, len(rows)):
        return excerpt  # a constant has no context but its comment
    if len(rows) > MAX_LINES:
        cuts = [at for at in range(len(rows)) if _starts_statement(rows, at)] + [len(rows)]
        if (
            sum(row.code.endswith(";") for row in rows) <= 1
        ):  # an enum or a table can be cut after any line
            cuts = list(range(1, len(rows) + 1))
        body = cuts[0]
        start = max((at for at in cuts if at <= changed[0] - 6), default=body)
        least = max(changed[-1] + 1, start - body + COMFORTABLE_LINES - 1)
        ends = (at for at in cuts if at >= least and not rows[at - 1].code.endswith(("{", ":")))
        stop = next(ends, len(rows))
        start = min([start, *(at for at in cuts if at >= stop + body - COMFORTABLE_LINES)])
        for span in (slice(stop, len(rows)), slice(body, start)):
            rows = _omitted(rows, span) if len(rows[span]) > 1 else rows
    return head + "".join(row.html for row in rows) + tail


def _main_members(rows: list[Row], weight: Callable[[list[Row]], float]) -> list[Row]:
    """Keeps the members of a class that matter most, each of them whole."""
    name = _head(rows)

    def importance(span: slice) -> tuple[float, int]:
        own = _head(rows[span])
        # A constructor would otherwise get the weight of its class.
        return (4 * weight(own) + weight(rows[span])) * (own != name), -span.start

    members = sorted(statements(rows, 2), key=importance, reverse=True)
    dropped = {at for span in members for at in range(span.start, span.stop)}
    for rank, span in enumerate(members):
        fewer = dropped - set(range(span.start, span.stop))
        gaps = sum(at - 1 not in fewer for at in fewer)
        if not rank or len(rows) - len(fewer) + gaps <= MAX_LINES - 2:
            dropped = fewer
    return [
        _gap(2) if at in dropped else row
        for at, row in enumerate(rows)
        if not {at - 1, at} <= dropped
    ]


def _without_logging(rows: list[Row]) -> list[Row]:
    for at, row in reversed(list(enumerate(rows))):
        if row.code.startswith(("debug(", "info(", "warning(")):
            rows = _omitted(rows, slice(at, at + next(statements(rows[at:], row.indent)).stop))
    return rows


def _head(definition: list[Row]) -> list[Row]:
    """Returns the name of a definition, without its result and parameters."""
    first = " ".join(row.code for row in definition if not row.code.startswith("template"))
    return [Row(name) for name in re.findall(r"(\w+)(?:\(| [{:=]| final)", first)[:1]]


def _least_missed(rows: list[Row], weight: Callable[[list[Row]], float]) -> slice | None:
    """Returns the inside of a block, or some consecutive statements, that the text needs least."""
    excess = len(rows) - MAX_LINES
    choices = []
    for indent in sorted({row.indent for row in rows} - {0, 1}):
        spans = [s for s in statements(rows, indent) if _starts_statement(rows, s.start)]
        for at, first in enumerate(spans):
            stop = first.start
            for span in spans[at:]:
                if span.start != stop:
                    break
                stop = span.stop
                if saved := stop - first.start - 1:
                    is_block = all(
                        r.indent < indent for r in rows[first.start - 1 :: saved + 2][:2]
                    )
                    loss = (weight(rows[first.start : stop]) + saved + 1) / min(saved, excess)
                    if is_block and rows[first.start - 1].code.startswith(("for ", "while ")):
                        loss *= 10  # a loop means nothing without its body
                    choices.append((loss * (1 if is_block else 3), first.start, stop))
    return slice(*min(choices)[1:]) if choices else None


def _starts_statement(rows: list[Row], at: int) -> bool:
    return at > 0 and rows[at - 1].code.endswith((";", "{", "}", ":"))


def _omitted(rows: list[Row], span: slice) -> list[Row]:
    return [*rows[: span.start], _gap(rows[span.start].indent), *rows[span.stop :]]


def _gap(indent: int) -> Row:
    return Row(f'<span class="x-line x-gap">{" " * indent}{GAP}\n</span>')
