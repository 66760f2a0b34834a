"""Finds the abort and log messages of a function. Tests compare these messages, so a reader who
writes the function must be given their text."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import lru_cache

LITERALS = r'(?:"(?:[^"\\\n]|\\.)*"\s*)+'
DEATH = re.compile(
    rf"\b(?:EXPECT|ASSERT)_(?:DEATH|EXIT)\(.*?,\s*({LITERALS})\)\s*(?:;|<<)", re.DOTALL
)
STATEMENT = r'(?:"(?:[^"\\\n]|\\.)*"|[^";])*;'  # the rest of a statement
LOGGING = re.compile(rf"(?<![\w.])(?:info|debug|(?:config_\.)?logger_?)\({STATEMENT}")


@lru_cache(maxsize=4096)
def death_test_patterns(test: str) -> tuple[str, ...]:
    """Returns the regular expressions of the death tests in a test file."""
    return tuple(filter(None, map(_joined, DEATH.findall(test))))


def abort_messages(body: str, wanted: Iterable[str]) -> list[str]:
    """Returns the string literals of a function that match one of the patterns `wanted`."""
    texts = dict.fromkeys(map(_joined, re.findall(LITERALS, body)))
    return [text for text in texts if " " in text and any(re.search(each, text) for each in wanted)]


def _joined(literals: str) -> str:
    """Concatenates adjacent string literals."""
    return "".join(re.findall(r'"((?:[^"\\\n]|\\.)*)"', literals))


def log_statements(body: str) -> list[list[str]]:
    """Returns the lines of each statement of a function that writes to the log."""
    found = [[text.strip() for text in one.split("\n")] for one in LOGGING.findall(body)]
    return [[first, *(f"    {text}" for text in rest)] for first, *rest in found]


def other_texts(body: str) -> list[str]:
    """Returns the string literals of a function that are neither logged nor a check's message."""
    texts = map(_joined, re.findall(LITERALS, without_messages(body).replace("'\"'", "")))
    return list(dict.fromkeys(filter(None, texts)))


def without_messages(body: str) -> str:
    """Returns the code of a function without its comments, log statements and checks' messages."""
    code = re.sub(r"(?:^|\s)//.*", "", LOGGING.sub("", body))
    return re.sub(rf"\bRAFT_CHECK\({STATEMENT}", ";", code)
