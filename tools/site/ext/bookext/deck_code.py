"""Cuts an excerpt down to the statements that the options of an `on-slide` select.

The code is formatted, so indentation is enough to find its definitions, blocks and statements.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import unescape
from itertools import pairwise

from weave.etcd.listing import numbers_in
from weave.pages.attempts import Attempt
from weave.pages.words import _
from weave.sphinx_ext.attempt import figure, marked

LINE = re.compile(r'<(?:span|ins|del) class="x-line')
COMMENT = re.compile(r' *<span class="c1[^"]*">[^<\n]*</span>')
PREAMBLE = re.compile(r"#include|#pragma|using namespace|namespace\b|\}  // namespace")
THROUGH = " ... "
GAP = "⋯"


class BadSelection(Exception):
    """An option names no line of its excerpt, or several lines where it must name one."""


def code_of(html: str) -> str:
    return unescape(re.sub(r"<[^>]*>", "", html))


@dataclass
class Row:
    html: str

    def __post_init__(self) -> None:
        self.text = code_of(self.html).rstrip().expandtabs(2)
        # etcd's failpoints are written as comments, but a tool compiles them.
        self.code = re.sub(r"(?:^|\s)//(?! gofail:).*", "", self.text).strip()
        self.indent = len(self.text) - len(self.text.lstrip())
        self.number = int(found[1]) if (found := re.search(r'data-n="(\d+)"', self.html)) else 0
        self.is_gap = "x-gap" in self.html
        self.closes = self.code.startswith(("}", ")"))


def split(excerpt: str) -> tuple[str, list[Row], str]:
    """Returns the HTML before an excerpt's lines, the lines with code, and the HTML after them.

    The slide's sentence replaces the comments. A comment at the end of a line stays, except around
    an injected bug, which it would explain.
    """
    is_bug = "x-broken" in excerpt
    html = COMMENT.sub("", excerpt) if is_bug else excerpt
    bounds = [*(found.start() for found in LINE.finditer(html)), html.rindex("</code></pre>")]
    rows = [Row(html[a:b]) for a, b in pairwise(bounds)]
    rows = [row for row in rows if row.code and not PREAMBLE.match(row.text)]
    rows = [row for row in rows if is_bug or not row.html.startswith("<del")]
    for row, after in reversed(list(pairwise(rows))):
        if row.is_gap and not row.indent:  # the gaps of our own excerpts are not indented
            row.indent = after.indent + 2 * after.closes
    return html[: bounds[0]], rows, html[bounds[-1] :]


def cut(
    excerpt: str, show: Sequence[str] = (), omit: Sequence[str] = (), mark: Sequence[str] = ()
) -> str:
    """Returns the excerpt's HTML with the statements of `show`, but without those of `omit`."""
    head, rows, tail = split(excerpt)
    code = {at for at, row in enumerate(rows) if not row.is_gap}
    kept = {at for choice in show for at in _statements(rows, choice)} or set(code)
    kept |= {outer for at in kept for outer in _frame(rows, at)}
    kept = (kept & code) - {at for choice in omit for at in _statements(rows, choice)}
    for choice in mark:
        if not (marked := kept & set(_lines(rows, choice))):
            raise BadSelection(f"the slide has no line with “{choice}” to mark")
        for at in marked:
            rows[at].html = rows[at].html.replace("x-line", "x-line s-marked", 1)
    if kept != code:
        # The caption may name definitions that are no longer shown.
        head = re.sub(r'<code class="x-scope">[^<]*,[^<]*</code>', "", head)
        if _("abridged") not in head:
            head = head.replace("</figcaption>", f"<span>{_('abridged')}</span></figcaption>")
    return head + "".join(_joined(rows, sorted(kept))) + tail


def repair(attempt: Attempt, chapter: Sequence[Attempt]) -> str:
    """Returns the HTML of an attempt's first repair, cut down to `repaired_by` if that is given."""
    texts = map(attempt.as_printed, ["\n".join(attempt.lines), attempt.repairs(chapter)[0]])
    old, new = (re.sub(r"  //.*", "", text) for text in texts)  # a comment is no change
    code = marked(old, new)
    facts = f'class="excerpt x-attempt x-version" data-repairs="{attempt.name}"'
    html = figure(facts, attempt.symbol.name, _("The repair"), "", code)
    return cut(html, [piece for piece in attempt.repaired_by if piece in code_of(code)])


def _matches(rows: list[Row], text: str) -> list[int]:
    """Returns the lines that equal the text, or else those that contain it."""
    equal = [at for at, row in enumerate(rows) if row.code == text.strip()]
    return equal or [at for at, row in enumerate(rows) if text.strip() in row.code]


def _lines(rows: list[Row], choice: str) -> list[int]:
    """Returns the lines that `TEXT`, `TEXT ... TEXT` or, in etcd's code, `12-15` names."""
    if wanted := numbers_in(choice):
        return [at for at, row in enumerate(rows) if row.number in wanted]
    first, is_range, last = choice.partition(THROUGH)
    starts = _matches(rows, first)
    if not is_range:
        return starts
    ends = [at for at in _matches(rows, last) if len(starts) == 1 and at > starts[0]]
    return list(range(starts[0], ends[0] + 1)) if ends else []


def _statements(rows: list[Row], choice: str) -> range:
    """Returns the lines of `choice`, with the rest of the statements that start on them."""
    found = _lines(rows, choice)
    is_one = THROUGH not in choice and not numbers_in(choice)
    if not found or is_one and len(found) > 1:
        raise BadSelection(f"“{choice}” must match one line of the excerpt, not {len(found)}")
    has_template = found[0] > 0 and rows[found[0] - 1].code.startswith("template")
    return range(found[0] - has_template, max(_end(rows, at) for at in found))


def _end(rows: list[Row], start: int) -> int:
    """Returns the end of the statement that starts at a line, including its blocks."""
    first = rows[start]
    for at, row in enumerate(rows[start + 1 :], start + 1):
        if row.indent < first.indent or row.indent == first.indent and not row.closes:
            return at
    return len(rows)


def _frame(rows: list[Row], inner: int) -> Iterator[int]:
    """Yields the first and last lines of every block around a line."""
    for start, first in enumerate(rows[:inner]):
        is_around = first.indent < rows[inner].indent or rows[inner].closes
        if is_around and inner < (end := _end(rows, start)):
            opens = (at for at in range(start, inner) if rows[at].code.endswith(("{", ":")))
            yield from range(start, next(opens, end - 1) + 1)
            yield from (at for at in range(start, end) if rows[at].indent == first.indent)
            if start and rows[start - 1].code.startswith("template"):
                yield start - 1


def _joined(rows: list[Row], kept: list[int]) -> Iterator[str]:
    """Yields the lines, with a gap for omitted statements and a space between definitions."""
    yield from (rows[at].html for at in kept[:1])
    for before, at in pairwise(kept):
        last, row = rows[before], rows[at]
        is_next = last.closes and not last.indent and not row.indent
        if at > before + 1 and (rows[before + 1].indent or not is_next):
            yield f'<span class="x-line x-gap">{" " * rows[before + 1].indent}{GAP}\n</span>'
        yield row.html.replace("x-line", "x-line s-spaced", 1) if is_next else row.html
