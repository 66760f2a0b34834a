"""Injects numbered bugs into a source tree. An environment variable selects one at run time, so a
single compilation covers all bugs."""

import tomllib
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal

CATALOGUE = ROOT / "code" / "sim" / "bugs.toml"
HEADER = """#pragma once
#include <cstdlib>
// Which bug this process has; 0: none.
inline const int planted = [] {
  const char* const number = std::getenv("PLANTED");
  return number == nullptr ? 0 : std::atoi(number);
}();
"""


@dataclass(frozen=True)
class Bug:
    name: str
    file: str
    line: str
    right: str
    wrong: str
    known: str = ""


def catalogue(file: Path = CATALOGUE) -> list[Bug]:
    return [Bug(**entry) for entry in tomllib.loads(file.read_text("utf-8"))["bug"]]


def switched(switch: str, wrong: str, right: str, *, statement: bool) -> str:
    """Returns C++ that runs `wrong` if the condition `switch` holds, and otherwise `right`."""
    if statement:
        return f"if ({switch}) {{ {wrong} }} else {{ {right} }}"
    return f"({switch} ? ({wrong}) : {right})"


def plant(tree: Path, bugs: list[Bug]) -> None:
    """Replaces each affected expression or statement with a switch on the bug's number. Several
    bugs may affect the same code."""
    numbers_by_site: dict[tuple[str, str, str], list[int]] = defaultdict(list)
    for number, bug in enumerate(bugs, 1):
        numbers_by_site[bug.file, bug.line, bug.right].append(number)
    for (file, line, right), numbers in numbers_by_site.items():
        path = tree / file
        text = path.read_text("utf-8")
        if text.count(line) != 1 or line.count(right) != 1:
            raise Refusal(
                f"cannot inject bugs into {file}: `{line}` does not occur exactly once",
                f"fix the definition of the bug {bugs[numbers[0] - 1].name!r}",
            )
        choice = right if right.endswith(";") else f"({right})"
        for number in reversed(numbers):
            wrong = bugs[number - 1].wrong
            choice = switched(f"planted == {number}", wrong, choice, statement=right.endswith(";"))
        text = text.replace(line, line.replace(right, choice))
        if '#include "planted.hpp"' not in text:
            text = '#include "planted.hpp"\n' + text
        path.write_text(text, "utf-8")
