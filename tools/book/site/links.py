"""Follows every link of a built site that stays inside it: file and anchor must be there."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

NO_FILE = "there is no such file"
ATTRIBUTES = {
    "a": ("href",),
    "link": ("href",),
    "script": ("src",),
    "img": ("src",),
    "source": ("src", "srcset"),
    "use": ("href", "xlink:href"),
    "iframe": ("src",),
    "object": ("data",),
    "image": ("href", "xlink:href"),
}
# Most elements are highlighted tokens. They have no link or anchor, so the parser is spared them.
TOKEN = re.compile(rb'<span class="\w+">[^<\n]*</span>')


class Page:
    """What a page links to, and which anchors it offers."""

    def __init__(self, path: Path) -> None:
        self.targets: list[tuple[int, str]] = []
        self.anchors: set[str] = {"", "top"}
        self.base = ""
        from lxml import etree

        read = etree.HTMLParser(encoding="utf-8", huge_tree=True)
        tree = etree.parse(BytesIO(TOKEN.sub(b"", path.read_bytes())), read)
        if tree.getroot() is None:  # an empty file
            return
        self.anchors.update(tree.xpath("//@id | //a/@name", smart_strings=False))
        for found in tree.iter("base", *ATTRIBUTES):
            self._note(found)

    def _note(self, found: Any) -> None:
        if found.tag == "base":
            self.base = found.get("href", "")
        for name in ATTRIBUTES.get(found.tag, ()):
            if value := found.get(name):
                value = value.split()[0] if name == "srcset" else value
                self.targets.append((found.sourceline, value))


def check(site: Path, folder: str = "", omitted: Iterable[str] = ()) -> tuple[int, list[str]]:
    """Returns the number of valid links in the site or in a folder, and a line per broken link.
    The pages in the `omitted` folders are not examined."""
    pages = cache(Page)
    # The pages of one folder share most of their links, those of the sidebar.
    followed: dict[tuple[object, str], str | None] = {}
    good, wrong = 0, []
    skipped = {path for name in omitted for path in (site / name).rglob("*.html")}
    for path in sorted(set((site / folder).rglob("*.html")) - skipped):
        page = pages(path)
        shared = path if page.base or path.name == "404.html" else str(path.parent)
        for line, target in page.targets:
            key = (path if target.startswith(("#", "?")) else shared, target)
            if key not in followed:
                followed[key] = _follow(site, path, page, target, pages)
            complaint = followed[key]
            if complaint is None:
                continue
            if complaint:
                wrong.append(f"{path.relative_to(site)}:{line}: {target}: {complaint}")
            else:
                good += 1
    return good, wrong


def check_addresses(site: Path, addresses: Iterable[str]) -> dict[str, str]:
    """Returns the problem of each broken address. The addresses start at the site's root."""
    pages, front = cache(Page), site / "index.html"
    problems = {one: _follow(site, front, pages(front), one, pages) for one in addresses}
    return {address: problem for address, problem in problems.items() if problem}


def missing_files(site: Path) -> list[str]:
    """Returns a line for each link to a file that the site lacks."""
    return [line for line in check(site)[1] if line.endswith(NO_FILE)]


def _follow(
    site: Path, path: Path, page: Page, target: str, pages: Callable[[Path], Page]
) -> str | None:
    """Returns what is wrong with a link: "" if it is valid, and None if it leaves the site."""
    parts = urlsplit(target)
    if parts.scheme or parts.netloc:
        return None
    if page.base and not parts.path:
        return ""
    place = unquote(parts.path)
    if place.startswith("/"):
        if page.base or path.name == "404.html":
            place = place.lstrip("/")
            found = site / place
        else:
            return "starts with /, so it breaks when the site is served from a subdirectory"
    else:
        base = site if page.base else path.parent
        found = (base / place) if place else path
    found = Path(*_normal(found))
    if found.is_dir():
        found = found / "index.html"
    if not found.exists():
        return NO_FILE
    if parts.fragment and found.suffix == ".html":
        if unquote(parts.fragment) not in pages(found).anchors:
            return f"the target has no anchor #{parts.fragment}"
    return ""


def _normal(path: Path) -> list[str]:
    parts: list[str] = []
    for part in path.parts:
        if part == ".." and len(parts) > 1:
            parts.pop()
        elif part not in (".", ".."):
            parts.append(part)
    return parts
