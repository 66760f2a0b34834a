"""Finds the volumes that can be made from a site, and lists the existing ones for download.

Volumes are made after the pages, so Sphinx cannot list them. Instead, the list replaces a
placeholder in the built page docs/on-paper."""

import os
import re
from pathlib import Path

from book.exercises import steps
from book.paper import edition, tree
from book.paper.tree import Element
from book.paper.volume import Volume
from weave import story

PAGE = "docs/on-paper"
LIST = re.compile(r'(<div class="volumes[^>]*>).*?(</div>)', re.DOTALL)
FORMATS = ("pdf", "epub")


def volumes(site: Path) -> list[Volume]:
    """Returns a volume for each language and part whose chapters have all been built."""
    outline = story.load()
    return [
        Volume(language, part.number, chapters, _opening(language) if part.number == 1 else ())
        for language in edition.built(site)
        for part in outline.parts
        if (chapters := [chapter for chapter in outline.chapters if chapter.part == part.number])
        and all(language.has(f"chapters/{chapter.slug}") for chapter in chapters)
    ]


def _opening(language: edition.Edition) -> list[str]:
    """The introduction comes first, so that the page of step N has the position N."""
    names = ["docs/what-raft-is-for", *map(steps.page_of, steps.all_steps())]
    return names if all(map(language.has, names)) else []


def size(file: Path) -> str:
    return f"{file.stat().st_size / 1e6:.1f} MB"


def write_download_list(site: Path) -> None:
    existing = [one for one in volumes(site) if any(one.file(kind).exists() for kind in FORMATS)]
    for language in edition.built(site):
        if existing and language.has(PAGE):
            page = language.folder / f"{PAGE}.html"
            rows = tree.make("tbody", "", *(_row(volume, page) for volume in existing))
            before, opening, closing, after = LIST.split(page.read_text("utf-8"), maxsplit=1)
            table = tree.as_html(tree.make("table", "docutils", rows))
            page.write_text(before + opening + table + closing + after, encoding="utf-8")


def _row(volume: Volume, page: Path) -> Element:
    row = tree.make("tr", "", tree.make("td", "", volume.part_title, lang=volume.edition.tag))
    for kind in FORMATS:
        file, cell = volume.file(kind), tree.make("td")
        if file.exists():
            address = os.path.relpath(file, page.parent)
            tree.add(cell, tree.make("a", "", kind.upper(), href=address, download=""))
            tree.add(cell, " ", size(file).replace(" ", "\xa0"))
        row.append(cell)
    return row
