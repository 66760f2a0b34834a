"""Students' names, as folders and tables have them."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Collection

# Behind the name, in the folders that Moodle makes; the number is another in each assignment.
MOODLES = re.compile(r"_\d+_assignsubmission_.*")


def plain(name: str) -> str:
    """The same for all that people read as one name: a Mac writes an o and its dots."""
    return " ".join(unicodedata.normalize("NFKC", name).casefold().split()).removesuffix(".zip")


def among(name: str, names: Collection[str]) -> str | None:
    """The one of these that is meant, if it is only one."""
    ways: list[Callable[[str], str]] = [str, plain, lambda each: MOODLES.sub("", plain(each))]
    for same in ways:
        if found := [other for other in names if same(other) == same(name)]:
            return found[0] if len(found) == 1 else None
    return None
