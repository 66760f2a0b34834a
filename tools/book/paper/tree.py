"""Helpers that parse, search, build and serialize HTML elements. lxml is imported lazily, because
the command that installs it must be able to start without it."""

import copy
from pathlib import Path
from typing import Any

Element = Any  # of lxml.html


def read(path: Path) -> Element:
    from lxml import html

    # The HTML 4 parser does not know that <wbr> is empty, and would nest what follows in it.
    page = path.read_bytes().replace(b"<wbr>", b"<wbr/>")
    return html.document_fromstring(page, html.HTMLParser(encoding="utf-8", huge_tree=True))


def make(tag: str, classes: str = "", *inside: Element | str, **attributes: str) -> Element:
    from lxml import html

    element = html.Element(tag, attributes | ({"class": classes} if classes else {}))
    add(element, *inside)
    return element


def add(parent: Element, *inside: Element | str) -> None:
    for piece in inside:
        if not isinstance(piece, str):
            piece.tail = None
            parent.append(piece)
        elif len(parent):
            parent[-1].tail = (parent[-1].tail or "") + piece
        else:
            parent.text = (parent.text or "") + piece


def content(element: Element) -> list[Element | str]:
    """Returns an element's text and children, in the form that `add` accepts."""
    children = [piece for child in element for piece in (child, child.tail or "")]
    return [element.text or "", *children]


def copied(element: Element) -> list[Element | str]:
    return content(copy.deepcopy(element))


def replace(old: Element, *new: Element) -> None:
    for element in new:
        element.tail = None
        old.addprevious(element)
    old.drop_tree()


def select(root: Element, *wanted: str) -> list[Element]:
    """Returns the descendants that match any of the selectors `tag`, `tag.class` or `.class`."""
    selectors = [one.partition(".")[::2] for one in wanted]
    return [
        element
        for element in root.iterdescendants(*{tag or "*" for tag, _ in selectors})
        if any(
            tag in ("", element.tag) and (not name or name in element.get("class", "").split())
            for tag, name in selectors
        )
    ]


def text(element: Element) -> str:
    return " ".join(element.text_content().split())


def as_html(element: Element) -> str:
    from lxml import html

    return str(html.tostring(element, encoding="unicode", with_tail=False))


def as_xml(element: Element) -> str:
    from lxml import etree

    return str(etree.tostring(element, encoding="unicode", with_tail=False))
