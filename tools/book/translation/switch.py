"""Adds a link from each page to the same page in the other language.

The links on English pages are inserted after an edition has been built. Sphinx's English output
therefore does not depend on which editions exist."""

from __future__ import annotations

import posixpath
import re
from html import escape
from pathlib import Path

from book.translation.editions import Edition

INSERTION_POINT = '<div class="content-icon-container">'  # the theme's element above a page's title


def linked(page: str, address: str, tag: str, name: str) -> str:
    link = f'<a class="other-language" hreflang="{tag}" lang="{tag}" href="{address}">'
    return page.replace(INSERTION_POINT, f"{INSERTION_POINT}{link}{escape(name)}</a>", 1)


def link_english(site: Path, edition: Edition, exists: bool) -> None:
    """Adds or removes the English pages' links. Untranslated pages link to the edition's index."""
    old = re.compile(f'<a class="other-language" hreflang="{edition.tag}".*?</a>')
    for path in site.rglob("*.html"):
        name = path.relative_to(site).as_posix()
        if name.startswith((f"{edition.folder}/", "_static/")):
            continue
        before = path.read_text(encoding="utf-8")
        page = old.sub("", before, 1)
        if exists:
            other = name if (site / edition.folder / name).exists() else "index.html"
            address = posixpath.relpath(f"/{edition.folder}/{other}", f"/{posixpath.dirname(name)}")
            page = linked(page, address, edition.tag, edition.name)
        if page != before:
            temporary = path.with_suffix(
                ".tmp"
            )  # replace atomically, because the page may be served
            temporary.write_text(page, encoding="utf-8")
            temporary.replace(path)
