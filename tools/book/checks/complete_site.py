"""The check `complete-site` runs the command that builds the published site, in both languages.
The check `published` examines the site that is about to be deployed."""

import re
import shutil
from pathlib import Path

from book.checks import pages, released
from book.checks.outcome import Context, Outcome, broken, combined
from book.common import process
from book.common.paths import ROOT, SITE
from book.exercises import model, page
from book.serving.browsers import chromium
from book.site import build, links, player
from book.translation import editions
from book.wasm import products

LANGUAGE = "zh"
OPENED = (*pages.GLANCE, "chinese: a scene", "chinese: an exercise")  # the names of browser tests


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
    outcome = _links_and_products(folder)
    outcome.log = f"{done.output}\n{outcome.log}"
    return outcome


def published(_: Context) -> Outcome:
    """Builds nothing, so it needs no C++ compiler."""
    if build.stamp().level < build.Level.PUBLISHED:
        return broken(f"there is no complete site: ./book read --no-serve --language {LANGUAGE}")
    opened = pages.driven(
        "run.mjs", chromium(), "playwright-core", 900, *OPENED, site=SITE, has_player=False
    )
    return combined([*map(_links_and_products, ("", editions.named(LANGUAGE).folder)), opened])


def _links_and_products(folder: str) -> Outcome:
    """Checks the edition in `folder`. The links of the English edition include all others."""
    valid, problems = links.check(SITE, folder)
    omitted = () if pages.REVEAL.exists() else (str(Path(folder, "slides")),)
    kept, lost = released.check(SITE, omitted=omitted, folder=folder)
    problems += lost
    problems += [f"the site lacks {name}" for name in _missing(folder)]
    return Outcome(valid + kept, len(problems), "\n".join(problems))


def _missing(folder: str) -> list[str]:
    """Returns the missing front page, and the missing products that this machine can build."""
    packs = [products.EXERCISE + each.id for each in model.load_all() if page.packed(each)]
    packs += products.chapters()
    expected = {name for name in (*player.PRODUCTS, *packs) if not products.missing_tools(name)}
    return [
        *([] if (SITE / folder / "index.html").exists() else [f"{folder}/index.html"]),
        *sorted(expected.difference(player.manifest(SITE, on_demand=False)["products"])),
    ]
