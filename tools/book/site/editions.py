"""Editions in other languages: a folder of the English site each, with the pages that are
translated. tools/site/ext/bookext/edition.py is what Sphinx does for one.
"""

from __future__ import annotations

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

ASKED = "BOOK_EDITIONS"  # like all that begins with BOOK_, it is part of what a site is made from


def ask(language: str) -> Edition | None:
    """From now on the site is built with this edition beside the English one."""
    edition = None if language == "en" else editions.named(language)
    os.environ[ASKED] = edition.folder if edition else ""
    return edition


def _sphinx(
    edition: Edition,
    builder: str,
    out: Path,
    doctrees: Path,
    *how: str,
    python: str = sys.executable,
) -> process.Done:
    command = [python, "-m", "sphinx", "-b", builder, "-d", str(doctrees), "-j", "auto"]
    env = {"PYTHONPATH": str(ROOT / "tools"), "PYTHONDONTWRITEBYTECODE": "1", "NO_COLOR": "1"}
    env |= {"BOOK_LANGUAGE": edition.language, "BOOK_COURSE": ""}
    return process.run([*command, *how, edition.root, out], cwd=ROOT, env=env, timeout=1200)


def _warnings(done: process.Done) -> list[str]:
    found = [line for line in done.output.splitlines() if re.search("WARNING|ERROR", line)]
    if not done.ok:
        said = "\n".join(found[:20]) or done.tail(20)
        raise Refusal(f"the edition's pages were not built:\n{said}", "fix the errors above")
    return found


def build(
    edition: Edition, site: Path, doctrees: Path, fresh: bool = True, python: str = sys.executable
) -> list[str]:
    """Adds it to an English site that is built; what Sphinx warns of."""
    out = site / edition.folder
    if fresh:
        shutil.rmtree(out, ignore_errors=True)
    found = _warnings(_sphinx(edition, "html", out, doctrees, *["-E"] * fresh, python=python))
    switch.link_english(site, edition, there=True)
    return found


def build_asked(site: Path, doctrees: Path, step_kind: type[Step], fresh: bool) -> None:
    """An edition that is not asked for is taken away, for it would grow old unseen."""
    for edition in editions.every():
        out = site / edition.folder
        if edition.folder == os.environ.get(ASKED):
            with step_kind(f"Building the pages in {edition.name}") as step:
                own = doctrees.with_name(f"{doctrees.name}-{edition.folder}")
                found = build(edition, site, own, fresh or not out.exists())
                step.note = f"{len(list(out.rglob('*.html')))} pages, at /{edition.folder}/"
            for text in found[:10]:
                warn(text)
        elif out.exists():
            switch.link_english(site, edition, there=False)
            shutil.rmtree(out)


def update_pages(edition: Edition) -> list[str]:
    """Brings the catalogues of pages up to the English of today; which scenes these show."""
    for page in edition.pages:
        if not (edition.root / f"{page}.rst").exists():
            raise Refusal(
                f"{edition.home / editions.FILE}: there is no page {page}", "correct the page name"
            )
    with tempfile.TemporaryDirectory() as folder:
        _warnings(_sphinx(edition, "messages", Path(folder), Path(folder) / "doctrees"))
        read = json.loads((Path(folder) / "messages.json").read_text(encoding="utf-8"))
    for name, found in read["catalogues"].items():
        _update(edition, name, (Entry(*one) for one in found))
    return list(read["scenes"])


def update_all() -> None:
    """All catalogues of all editions."""
    for edition in editions.every():
        with Step(f"Extracting the English text for the {edition.language} catalogues"):
            scenes = update_pages(edition)
            _update(edition, INTERFACE, sources.interface())
            _update(edition, SCRIPTS, sources.scripts())
            _update(edition, SCENES, sources.shown(scenes, edition.pages))


def _update(edition: Edition, name: str, wanted: Iterable[Entry]) -> None:
    path = edition.catalogue(name)
    catalogues.write(path, edition.language, catalogues.merge(catalogues.read(path), wanted))
