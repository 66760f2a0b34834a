"""Line-based lint rules: file length, line width, unresolved markers and white space."""

import re
from collections.abc import Iterator

from weave.errors import WeaveError
from weave.trees.guards import CONDITIONAL
from weave.trees.history import History

MAX_LINES, MAX_TEST_LINES, MAX_COLUMNS = 400, 800, 90
LEFTOVER = re.compile(r"\b(TODO|FIXME|XXX|HACK|WIP|TBD|NOCOMMIT|TO-FILL)\b(?!\([^)]+\))")


def check(file: str, text: str) -> Iterator[WeaveError]:
    lines = text.splitlines()
    count = sum(not CONDITIONAL.match(line) for line in lines)
    limit = MAX_TEST_LINES if file.endswith(("_test.cpp", "_test.hpp")) else MAX_LINES
    if count > limit:
        yield WeaveError(
            file,
            limit + 1,
            f"{count} lines; at most {limit}",
            "split the file by responsibility",
        )
    for number, line in enumerate(lines, 1):
        if len(line) > MAX_COLUMNS:
            yield WeaveError(
                file, number, f"{len(line)} columns; at most {MAX_COLUMNS}", "break the line"
            )
        marker = LEFTOVER.search(line)
        if marker:
            yield WeaveError(
                file,
                number,
                f"unresolved {marker[1]} comment",
                f"resolve it, or name its owner: {marker[1]}(name)",
            )
        if line != line.rstrip() or "\t" in line:
            yield WeaveError(
                file, number, "a tab or spaces at the end of the line", "run clang-format"
            )
    if text and not text.endswith("\n"):
        yield WeaveError(file, len(lines), "no newline at the end of the file", "add one")


def leftovers_of_pages(history: History) -> Iterator[WeaveError]:
    for path in history.pages():
        for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
            marker = LEFTOVER.search(line)
            if marker:
                yield WeaveError(
                    path.relative_to(history.root).as_posix(),
                    number,
                    f"unresolved {marker[1]} comment",
                    "resolve it",
                )
