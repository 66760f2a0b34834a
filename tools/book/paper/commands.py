"""`./book pdf` and `./book epub`."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from book.common import terminal
from book.common.paths import SITE, shown
from book.common.refusal import Refusal
from book.paper import edition, epub, pdf, shelf
from book.paper.volume import Volume
from book.setup import install
from book.site import build
from book.site import editions as site_editions
from book.translation import editions
from weave import story

WRITERS = {"pdf": pdf.write, "epub": epub.write}


def make(kind: str, parts: Sequence[int], language: str | None, site: Path | None) -> None:
    """Of the pages in `site` as they are, or of the book's own, which are built first."""
    _refuse_unknown(parts)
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
            draft = file.with_suffix(".tmp")  # the site never offers half a file
            try:
                amount = WRITERS[kind](volume, draft)
                draft.replace(file)
            finally:
                draft.unlink(missing_ok=True)
            step.note = f"{amount}, {shelf.size(file)}"
        shelf.offer(site.resolve())


def _built(language: str | None) -> Path:
    """A translation that the site has stays in it, though nobody has asked for it now."""
    there = [one.language for one in edition.built(SITE)]
    for asked in (*there, language or edition.ENGLISH):
        if asked != edition.ENGLISH:
            site_editions.ask(asked)
    if not build.up_to_date():
        install.ensure("read")
        build.build_site()
    return SITE


def _refuse_unknown(parts: Sequence[int]) -> None:
    written = sorted({chapter.part for chapter in story.load().chapters})
    for part in parts:
        if part not in written:
            raise Refusal(f"the book has no part {part}", f"choose a part from 1 to {written[-1]}")


def chosen(site: Path, parts: Sequence[int], language: str | None) -> list[Volume]:
    there = [one for one in shelf.volumes(site) if language in (None, one.edition.language)]
    within = f" in {language}" if language else ""
    if not there:
        raise Refusal(f"{shown(site)} has no part of the book{within}", edition.mend(language))
    numbers = sorted({volume.part for volume in there})
    for part in parts:
        if part not in numbers:
            built = ", ".join(map(str, numbers))
            raise Refusal(
                f"{shown(site)} has no part {part}{within}", f"the available parts are {built}"
            )
    return [volume for volume in there if not parts or volume.part in parts]
