"""Builds a volume's front matter: the cover and the imprint page."""

from datetime import UTC, datetime

from book.paper import tree, words
from book.paper.tree import Element
from book.paper.volume import Volume
from weave.etcd import links

# The cover's picture: the terms of the entries in three logs, which grow from part to part.
TERMS = (1, 1, 1, 2, 2, 3, 3, 3, 4, 5, 5)


def cover(volume: Volume) -> Element:
    edition = volume.edition
    label, title, promise = edition.part(volume.part)
    longest = min(len(TERMS), 5 + volume.part)
    logs = [_log(longest - behind, longest - 1) for behind in (0, 1, 3)]
    return tree.make(
        "div",
        "cover",
        tree.make("p", "book-title", edition.title),
        tree.make("p", "subtitle", edition.translate(words.SUBTITLE)),
        tree.make("div", "logs", *logs, **{"aria-hidden": "true"}),
        tree.make("p", "part", label),
        tree.make("p", "part-title", title),
        tree.make("p", "part-promise", promise),
    )


def _log(length: int, committed: int) -> Element:
    entries = [
        tree.make("span", f"t{term}" + " committed" * (at < committed), str(term))
        for at, term in enumerate(TERMS[:length])
    ]
    return tree.make("div", "log", *entries)


def imprint(volume: Volume) -> Element:
    translate = volume.edition.translate
    releases = " / ".join(f"{one.name} {one.tag}" for one in links.PINNED.values())
    paragraphs = [
        translate(words.BUILD_DATE, date=datetime.now(UTC).date()) + " " + translate(words.ONLINE),
        translate(words.DIFF_MARKS),
        translate(words.SOURCES, releases=releases),
        volume.edition.origin,
        volume.edition.on_front_page("div.copyright"),
    ]
    title = tree.make("p", "", tree.make("b", "", volume.title))
    return tree.make(
        "div", "imprint", title, *(tree.make("p", "", text) for text in paragraphs if text)
    )
