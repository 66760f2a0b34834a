"""Finds and updates answers that were saved before the book moved some of its files.

tools/package/moved.toml lists the moves. Only a file's path and the paths in its #include lines
change. tools/site/play/js/exercises/migration.js does the same for answers in a browser.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

from book.common import saved
from book.common.paths import ROOT
from book.common.refusal import Refusal
from weave import moved, story
from weave.cpp import lexer

INCLUDE = re.compile(r'(#[ \t]*include[ \t]*["<])([^">\n]+)')


@cache
def moves(stage: str, root: Path = ROOT) -> dict[str, str]:
    """Returns the new path of each file that has left its old path, for the files of `stage` in the
    book at `root`."""
    files = set(story.load(root).files_alive(stage)) if stage else set()
    paths = moved.load(root / "tools" / "package" / moved.TABLE.name).paths
    return {a: b for a, b in paths.items() if a not in files and b in files}


def with_new_includes(stage: str, text: str, root: Path = ROOT) -> str:
    def replace(found: re.Match[str]) -> str:
        new = moves(stage, root).get(f"code/{found[2]}")
        return found[1] + new.removeprefix("code/") if new else found[0]

    return INCLUDE.sub(replace, text)


def mentions_old_path(stage: str, text: str) -> bool:
    paths = re.findall(r"(?:code/)?(\w+/[\w/]+\.[ch]pp)", text)
    return any(f"code/{path}" in moves(stage) for path in paths)


def old_copies(stage: str, folder: Path, path: str) -> list[str]:
    """Returns the former paths of `path` at which the exercise's `folder` has a file."""
    former = (old for old, new in moves(stage).items() if new == path)
    return [old for old in former if saved.in_any_case(folder / old).is_file()]


def answer_paths(stage: str, folder: Path, starter: dict[str, str]) -> dict[str, str]:
    """Returns, for each file of the starter, the path of the reader's version in `folder`. A former
    path is chosen if the current path has no file, or has only the starter."""
    found = {}
    for path, text in starter.items():
        old, current = old_copies(stage, folder, path), saved.in_any_case(folder / path)
        found[path] = old[0] if old and (not current.exists() or has_text(current, text)) else path
    return found


def has_text(file: Path, text: str) -> bool:
    """Whether `file` contains exactly `text`, apart from its encoding and line endings."""
    if file.is_symlink() or not file.is_file() or file.stat().st_size > 4 * len(text) + 2:
        return False
    with suppress(Refusal, OSError):
        return saved.text(file.read_bytes(), file.name) == text
    return False


def same_code(one: str, other: str) -> bool:
    """Whether two C++ texts differ at most in their comments and in the order of their includes,
    as the starters of two releases do."""

    def lines(text: str) -> Iterator[str]:
        code = lexer.TOKEN.sub(lambda found: "" if found[0][0] == "/" else found[0], text)
        return filter(None, map(str.strip, code.splitlines()))

    def normal(text: str) -> tuple[set[str], list[str]]:
        includes = {line for line in lines(text) if INCLUDE.match(line)}
        return includes, [line for line in lines(text) if line not in includes]

    return normal(one) == normal(other)


def rewrite_includes(stage: str, file: Path) -> None:
    """Updates the #include lines of a file, and keeps every other byte."""
    before = file.read_bytes()
    after = with_new_includes(stage, before.decode("latin-1")).encode("latin-1")
    if after != before:
        temporary = file.with_name(f".{file.name}.tmp")
        temporary.write_bytes(after)
        temporary.replace(file)
