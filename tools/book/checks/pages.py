"""Checks of the book: its pages built strictly, its links, and its pages in a real
browser."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from book.checks import released
from book.checks.outcome import Context, Outcome, broken, counted
from book.checks.player import judged
from book.common import process
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.common.terminal import Quiet
from book.scenes import scenario_files
from book.serving.browsers import chromium, environment
from book.serving.server import serving
from book.site import build, player
from book.site import links as link_check
from book.translation import editions
from book.wasm import products
from weave.locks import exclusive

PAGES = BUILD / "test" / "site"  # another one is served while somebody reads
DOCTREES = BUILD / "test" / "doctrees"
BUILT_FROM = BUILD / "test" / "site.digest"  # of the sources of the last successful build
GLANCE = ("front light", "elections plays", "playground light")
REVEAL = ROOT / "node_modules" / "reveal.js" / "dist" / "reveal.js"
NO_SLIDES = (
    "the site has no slides, because npm could not install reveal.js: see build/setup/npm.log"
)


def book(context: Context) -> Outcome:
    """Sphinx with warnings as errors, from nothing; `--quick` builds what changed."""
    with exclusive(BUILT_FROM.with_suffix(".lock")):
        return _sphinx_outcome(_build(fresh=not context.quick))


def _build(fresh: bool) -> process.Done:
    BUILT_FROM.unlink(missing_ok=True)
    sources = build.everything_digest()
    build.index_symbols(Quiet)
    if fresh:
        shutil.rmtree(PAGES, ignore_errors=True)  # a deleted page must not satisfy a link
    # A parallel build costs more CPU time, which a small machine needs for the other checks.
    jobs = "auto" if (os.cpu_count() or 1) > 2 else "1"
    done = build.sphinx(PAGES, DOCTREES, strict=True, fresh=fresh, jobs=jobs)
    if done.ok:
        BUILT_FROM.write_text(sources, encoding="utf-8")
    return done


def _sphinx_outcome(done: process.Done) -> Outcome:
    wrong = [t for t in done.output.splitlines() if "WARNING" in t or "ERROR" in t]
    pages = len(list(PAGES.rglob("*.html")))
    if done.ok:
        return Outcome(pages, 0, done.output)
    return Outcome(
        max(0, pages - len(wrong)), max(1, len(wrong)), "\n".join(wrong) + "\n\n" + done.tail(20)
    )


def ensure_pages() -> None:
    """Builds the pages unless they are those of the current sources. Nothing is compiled."""
    with exclusive(BUILT_FROM.with_suffix(".lock")):
        if BUILT_FROM.exists() and BUILT_FROM.read_text("utf-8") == build.everything_digest():
            return
        done = _build(fresh=True)
    if not done.ok:
        log = _sphinx_outcome(done).log
        raise Refusal(f"the pages were not built:\n{log}", "./book test --only book")


def ensure_products(*names: str) -> None:
    """Adds these products to the pages, as far as this machine has the tools for them. Without
    names, it adds all products, including the pack of every exercise."""
    for name in names:
        if not products.missing_tools(name):
            products.make(name)
    if not names:
        products.make_all()
    ensure_pages()
    player.install(PAGES)


def links(_: Context) -> Outcome:
    """Every link and anchor inside the book resolves, and so does every released address."""
    ensure_pages()
    return _english_links(PAGES)


def edited_pages(_: Context) -> Outcome:
    """Like `book` and `links`, but updates the site of `./book read` instead of building one."""
    with build.verified_pages() as warnings:
        return Outcome(0, len(warnings), "\n".join(warnings)) if warnings else _english_links(SITE)


def _english_links(site: Path) -> Outcome:
    good, wrong = link_check.check(site, omitted=[one.folder for one in editions.every()])
    has_slides = REVEAL.exists()
    kept, lost = released.check(site, omitted=() if has_slides else ("slides/",))
    skipped = () if has_slides else (NO_SLIDES,)
    return Outcome(good + kept, len(wrong + lost), "\n".join(wrong + lost), skipped_tests=skipped)


def search(_: Context) -> Outcome:
    """Runs the tests of the search under Node, on the index of the built pages."""
    ensure_pages()
    return search_of(PAGES)


def search_of(site: Path, queries: Path | None = None) -> Outcome:
    """Tests the search of a built site, with the English queries unless others are given."""
    files = sorted((ROOT / "tools" / "site" / "search_test").glob("*.test.mjs"))
    command = ["node", "--test", "--test-reporter=tap", *map(str, files)]
    env = {"BOOK_SITE": str(site), "BOOK_QUERIES": str(queries or "")}
    return judged(process.run(command, cwd=ROOT, timeout=300, env=env))


def glance(_: Context) -> Outcome:
    """Three pages in headless Chromium."""
    ensure_products("node")
    return driven("run.mjs", chromium(), "playwright-core", 300, *GLANCE)


def pages(_: Context) -> Outcome:
    """All pages in headless Chromium. Each test has its own time limit, in driver.mjs."""
    ensure_products()
    return driven("run.mjs", chromium(), "playwright-core", None)


def firefox(_: Context) -> Outcome:
    """What pages bring along, in headless Firefox."""
    ensure_products()
    return driven("firefox.mjs", "firefox-esr", "ws", 600)


def webkit(_: Context) -> Outcome:
    """Opens the site that the check `complete-site` has built, in WebKitGTK."""
    if not shutil.which("Xvfb"):
        return Outcome(skipped="Xvfb is not installed")
    if not (SITE / "zh" / "index.html").exists():
        return broken("build/site lacks the Chinese edition: ./book test --only complete-site")
    return driven("webkit.mjs", "WebKitWebDriver", "playwright-core", 1800, site=SITE)


def driven(
    name: str,
    browser: str,
    driver: str,
    timeout: float | None,
    *which: str,
    site: Path = PAGES,
    has_player: bool = True,
) -> Outcome:
    """Runs a program that drives a browser through the served pages, and counts what it says."""
    for command in ("node", browser):
        if not shutil.which(command):
            return Outcome(skipped=f"{command} is not installed")
    if not (ROOT / "node_modules" / driver).exists():
        return Outcome(skipped=f"npm could not install {driver}: see build/setup/npm.log")
    script = ROOT / "tools" / "site" / "pages_test" / name
    with serving(site) as address:
        done = process.run(
            ["node", script, address, *which],
            cwd=ROOT,
            timeout=timeout,
            env=environment()
            | {
                "BOOK_ADDRESS": address,
                "BOOK_SITE": str(site),
                "BOOK_FIREFOX": str(shutil.which("firefox-esr")),
                "BOOK_PROGRAM": str(scenario_files.build_player()) if has_player else "",
            },
        )
    numbers = counted(done.output)
    if numbers is None:
        return broken("the page tests did not finish:\n" + done.output)
    passed, failed = numbers
    if not done.ok and not failed:
        failed = 1
    return Outcome(passed, failed, done.output)
