"""Checks State Machine Safety and Leader Completeness on the events of driver/events.hpp.
Different members report the events, so they may be read in any order."""

import re
from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from book.cluster.notices import Notice

Event = dict[str, Any]
STATE_MACHINE_SAFETY = "INV-COMMIT-4 (State Machine Safety)"


@dataclass(frozen=True, slots=True)
class Applied:
    """A member's report that it applied an entry while it was in `term`."""

    by: str
    term: int
    index: int
    entry_term: int
    data: bytes  # only the beginning
    checksum: int | None  # of all the data

    @property
    def key(self) -> str:
        """The key that the entry puts, or ""."""
        put = re.match(rb"\S+ PUT /kv/(\S+)", self.data)
        return put[1].decode(errors="replace") if put else ""

    def __str__(self) -> str:
        other = "an entry" if self.data else "an empty entry"
        what = f"a put of “{self.key}”" if self.key else other
        return f"{self.by} applied {what} of term {self.entry_term}"


@dataclass(frozen=True, slots=True)
class Elected:
    by: str
    term: int
    runs: list[tuple[int, int]]  # the first index and the term of each run of equal terms
    last_index: int

    def lacks(self, entry: Applied) -> bool:
        """Whether the entry was committed before this leader's term, but is not in its log."""
        if self.term <= entry.term:
            return False
        if not 1 <= entry.index <= self.last_index:
            return True
        run = bisect_right(self.runs, entry.index, key=lambda run: run[0]) - 1
        return self.runs[run][1] != entry.entry_term


class History:
    def __init__(self) -> None:
        self.size = 0  # the number of entries and runs that are stored
        self._applied: dict[int, Applied] = {}  # the report with the lowest term, by index
        self._elected: list[Elected] = []

    def add(self, event: Event) -> Iterator[tuple[str, int, Notice]]:
        """Yields the violations that the event reveals, as arguments for `Watch.report`."""
        by, term = event["by"], event.get("term", 0)
        if event["kind"] == "apply":
            content = event["entryTerm"], bytes(event["data"]), event.get("checksum")
            entry = Applied(by, term, event["index"], *content)
            known = self._applied.setdefault(entry.index, entry)
            self.size += known is entry
            if content != (known.entry_term, known.data, known.checksum):
                yield "entries", 0, _different(known, entry)  # once, because more usually follow
            elif known is entry or term < known.term:
                self._applied[entry.index] = entry
            else:
                return
            for leader in self._elected if entry.key else ():
                if leader.lacks(entry):
                    yield "log", leader.term, _lost(leader, entry)
                    return
        elif event.get("state") == "StateLeader":
            log = event["log"]
            runs = [(at + 1, one) for at, one in enumerate(log) if at == 0 or one != log[at - 1]]
            leader = Elected(by, term, runs, len(log))
            self._elected.append(leader)
            self.size += 1 + len(runs)
            for entry in self._applied.values():
                if leader.lacks(entry) and entry.key:
                    yield "log", term, _lost(leader, entry)
                    return


def _different(one: Applied, other: Applied) -> Notice:
    names = " and ".join(sorted({one.by, other.by}))
    how = " with other data" if one.entry_term == other.entry_term else ""
    return Notice(
        f"{names} applied different entries at index {one.index}.",
        f"That violates {STATE_MACHINE_SAFETY}: all members apply the same entry at an index. "
        f"Here, {one}, and {other}{how}.",
    )


def _lost(leader: Elected, entry: Applied) -> Notice:
    return Notice(
        f"The put of “{entry.key}” is lost: {leader.by} became the leader of term "
        f"{leader.term} without the committed entry {entry.index}.",
        "That violates Leader Completeness: a leader has every entry that was committed in "
        "an earlier term. The property depends on INV-ELECTION-3 (voters compare logs), "
        "and on committing only what a majority has stored.",
    )
