"""Finds the heading that explains each declaration of etcd, and our first sentence about it.

The sources are those of the pane's notes: the function pages, and the table of etcd_notes.py.
Tested by tests/test_go_names.py.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from sphinx.application import Sphinx

from bookext import etcd_notes, functions
from weave.etcd import names

SENTENCE = re.compile(r"""(?:`[^`]*`|[^`])*?(?:[.?!]["”)]?(?= )|[。？！]”?|$)""")


@dataclass(frozen=True)
class Heading:
    url: str  # relative to the edition's root
    text: str = ""  # the title of a chapter's section; empty for a function page
    sentence: str = ""  # backquotes enclose code


Headings = dict[str, dict[str, Heading]]  # by file, and then by the declaration's name


def first_sentence(paragraph: str) -> str:
    found = SENTENCE.match(paragraph)
    return found[0] if found else paragraph


def _named_by(key: str, path: str, recorded: names.Names) -> Iterator[str]:
    """Yields the declarations that a row of the table is about. A row for some lines of a function
    does not explain the function, but a row for some lines of a type explains their fields."""
    row = etcd_notes.KEY.fullmatch(key)
    if row and not row["first"]:
        yield key
    elif row:
        lines = range(int(row["first"]), int(row["last"]) + 1)
        members = (one for one in recorded.declarations_in(path) if one.line in lines)
        yield from (one.name for one in members if one.kind in ("field", "interface-method"))


def of_book(app: Sphinx) -> Headings:
    """Returns the headings among the pages that this build has read."""
    notes, recorded = etcd_notes.Notes(app), names.recorded(Path(app.srcdir))
    found: Headings = {}
    for path, rows in notes.table.items():
        for key, value in rows.items():
            if section := notes.section(value.partition(" ")[0]):
                named = _named_by(key, path, recorded)
                found.setdefault(path, {}).update(dict.fromkeys(named, Heading(**section)))
    for one in functions.explanations(app.env):
        heading = Heading(one.uri(app.builder), sentence=first_sentence(one.text))
        found.setdefault(one.path, {})[one.name] = heading
    return found
