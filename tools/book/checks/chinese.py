"""Checks the Chinese edition: its catalogues, its built pages, and those pages in a browser.

Outdated translations are allowed, because the pages mark them. Only errors fail the checks."""

import os
import shutil

from book.checks import decks, pages
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import BUILD
from book.serving.browsers import chromium
from book.site import editions as sites
from book.site import links
from book.translation import editions, report

BUILD_DIR = BUILD / "test" / "chinese"
SITE = BUILD_DIR / "site"  # a copy, because other checks read the English site concurrently


def catalogues(_: Context) -> Outcome:
    reports = [report.examine(path) for one in editions.every() for path in one.catalogues()]
    problems = [fault for found in reports for fault in found.faults]
    log = "\n".join([*(found.state for found in reports), *problems])
    return of_errors(len(reports), problems, log)


def check(_: Context) -> Outcome:
    """Builds and tests the Chinese pages."""
    edition = editions.named("zh")
    pages.ensure_products()
    shutil.rmtree(BUILD_DIR, ignore_errors=True)
    shutil.copytree(pages.PAGES, SITE, copy_function=os.link)
    problems = sites.build(edition, SITE, BUILD_DIR / "doctrees")
    problems += decks.translation_problems(SITE, edition.folder)
    valid, broken = links.check(SITE, edition.folder)
    if problems or broken:
        return Outcome(valid, len(problems + broken), "\n".join(problems + broken))
    searched = pages.search_of(SITE / edition.folder, edition.directory / "queries.json")
    if searched.failed:
        return searched
    return pages.driven("run.mjs", chromium(), "playwright-core", 900, "chinese", site=SITE)
