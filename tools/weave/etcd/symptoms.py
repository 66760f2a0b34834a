"""Reads the entries of the chapters' *Symptoms* from their source, without Sphinx."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from weave.etcd import origins

# The directive, and its paragraphs before the first field.
HEAD = re.compile(r"^\.\. symptom:: +(\S+)\n((?:\n| +(?!:Cause:)\S.*\n)*)", re.MULTILINE)
LITERAL = re.compile(r"``([^`]+)``( \()?")
SOURCE = re.compile(r" \([^()]*(?::etcd:|`__)[^()]*\)")  # parentheses with a link


@dataclass(frozen=True)
class Entry:
    """`title` is plain English text. `messages` are the same in every edition."""

    name: str
    title: str
    messages: tuple[str, ...]
    file: str
    line: int


def parse(text: str, file: str) -> Iterator[Entry]:
    """Yields a page's entries. A message is code above the cause that parentheses follow."""
    for found in HEAD.finditer(text):
        first = " ".join(found[2].strip().partition("\n\n")[0].split())
        messages = tuple(
            code
            for code, has_source in LITERAL.findall(" ".join(found[2].split()))
            if has_source and not re.fullmatch(r"--\S+|(etcd|grpc|process)_\S+", code)
        )
        title = SOURCE.sub("", first).replace("``", "").rstrip(".")
        yield Entry(found[1], title, messages, file, text.count("\n", 0, found.start()) + 1)


def in_book(root: Path) -> list[Entry]:
    pages = sorted(root.glob("chapters/*.rst"))
    return [e for p in pages for e in parse(p.read_text(encoding="utf-8"), f"chapters/{p.name}")]


def spelling(message: str) -> str:
    """Returns what two quotations of one message share, whatever their values and prefixes."""
    return " … ".join(origins.fixed_parts(origins.PREFIX.sub("", message)))


def duplicates(entries: Iterable[Entry]) -> Iterator[str]:
    """Yields an error for each name or message that an earlier entry already has."""
    owners: dict[str, Entry] = {}
    for entry in entries:
        for key in (f"name `{entry.name}`", *(f"message `{spelling(m)}`" for m in entry.messages)):
            if (owner := owners.setdefault(key, entry)) is not entry:
                yield (
                    f"{entry.file}:{entry.line}: the entry at {owner.file}:{owner.line} already "
                    f"has the {key}; keep one entry, and link it with :symptom:`{owner.name}`"
                )
