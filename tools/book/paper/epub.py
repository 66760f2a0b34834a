"""Writes a volume as EPUB 3, with one document for each piece and one file for each picture."""

import base64
import re
import uuid
import zipfile
from collections.abc import Sequence
from datetime import UTC, datetime
from html import escape
from pathlib import Path

from book.paper import chromium, front, sheets, tree, words
from book.paper.edition import Edition
from book.paper.tree import Element
from book.paper.volume import Heading, Piece, Volume

TYPES = {
    ".xhtml": "application/xhtml+xml",
    ".css": "text/css",
    ".svg": "image/svg+xml",
    ".png": "image/png",
    ".woff2": "font/woff2",
    ".txt": "text/plain",
    ".ncx": "application/x-dtbncx+xml",
}
PROPERTIES = {"cover.png": "cover-image", "contents.xhtml": "nav"}
XML = '<?xml version="1.0" encoding="utf-8"?>\n'
CONTAINER = f"""{XML}<container version="1.0"
  xmlns="urn:oasis:names:tc:opendocument:xmlns:container"><rootfiles>
<rootfile full-path="book/package.opf" media-type="application/oebps-package+xml"/>
</rootfiles></container>"""
COVER = ("--window-size=688,971", "--force-device-scale-factor=2", "--hide-scrollbars")  # a page
Files = dict[str, str | bytes]


def write(volume: Volume, file: Path) -> str:
    """Writes the EPUB, and returns its length as text, such as "9 chapters"."""
    edition, pieces = volume.edition, volume.pieces(printed=False)
    files: Files = {"book.css": sheets.sheet(edition, "volume", "epub", printed=False)}
    for name in (*sheets.faces(edition), "OFL.txt"):
        files[f"fonts/{name}"] = edition.static(f"fonts/{name}").read_bytes()
    css = sheets.sheet(edition, "volume", "cover", printed=True)
    files["cover.png"] = chromium.render(volume, css, [front.cover(volume)], "--screenshot", *COVER)
    for piece in pieces:
        _take_pictures(edition, piece, files)
    documents = _link(pieces)
    cover = tree.make("img", "cover-image", src="cover.png", alt=volume.title)
    texts = {
        "cover.xhtml": (volume.title, tree.as_xml(tree.make("div", "", cover))),
        "imprint.xhtml": (volume.title, tree.as_xml(front.imprint(volume))),
        "contents.xhtml": (
            edition.translate(words.CONTENTS),
            _contents(edition, pieces, documents),
        ),
        **{_file(piece): (piece.heading.label, tree.as_xml(piece.body)) for piece in pieces},
    }
    files |= {name: _document(edition, *text) for name, text in texts.items()}
    files["contents.ncx"] = _ncx_contents(volume, pieces)
    files["package.opf"] = _package(volume, list(files), list(texts))
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("mimetype", "application/epub+zip", zipfile.ZIP_STORED)
        archive.writestr("META-INF/container.xml", CONTAINER)
        for name, content in files.items():
            archive.writestr(f"book/{name}", content)
    return f"{len(volume.chapters)} chapters"


def identifier(volume: Volume) -> str:
    """Returns an ID that is the same in every build, so that e-readers keep notes across
    updates."""
    return uuid.uuid5(uuid.NAMESPACE_URL, volume.name).urn


def _file(piece: Piece) -> str:
    return f"{piece.heading.anchor}.xhtml"


def _take_pictures(edition: Edition, piece: Piece, files: Files) -> None:
    """Moves SVGs to separate files, which e-readers can zoom and do not restyle."""
    for at, svg in enumerate(tree.select(piece.body, "svg"), 1):
        name = f"pictures/{piece.heading.anchor}-{at}.svg"
        description = " ".join(tree.text(words) for words in svg.xpath("title | desc"))
        tree.replace(svg, tree.make("img", src=name, alt=description))
        svg.set("xmlns", "http://www.w3.org/2000/svg")
        x, y, width, height = svg.get("viewBox").split()
        svg.insert(0, tree.make("rect", x=x, y=y, width=width, height=height, fill="#ffffff"))
        if fonts := _fonts(edition, svg):
            svg.insert(0, tree.make("style", "", fonts, type="text/css"))
        files[name] = XML + tree.as_xml(svg)


def _fonts(edition: Edition, svg: Element) -> str:
    """Returns embedded fonts for an SVG, which cannot load files and is laid out for these
    fonts."""
    families = "".join(svg.xpath("descendant-or-self::*[.//text or self::text]/@font-family"))
    rules = []
    for name, rule in sheets.faces(edition).items():
        if re.findall(r"font-family: ([^;]+);", rule)[0] in families:
            data = base64.b64encode(edition.static(f"fonts/{name}").read_bytes()).decode()
            rules.append(rule.replace(f"fonts/{name}", f"data:font/woff2;base64,{data}"))
    return "\n".join(rules)


def _link(pieces: Sequence[Piece]) -> dict[str, str]:
    """Adds the target's document to each internal link. Returns the document of each anchor."""
    documents = {
        str(anchor): _file(piece)
        for piece in pieces
        for anchor in piece.body.xpath("descendant-or-self::*/@id")
    }
    for piece in pieces:
        for link in piece.body.xpath(".//a[starts-with(@href, '#')]"):
            link.set("href", documents[link.get("href")[1:]] + link.get("href"))
        for number in tree.select(piece.body, "span.on"):
            number.drop_tree()
        for empty in piece.body.xpath(".//span[not(node())] | .//p[not(node())]"):
            empty.text = ""  # an e-reader that parses this as HTML would never close <span/>
    return documents


def _document(edition: Edition, title: str, body: str) -> str:
    return f"""{XML}<!DOCTYPE html>
<html xmlns="http://www.w3.org/1999/xhtml" xmlns:epub="http://www.idpf.org/2007/ops"
  lang="{edition.tag}" xml:lang="{edition.tag}">
<head><title>{escape(title)}</title><link rel="stylesheet" type="text/css" href="book.css"/></head>
<body>{body}</body></html>"""


def _contents(edition: Edition, pieces: Sequence[Piece], documents: dict[str, str]) -> str:
    def listed(headings: Sequence[Heading]) -> str:
        items = "".join(
            f'<li><a href="{documents[one.anchor]}#{one.anchor}">{escape(one.label)}</a>'
            f"{listed(one.below)}</li>\n"
            for one in headings
        )
        return f"<ol>{items}</ol>" if items else ""

    title, first = escape(edition.translate(words.CONTENTS)), pieces[0]
    return f"""<nav epub:type="toc" role="doc-toc" class="contents"><h1>{title}</h1>
{listed([piece.heading for piece in pieces])}</nav>
<nav epub:type="landmarks" hidden="hidden"><ol>
<li><a epub:type="toc" href="contents.xhtml">{title}</a></li>
<li><a epub:type="bodymatter" href="{_file(first)}">{escape(first.heading.label)}</a></li>
</ol></nav>"""


def _ncx_contents(volume: Volume, pieces: Sequence[Piece]) -> str:
    """Returns the NCX table of contents, for e-readers that support only EPUB 2."""
    points = "".join(
        f'<navPoint id="point-{at}"><navLabel><text>{escape(piece.heading.label)}</text></navLabel>'
        f'<content src="{_file(piece)}"/></navPoint>\n'
        for at, piece in enumerate(pieces)
    )
    return f"""{XML}<ncx xmlns="http://www.daisy.org/z3986/2005/ncx/" version="2005-1">
<head><meta name="dtb:uid" content="{identifier(volume)}"/></head>
<docTitle><text>{escape(volume.title)}</text></docTitle><navMap>{points}</navMap></ncx>"""


def _package(volume: Volume, files: list[str], order: list[str]) -> str:
    edition = volume.edition
    ids = {name: name.replace("/", "-") for name in files}
    items = "".join(
        f'<item id="{ids[name]}" href="{name}" media-type="{TYPES[Path(name).suffix]}"'
        + (f' properties="{PROPERTIES[name]}"/>\n' if name in PROPERTIES else "/>\n")
        for name in files
    )
    spine = "".join(f'<itemref idref="{ids[name]}"/>\n' for name in order)
    return f"""{XML}<package xmlns="http://www.idpf.org/2007/opf" version="3.0"
  unique-identifier="identifier" xml:lang="{edition.tag}">
<metadata xmlns:dc="http://purl.org/dc/elements/1.1/">
<dc:identifier id="identifier">{identifier(volume)}</dc:identifier>
<dc:title>{escape(volume.title)}</dc:title>
<dc:language>{edition.tag}</dc:language>
<dc:description>{escape(edition.part(volume.part)[2])}</dc:description>
<dc:rights>{escape(edition.on_front_page("div.copyright"))}</dc:rights>
<meta property="dcterms:modified">{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}</meta>
<meta property="belongs-to-collection" id="series">{escape(edition.title)}</meta>
<meta property="collection-type" refines="#series">series</meta>
<meta property="group-position" refines="#series">{volume.part}</meta>
<meta name="cover" content="cover.png"/>
</metadata>
<manifest>{items}</manifest><spine toc="contents.ncx">{spine}</spine></package>"""
