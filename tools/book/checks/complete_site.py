"""The check `complete-site`: runs the command that builds the published site, in both languages."""

from __future__ import annotations

import re
import shutil

from book.checks import links, pages
from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.paths import ROOT, SITE
from book.exercises import model, page
from book.site import build, player
from book.translation import editions
from book.wasm import products

LANGUAGE = "zh"


def check(_: Context) -> Outcome:
    pages.ensure_pages()
    build.start_from(pages.PAGES, pages.DOCTREES)
    # Sphinx reports a warning only when it reads the page, so the edition is always built again.
    folder = editions.named(LANGUAGE).folder
    shutil.rmtree(SITE / folder, ignore_errors=True)
    build.mark_outdated(["index"])
    done = process.run(
        [ROOT / "book", "read", "--no-serve", "--language", LANGUAGE], cwd=ROOT, timeout=3000
    )
    if not done.ok or re.search("WARNING|ERROR", done.output):
        return broken(done.output)
    valid, problems = links.check(SITE, folder)
    omitted = () if pages.REVEAL.exists() else (f"{folder}/slides/",)
    kept, lost = links.check_released(SITE, omitted=omitted, folder=folder)
    problems += lost
    problems += [f"the site lacks {name}" for name in _missing(folder)]
    return Outcome(valid + kept, len(problems), "\n".join([done.output, *problems]))


def _missing(folder: str) -> list[str]:
    """Returns the missing front pages, and the missing products that this machine can build."""
    packs = [products.EXERCISE + each.id for each in model.load_all() if page.packed(each)]
    packs += products.chapters()
    expected = {name for name in (*player.PRODUCTS, *packs) if not products.missing_tools(name)}
    return [
        *(name for name in ("index.html", f"{folder}/index.html") if not (SITE / name).exists()),
        *sorted(expected.difference(player.manifest(SITE, on_demand=False)["products"])),
    ]
