"""The same conversation with other numbers: so each group can have its own.

Whoever plays which part changes, and where the logs begin. What happens does not.
"""

from __future__ import annotations

import random
import re
from collections.abc import Mapping

Names = Mapping[str, str]  # from the number of a node, or of an entry, to its new one

COUNT = re.compile(r"^add-nodes (\d)", re.MULTILINE)
DIRECTIVE = re.compile(r"[a-z]+(?:-[a-z]+)* \d")
ALONE = re.compile(r"(?<!nth=)\b\d\b")
CHANGED = re.compile(r"(?<=\b[vlru])\d\b(?!=)")  # of members: v4 r2
IN_BRACKETS = re.compile(r"\(.*?\)")
# Only the first number behind these is a node's.
FIRST = ("propose ", "compact ", "read-index ")
IN_ANSWERS = re.compile(
    r"^\d(?=: )|\b\d(?=->)|(?<=->)\d\b|(?<=Lead:)\d\b|(?<= [vlru])\d\b", re.MULTILINE
)
IN_WORDS = re.compile(
    r"(?<=[Nn]ode[ \n])\d|(?<=[Nn]odes[ \n])\d(?:(?:,[ \n]|[ \n]and[ \n]|[ \n]or[ \n])\d)*"
)
# What a pattern looks for in a conversation; and a list of nodes, which is in order.
IN_PATTERNS = re.compile(
    r"((?:\^|\\n)(?=\d: )|\b(?:crash|restart|from|INFO) |\b(?:Lead|Vote):|\b(?:from|to)=)(\d)"
)
LISTED = re.compile(r"(?<=\\\()\d(?:,\d)+(?=\\\))")
ASKED = re.compile(r"(?<=``)[a-z]+(?:-[a-z]+)* \d(?=``)")
# Every conversation begins at entry 10, and nothing else in it counts that far.
INDEXES = range(10, 30)
INDEX = re.compile(r"(?:(?<=index=)|(?<=match=)|(?<=next=)|(?<=Snap=)|(?<![=#]))\b[12]\d\b")
BEGINNINGS = 880  # with three digits, and room for all of INDEXES
STRIDE = 389  # it has no divisor in common with these, so seeds in a row take each once
# Directives as a hint names them, among its words.
IN_HINTS = re.compile(
    IN_WORDS.pattern
    + r"|(?:\b[a-z]+(?:-[a-z]+)+|campaign|compact|crash|partition|propose|restart|stabilize)"
    r"(?: \d\b)+|(?<=drop=)\([\d,]+\)|(?:\bfrom=|\bto=)\d"
)
EXAMPLE = re.compile(r"^((?:   .*\n|\n(?=   ))+)", re.MULTILINE)  # of a page, what is indented


def names(text: str, seed: int) -> Names:
    """New numbers for the nodes of a conversation. Seed 0 leaves the old ones."""
    found = COUNT.search(text)
    old = [str(number) for number in range(1, int(found[1]) + 1)] if found else []
    new = old[:]
    if seed:
        random.Random(seed).shuffle(new)
        if new == old:
            new = new[1:] + new[:1]
    return dict(zip(old, new))


def numbers(text: str, seed: int) -> Names:
    """New numbers for its nodes, and for its entries."""
    first = 100 + seed * STRIDE % BEGINNINGS if seed else INDEXES[0]
    return {**names(text, seed), **{str(old): str(first + at) for at, old in enumerate(INDEXES)}}


def conversation(text: str, new: Names) -> str:
    """Directives and remarks. What was said to them is to be asked anew."""
    return _shift("".join(_line(line, new) for line in text.splitlines(keepends=True)), new)


def words(text: str, new: Names) -> str:
    """A question, or what earns points, where it names nodes or entries."""
    return _shift(IN_WORDS.sub(lambda found: _swap(found[0], new), text), new)


def hint(text: str, new: Names) -> str:
    """Words with directives among them."""
    text = IN_HINTS.sub(lambda found: _swap(found[0], new), text)
    return _shift(CHANGED.sub(lambda found: new.get(found[0], found[0]), text), new)


def prose(text: str, new: Names) -> str:
    """A page that says what to do. Examples of directives stay as they are."""

    def told(part: str) -> str:
        part = ASKED.sub(lambda found: conversation(found[0], new), part)
        return words(part, new)

    parts = EXAMPLE.split(text)
    return "".join(part if EXAMPLE.match(part) else told(part) for part in parts)


def pattern(text: str, new: Names) -> str:
    """What is looked for in what was said, or in what a reader has written."""
    text = IN_PATTERNS.sub(lambda found: found[1] + new.get(found[2], found[2]), text)
    return LISTED.sub(lambda found: _swap_all(f"({found[0]})", new)[1:-1], text)


def same(one: str, other: str, new: Names) -> bool:
    """Do nodes say the same under their new names? Each may say it at another place."""
    renamed = IN_ANSWERS.sub(lambda found: _swap(found[0], new), _shift(one, new))
    asked = [_line(line, new) if DIRECTIVE.match(line) else line for line in renamed.splitlines()]
    return sorted(asked) == sorted(other.splitlines())


def _line(line: str, new: Names) -> str:
    if line.startswith("#"):
        return words(line, new)
    if line.startswith("add-nodes "):
        return IN_BRACKETS.sub(lambda found: _swap_all(found[0], new), line)
    if line.startswith(FIRST):
        return ALONE.sub(lambda found: new.get(found[0], found[0]), line, count=1)
    line = IN_BRACKETS.sub(lambda found: _swap_all(found[0], {}), _swap(line, new))
    return CHANGED.sub(lambda found: new.get(found[0], found[0]), line)


def _shift(text: str, new: Names) -> str:
    return INDEX.sub(lambda found: new.get(found[0], found[0]), text)


def _swap(text: str, new: Names) -> str:
    return ALONE.sub(lambda found: new.get(found[0], found[0]), text)


def _swap_all(brackets: str, new: Names) -> str:
    """Numbers in brackets, in their order."""
    return f"({','.join(sorted(_swap(brackets[1:-1], new).split(',')))})"
