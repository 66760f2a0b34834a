"""What the reader hears of a tree: its tests, its holes, its conflicts."""

from __future__ import annotations

import re
from dataclasses import replace

from book.common import terminal
from book.common.paths import shown
from book.exercises import loop
from book.exercises.judge import Verdict
from book.own import needed, steps
from book.own.folder import Folder

FEW = 5  # lines of a list that is longer
HOLE = re.compile(r"yours to write: (.+)$", re.MULTILINE)  # chapter, name; both may have commas


def verdicts(own: Folder, heard: list[Verdict], whole: bool) -> None:
    """The first failure, the others as a number; every line if `whole`, or if it can't compile."""
    broken = [verdict for verdict in heard if verdict.broken]
    said = [text for verdict in broken or heard for text in verdict.said]
    if whole or broken:
        _lines(said)
        _printed(heard)
        return
    ran, left = sum(verdict.ran for verdict in heard), own.holes()
    failed = _failures(said, [name for _, _, name in left])
    _lines(failed[0] if failed else [])
    if failed[1:]:
        terminal.line(
            f"    … and {many(len(failed) - 1, 'test')} more; use --filter '*' to show all failures"
        )
    terminal.line(f"✓ {ran - len(failed)} of {many(ran, 'test')} pass", "green")
    _printed(heard)
    terminal.line()
    if failed:
        if left:
            terminal.line(f"{many(len(left), 'function')} to write: ./book own status lists them.")
        met = _met(failed[0], [name for _, _, name in left])
        if met is None or met == len(left):
            terminal.line("Next: fix this failure, then run ./book own check")
        else:
            path, line, name = left[met]
            terminal.line(f"Next: {name} in {shown(own.place / path)}:{line}")
    if not failed:
        terminal.line(f"{own.stage} is done: {own.chapter}.", "bold green")
        _still_open(own, [name for _, _, name in left])
        terminal.line("Next: ./book own next")


def _printed(heard: list[Verdict]) -> None:
    """But for what the holes say: each test that meets one says it again."""
    for verdict in heard:
        printed = [text for text in verdict.printed if not HOLE.match(text)]
        loop.heard(replace(verdict, printed=printed))


def _failures(said: list[str], holes: list[str]) -> list[list[str]]:
    """The lines of each failure: first what is written and wrong, then by the hole that it met."""
    found: list[list[str]] = []
    for text in said:
        if text.startswith("✗"):
            found.append([])
        if not text.startswith("✓"):
            found[-1].append(text)

    def rank(lines: list[str]) -> int:
        met = _met(lines, holes)
        return 0 if met is None else 1 + met

    return sorted(found, key=rank)


def _met(failure: list[str], holes: list[str]) -> int | None:
    """Which open function it came to, if any; one behind the last if that is not in the list."""
    said = HOLE.search("\n".join(failure))
    if not said:
        return None
    return next((at for at, each in enumerate(holes) if said[1].endswith(f", {each}")), len(holes))


def _still_open(own: Folder, names: list[str]) -> None:
    """The tests of a stage pass without some functions, which others will come to."""
    if names:
        terminal.line(
            f"{many(len(names), 'function')} still to write, which these tests do not call:"
        )
    for name in names[:FEW]:
        terminal.line(f"  {name}   {needed.why(own, name)}".rstrip())
    if len(names) > FEW:
        terminal.line(f"  … and {len(names) - FEW} more: ./book own status")


def _lines(said: list[str]) -> None:
    for text in said:
        terminal.line(text, {"✓": "green", "✗": "bold red"}.get(text[:1]))


def holes_left(own: Folder, most: int = FEW) -> None:
    """Which functions are to be written, and which could not be left open."""
    left = own.holes()
    for path, line, name in left[:most]:
        terminal.line(f"to write {shown(own.place / path)}:{line}   {name}")
    if len(left) > most:
        terminal.line(f"         … and {len(left) - most} more: ./book own status")
    if whole := steps.whole(own.stage):
        terminal.line(f"provided {', '.join(whole)}: the compiler needs the body")


def conflicts(own: Folder) -> None:
    for path, line in own.conflicts():
        terminal.line(
            f"conflict {shown(own.place / path)}:{line}   your version above, the book's below",
            "yellow",
        )


def many(count: int, what: str) -> str:
    return f"{count} {what}{'' if count == 1 else 's'}"
