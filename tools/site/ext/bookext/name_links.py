"""Links the names in listings to their definitions, and writes PAGE.names.js for static/names.js.

The links go into the page's HTML, not into its doctree, so that the slides and the search do not
get them. Tested by tests/test_name_links.py.

A removed line is resolved at the previous stage. A page loads the script on first use, or at once
if the site is being kept for offline reading. A handout links only what its pages print in full.
"""

import json
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from html import escape
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment

from book.common.refusal import Refusal
from book.exercises import model
from bookext import glossary, name_uses
from bookext.name_uses import LISTING, ROW, Listing, Use
from weave.digests import digest
from weave.files import write_if_changed
from weave.pages import definitions, exercise_files, render
from weave.pages.words import _
from weave.sphinx_ext import base


@dataclass(frozen=True)
class Fill:
    id: str
    page: str
    anchor: str


@dataclass(frozen=True)
class Target:
    listing: Listing | None  # None stands for the source page
    fills: tuple[Fill, ...]  # the exercises that the definition answers


def holes() -> Iterator[tuple[str, Fill]]:
    """Yields the name of each function that a chapter's exercise asks for, with a leading `::`."""
    story = base.history().story
    for chapter in story.chapters:
        for file in exercise_files.for_chapter(story, chapter):
            if b"hole" not in file.read_bytes():
                continue
            with suppress(Refusal):  # the exercise's chapter reports it
                exercise = model.load(file.parent)
                fill = Fill(exercise.id, f"chapters/{chapter.slug}", f"exercise-{file.parent.name}")
                for hole in exercise.holes:
                    yield "::" + re.sub(r".*\.[ch]pp::|[(\[@].*", "", hole.symbol), fill


def _explaining(listings: list[Listing], page: str, version: str, use: Use) -> Listing | None:
    """Chooses among the open listings up to the use's stage, and prefers the same text."""
    ranked = sorted(
        (one for one in listings if one.is_open and one.stage <= use.stage),
        key=lambda one: (one.version == version, not one.is_recalled, one.page == page, one.stage),
    )
    return ranked[-1] if ranked else None


def choose_targets(app: Sphinx, env: BuildEnvironment) -> list[str]:
    """Decides where each name leads. Returns the pages whose links have changed."""
    pages = {page: data for page, data in sorted(env.metadata.items()) if "names" in data}
    shown = defaultdict(list)
    for data in pages.values():
        for symbol, listing in data["names"].listings:
            shown[symbol.file, symbol.qualified, symbol.args].append(listing)
    is_handout = app.config.weave_withheld is not None
    wanted = list(holes()) if pages and not is_handout else []
    endings = tuple(name for name, _fill in wanted)
    changed = []
    for page, data in pages.items():
        targets = {}
        for version, use in data["names"].uses.items():
            listings = shown[use.symbol.file, use.symbol.qualified, use.symbol.args]
            if not is_handout:
                asked = [f"::{name}" for name in use.functions if f"::{name}".endswith(endings)]
                fills = tuple(fill for one in asked for name, fill in wanted if one.endswith(name))
                targets[version] = Target(_explaining(listings, page, version, use), fills)
            # Any code that a handout does not print may be the answer to a later sheet.
            elif whole := [one for one in listings if one.is_whole and one.version == version]:
                targets[version] = Target(_explaining(whole, page, version, use) or whole[0], ())
        if targets != data.get("name_targets"):
            data["name_targets"] = targets
            changed.append(page)
    return changed


def _address(app: Sphinx, page: str, place: Listing | Fill) -> str:
    return f"{app.builder.get_relative_uri(page, place.page)}#{place.anchor}"


def _label(page: str, listing: Listing | None) -> str:
    if listing is None:
        return _("Open in the source")
    chapter = base.chapter_of(listing.page)
    if chapter is None or listing.page == page:
        return listing.heading
    return _("Chapter {number}, “{heading}”", number=chapter.number, heading=listing.heading)


def _popup(
    app: Sphinx, page: str, use: Use, target: Target, code: definitions.Definition
) -> dict[str, Any]:
    comment = code.comment if app.config.weave_withheld is None else []
    popup: dict[str, Any] = {
        "name": use.symbol.qualified,
        "file": use.symbol.file.removeprefix("code/"),
        "lines": comment + code.lines,
        "label": _label(page, target.listing),
        "isVirtual": code.is_virtual,
    }
    if target.fills:
        popup["fills"] = [{"id": one.id, "href": _address(app, page, one)} for one in target.fills]
        popup["signature"] = render.coloured(code.signature, render.FastCppLexer)
    return popup


def _linked(body: str, rows: dict[tuple[str, ...], dict[int, str]], tags: dict[str, str]) -> str:
    def link(figure: re.Match[str], row: re.Match[str]) -> str:
        names = rows.get(name_uses.row_key(figure, row), {})
        found = {column: tags[version] for column, version in names.items() if version in tags}
        return definitions.with_links(row[0], found) if found else row[0]

    return LISTING.sub(lambda figure: ROW.sub(lambda row: link(figure, row), figure[0]), body)


def add_to_page(
    app: Sphinx, page: str, _template: str, context: dict[str, Any], doctree: Any
) -> None:
    data = app.env.metadata.get(page, {})
    file = Path(app.builder.get_outfilename(page)).with_suffix(".names.js")
    if doctree is None or not data.get("name_targets"):
        file.unlink(missing_ok=True)
        return
    tags = {}
    # A link's text and a number select its pop-up. Digests would not compress in the page.
    popups: dict[str, list[dict[str, Any]]] = {}
    for version, target in data["name_targets"].items():
        use = data["names"].uses[version]
        href = escape(_address(app, page, target.listing) if target.listing else use.source)
        named = popups.setdefault(use.symbol.qualified.rpartition("::")[2], [])
        tags[version] = f'<a class="x-name" tabindex="-1" data-name="{len(named)}" href="{href}">'
        named.append(_popup(app, page, use, target, doctree["name_definitions"][version]))
    context["body"] = _linked(context["body"], doctree["name_rows"], tags)
    # A script, unlike JSON, also loads in a page that was opened from the disk.
    script = f"globalThis.BOOK_NAMES = {json.dumps(popups, ensure_ascii=False)};\n"
    write_if_changed(file, script)
    add_scripts(app, context, f"{file.name}?v={digest(script)[:8]}")


def add_scripts(app: Sphinx, context: dict[str, Any], address: str = "") -> None:
    """Adds the cards' files once per page. `address` is that of the page's C++ definitions."""
    if context.get("has_cards"):
        return
    context["has_cards"] = True
    if not any(mark in context["body"] for mark in glossary.SCRIPTS):
        app.add_js_file("terms.js", defer="defer")
    attributes: dict[str, Any] = {"data-definitions": address} if address else {}
    app.add_js_file("names.js", defer="defer", **attributes)
    app.add_css_file("names.css", priority=900)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", name_uses.collect)
    app.connect("env-updated", choose_targets)
    app.connect("html-page-context", add_to_page, priority=800)  # after all that read the listings
