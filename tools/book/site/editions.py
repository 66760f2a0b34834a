"""Builds the translated editions. Each is a subfolder of the English site that contains the
translated pages. The Sphinx extension for them is tools/site/ext/bookext/edition.py."""

import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.common.terminal import Step, warn
from book.translation import catalogues, editions, sources, switch
from book.translation.catalogues import Entry
from book.translation.editions import INTERFACE, SCENES, SCRIPTS, Edition

LANGUAGE_VARIABLE = "BOOK_EDITIONS"  # like every BOOK_* variable, it is part of the site's digest


def select(language: str) -> Edition | None:
    """Selects the edition that later builds add to the English site."""
    edition = None if language == "en" else editions.named(language)
    os.environ[LANGUAGE_VARIABLE] = edition.folder if edition else ""
    return edition


def _sphinx(
    edition: Edition,
    builder: str,
    out: Path,
    doctrees: Path,
    *arguments: str,
) -> process.Done:
    command = [sys.executable, "-m", "sphinx", "-b", builder, "-d", str(doctrees), "-j", "auto"]
    env = {"PYTHONPATH": str(ROOT / "tools"), "PYTHONDONTWRITEBYTECODE": "1", "NO_COLOR": "1"}
    env |= {"BOOK_LANGUAGE": edition.language, "BOOK_COURSE": ""}
    return process.run([*command, *arguments, edition.root, out], cwd=ROOT, env=env, timeout=1200)


def _warnings(done: process.Done) -> list[str]:
    found = [line for line in done.output.splitlines() if re.search("WARNING|ERROR", line)]
    if not done.ok:
        details = "\n".join(found[:20]) or done.tail(20)
        raise Refusal(f"the edition's pages were not built:\n{details}", "fix the errors above")
    return found


def build(edition: Edition, site: Path, doctrees: Path, fresh: bool = True) -> list[str]:
    """Adds an edition to a built English site. Returns Sphinx's warnings."""
    out = site / edition.folder
    if fresh:
        shutil.rmtree(out, ignore_errors=True)
    found = _warnings(_sphinx(edition, "html", out, doctrees, *["-E"] * fresh))
    switch.link_english(site, edition, exists=True)
    return found


def build_selected(site: Path, doctrees: Path, step_kind: type[Step]) -> None:
    """Builds the selected edition, and deletes the others, which would silently become outdated."""
    for edition in editions.every():
        out, own = site / edition.folder, doctrees.with_name(f"{doctrees.name}-{edition.folder}")
        if edition.folder == os.environ.get(LANGUAGE_VARIABLE):
            with step_kind(f"Building the pages in {edition.name}") as step:
                found = build(edition, site, own, fresh=not (out.exists() and own.exists()))
                step.note = f"{len(list(out.rglob('*.html')))} pages, at /{edition.folder}/"
            for text in found[:10]:
                warn(text)
        elif out.exists():
            # Without its doctrees, a partly deleted edition is built from nothing.
            shutil.rmtree(own, ignore_errors=True)
            switch.link_english(site, edition, exists=False)
            shutil.rmtree(out)


def update_pages(edition: Edition) -> list[str]:
    """Updates the pages' catalogues from the English text. Returns the scenes on those pages."""
    for page in edition.pages:
        if not (edition.root / f"{page}.rst").exists():
            raise Refusal(
                f"{edition.directory / editions.FILE}: there is no page {page}",
                "correct the page name",
            )
    with tempfile.TemporaryDirectory() as folder:
        done = _sphinx(edition, "messages", Path(folder), Path(folder) / "doctrees")
        # A failed directive yields no text, so an update would delete its translations.
        if errors := [line for line in _warnings(done) if "ERROR" in line]:
            details = "\n".join(errors[:20])
            raise Refusal(f"no catalogue was updated:\n{details}", "fix the errors above")
        read = json.loads((Path(folder) / "messages.json").read_text(encoding="utf-8"))
    for name, found in read["catalogues"].items():
        _update(edition, name, (Entry(*one) for one in found))
    return list(read["scenes"])


def update_all() -> None:
    """Updates every catalogue of every edition."""
    for edition in editions.every():
        with Step(f"Extracting the English text for the {edition.language} catalogues"):
            scenes = update_pages(edition)
            _update(edition, INTERFACE, sources.interface())
            _update(edition, SCRIPTS, sources.scripts())
            _update(edition, SCENES, sources.shown(scenes, edition.pages))


def _update(edition: Edition, name: str, wanted: Iterable[Entry]) -> None:
    path = edition.catalogue(name)
    catalogues.write(path, edition.language, catalogues.merge(catalogues.read(path), wanted))
