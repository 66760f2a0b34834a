"""Follows every link of a built site that stays inside it: file and anchor must be there."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from book.checks import released

KEEP_ADDRESS = "docs/contributing/publishing.rst says how to keep it"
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


def check(site: Path, folder: str = "") -> tuple[int, list[str]]:
    """Returns the number of valid links in the site or in a folder, and a line per broken link."""
    pages = cache(Page)
    # The pages of one folder share most of their links, those of the sidebar.
    followed: dict[tuple[object, str], str | None] = {}
    good, wrong = 0, []
    for path in sorted((site / folder).rglob("*.html")):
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


def check_released(
    site: Path, listing: Path = released.LISTING, omitted: tuple[str, ...] = (), *, folder: str = ""
) -> tuple[int, list[str]]:
    """Like `check`, for the released addresses of the English site or of the edition in `folder`.
    Addresses that start with one of the `omitted` prefixes are not followed."""
    addresses = [one for one in released.addresses(listing, folder) if not one.startswith(omitted)]
    pages, front = cache(Page), site / "index.html"
    wrong = [
        f"released address {address}: {problem}; {KEEP_ADDRESS}"
        for address in addresses
        if (problem := _follow(site, front, pages(front), address, pages))
    ]
    return len(addresses) - len(wrong), wrong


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
        return "there is no such file"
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
