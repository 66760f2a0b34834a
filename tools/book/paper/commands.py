"""Implements `./book pdf` and `./book epub`."""

from collections.abc import Sequence
from pathlib import Path

from book.common import terminal
from book.common.paths import SITE, shown
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.paper import edition, epub, pdf, shelf
from book.paper.volume import Volume
from book.setup import install
from book.site import build
from book.site import editions as site_editions
from book.translation import editions
from weave import story

WRITERS = {"pdf": pdf.write, "epub": epub.write}


def make(kind: str, parts: Sequence[int], language: str | None, site: Path | None) -> None:
    """Makes volumes from the pages in `site`. Without `site`, builds the book's site first."""
    _reject_unknown(parts)
    if language not in (None, edition.ENGLISH):
        language = editions.named(str(language)).folder
    site = site or _built(language)
    wanted = chosen(site.resolve(), parts, language)
    chinese = any(volume.edition.language == "zh" for volume in wanted)
    install.ensure("paper-zh" if chinese else "paper")
    for volume in wanted:
        file = volume.file(kind)
        file.parent.mkdir(exist_ok=True)
        with terminal.Step(f"Making {shown(file)}") as step:
            temporary = file.with_suffix(".tmp")  # so that the site never serves a partial file
            try:
                amount = WRITERS[kind](volume, temporary)
                temporary.replace(file)
            finally:
                temporary.unlink(missing_ok=True)
            step.note = f"{amount}, {shelf.size(file)}"
        shelf.write_download_list(site.resolve())


def _built(language: str | None) -> Path:
    """Builds the site, keeping any translation that it already contains."""
    available = [one.language for one in edition.built(SITE)]
    for code in (*available, language or edition.ENGLISH):
        if code != edition.ENGLISH:
            site_editions.select(code)
    checkouts.download_for_site()
    if not build.up_to_date():
        install.ensure("read")
        build.build_site()
    return SITE


def _reject_unknown(parts: Sequence[int]) -> None:
    written = sorted({chapter.part for chapter in story.load().chapters})
    for part in parts:
        if part not in written:
            raise Refusal(f"the book has no part {part}", f"choose a part from 1 to {written[-1]}")


def chosen(site: Path, parts: Sequence[int], language: str | None) -> list[Volume]:
    available = [one for one in shelf.volumes(site) if language in (None, one.edition.language)]
    within = f" in {language}" if language else ""
    if not available:
        raise Refusal(
            f"{shown(site)} has no part of the book{within}", edition.build_hint(language)
        )
    numbers = sorted({volume.part for volume in available})
    for part in parts:
        if part not in numbers:
            built = ", ".join(map(str, numbers))
            raise Refusal(
                f"{shown(site)} has no part {part}{within}", f"the available parts are {built}"
            )
    return [volume for volume in available if not parts or volume.part in parts]
