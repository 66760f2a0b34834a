"""Reads the aligned text of chapters/measured/ as tables, and as plots that compare programs.

The files are written for terminals and have no markup. A block of lines becomes a table only if
every cell lies under exactly one heading. Any other block stays text, so no result is misplaced.
"""

import re
from dataclasses import dataclass
from itertools import groupby, takewhile

CELL = re.compile(r"\S+(?: \S+)*")  # two spaces separate cells
QUANTITY = re.compile(r"(\d[\d,]*(?:\.\d+)?)( [^\d\s]+)?")  # a number and its unit
# The names of etcd and of the book's programs in a heading. Another build of ours has a label.
THEIRS, OURS = re.compile(r"etcd \d\S*"), re.compile(r"raft(?:etcd|kv)(?: \S+)?")


@dataclass(frozen=True)
class Cell:
    text: str
    start: int
    end: int


@dataclass(frozen=True)
class Table:
    head: list[str]
    rows: list[list[str]]


@dataclass(frozen=True)
class Plot:
    """One quantity. `cases` maps the label of each row to its values, by program."""

    title: str
    cases: dict[str, dict[str, str]]


Block = str | Table | list[Plot]


def read(text: str) -> list[Block]:
    """Returns the parts of a file in order."""
    blocks: list[Block] = []
    for paragraph in re.split(r"\n\s*\n", text.strip("\n")):
        lines = paragraph.split("\n")
        caption = list(takewhile(lambda line: len(_cells(line)) < 2, lines))
        rows = [_cells(line) for line in lines[len(caption) :]]
        try:
            found = _comparison(rows) if rows and _names_programs(rows[0]) else [_table(rows)]
        except ValueError:
            blocks.append(paragraph)
        else:
            blocks += ["\n".join(caption), *found] if caption else found
    return blocks


def amount(value: str) -> float:
    """Returns the number in a cell such as `1,193 MB`."""
    found = QUANTITY.fullmatch(value)
    if not found:
        raise ValueError(f"{value} is not a quantity")
    return float(found[1].replace(",", ""))


def _cells(line: str) -> list[Cell]:
    return [Cell(found[0], found.start(), found.end()) for found in CELL.finditer(line)]


def _names_programs(head: list[Cell]) -> bool:
    etcd_columns, our_columns = (
        sum(bool(name.fullmatch(c.text)) for c in head) for name in (THEIRS, OURS)
    )
    return etcd_columns > 0 and our_columns > 0 and etcd_columns + our_columns == len(head)


def _columns(head: list[Cell], body: list[list[Cell]]) -> list[Cell]:
    """Returns the column headings.

    Adds an empty heading if the rows have labels to the left of all headings. Splits a heading at a
    single space if some row has a cell that ends where each half of the heading ends.
    """
    if not body or any(QUANTITY.fullmatch(cell.text) for cell in head):
        raise ValueError("no headings")
    ends = [{cell.end for cell in row} for row in body]
    columns = []
    for cell in head:
        start = cell.start
        for at in (cell.start + space.start() for space in re.finditer(" ", cell.text)):
            if any({at, cell.end} <= row for row in ends):
                columns.append(Cell(cell.text[start - cell.start : at - cell.start], start, at))
                start = at + 1
        columns.append(Cell(cell.text[start - cell.start :], start, cell.end))
    first = columns[0].start
    if any(row[0].start == 0 and row[0].end < first for row in body):
        columns.insert(0, Cell("", 0, 1))
    return columns


def _placed(row: list[Cell], columns: list[Cell]) -> list[str]:
    """Puts each cell into the column whose heading it overlaps most."""
    placed = [""] * len(columns)
    for cell in row:
        overlaps = [min(cell.end, c.end) - max(cell.start, c.start) for c in columns]
        at = overlaps.index(max(overlaps))
        aligned = cell.end == columns[at].end and QUANTITY.fullmatch(cell.text)
        if placed[at] or not (aligned or sum(overlap > 0 for overlap in overlaps) == 1):
            raise ValueError(f"{cell.text} is not under one heading")
        placed[at] = cell.text
    return placed


def _table(rows: list[list[Cell]]) -> Table:
    """Omits the columns that have no value in any row."""
    if not rows:
        raise ValueError("no columns")
    columns = _columns(rows[0], rows[1:])
    body = [_placed(row, columns) for row in rows[1:]]
    used = [at for at in range(len(columns)) if any(row[at] not in ("", "-") for row in body)]
    return Table([columns[at].text for at in used], [[row[at] for at in used] for row in body])


def _comparison(rows: list[list[Cell]]) -> list[Block]:
    """The first row names the programs. Either a second row of headings names the quantities, or
    the label of each row starts with its quantity."""
    programs, *rest = rows
    if rest and not any(QUANTITY.fullmatch(cell.text) for cell in rest[0]):
        blocks = _by_column(programs, rest[0], rest[1:])
    else:
        blocks = [_by_label(_table(rows))]
    for plot in (plot for block in blocks if isinstance(block, list) for plot in block):
        for values in plot.cases.values():
            if not all(amount(value) >= 0 for value in values.values()) or (
                len({value.partition(" ")[2] for value in values.values()}) > 1
            ):
                raise ValueError("bars need one unit")
    return blocks


def _by_label(table: Table) -> list[Plot]:
    """Consecutive rows with the same first word form a plot, titled with their common words."""
    if table.head[0]:
        raise ValueError("the rows have no labels")
    plots = []
    for _first, group in groupby(table.rows, key=lambda row: row[0].partition(" ")[0]):
        rows = list(group)
        words = zip(*(row[0].split() for row in rows))
        common = " ".join(same[0] for same in takewhile(lambda same: len(set(same)) == 1, words))
        cases = {
            label.removeprefix(common).strip(): {p: v for p, v in zip(table.head[1:], values) if v}
            for label, *values in rows
        }
        if len(cases) < len(rows):
            raise ValueError("two rows have the same label")
        plots.append(Plot(common.rstrip(","), cases))
    return plots


def _by_column(programs: list[Cell], head: list[Cell], body: list[list[Cell]]) -> list[Block]:
    """Each program has the same headings, and its name ends where its last heading ends."""
    columns = _columns(head, body)
    ends = [column.end for column in columns]
    lasts = [ends.index(program.end) for program in programs]
    width = lasts[1] - lasts[0]
    first, after = lasts[0] - width + 1, lasts[-1] + 1
    quantities = [column.text for column in columns[first : first + width]]
    if first < 1 or [column.text for column in columns[first:after]] != quantities * len(programs):
        raise ValueError("the programs have different headings")
    plots = [Plot(quantity, {}) for quantity in quantities]
    others = Table(["", *(column.text for column in columns[after:])], [])
    for row in body:
        left = [cell for cell in row if cell.end <= columns[first - 1].end or cell.start == 0]
        placed = _placed(row[len(left) :], columns)
        label = _label(left, columns[:first])
        if any(placed[:first]) or label in plots[0].cases:
            raise ValueError("the row has no label of its own")
        if width > 1 and all(at in lasts for at in range(first, after) if placed[at]):
            # One value for each program, such as its memory, belongs to none of the headings.
            values = {p.text: placed[at] for p, at in zip(programs, lasts) if placed[at]}
            plots.append(Plot(label, {"": values}))
        else:
            for offset, plot in enumerate(plots[:width]):
                cells = placed[first + offset : after : width]
                plot.cases[label] = {p.text: value for p, value in zip(programs, cells) if value}
        others.rows.append([label, *placed[after:]])
    return [plots, others] if after < len(columns) else [plots]


def _label(cells: list[Cell], columns: list[Cell]) -> str:
    """Joins the cells on the left of a row, with their headings: `put, clients: 100`."""
    headings = {column.end: f"{column.text}: " for column in columns if column.text}
    return ", ".join(
        (headings.get(cell.end, "") if cell.start else "") + cell.text for cell in cells
    )
