"""Converts code listings to lines that wrap. Line numbers and diff markers, which the site draws
with CSS, become text, so that they survive greyscale printing and e-readers that ignore styles."""

from collections.abc import Container, Iterable, Iterator
from itertools import groupby

from book.paper import tree
from book.paper.tree import Element

Run = tuple[str, str]  # a Pygments class (possibly empty) and its text
MARKS = {"x-add": "+", "x-del": "−", "x-ctx": " ", "x-gap": " "}


def rewrite(page: Element, coloured: Container[str]) -> None:
    for folded in tree.select(page, ".x-comment", ".x-blank", ".x-key"):
        folded.drop_tree()
    for excerpt in tree.select(page, "figure.excerpt"):
        for piece in excerpt.findall("section"):
            rows = tree.select(piece, ".x-line", ".x-value", ".x-deleted")
            lines = [_numbered(row, coloured, "x-newborn" in excerpt.classes) for row in rows]
            tree.replace(piece, tree.make("div", "listing numbered", *lines))
    for block in tree.select(page, "pre"):
        lines = [_line("line", row) for row in _rows(_runs(block, coloured))]
        tree.replace(block, tree.make("div", "listing plain", *lines))


def _numbered(line: Element, coloured: Container[str], is_all_new: bool) -> Element:
    if "x-value" in line.classes:
        return tree.make("div", "x-value", "→ ", *line)
    kind = next((name for name in line.classes if name in MARKS), "x-add")
    if is_all_new and kind == "x-add":
        kind = "x-ctx"
    number = line.get("data-n") or line.get("data-o") or ""
    label = line.get("data-label")  # in a deliberate bug
    sign = ">" if kind == "x-ctx" and "x-marked" in line.classes else MARKS[kind]
    margin = f"{label:>7} " if label else f"{number:>4} {sign} "
    gutter = tree.make("span", "gutter", margin.replace(" ", "\xa0"))
    note = line.get("data-note")
    return _line(f"line {kind}", [("", note)] if note else _rows(_runs(line, coloured))[0], gutter)


def _line(classes: str, row: list[Run], *before: Element) -> Element:
    pieces = [tree.make("span", name, text) if name else text for name, text in row]
    return tree.make("div", classes, *before, tree.make("code", "", *(pieces or ["\xa0"])))


def _runs(element: Element, coloured: Container[str], outer: str = "") -> Iterator[Run]:
    """Flattens the markup, dropping uncoloured spans, which cost rendering time and file size."""
    name = element.get("class") if element.get("class") in coloured else outer
    yield name, element.text or ""
    for child in element:
        yield from _runs(child, coloured, name)
        yield name, child.tail or ""


def _rows(runs: Iterable[Run]) -> list[list[Run]]:
    rows: list[list[Run]] = [[]]
    for name, same in groupby((run for run in runs if run[1]), key=lambda run: run[0]):
        for at, text in enumerate("".join(text for _, text in same).split("\n")):
            if at:
                rows.append([])
            if text:
                rows[-1].append((name, text))
    return rows[:-1] if len(rows) > 1 and not rows[-1] else rows
