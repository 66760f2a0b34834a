"""Renumbers a scenario and the texts about it, so that each group of students gets its own variant.

A variant permutes the node IDs and shifts the log indexes. The sequence of events stays the same.
"""

import random
import re
from collections.abc import Mapping

Names = Mapping[str, str]  # maps an old node ID or log index to its new value

COUNT = re.compile(r"^add-nodes (\d)", re.MULTILINE)
DIRECTIVE = re.compile(r"[a-z]+(?:-[a-z]+)* \d")
NODE_ID = re.compile(r"(?<!nth=)\b\d\b")
CHANGED = re.compile(r"(?<=\b[vlru])\d\b(?!=)")  # the node in a membership change, such as v4 or r2
IN_BRACKETS = re.compile(r"\(.*?\)")
# In these directives, only the first number is a node ID.
FIRST = ("propose ", "compact ", "read-index ")
IN_OUTPUT = re.compile(
    r"^\d(?=: )|\b\d(?=->)|(?<=->)\d\b|(?<=Lead:)\d\b|(?<= [vlru])\d\b", re.MULTILINE
)
IN_PROSE = re.compile(
    r"(?<=[Nn]ode[ \n])\d|(?<=[Nn]odes[ \n])\d(?:(?:,[ \n]|[ \n]and[ \n]|[ \n]or[ \n])\d)*"
)
# Node IDs in an exercise's regular expressions: single IDs, and sorted lists.
IN_PATTERNS = re.compile(
    r"((?:\^|\\n)(?=\d: )|\b(?:crash|restart|from|INFO) |\b(?:Lead|Vote):|\b(?:from|to)=)(\d)"
)
LISTED = re.compile(r"(?<=\\\()\d(?:,\d)+(?=\\\))")
INLINE_DIRECTIVE = re.compile(r"(?<=``)[a-z]+(?:-[a-z]+)* \d(?=``)")
# Every scenario's log starts at index 10, and no other number in a scenario is that large.
INDEXES = range(10, 30)
INDEX = re.compile(r"(?:(?<=index=)|(?<=match=)|(?<=next=)|(?<=Snap=)|(?<![=#]))\b[12]\d\b")
FIRST_INDEXES = 880  # the number of first indexes that keep all of INDEXES at three digits
STRIDE = 389  # coprime to FIRST_INDEXES, so consecutive seeds use each first index once
# Node IDs in a hint, which mixes prose and directives.
IN_HINTS = re.compile(
    IN_PROSE.pattern
    + r"|(?:\b[a-z]+(?:-[a-z]+)+|campaign|compact|crash|partition|propose|restart|stabilize)"
    r"(?: \d\b)+|(?<=drop=)\([\d,]+\)|(?:\bfrom=|\bto=)\d"
)
EXAMPLE = re.compile(r"^((?:   .*\n|\n(?=   ))+)", re.MULTILINE)  # an indented block


def names(text: str, seed: int) -> Names:
    """Returns a permutation of the scenario's node IDs. Seed 0 leaves them unchanged."""
    found = COUNT.search(text)
    old = [str(number) for number in range(1, int(found[1]) + 1)] if found else []
    new = old[:]
    if seed:
        random.Random(seed).shuffle(new)
        if new == old:
            new = new[1:] + new[:1]
    return dict(zip(old, new))


def numbers(text: str, seed: int) -> Names:
    """Returns new node IDs and new log indexes."""
    first = 100 + seed * STRIDE % FIRST_INDEXES if seed else INDEXES[0]
    return {**names(text, seed), **{str(old): str(first + at) for at, old in enumerate(INDEXES)}}


def scenario(text: str, new: Names) -> str:
    """Renumbers a scenario's directives and comments. The caller must run the scenario again to get
    its output."""
    return _shift("".join(_line(line, new) for line in text.splitlines(keepends=True)), new)


def words(text: str, new: Names) -> str:
    """Renumbers the nodes and entries that a question or a rubric mentions."""
    return _shift(IN_PROSE.sub(lambda found: _swap(found[0], new), text), new)


def hint(text: str, new: Names) -> str:
    """Renumbers prose that contains directives."""
    text = IN_HINTS.sub(lambda found: _swap(found[0], new), text)
    return _shift(CHANGED.sub(lambda found: new.get(found[0], found[0]), text), new)


def prose(text: str, new: Names) -> str:
    """Renumbers an exercise's instructions. Indented examples stay unchanged."""

    def renumber(part: str) -> str:
        part = INLINE_DIRECTIVE.sub(lambda found: scenario(found[0], new), part)
        return words(part, new)

    parts = EXAMPLE.split(text)
    return "".join(part if EXAMPLE.match(part) else renumber(part) for part in parts)


def pattern(text: str, new: Names) -> str:
    """Renumbers a regular expression that is matched against a scenario or its output."""
    text = IN_PATTERNS.sub(lambda found: found[1] + new.get(found[2], found[2]), text)
    return LISTED.sub(lambda found: _swap_all(f"({found[0]})", new)[1:-1], text)


def same(one: str, other: str, new: Names) -> bool:
    """Returns whether `other` is the renumbered output `one`, ignoring the order of the lines."""
    renamed = IN_OUTPUT.sub(lambda found: _swap(found[0], new), _shift(one, new))
    lines = [_line(line, new) if DIRECTIVE.match(line) else line for line in renamed.splitlines()]
    return sorted(lines) == sorted(other.splitlines())


def _line(line: str, new: Names) -> str:
    if line.startswith("#"):
        return words(line, new)
    if line.startswith("add-nodes "):
        return IN_BRACKETS.sub(lambda found: _swap_all(found[0], new), line)
    if line.startswith(FIRST):
        return NODE_ID.sub(lambda found: new.get(found[0], found[0]), line, count=1)
    line = IN_BRACKETS.sub(lambda found: _swap_all(found[0], {}), _swap(line, new))
    return CHANGED.sub(lambda found: new.get(found[0], found[0]), line)


def _shift(text: str, new: Names) -> str:
    return INDEX.sub(lambda found: new.get(found[0], found[0]), text)


def _swap(text: str, new: Names) -> str:
    return NODE_ID.sub(lambda found: new.get(found[0], found[0]), text)


def _swap_all(brackets: str, new: Names) -> str:
    """Renumbers and sorts a list of node IDs in parentheses."""
    return f"({','.join(sorted(_swap(brackets[1:-1], new).split(',')))})"
