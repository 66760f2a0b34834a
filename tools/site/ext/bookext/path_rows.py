"""Writes the rows of the prompt's charts for its scripts: each row's sentence and its links.

The rows are in tools/site/prompt/path.toml. Tested by tools/site/ext/tests/test_path_rows.py.
"""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

from book.common.refusal import Refusal
from book.cpp import probes
from bookext import entry_pages, etcd_notes, functions, play
from weave.errors import WeaveError
from weave.etcd import files, links
from weave.files import write_if_changed
from weave.sphinx_ext import base

SCRIPT = "path-rows.js"  # in each edition's _static, because the links quote headings
PAGE = "docs/try-etcd"  # a book without this page has no prompt
NoteTable = Mapping[str, Mapping[str, str]]


def _error(row: probes.Row, problem: str) -> WeaveError:
    return WeaveError(probes.TABLE, None, f"[{row.name}]: {problem}", "correct the row")


def _note_key(row: probes.Row, notes: NoteTable) -> str:
    """Returns the key of the note that `FUNCTION LABEL` names. Only that key has the lines."""
    path, _space, wanted = row.etcd.partition(" ")
    name, _space, label = wanted.partition(" ")
    if not label:
        return name
    matches = filter(None, map(etcd_notes.KEY.fullmatch, notes.get(path, {})))
    keys = [match[0] for match in matches if (match["name"], match["branch"]) == (name, label)]
    if len(keys) != 1:
        raise _error(row, f"{name} in {path} has {len(keys)} notes with the label `{label}`")
    return keys[0]


def section_of(row: probes.Row, notes: NoteTable) -> str:
    """Returns the row's own section, or else that of the source pane's note on etcd's lines."""
    path, key = row.etcd.partition(" ")[0], _note_key(row, notes)
    if section := row.section or notes.get(path, {}).get(key, "").partition(" ")[0]:
        return section
    raise _error(row, f"the row needs a section, because {etcd_notes.TABLE} has none for it")


def etcd_link(row: probes.Row, notes: NoteTable, source: Mapping[str, str]) -> dict[str, str]:
    """Links the lines of a note, or a whole function. Without etcd's source, the lines of a
    function are unknown, so the link leads to its file."""
    path, key = row.etcd.partition(" ")[0], _note_key(row, notes)
    if not (match := etcd_notes.KEY.fullmatch(key)):
        raise _error(row, f"`{key}` is neither a name nor a note of {path}")
    first, last = int(match["first"] or 0), int(match["last"] or 0)
    if source:
        declared = {one.name: one for one in files.read(source, path).declarations()}
        if not (whole := declared.get(match["name"])):
            raise _error(row, f"{path} does not declare {match['name']}")
        first, last = first or whole.first, last or whole.last
    return {"url": links.Link(path, first, last).url, "text": match["name"]}


def _page_links(app: Sphinx, row: probes.Row) -> tuple[str, dict[str, Any]]:
    """If the row's function has a page, returns the section of its branch, and the two links."""
    path, _space, key = row.etcd.partition(" ")
    name, _hash, anchor = key.partition("#")
    if not (function := functions.find(app.env, path, name)):
        return "", {}
    branch = next((one for one in function.branches if one.anchor == anchor), None)
    if anchor and not branch:
        raise _error(row, f"{function.page} has no branch {anchor}")
    uri = app.builder.get_target_uri(function.page)
    url = functions.with_anchor(uri, anchor or function.anchor)
    only = function.branches[0] if len(function.branches) == 1 else None
    return explained.step if (explained := branch or only) else "", {
        "etcd": {"url": (branch or function).link.url, "text": name},
        "page": {"url": url, "text": branch.heading if branch else name},
    }


def _links(
    app: Sphinx, row: probes.Row, notes: etcd_notes.Notes, shown: list[str]
) -> dict[str, Any]:
    """A section's address is relative to the edition, and a function's to the English site."""
    step, found = _page_links(app, row)
    section = row.section or step or section_of(row, notes.table)
    for key, name in (("section", section), ("why", row.why)):
        found[key] = name and notes.section(name)
        if name and not found[key]:
            raise _error(row, f"the book has no section {name}")
    if row.function:
        stage = base.history().story.last
        symbol = probes.symbol_of(row, base.history().index(stage))
        url = base.stage_uri(app.builder, "index", stage, symbol.file, symbol.line)
        found["ours"] = {"url": url, "text": "::".join(symbol.qualified.split("::")[-2:])}
    if row.etcd and "page" not in found:
        if row.etcd.split()[0] not in shown:
            raise _error(row, "the source pane lacks this file, because no page links to it")
        found["etcd"] = etcd_link(row, notes.table, app.config.weave_etcd_source)
    return found


def _write(app: Sphinx, exception: Exception | None) -> None:
    if exception or app.builder.format != "html" or PAGE not in app.env.found_docs:
        return
    notes, rows = etcd_notes.Notes(app), {}
    shown = notes.paths()
    for row in probes.table(Path(app.srcdir)):
        if not row.says:
            continue
        rows[row.name] = {"says": row.says, "differs": row.differs}
        try:
            if not entry_pages.active():  # the links need all chapters, and the last stage
                rows[row.name] |= _links(app, row, notes, shown)
        except (WeaveError, Refusal) as error:
            base.logger.warning("%s", error, type="weave")
    # Only the script itself knows where its edition is.
    edition, site = (
        f'new URL("../{folder}", document.currentScript.src)'
        for folder in ("", f"{app.config.book_english}/")
    )
    data = json.dumps(rows, ensure_ascii=False)
    script = f"globalThis.BOOK_PATH = {{ edition: {edition}, site: {site}, rows: {data} }};\n"
    write_if_changed(Path(app.outdir, "_static", SCRIPT), script)


def _add_script(app: Sphinx, _page: str, _name: str, context: dict[str, Any], _tree: Any) -> None:
    if play.has_prompt(context.get("body", "")):
        app.add_js_file(SCRIPT, defer="defer")


def setup(app: Sphinx) -> None:
    app.connect("html-page-context", _add_script)
    app.connect("build-finished", _write)
