"""Writes a volume as a PDF. Chromium cannot generate page references, so the volume is printed, the
page numbers are read from the PDF and filled in, and the volume is printed again."""

import io
import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from book.common.refusal import Refusal
from book.paper import chromium, folds, front, sheets, tree, words
from book.paper.tree import Element
from book.paper.volume import Heading, Piece, Volume

MAX_PASSES = (
    3  # passes after the draft; space is reserved for the numbers, so one is usually enough
)
CONTENTS = "contents"
TALL = 740  # pixels; a taller picture leaves too little of its page for text
# Listings (lines) and tables (rows) up to this size stay on one page.
SHORT_LISTING, SHORT_TABLE = 30, 6


def write(volume: Volume, file: Path) -> str:
    """Writes the PDF, and returns its length as text, such as "300 pages"."""
    import pikepdf

    pieces = volume.pieces(printed=True)
    for piece in pieces:
        _keep_together(piece.body)
        _print_urls(piece.body)
        for legend in piece.body.xpath(".//figcaption//a[contains(@href, '--pictures')]"):
            legend.append(tree.make("span", "on"))
    body = [front.cover(volume), front.imprint(volume), _contents(volume, pieces)]
    body += [piece.body for piece in pieces]
    css = sheets.sheet(volume.edition, "volume", "cover", "pdf", printed=True)
    css += _footers(volume, pieces)
    pages: dict[str, int] = {}
    for _ in range(1 + MAX_PASSES):
        _write_numbers(volume, body, pages)
        flags = [] if pages else ["--disable-pdf-tagging"]
        output = chromium.render(
            volume, css, body, "--print-to-pdf", "--no-pdf-header-footer", *flags
        )
        with pikepdf.open(io.BytesIO(output)) as document:
            written, pages = pages, target_pages(document)
            if pages == written:
                _save_with_bookmarks(document, volume, [piece.heading for piece in pieces], file)
                return f"{len(document.pages)} pages"
    raise Refusal(
        f"the page numbers of {volume.name} did not stabilise between print passes",
        "please report this bug",
    )


def _keep_together(piece: Element) -> None:
    """Adds classes that control page breaks, for conditions that CSS selectors cannot express."""
    for listing in tree.select(piece, "div.listing"):
        if len(listing) <= SHORT_LISTING:
            listing.classes.add("whole")
    for table in tree.select(piece, "table"):
        if len(tree.select(table, "tr")) <= SHORT_TABLE:
            table.classes.add("whole")
    for paragraph in tree.select(piece, "p"):
        if tree.text(paragraph).endswith(folds.COLONS):
            paragraph.classes.add("announces")
    for scene in piece.xpath(f".//figure[div/svg/@height > {TALL}]"):
        scene.classes.add("tall")
    # Keep the first scene's question on the opening page, even if its picture moves to the next.
    # A tall picture fills a page, so it keeps its question, which could end up alone on a page.
    for question in piece.xpath("section/figure/p[@class='scene-question']"):
        if "tall" not in question.getparent().classes:
            question.getparent().addprevious(question)


def _print_urls(piece: Element) -> None:
    """Prints the URLs of each reference, because links do not work on paper."""
    for item in piece.xpath(".//section[h2[contains(@id, '--references')]]//li"):
        addresses = dict.fromkeys(item.xpath(".//a[starts-with(@href, 'https://')]/@href"))
        links = [tree.make("a", "", one.removeprefix("https://"), href=one) for one in addresses]
        if links:
            item.append(tree.make("p", "addresses", *links))


def _contents(volume: Volume, pieces: Sequence[Piece]) -> Element:
    def line(heading: Heading, level: int) -> Element:
        number = [tree.make("span", "number", heading.number)] if level == 1 else []
        title, page = tree.make("span", "what", heading.title), tree.make("span", "at")
        return tree.make("a", f"level-{level}", *number, title, page, href=f"#{heading.anchor}")

    contents = tree.make(
        "nav", CONTENTS, tree.make("h1", "", volume.edition.translate(words.CONTENTS))
    )
    for piece in pieces:
        below = [
            line(heading, 2 if heading is section else 3)
            for section in piece.heading.below
            for heading in section.walk()
        ]
        sections = tree.make("div", "sections", *below)
        contents.append(tree.make("div", "chapter-lines", line(piece.heading, 1), sections))
    return contents


def _footers(volume: Volume, pieces: Sequence[Piece]) -> str:
    """Returns the CSS for the footers: the part's title on left pages, the chapter's on right."""

    def foot(page: str, corner: str, text: str) -> str:
        wording = json.dumps(text, ensure_ascii=False)
        number, gap = "counter(page)", '"\\2003"'
        content = f"{number} {gap} {wording}" if corner == "left" else f"{wording} {gap} {number}"
        return f"@page {page}:{corner} {{ @bottom-{corner} {{ content: {content}; }} }}\n"

    named = {CONTENTS: volume.edition.translate(words.CONTENTS)}
    for at, piece in enumerate(pieces):
        piece.body.set("style", f"page: piece-{at}")
        named[f"piece-{at}"] = piece.heading.label
    return "".join(
        foot(page, "left", volume.part_title) + foot(page, "right", title)
        for page, title in named.items()
    )


def _write_numbers(volume: Volume, body: list[Element], pages: dict[str, int]) -> None:
    for element in body:
        for blank in tree.select(element, "span.on", "span.at"):
            number = pages.get(blank.getparent().get("href")[1:], 100)
            wording = volume.edition.translate(words.PAGE, number=number)
            blank.text = wording if "on" in blank.classes else str(number)


def target_pages(document: Any) -> dict[str, int]:
    """Returns the page number of each link target."""
    numbers = {page.obj.objgen: number for number, page in enumerate(document.pages, 1)}
    return {unquote(name[1:]): numbers[to[0].objgen] for name, to in document.Root.Dests.items()}


def _save_with_bookmarks(
    document: Any, volume: Volume, headings: list[Heading], file: Path
) -> None:
    import pikepdf

    targets = {unquote(name[1:]): to for name, to in document.Root.Dests.items()}

    def bookmark(heading: Heading) -> Any:
        item = pikepdf.OutlineItem(heading.label, pikepdf.Array(list(targets[heading.anchor])))
        item.children.extend(map(bookmark, heading.below))
        item.is_closed = True
        return item

    with document.open_outline() as outline:
        outline.root.append(pikepdf.OutlineItem(volume.edition.translate(words.CONTENTS), 2))
        outline.root.extend(map(bookmark, headings))
    document.Root.PageMode = pikepdf.Name.UseOutlines
    document.docinfo["/Creator"] = "./book pdf"
    document.save(file, object_stream_mode=pikepdf.ObjectStreamMode.generate)
