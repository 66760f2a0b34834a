"""The directive `needs`: a table of the Debian packages that `./book` installs."""

from collections.abc import Iterator
from itertools import groupby
from typing import Any

from docutils import nodes
from docutils.statemachine import StringList
from sphinx.util.docutils import SphinxDirective

from book.setup import needs

HEAD = (".. list-table::", "   :header-rows: 1", "   :widths: 26 44 30", "")


def rows(reading: bool) -> Iterator[tuple[str, str, str]]:
    """Yields the rows for the packages that reading needs, or else for all other packages.

    Adjacent packages with the same purpose share a row.
    """
    by_name: dict[str, needs.Need] = {}
    for group in ("read", "deep", *needs.GROUPS):
        for need in needs.GROUPS[group]:
            by_name.setdefault(need.name, need)
    chosen = [need for need in by_name.values() if (need in needs.GROUPS["read"]) == reading]
    for (use, without), grouped in groupby(chosen, lambda need: (need.use, need.without)):
        same_use = list(grouped)
        purpose = " ".join([_sentence(use), *(need.why for need in same_use if need.why)])
        yield ", ".join(map(_name, same_use)), purpose, _sentence(without)


def _name(need: needs.Need) -> str:
    return f"``toolchain.sh {need.name}``" if need.is_toolchain else need.name


def _sentence(text: str) -> str:
    keeps_case = text.startswith(("raft", "canonical", "clang"))
    return (text if keeps_case else text[0].upper() + text[1:]).replace("`", "``") + "."


class Needs(SphinxDirective):
    """The argument selects the packages: `reading` or `others`."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        self.env.note_dependency(needs.__file__)
        lines = list(HEAD)
        for row in [("Package", "For what", "Without it"), *rows(self.arguments[0] == "reading")]:
            lines += [f"   * - {row[0]}", f"     - {row[1]}", f"     - {row[2]}"]
        container = nodes.Element()
        self.state.nested_parse(StringList(lines, source=needs.__file__), 0, container)
        return container.children


def setup(app: Any) -> None:
    app.add_directive("needs", Needs)
