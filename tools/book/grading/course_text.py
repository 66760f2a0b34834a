"""Reads course.toml as people type it: with pasted characters, and with `due` in any spelling."""

import re
import tomllib
from contextlib import suppress
from datetime import tzinfo
from typing import Any

from book.common.refusal import Refusal
from book.exercises import releases
from book.grading import dates

# Word processors and web pages substitute these characters.
PASTED = str.maketrans("\u00a0\u202f\u2009“”„", '   """', "\u200b\ufeff")
BARE_DUE = re.compile(r"""^([ \t]*due[ \t]*=[ \t]*)([^\s"'#][^"#\n]*)""", re.MULTILINE)
# Without quotes, 1.5.0 is not TOML, and 1.10 is the number 1.1.
BARE_RELEASE = re.compile(r"^(\s*release\s*=\s*)([vV]?\d[\w.,-]*)", re.MULTILINE)


def parsed(text: str) -> dict[str, Any]:
    """Parses TOML, and repairs the text if it is invalid. Raises ValueError if that fails."""
    text = BARE_RELEASE.sub(r'\1"\2"', text)
    with suppress(tomllib.TOMLDecodeError):
        return tomllib.loads(text)
    return tomllib.loads(BARE_DUE.sub(r'\1"\2"', text.translate(PASTED)))


def release(text: str, location: str) -> releases.Release:
    """Reads the value of `release`. `location` begins the message of a Refusal."""
    start, current = f"{location}`release` is {text!r}", releases.current()
    newest = releases.newest()
    remedy = f'write "{newest}" for a new class, or remove the key to grade as {releases.DEFAULT}'
    try:
        found = releases.parse(text)
    except ValueError:
        raise Refusal(f"{start}, which is not a version number", remedy) from None
    if found < releases.DEFAULT:
        raise Refusal(f"{start}, but the oldest tests are those of {releases.DEFAULT}", remedy)
    if found > current:
        raise Refusal(f"{start}, but this book is release {current}", "update the book")
    return found


def resolve_due(table: dict[str, Any], zone: tzinfo | None, location: str) -> None:
    """Replaces the table's `due` with an instant. `location` begins the message of a Refusal."""
    if "due" not in table:
        return
    text = str(table["due"]).strip()
    start, example = f"{location}`due` is {text}, which", "such as 2026-11-02T23:59:00+01:00"
    try:
        moment = dates.parse(text, zone)
    except ValueError as error:
        raise Refusal(f"{start} {error}", f"write a date with a time, {example}") from None
    if moment.date_only:
        raise Refusal(f"{start} has no time of day", f"write a date with a time, {example}")
    due = moment.time if moment.time.tzinfo else moment.time.replace(tzinfo=zone)
    if due.tzinfo is None:
        raise Refusal(
            f"{start} has no UTC offset", f'set zone = "Europe/Berlin" or add an offset, {example}'
        )
    if due.utcoffset() != due.replace(fold=1).utcoffset():
        raise Refusal(f"{start} falls into a change of the clocks", f"add an offset, {example}")
    table["due"] = due
