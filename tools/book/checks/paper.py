"""The check `paper`: makes one chapter's PDF and EPUB, and verifies them with independent tools.
Poppler extracts the PDF's text and positions, and epubcheck validates the EPUB."""

import re
import shutil
import tempfile
import unicodedata
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from html import unescape
from pathlib import Path

from book.checks import pages
from book.checks.outcome import Context, Outcome
from book.common import process
from book.common.refusal import Refusal
from book.exercises import model
from book.paper import epub, pdf, tree
from book.paper.edition import Edition
from book.paper.volume import Volume
from book.serving.browsers import chromium
from weave import story
from weave.pages import exercise_files

CHAPTER = "majorities"  # a short chapter with every kind of element
EPUBCHECK = Path("/usr/share/java/epubcheck.jar")
JAVA = ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xss4m")  # for one short run
FOOTER_HEIGHT = 21 / 25.4 * 72  # points; the bottom margin, which contains the page number
TITLE = 25.2 / 25.4 * 72  # points; the cover's words begin at 25.4 mm
MIN_FILLED = 0.25  # the least share of its height that a page must fill, unless it ends a chapter
MIN_CODE_POINTS = 7.5
TUTORIAL = "docs/evening/commit"  # one of its pages, with recorded runs and an exercise
CONTENTS = 3  # the first page of the table of contents
WORD = re.compile(r'<word xMin="(.*?)" yMin="(.*?)" xMax="(.*?)" yMax="(.*?)">(.*?)</word>')
Box = tuple[float, float, float, float]  # left, top, right, bottom
Assertions = Iterator[tuple[bool, str]]  # whether an assertion holds, and its failure message


@dataclass
class Page:
    height: float
    words: list[tuple[Box, str]]
    links: list[tuple[Box, int | str]]  # to a page or an address

    def within(self, box: Box) -> str:
        return " ".join(
            word
            for (left, top, right, bottom), word in self.words
            if box[0] <= (left + right) / 2 <= box[2] and box[1] <= (top + bottom) / 2 <= box[3]
        )

    @property
    def text(self) -> str:
        return " ".join(word for box, word in self.words if box[1] < self.height - FOOTER_HEIGHT)

    @property
    def foot(self) -> list[str]:
        return [word for box, word in self.words if box[1] >= self.height - FOOTER_HEIGHT]


def check(_: Context) -> Outcome:
    for command in (chromium(), "pdftotext", "java"):
        if not shutil.which(command):
            return Outcome(skipped=f"{command} is not installed")
    if not EPUBCHECK.exists():
        return Outcome(skipped="epubcheck is not installed")
    pages.ensure_pages()
    chapter = story.load().chapter(CHAPTER)
    volume = Volume(Edition(pages.PAGES), chapter.part, [chapter], [TUTORIAL])
    with tempfile.TemporaryDirectory() as folder:
        printed, packed = Path(folder, "volume.pdf"), Path(folder, "volume.epub")
        pdf.write(volume, printed)
        epub.write(volume, packed)
        assertions = [*check_pdf(volume, printed), *check_epub(volume, packed)]
    problems = [message for holds, message in assertions if not holds]
    return Outcome(len(assertions) - len(problems), len(problems), "\n".join(problems))


def check_pdf(volume: Volume, file: Path) -> Assertions:
    printed = read(file)
    left = min(box[0] for box, _ in printed[0].words)
    yield left > TITLE, "some content is wider than its page, so Chromium scaled down all pages"
    size = min(code_sizes(file), default=0)
    yield size >= MIN_CODE_POINTS, f"the smallest code has {size} pt"
    yield from check_page_numbers(printed)
    yield from check_page_fill(printed)
    yield from _complete(volume, " ".join(page.text for page in printed), "PDF")
    marked = _bookmarks(file)
    for chapter in volume.chapters:
        label = f"{chapter.number} · {chapter.title}"
        yield label in marked, f"there is no bookmark {label}"


def check_epub(volume: Volume, file: Path) -> Assertions:
    done = process.run([*JAVA, "-jar", EPUBCHECK, "--failonwarnings", file], timeout=1200)
    yield done.ok, f"epubcheck says:\n{done.output}"
    with zipfile.ZipFile(file) as archive:
        texts = "".join(archive.read(n).decode() for n in archive.namelist() if ".xhtml" in n)
    yield not re.search("<(details|script|button)", texts), "the EPUB contains web-only content"
    yield from _complete(volume, unescape(re.sub("<[^>]*>", "", texts)), "EPUB")


def read(file: Path) -> list[Page]:
    import pikepdf

    with tempfile.NamedTemporaryFile("r", encoding="utf-8") as boxes:
        done = process.run(["pdftotext", "-raw", "-bbox", file, boxes.name])
        if not done.ok:
            raise Refusal(f"pdftotext can't read {file.name}: {done.tail(1)}")
        texts = boxes.read().split("<page ")[1:]
    printed = []
    with pikepdf.open(file) as document:
        targets = pdf.target_pages(document)
        for page, boxes_text in zip(document.pages, texts, strict=True):
            sheet = Page(float(page.obj.MediaBox[3]), [], [])
            for *edges, word in WORD.findall(boxes_text):
                left, top, right, bottom = map(float, edges)
                sheet.words.append(((left, top, right, bottom), unescape(word)))
            for link in page.obj.get("/Annots", []):
                left, bottom, right, top = map(float, link.Rect)
                box = (left, sheet.height - top, right, sheet.height - bottom)
                if "/Dest" in link:
                    sheet.links.append((box, targets[str(link.Dest)[1:]]))
                else:
                    sheet.links.append((box, str(link.A.URI)))
            printed.append(sheet)
    return printed


def code_sizes(file: Path) -> list[float]:
    """Returns the font size, in points, of each line of code that ends a statement."""
    xml = process.run(["pdftohtml", "-xml", "-i", "-stdout", "-zoom", "2", file]).output
    sizes = dict(re.findall(r'<fontspec id="(\d+)" size="(\d+)" family="[^"]*JetBrains', xml))
    fonts = re.findall(r'font="(\d+)">[^<]*\);</text>', xml)
    return [int(sizes[font]) / 2 for font in fonts if font in sizes]


def check_page_numbers(printed: list[Page]) -> Assertions:
    """Checks the page numbers in the footers, the table of contents and the cross-references."""
    lines = references = 0
    first = min(
        (int(to) for _, to in printed[CONTENTS - 1].links), default=0
    )  # the chapters' first page
    for number, page in enumerate(printed[CONTENTS - 1 :], CONTENTS):
        yield (
            str(number) in page.foot[:1] + page.foot[-1:],
            f"page {number} lacks its number in the footer",
        )
        for box, to in page.links:
            link_text = page.within(box)
            if isinstance(to, str):
                yield to.startswith(("https://", "http://")), f"page {number} links to {to}"
            elif (
                number < first and link_text
            ):  # a line that moved to the next page leaves an empty link
                lines += 1
                title = "".join(
                    link_text.rsplit(str(to), 1)
                )  # a title may wrap below its page number
                is_present = _letters(title.lstrip("0123456789")) in _letters(printed[to - 1].text)
                right = is_present and str(to) in link_text.split()
                yield right, f"the contents say `{link_text}`; it leads to page {to}"
            elif named := re.search(r"page (\d+)$", link_text):
                references += 1
                yield (
                    int(named[1]) == to,
                    f"page {number} says `{link_text}`; it leads to page {to}",
                )
    yield bool(lines and references), "the contents or the references to answers are missing"


def check_page_fill(printed: list[Page]) -> Assertions:
    """Checks that no page is nearly empty, unless the next page starts with a large title."""
    for number, (page, following) in enumerate(zip(printed, printed[1:]), 1):
        reached = max(
            (box[3] for box, _ in page.words if box[1] < page.height - FOOTER_HEIGHT), default=0
        )
        last = any(box[3] - box[1] > 25 for box, _ in following.words)
        enough = reached > (0 if last else MIN_FILLED * page.height)
        yield enough, f"page {number} is nearly empty"


def _complete(volume: Volume, text: str, kind: str) -> Assertions:
    """Checks that the text contains every hint, and every unfolded line of a diff in full."""
    letters = _letters(text)
    for chapter in volume.chapters:
        for file in exercise_files.for_chapter(story.load(), chapter):
            for at, hint in enumerate(model.load(file.parent).hints, 1):
                yield _letters(hint) in letters, f"the {kind} lacks hint {at} of {file.parent.name}"
        page = volume.edition.page(f"chapters/{chapter.slug}")
        for folded in tree.select(page, "details.x-fold", "details.fold", ".x-comment"):
            folded.drop_tree()
        lines = tree.select(page, "ins", "del")
        lost = [tree.text(line) for line in lines if _letters(tree.text(line)) not in letters]
        yield bool(lines) and not lost, f"the {kind} lacks lines of code: {lost[:3]}"


def _bookmarks(file: Path) -> list[str]:
    import pikepdf

    with pikepdf.open(file) as document, document.open_outline() as outline:
        return [item.title for item in outline.root]


def _letters(text: str) -> str:
    """Removes what typesetting may change: spaces, punctuation and ligatures."""
    return re.sub(r"[\W_]", "", unicodedata.normalize("NFKC", text))
