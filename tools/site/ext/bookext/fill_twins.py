"""Finds the lines of etcd that do the work of a Fill exercise's functions: their Go twins."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from bookext.etcd_notes import Part
from bookext.fill_answers import FIGURE, Answer, data
from bookext.functions import Function

SECTION = re.compile(r'(?=<section [^>]*>\s*(?:<span id="[^"]*"></span>\s*)*<h\d)')


class Lines(NamedTuple):
    path: str
    first: int
    last: int

    def are_in(self, figure: str) -> bool:
        return data(figure, "file") == self.path and any(
            self.first <= number <= self.last for number in _numbers(figure)
        )

    def are_linked_from(self, html: str) -> bool:
        numbers = re.findall(rf"/blob/[^/]+/{re.escape(self.path)}#L(\d+)", html)
        return any(self.first <= int(number) <= self.last for number in numbers)


def _numbers(figure: str) -> list[int]:
    return [int(number) for number in re.findall(r' data-n="(\d+)"', figure)]


def listed(html: str) -> Iterator[Lines]:
    """Yields the range of each listing of etcd."""
    for figure in FIGURE.findall(html):
        if figure.startswith('<figure class="excerpt x-etcd'):
            yield Lines(data(figure, "file"), min(_numbers(figure)), max(_numbers(figure)))


def find(answer: Answer, body: str, parts: Sequence[tuple[str, Part]]) -> list[Lines]:
    """Returns the twins among the `parts` of etcd's files. `body` has our listings marked.

    A twin has our function's name, or its note in the source pane names our function. If a function
    has no such twin, the Go that its step lists or explains counts, as do listings that it links.
    That also holds if the notes name our function only after another one.
    """
    located = [
        (Lines(path, part.lines.first, part.lines.last), part)
        for path, part in parts
        if not part.lines.is_type
    ]
    named = [
        [
            lines
            for lines, part in located
            if part.ours.partition(" ")[0] == symbol.qualified
            or part.lines.name.rpartition(".")[2].lower() == symbol.name.lower()
        ]
        for symbol in answer.symbols
    ]
    found = {lines for group in named for lines in group}
    asked = {symbol.qualified for symbol in answer.symbols}
    found |= {lines for lines, part in located if asked & {*part.ours.split()}}
    if not all(named):
        mark = f'data-answers="{answer.exercise.id}"'
        steps = "".join(section for section in SECTION.split(body) if mark in section)
        anchors = {f"{answer.exercise.chapter}#{id}" for id in re.findall(r' id="(.*?)"', steps)}
        found |= {*listed(steps), *(lines for lines, part in located if part.section in anchors)}
        found |= {lines for lines in listed(body) if lines.are_linked_from(steps)}
    return _merged(sorted(found))


def of_function(answer: Answer, function: Function) -> list[Lines]:
    """Returns the branches that name one of the answer's functions. If that function also has the
    name of etcd's function, all branches are its twins. A type gives no answer away."""
    if function.is_type:
        return []
    asked = {symbol.qualified for symbol in answer.symbols}
    branches = [branch for branch in function.branches if asked & {*branch.ours}]
    name = function.name.rpartition(".")[2].lower()
    if branches and any(symbol.name.lower() == name for symbol in answer.symbols):
        branches = function.branches
    return _merged([Lines(one.link.path, one.link.first, one.link.last) for one in branches])


def _merged(ranges: list[Lines]) -> list[Lines]:
    found: list[Lines] = []
    for lines in ranges:
        if found and found[-1].path == lines.path and lines.first <= found[-1].last:
            found[-1] = found[-1]._replace(last=max(lines.last, found[-1].last))
        else:
            found.append(lines)
    return found
