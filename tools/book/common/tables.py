"""Formats tables, either as aligned plain text or as Rich tables for a terminal."""

from collections.abc import Collection, Sequence

from rich.table import Table


def aligned(rows: Sequence[Sequence[str]], left: Collection[int]) -> list[str]:
    """Formats rows as lines with padded columns. The columns in `left` are left-aligned, and the
    others are right-aligned."""
    widths = [max(len(row[n]) for row in rows) for n in range(len(rows[0]))]
    return [
        "  ".join(
            cell.ljust(width) if n in left else cell.rjust(width)
            for n, (cell, width) in enumerate(zip(row, widths))
        ).rstrip()
        for row in rows
    ]


def for_terminal(head: Sequence[str], right: Collection[int] = ()) -> Table:
    """Returns an empty table with this header. The columns in `right` are right-aligned."""
    table = Table(box=None, pad_edge=False, header_style="bold")
    for n, name in enumerate(head):
        table.add_column(name, justify="right" if n in right else "left")
    return table
