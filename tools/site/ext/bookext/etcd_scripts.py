"""Writes one script for each file of etcd: its lines for the pane, and its declarations' cards.

A page loads a script when the reader opens the file, or a name that the file declares. All editions
share the scripts, so nothing in them is translated. Tested by tests/test_go_names.py.
"""

import json
from collections.abc import Mapping, Sequence
from functools import partial
from itertools import groupby
from pathlib import Path
from typing import Any

from bookext import go_links
from weave.etcd import files, links, names, releases
from weave.files import write_if_changed
from weave.pages import definitions


def _lines(recorded: names.Names, file: files.File) -> list[str]:
    lines = file.lines()
    for number, found in go_links.targets(recorded, file.path).items():
        tags = {column: f'<a data-go="{go_links.key(one)}">' for column, one in found.items()}
        lines[number - 1] = definitions.with_links(lines[number - 1], tags)
    return lines


def _uses(recorded: names.Names, declaration: names.Declaration) -> list[list[Any]]:
    """Returns [file, function, lines, lines with an assignment] for each function with a use."""

    def place(use: names.Use) -> tuple[str, str]:
        around = recorded.enclosing(use.path, use.line)
        return use.path, around.name if around else ""

    rows = []
    for (path, function), group in groupby(recorded.uses_of(declaration), place):
        uses = list(group)
        assigned = {use.line for use in uses if use.is_assignment}
        rows.append([path, function, sorted({use.line for use in uses}), sorted(assigned)])
    return rows


def _card(recorded: names.Names, declaration: names.Declaration) -> dict[str, Any]:
    def listed(methods: Sequence[names.Declaration]) -> list[list[Any]]:
        return [[one.path, one.name, one.line] for one in methods]

    card = {
        "name": declaration.name,
        "kind": declaration.kind,
        "last": declaration.signature_last,
        "implementations": listed(declaration.implementations),
        "interfaces": listed(recorded.implemented_by(declaration)),
        "uses": _uses(recorded, declaration),
    }
    return {name: value for name, value in card.items() if value}


def _script(root: Path, recorded: names.Names, file: files.File) -> str:
    older = partial(releases.verdicts, root, "function")
    declared = (one for one in recorded.declarations_in(file.path) if not one.stands_for)
    data = {
        "credit": file.credit,
        "licence": {"url": links.LICENCE_ADDRESS, "text": files.LICENCE},
        "lines": _lines(recorded, file),
        "declarations": [
            {**vars(one), "verdicts": list(map(vars, older(one.name, file.path)))}
            for one in file.declarations()
        ],
        "cards": {f"{one.line}:{one.column}": _card(recorded, one) for one in declared},
    }
    text = json.dumps(data, separators=(",", ":"))
    return f"(globalThis.BOOK_ETCD ??= {{}})[{json.dumps(file.path)}] = {text};\n"


def _licence(repositories: Mapping[str, str]) -> str:
    """Returns the credits and the licence, which is the same for both repositories."""
    credits = "\n\n".join(one.credit for one in links.PINNED.values())
    return f"{credits}\n\n{Path(repositories['etcd'], 'LICENSE').read_text(encoding='utf-8')}"


def write(root: Path, site: Path, repositories: Mapping[str, str], shown: list[files.File]) -> None:
    """Writes the files' scripts, and deletes any others. Raises WeaveError if a recorded position
    does not hold its name."""
    recorded, folder = names.recorded(root), site / links.SITE_FOLDER
    for file in shown:
        recorded.check(file.path, file.text)
        write_if_changed(folder / f"{file.path}.js", _script(root, recorded, file))
    for old in {*folder.rglob("*.js")} - {folder / f"{file.path}.js" for file in shown}:
        old.unlink()
    # The byte order mark tells a browser the encoding of a text file.
    write_if_changed(site / links.LICENCE_ADDRESS, "\ufeff" + _licence(repositories))
