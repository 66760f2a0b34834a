"""Identifies students by the names of folders and by the cells of tables."""

import re
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import filterfalse

from book.grading import archives

# Moodle's name for an upload. The participant ID is different in each assignment.
MOODLE_UPLOAD = re.compile(r"(.*?)_(\d+)_assignsubmission_.*")
PARTICIPANT = re.compile(r"participant[ _]?(\d+)")


@dataclass(frozen=True)
class Person:
    """A student. `names` are normalised by `plain`, and may include email and user names."""

    names: frozenset[str]
    participant: str = ""

    @property
    def addresses(self) -> set[str]:
        return {name for name in self.names if "@" in name}

    def may_be(self, other: Person) -> bool:
        """Whether the participant IDs are equal or, if an ID is unknown, a name is shared."""
        if self.participant and other.participant:
            return self.participant == other.participant
        return not self.names.isdisjoint(other.names)


def plain(name: str) -> str:
    """Normalises a name's case, spaces and Unicode form. macOS stores ö as two code points."""
    return archives.SUFFIX.sub("", " ".join(unicodedata.normalize("NFKC", name).casefold().split()))


def identify(label: str) -> Person:
    """The student whom a folder's name or a table's cell refers to."""
    name = plain(label)
    if upload := MOODLE_UPLOAD.fullmatch(name):
        anonymous = upload[1] == "participant"
        return Person(frozenset([] if anonymous else [upload[1].strip()]), upload[2])
    if listed := PARTICIPANT.fullmatch(name):
        return Person(frozenset(), listed[1])
    return Person(frozenset([name] if name else []))


def identify_all(labels: Iterable[str]) -> dict[str, Person]:
    return {label: identify(label) for label in labels}


def participant(identifier: str) -> str:
    """The ID in the column Identifier of Moodle's worksheet."""
    found = re.search(r"\d+$", identifier.strip())
    return found[0] if found else ""


def differ(one: Person, other: Person) -> bool:
    """Whether both people have names, and the names share no word. Moodle may reorder or simplify a
    name."""
    first, second = _words(one), _words(other)
    return bool(first and second) and first.isdisjoint(second)


def _words(person: Person) -> set[str]:
    """The words of the names, in any script and without accents. Each name also counts as one word,
    because a Chinese name may be written with or without a space."""
    found = set()
    for name in person.names - person.addresses:
        letters = unicodedata.normalize("NFKD", name)
        words = re.findall(r"[^\W\d_]+", "".join(filterfalse(unicodedata.combining, letters)))
        found |= {*words, "".join(words)}
    return found - {""}
