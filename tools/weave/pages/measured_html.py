"""Renders measured results as HTML that fits a phone: tables, bar charts and text that wraps."""

import re
from html import escape

from weave.pages import measured, words
from weave.pages.measured import Block, Plot, Table
from weave.pages.words import _

PHONE_CHARACTERS = 42  # a table whose rows are longer is laid out differently on a phone
MAX_SHORT_CELL = 18  # characters; a longer cell may wrap, and gets a line of its own on a phone
NUMERIC = re.compile(r"[\d≤≥<>-]|more than ")
RATE = re.compile(r"\ba second\b|/s\b")
COST = re.compile(r"\b(?:seconds|ms|µs|MB)\b")
BREAK = re.compile(r"(?<=[a-z.])(?=[A-Z][a-z])")  # between the words of a test's name


def view(text: str) -> str:
    """Returns the HTML for a file's text, or an empty string if the text has no table."""
    blocks = measured.read(text)
    if all(isinstance(block, str) for block in blocks):
        return ""
    return f'<div class="measured">{"".join(map(_block, blocks))}</div>'


def _block(block: Block) -> str:
    if isinstance(block, str):
        return f'<pre class="measured-text">{escape(block)}</pre>'
    if isinstance(block, Table):
        return _table(block)
    scale = _("In each group of bars, the largest value has the full width.")
    return (
        f'<div class="measured-plots">{"".join(map(_plot, block))}</div>'
        f'<p class="measured-scale">{scale}</p>'
    )


def _table(table: Table) -> str:
    columns = list(zip(*table.rows))
    labels = [words.text(text, "heading of a table of results") for text in table.head]
    shown = zip(*map(_translated, table.head, columns))
    widths = [max(map(len, [head, *column])) for head, column in zip(table.head, columns)]
    # Each column's CSS class: "long" text may wrap, "numeric" has only numbers, else "short".
    kinds = [
        "long"
        if width > MAX_SHORT_CELL
        else "numeric"
        if all(NUMERIC.match(cell) for cell in column if cell)
        else "short"
        for width, column in zip(widths, columns)
    ]
    head = "".join(
        f'<th scope="col" class="{kind}">{escape(text)}</th>' if text else "<td></td>"
        for text, kind in zip(labels, kinds)
    )
    rows = "".join(f"<tr>{''.join(map(_cell, row, labels, kinds))}</tr>" for row in shown)
    stacked = " stacked" * (sum(widths) + 2 * (len(widths) - 1) > PHONE_CHARACTERS)
    return (
        f'<table class="measured-table{stacked}"><thead><tr>{head}</tr></thead>'
        f"<tbody>{rows}</tbody></table>"
    )


def _translated(heading: str, column: tuple[str, ...]) -> list[str]:
    """Translates the descriptions of bugs. Names and numbers stay as the program prints them."""
    is_prose = heading.endswith("bug")
    return [words.text(cell, "a planted bug") if is_prose else cell for cell in column]


def _cell(text: str, heading: str, kind: str) -> str:
    shown = BREAK.sub("<wbr>", escape(text))
    blank = " blank" * (text in ("", "-"))
    return f'<td class="{kind}{blank}" data-heading="{escape(heading)}">{shown}</td>'


def _plot(plot: Plot) -> str:
    """A table with a bar in each row, so that a screen reader finds the numbers."""
    values = [value for case in plot.cases.values() for value in case.values()]
    text = " ".join([plot.title, *values])
    better = ""
    if RATE.search(text):
        better = _("higher is better")
    elif COST.search(text):
        better = _("lower is better")
    # The output abbreviates this heading to fit its column.
    title = _("requests a second")
    if plot.title != "a second":
        title = escape(words.text(plot.title, "title of a chart"))
    note = f" <span>({better})</span>" if better else ""
    cases = "".join(_case(label, case) for label, case in plot.cases.items() if case)
    return f'<table class="measured-plot"><caption>{title}{note}</caption>{cases}</table>'


def _case(label: str, values: dict[str, str]) -> str:
    largest = max(map(measured.amount, values.values())) or 1
    heading = f'<th scope="rowgroup" colspan="3" class="measured-case">{escape(label)}</th>'
    rows = [f"<tr>{heading}</tr>"] if label else []
    for program, value in values.items():
        # The CSS class is "ours" for the book's programs, and "theirs" for etcd.
        side = "ours" if measured.OURS.fullmatch(program) else "theirs"
        bar = f'<span class="measured-bar" style="width:{measured.amount(value) / largest:.1%}">'
        rows.append(
            f'<tr class="measured-{side}">'
            f'<th scope="row" class="measured-program">{escape(program)}</th>'
            f'<td>{escape(value)}</td><td class="measured-track">{bar}</span></td></tr>'
        )
    return f"<tbody>{''.join(rows)}</tbody>"
