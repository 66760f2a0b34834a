"""Shows the invisible characters in a scenario file, because the runner compares bytes."""

import re
import unicodedata
from pathlib import Path

MAX_LINES = 5  # the most lines to report
NAMES = {" ": "space", "\t": "tab"}


def notes(file: Path, output: str) -> list[str]:
    """A note for each line with invisible characters, from the directive that failed onward."""
    data = file.read_bytes()
    if b"\0" in data:  # UTF-16, which the runner has reported
        return []
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError:
        text = data.decode("cp1252", errors="replace")
    failed = re.search(rf"{re.escape(file.name)}:(\d+):", output)
    found = [
        f"{file}:{number}: remove or replace the invisible characters: {visible(line)}"
        for number, line in enumerate(re.split(r"\r\n?|\n", text), 1)
        if number >= (int(failed[1]) if failed else 1)
        if visible(line) != line and not line.startswith("#")
    ]
    more = [f"{len(found) - MAX_LINES} more lines have invisible characters."] * (
        len(found) > MAX_LINES
    )
    return found[:MAX_LINES] + more


def visible(line: str) -> str:
    """Replaces trailing spaces and all unprintable characters with their names."""
    end = len(line.rstrip())
    return "".join(
        letter if letter.isprintable() and at < end else f"<{_name(letter)}>"
        for at, letter in enumerate(line)
    )


def _name(letter: str) -> str:
    return NAMES.get(letter) or unicodedata.name(letter, "").lower() or f"U+{ord(letter):04X}"
