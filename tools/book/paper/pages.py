"""Extracts a page's content for print, without its interactive elements."""

from __future__ import annotations

import json
import posixpath
from urllib.parse import unquote, urlsplit

from book.paper import tree, words
from book.paper.edition import Edition
from book.paper.tree import Element

SCREEN_ONLY = (
    *("a.headerlink", "div.x-tabs", "details.transcript", "button", "input", "label"),
    *("a.other-language", "script", "raft-exercise", "raft-work", "nav.glossary-letters"),
    "raft-recall",
)
KEPT_ATTRIBUTES = {"id", "class", "href", "lang", "colspan", "rowspan", "start", "value"}
GLOSSARY = "docs/glossary"


def text_of(edition: Edition, name: str) -> Element:
    page = edition.page(name).get_element_by_id("content").find("section")
    _blanks(page)
    for element in tree.select(page, *SCREEN_ONLY):
        element.drop_tree()
    for strip in tree.select(page, "dl.chapter-strip"):
        for download in strip.xpath("div[.//a]"):
            download.drop_tree()
    for slides in page.xpath(".//p[a[contains(@href, '/slides/')]][not(text())]"):
        slides.drop_tree()
    for note in page.xpath(".//p[@data-translated='100']"):
        note.drop_tree()  # the imprint credits the translator; only incomplete chapters keep a note
    for story in page.xpath(".//cluster-run/ol"):
        story.set("class", "story")  # inside the figure, it would leave no room for the chart
        next(story.iterancestors("figure")).addprevious(story)
    for controls in page.xpath(".//div[@class='figure-controls']"):
        controls.drop_tree()
    for scene in tree.select(page, "raft-scene", "raft-figure", "cluster-run"):
        scene.drop_tag()
    if name == GLOSSARY:
        _legend(page, edition)
    return page


def _blanks(page: Element) -> None:
    """Copies the template of each prediction exercise out of its editor, which is removed later."""
    for editor in tree.select(page, "raft-exercise"):
        exercise = json.loads(editor.findtext("script"))
        if exercise["kind"] == "predict":
            for file, blanks in exercise["files"].items():
                title = tree.make("summary", "", file)
                editor.addprevious(tree.make("details", "", title, tree.make("pre", "", blanks)))


def _legend(glossary: Element, edition: Edition) -> None:
    """Replaces the legend's text about keys and buttons with a text for print."""
    section = glossary.get_element_by_id("pictures").getparent()
    first, *more = (p for p in section.findall("p") if "legend-title" not in p.classes)
    tree.replace(first, tree.make("p", "", edition.translate(words.PICTURES)))
    for paragraph in more:
        paragraph.drop_tree()


def anchor_id(name: str, anchor: str = "") -> str:
    """Returns a volume-wide ID for an anchor of a page, or for the top of the page."""
    return name.replace("/", "-") + (f"--{anchor}" if anchor else "")


def rename(page: Element, name: str) -> None:
    """Rewrites IDs and links to volume-wide IDs. Links to pages outside the volume will dangle."""
    for element in page.xpath("descendant-or-self::*[@id]"):
        element.set("id", anchor_id(name, element.get("id")))
    for shape in page.xpath(".//*[@*[starts-with(., 'url(#')]]"):
        for attribute, value in shape.items():
            shape.set(attribute, value.replace("url(#", f"url(#{anchor_id(name)}--"))
    for link in page.xpath(".//a[@href]"):
        to = urlsplit(link.get("href"))
        if not to.scheme:
            other = posixpath.normpath(posixpath.join(posixpath.dirname(name), to.path))
            page_name = other.removesuffix(".html") if to.path else name
            link.set("href", "#" + anchor_id(page_name, unquote(to.fragment)))


def unfold(page: Element) -> None:
    for primer in tree.select(page, "details.background"):
        primer.drop_tree()  # a volume is read in order, and ends with the glossary
    for fold in tree.select(page, "details"):
        fold.tag = "div"
        fold.set("class", "fold")
        title = fold.find("summary")
        title.tag = "p"
        title.set("class", "fold-title")


def plain(page: Element) -> None:
    """Removes the attributes and elements that matter only on a screen."""
    for word in tree.select(page, "span.pre"):
        word.drop_tag()
    for line_break in tree.select(page, "wbr"):
        if line_break.xpath("ancestor::td"):
            continue  # long names must be able to wrap in a narrow column
        line_break.drop_tag()
    for element in page.xpath("descendant-or-self::*[not(ancestor-or-self::svg or self::col)]"):
        # The style sets the bar's length.
        allowed = (
            KEPT_ATTRIBUTES | {"style"}
            if element.get("class") == "measured-bar"
            else KEPT_ATTRIBUTES
        )
        for name in set(element.keys()) - allowed:
            del element.attrib[name]
