"""Chooses the functions that a tree created with `--essentials` leaves to the reader."""

from __future__ import annotations

import re
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path

from book.own import messages, passages
from book.own.bodies import Function
from weave.story import Stage

EXCEPTIONS = tomllib.loads(Path(__file__).with_name("essentials.toml").read_text(encoding="utf-8"))
MIN_STATEMENTS = 3
DISPATCH = re.compile(r"\bswitch \((?:m\.type|state\(\)|type)\)")


def includes(stage: Stage, path: str, function: Function) -> bool:
    """Whether the chapter teaches a function that is new at `stage`: the chapter shows it unfolded
    and names it in the text of the same section, and the function is not routine."""
    shown = passages.find(stage, path, function.name)
    if not shown or shown.folded or function.name.rpartition("::")[2] not in shown.passage.names:
        return False
    if any(matches(pattern, path, function) for pattern in EXCEPTIONS["written"]):
        return True
    if any(matches(pattern, path, function) for pattern in EXCEPTIONS["supplied"]):
        return False
    code = messages.without_messages(function.body)
    formats_text = '"' in code
    return code.count(";") >= MIN_STATEMENTS and not DISPATCH.search(code) and not formats_text


def matches(pattern: str, path: str, function: Function) -> bool:
    return fnmatchcase(path, pattern) or fnmatchcase(f"::{function.name}", f"*::{pattern}")
