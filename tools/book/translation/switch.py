"""Adds a link from each page to the same page in the other language.

The links on English pages are inserted after an edition has been built. Sphinx's English output
therefore does not depend on which editions exist."""

import posixpath
import re
from html import escape
from pathlib import Path

from book.translation.editions import Edition

INSERTION_POINT = '<div class="content-icon-container">'  # the theme's element above a page's title
CANONICAL = re.compile(r'<link rel="canonical" href="([^"]+)"[^>]*>')  # only with BOOK_URL


def linked(page: str, address: str, tag: str, name: str) -> str:
    link = f'<a class="other-language" hreflang="{tag}" lang="{tag}" href="{address}">'
    return page.replace(INSERTION_POINT, f"{INSERTION_POINT}{link}{escape(name)}</a>", 1)


def _alternate(tag: str) -> str:
    return f'<link rel="alternate" hreflang="{tag}"'


def with_alternates(page: str, name: str, edition: Edition) -> str:
    """Tells search engines a translated page's two addresses. `name` is its path in the site."""
    found = CANONICAL.search(page)
    if not found:
        return page
    site, path = found[1].removesuffix(name), name.removeprefix(f"{edition.folder}/")
    folders = {"en": site, edition.tag: f"{site}{edition.folder}/"}
    links = "".join(f'{_alternate(tag)} href="{url}{path}">' for tag, url in folders.items())
    return page.replace(found[0], found[0] + links, 1)


def link_english(site: Path, edition: Edition, exists: bool) -> None:
    """Adds or removes the English pages' links. Untranslated pages link to the edition's index."""
    old = re.compile(f'<a class="other-language" hreflang="{edition.tag}".*?</a>')
    alternates = re.compile(f"{_alternate('en')}[^>]*>{_alternate(edition.tag)}[^>]*>")
    for path in site.rglob("*.html"):
        name = path.relative_to(site).as_posix()
        if name.startswith((f"{edition.folder}/", "_static/")):
            continue
        before = path.read_text(encoding="utf-8")
        page = alternates.sub("", old.sub("", before, 1), 1)
        if exists:
            is_translated = (site / edition.folder / name).exists()
            other = name if is_translated else "index.html"
            address = posixpath.relpath(f"/{edition.folder}/{other}", f"/{posixpath.dirname(name)}")
            page = linked(page, address, edition.tag, edition.name)
            if is_translated:
                page = with_alternates(page, name, edition)
        if page != before:
            temporary = path.with_suffix(
                ".tmp"
            )  # replace atomically, because the page may be served
            temporary.write_text(page, encoding="utf-8")
            temporary.replace(path)
