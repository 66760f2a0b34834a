"""The digests of the linked ranges, which reveal that a link now shows different text.

The recorded facts have a row `text TARGET DIGEST` for each range. Unlike the other facts, a digest
survives a change of the pins, and only `./book repin --accept` replaces it. Until then the row ends
in `changed`, so that the check also fails on a machine without etcd's source.

A deleted range has `gone:N` as its digest. N counts the references that have moved to the same
lines, and the row cannot be accepted while the range has more references than that.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from book.etcd_source.references import Reference
from weave import digests
from weave.etcd import facts, links
from weave.etcd.links import Link

PREFIX, GONE = "text ", "gone:"


class Row(NamedTuple):
    link: Link
    digest: str
    is_changed: bool = False

    def __str__(self) -> str:
        return f"{PREFIX}{self.link} {self.digest}" + (" changed" if self.is_changed else "")


def lines(repositories: Mapping[str, Path], link: Link) -> list[str]:
    """Returns the linked lines, or no lines if any of them does not exist."""
    path = repositories[link.repository] / link.path
    found = path.read_text("utf-8", "replace").split("\n") if path.is_file() else []
    if not link.first:
        return found
    return found[link.first - 1 : link.last] if link.last <= len(found) else []


def digest(repositories: Mapping[str, Path], link: Link) -> str:
    return digests.digest(*lines(repositories, link))[:12]


def recorded(root: Path) -> set[Row]:
    """Returns the rows, whichever commits they were recorded for."""
    rows = (line.split() for line in facts.record_lines(root) if line.startswith(PREFIX))
    return {Row(links.parse(target), digest, bool(mark)) for _, target, digest, *mark in rows}


def record(root: Path, rows: Iterable[Row]) -> None:
    """Replaces the rows. Keeps the other facts, and the commits that they were verified against."""
    others = [line for line in facts.record_lines(root) if not line.startswith(PREFIX)]
    text = "\n".join([*others, *sorted(set(map(str, rows)))])
    (root / facts.RECORD).write_text(text + "\n", encoding="utf-8")


def compared(rows: set[Row], linked: set[Link], repositories: Mapping[str, Path]) -> set[Row]:
    """Returns rows for the linked ranges. Adds new ranges, and marks those whose text differs."""
    now = {link: digest(repositories, link) for link in linked}
    kept = {Row(link, old, old != now[link]) for link, old, _ in rows if link in linked}
    new = linked - {row.link for row in kept}
    return kept | {Row(link, now[link]) for link in new if lines(repositories, link)}


def gone(references: Iterable[Reference], rows: set[Row]) -> set[Link]:
    """Returns the deleted ranges that a reference still names."""
    uses = Counter(one.link for one in references)
    deleted = (row for row in rows if row.digest.startswith(GONE))
    return {row.link for row in deleted if uses[row.link] > int(row.digest.removeprefix(GONE))}


def errors(references: Sequence[Reference], known: set[Row], current: set[Row]) -> list[str]:
    """Names each reference whose text has changed, or whose current row is not in the record."""
    changed = {row.link for row in current if row.is_changed}
    verified = {row.link for row in current & known}
    found, deleted = [], gone(references, current)
    for one in references:
        place = f"{one.file}:{one.line}: the text of {one.link}"
        if one.link in deleted:
            found.append(f"{place} is gone; correct or remove the reference")
        elif one.link in changed:
            remedy = f"correct the range, or reread it and run ./book repin --accept {one.link}"
            found.append(f"{place} has changed; {remedy}")
        elif one.link not in verified:
            found.append(f"{place} is not recorded; check the range, and run {facts.REWRITE}")
    return found
