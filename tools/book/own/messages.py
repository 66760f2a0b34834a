"""Finds the abort messages, log statements and other strings of a function."""

import re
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


def abort_messages(body: str) -> list[str]:
    """Returns the messages of a function's checks."""
    return literals(" ".join(re.findall(rf"\b(?:RAFT_CHECK|checkFailed)\({STATEMENT}", body)))


def _joined(literals: str) -> str:
    """Concatenates adjacent string literals."""
    return "".join(re.findall(r'"((?:[^"\\\n]|\\.)*)"', literals))


def log_statements(body: str) -> list[list[str]]:
    """Returns the lines of each statement of a function that writes to the log."""
    found = [[text.strip() for text in one.split("\n")] for one in LOGGING.findall(body)]
    return [[first, *(f"    {text}" for text in rest)] for first, *rest in found]


def other_texts(body: str) -> list[str]:
    """Returns the string literals of a function that are neither logged nor a check's message."""
    return list(dict.fromkeys(filter(None, literals(without_messages(body)))))


def without_messages(body: str) -> str:
    """Returns the code of a function without its comments, log statements and checks' messages."""
    code = re.sub(r"(?:^|\s)//.*", "", LOGGING.sub("", body))
    return re.sub(rf"\bRAFT_CHECK\({STATEMENT}", ";", code)


def literals(code: str) -> list[str]:
    """Returns the string literals of `code` in order, with adjacent literals concatenated."""
    return [_joined(one) for one in re.findall(LITERALS, code.replace("'\"'", ""))]
