"""Divides a call path (`etcd-walk`) among slides."""

import re
from collections.abc import Sequence

from docutils import nodes

from bookext.deck_text import divided, without_asides

LINES = range(5, 12)  # on one slide

# An aside names a variable, as in "the WAL, w," or "the WAL (w)", for a tour of etcd's source.
VARIABLE = re.compile(r"false|[a-z]{1,4}(?:\.[a-z]{1,2})?")
BEFORE_ASIDE = re.compile(r"(?<=\w),\s+$|\s*[(（]$")
AFTER_ASIDE = re.compile(r"^(?:[,)）]|(?=\.))")

Parts = list[nodes.Element]  # the legs of goroutines, and the hand-offs between them


def groups(parts: Parts) -> list[Parts]:
    """Divides at hand-offs, or also between calls if a slide would be too full or too empty."""
    parts = [part.deepcopy() for part in parts]
    for line in (line for part in parts for line in part.findall(nodes.paragraph)):
        line[:] = without_asides(line, _is_variable, BEFORE_ASIDE, AFTER_ASIDE)
    found = _divided(parts)
    if all(_lines(group) in LINES for group in found):
        return found
    return _divided([piece for part in parts for piece in _single_calls(part)])


def _is_variable(node: nodes.Node) -> bool:
    return isinstance(node, nodes.literal) and bool(VARIABLE.fullmatch(node.astext()))


def _is_leg(part: nodes.Element) -> bool:
    return "walk-leg" in part["classes"]


def _lines(parts: Parts) -> int:
    return sum(1 for part in parts for _line in part.findall(nodes.paragraph))


def _single_calls(part: nodes.Element) -> Parts:
    """Divides a leg into one leg for each outermost call."""
    if not _is_leg(part):
        return [part]
    name, calls = part.children
    lists = (nodes.bullet_list("", call.deepcopy()) for call in calls)
    return [nodes.container("", name.deepcopy(), one, classes=part["classes"]) for one in lists]


def _divided(parts: Parts) -> list[Parts]:
    """A hand-off stays on the slide of the leg that it ends."""
    pieces: list[Parts] = []
    for part in parts:
        if _is_leg(part):
            pieces.append([])
        pieces[-1].append(part)
    return list(map(_merged, divided(pieces, lambda some: _lines(_merged(some)), LINES[-1])))


def _merged(pieces: Sequence[Parts]) -> Parts:
    """Returns copies of the parts, in which the adjacent legs of a goroutine are one leg again."""
    found: Parts = []
    for part in (part.deepcopy() for piece in pieces for part in piece):
        if found and _is_leg(part) and _is_leg(found[-1]):
            found[-1][1].extend(part[1].children)
        else:
            found.append(part)
    return found
