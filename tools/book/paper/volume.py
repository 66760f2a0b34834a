"""Assembles a volume: the chapters of one part in one language, their answers and the glossary."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from book.paper import answers, folds, listings, pages, pictures, sheets, tree, words
from book.paper.edition import SHELF, Edition
from book.paper.tree import Element
from weave.etcd import links
from weave.story import Chapter

LICENCE_ANCHOR = pages.anchor_id(links.LICENCE_ADDRESS)  # where the listings' links lead


@dataclass(frozen=True)
class Heading:
    anchor: str
    title: str
    below: tuple[Heading, ...] = ()
    number: str = ""  # of a chapter

    @property
    def label(self) -> str:
        return f"{self.number} · {self.title}" if self.number else self.title

    def walk(self) -> Iterator[Heading]:
        yield self
        for heading in self.below:
            yield from heading.walk()


@dataclass(frozen=True)
class Piece:
    """A section that starts on a new page, such as a chapter, the hints or the glossary."""

    heading: Heading
    body: Element


@dataclass(frozen=True)
class Volume:
    edition: Edition
    part: int
    chapters: Sequence[Chapter]
    opening: Sequence[str] = ()  # pages before the first chapter: the introduction, the tutorial

    @property
    def name(self) -> str:
        return f"raft-step-by-step-{self.part}-{self.edition.language}"

    @property
    def part_title(self) -> str:
        return " · ".join(self.edition.part(self.part)[:2])

    @property
    def title(self) -> str:
        return f"{self.edition.title} · {self.part_title}"

    def file(self, suffix: str) -> Path:
        return self.edition.site / SHELF / f"{self.name}.{suffix}"

    def pieces(self, printed: bool) -> list[Piece]:
        """Builds the volume's pieces. Each call returns fresh copies, which the caller may
        modify."""
        painter, coloured = pictures.Painter(self.edition, printed), sheets.tokens(self.edition)
        back = answers.BackMatter(self.edition)

        def read(name: str) -> Element:
            page = pages.text_of(self.edition, name)
            listings.rewrite(page, coloured)
            painter.rewrite(page)
            pages.locate_sources(page)
            pages.rename(page, name)
            return page

        pieces = []
        for at, name in enumerate(self.opening):
            page = read(name)
            back.take(page, f"E{at}", tree.text(page.find("h1")))
            pieces.append(_piece(page, pages.anchor_id(name), "chapter"))
        if self.edition.has(name := f"docs/parts/part-{self.part}"):
            pieces.append(_piece(read(name), pages.anchor_id(name), "chapter"))
        for chapter in self.chapters:
            name = f"chapters/{chapter.slug}"
            page = read(name)
            back.take(page, chapter.number, f"{chapter.number} · {tree.text(page.find('h1'))}")
            pieces.append(_piece(page, pages.anchor_id(name), "chapter", str(chapter.number)))
        if self.edition.has(name := pages.GO_PRIMER):
            pieces.append(_piece(read(name), pages.anchor_id(name), "back"))
        pieces += [_piece(page, f"{page.get('id')}-all", "back") for page in back.pieces()]
        pieces.append(_piece(read(pages.GLOSSARY), pages.anchor_id(pages.GLOSSARY), "back terms"))
        if any(tree.select(piece.body, "figure.x-etcd") for piece in pieces):
            pieces.append(_piece(_etcd_licence(self.edition), LICENCE_ANCHOR, "back licence"))
        _link(pieces)
        return pieces


def _etcd_licence(edition: Edition) -> Element:
    text = (edition.site / links.LICENCE_ADDRESS).read_text(encoding="utf-8-sig")
    return tree.make(
        "section",
        "",
        tree.make("h1", "", edition.translate(words.ETCD_LICENCE)),
        tree.make("p", "", edition.translate(words.ETCD_CREDIT)),
        *(tree.make("p", "", part, lang="en") for part in text.split("\n\n") if part.strip()),
    )


def _piece(page: Element, anchor: str, classes: str, number: str = "") -> Piece:
    folds.expand(page)
    pages.plain(page)
    below = () if "terms" in classes else tuple(_headings(page))
    heading = Heading(anchor, tree.text(page.find("h1")), below, number)
    return Piece(heading, tree.make("div", f"piece {classes}", page, id=anchor))


def _headings(section: Element) -> Iterator[Heading]:
    """Yields the headings, and moves each section's ID to its heading, because the section's box
    may start at the foot of the previous page."""
    for inner in section.xpath("section[h2 or h3] | article[h3]"):
        heading = inner.xpath("h2 | h3")[0]
        heading.set("id", inner.attrib.pop("id"))
        yield Heading(heading.get("id"), tree.text(heading), tuple(_headings(inner)))


def _link(pieces: list[Piece]) -> None:
    """Removes duplicate IDs, and turns links to targets outside the volume into plain text."""
    anchors = set()
    for piece in pieces:
        for element in piece.body.xpath("descendant-or-self::*[@id]"):
            if element.get("id") in anchors:
                del element.attrib["id"]
            anchors.add(element.get("id"))
    for piece in pieces:
        for link in piece.body.xpath(".//a[starts-with(@href, '#')]"):
            if link.get("href")[1:] not in anchors:
                link.drop_tag()
