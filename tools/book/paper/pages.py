"""Extracts a page's content for print, without its interactive elements."""

import json
import posixpath
from urllib.parse import unquote, urlsplit

from book.paper import clusters, folds, tree, words
from book.paper.edition import Edition
from book.paper.tree import Element
from weave.etcd import links

SCREEN_ONLY = (
    *("a.headerlink", "div.x-tabs", "details.transcript", "button", "input", "label"),
    "small.etcd-releases",
    *("a.write-it-link", "a.whole-function", "div.b-repair"),
    *("a.other-language", "script", "raft-exercise", "raft-work", "nav.glossary-letters"),
    *("raft-recall", "div.chapter-end"),
    "details.background",  # a volume is read in order, and ends with the glossary
)
KEPT_ATTRIBUTES = {"id", "class", "href", "lang", "colspan", "rowspan", "start", "value"}
GLOSSARY = "docs/glossary"
GO_PRIMER = "docs/go-for-cpp"


def text_of(edition: Edition, name: str) -> Element:
    page = edition.page(name).get_element_by_id("content").find("section")
    _blanks(page)
    for element in tree.select(page, *SCREEN_ONLY):
        element.drop_tree()
    for reference in tree.select(page, "details.for-reference"):
        reference.find("summary").drop_tree()
        reference.drop_tag()
    for link in tree.select(page, "a.x-name"):
        link.drop_tag()
    folds.omit_boilerplate(page)
    clusters.rewrite(page, edition)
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
    for comparison in tree.select(page, "div.small-raft"):
        comparison.tag = "aside"
        comparison[0].set("class", "aside-title")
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


def locate_sources(page: Element) -> None:
    """Adds the file and lines after each link to etcd's source. Within a paragraph, a link to the
    same file as the previous link gets only the lines."""
    for paragraph in page.xpath(".//p[.//a][not(span[@class='walk-location'])]"):
        previous = ""
        for anchor in tree.select(paragraph, "a"):
            link = links.from_url(anchor.get("href", ""))
            if not link:
                continue
            is_known = link.path in (previous, tree.text(anchor))
            if place := link.location.removeprefix(link.path if is_known else ""):
                note = tree.make("span", "source-location", f" [{place}]")
                note.tail, anchor.tail = anchor.tail, None
                anchor.getparent().insert(anchor.getparent().index(anchor) + 1, note)
            previous = link.path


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
