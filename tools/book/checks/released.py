"""Reads released_addresses.txt, the pages and anchors that other sites may link to.

Run as a program, this module adds the addresses of a built site to that file:
see docs/contributing/publishing.rst.
"""

import re
import sys
import textwrap
from pathlib import Path

from book.common import terminal
from book.setup import python_packages
from book.site import links
from book.teaching.timings import LECTURES
from book.translation import editions

LISTING = Path(__file__).with_name("released_addresses.txt")
KEEP_ADDRESS = "docs/contributing/publishing.rst says how to keep it"
HEADER = """\
# The addresses of all releases: each file of the site, with its anchors indented below it.
# A translated page also has the anchors of its English page. Never remove an address.
# docs/contributing/publishing.rst says how to add a release.
"""
FILES = ("**/*.html", "_static/stages/*.tar.gz")
# A lecture's sections are slides, which a lecturer may delete. The others follow from the code.
WITHOUT_ANCHORS = (*(f"{x}.html" for x in LECTURES), "slides/", "source/", "docs/reference/api/")
# Listings, pictures and controls have IDs too, but those change with their content or position.
ANCHORS = " | ".join(
    f"//article//{element}/@id"
    for element in (
        "section[h1 | h2 | h3 | h4 | h5 | h6 or contains(@class, 'exam-question')]",
        "span[not(node())]",  # a label, or the former name of an exercise
        "details",
        "dl",
        "dt",
        "*[contains(@class, 'b-invariant') or starts-with(@id, 'exercise-')]",
    )
)
NUMBERED = re.compile(r"id\d+")  # Sphinx's IDs for elements without a name of their own

NEEDS_ETCD_SOURCE = {"log-lines"}  # a site without that source lacks these sections


def read(listing: Path) -> dict[str, set[str]]:
    """Returns the anchors that are listed below each file."""
    files: dict[str, set[str]] = {}
    anchors: set[str] = set()
    for line in listing.read_text(encoding="utf-8").splitlines():
        if line.startswith(" "):
            anchors.update(line.split())
        elif line and not line.startswith("#"):
            anchors = files.setdefault(line, set())
    return files


def addresses(listing: Path, folder: str = "") -> list[str]:
    """Returns the addresses of the edition in `folder`, or of the English site."""
    files, folders = read(listing), _edition_folders()
    found = []
    for file, anchors in files.items():
        edition, english = _split(file, folders)
        if edition == folder:
            inherited = files.get(english, set())
            found += [file, *(f"{file}#{anchor}" for anchor in sorted(anchors | inherited))]
    return found


def check(
    site: Path, listing: Path = LISTING, omitted: tuple[str, ...] = (), *, folder: str = ""
) -> tuple[int, list[str]]:
    """Like `links.check`, for the released addresses of the English site or of the edition in
    `folder`. Addresses that start with one of the `omitted` prefixes are not followed."""
    wanted = [one for one in addresses(listing, folder) if not one.startswith(omitted)]
    wrong = [
        f"released address {address}: {problem}; {KEEP_ADDRESS}"
        for address, problem in links.check_addresses(site, wanted).items()
    ]
    return len(wanted) - len(wrong), wrong


def add(site: Path, listing: Path) -> None:
    """Adds the files of a built site, and the anchors of its English pages."""
    files, folders = read(listing), _edition_folders()
    for path in (path for pattern in FILES for path in site.glob(pattern)):
        file = path.relative_to(site).as_posix()
        anchors = files.setdefault(file, set())
        is_english_page = path.suffix == ".html" and not _split(file, folders)[0]
        if is_english_page and not file.startswith(WITHOUT_ANCHORS):
            anchors.update(_anchors(path) - NEEDS_ETCD_SOURCE)
    lines = []
    for file in sorted(files):
        wrapped = textwrap.wrap(
            " ".join(sorted(files[file])), 98, break_long_words=False, break_on_hyphens=False
        )
        lines += [f"{file}\n", *(f"  {line}\n" for line in wrapped)]
    listing.write_text(HEADER + "".join(lines), encoding="utf-8")


def _edition_folders() -> set[str]:
    return {edition.folder for edition in editions.every()}


def _split(file: str, folders: set[str]) -> tuple[str, str]:
    """Returns the folder of a file's edition, which is "" for English, and the English file."""
    first, _, rest = file.partition("/")
    return (first, rest) if first in folders else ("", file)


def _anchors(page: Path) -> set[str]:
    from lxml import etree

    tree = etree.parse(page, etree.HTMLParser(encoding="utf-8", huge_tree=True))
    return {str(anchor) for anchor in tree.xpath(ANCHORS) if not NUMBERED.fullmatch(anchor)}


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1], "index.html").exists():
        sys.exit("name the folder of a built site, such as build/site")
    python_packages.ensure(["lxml"], terminal.Step)
    add(Path(sys.argv[1]), LISTING)
