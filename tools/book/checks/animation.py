"""Checks of the pages that play a learner's own node: raftcheck's page, and the tutorial's."""

import json
import shutil
import tempfile
from pathlib import Path

from book.checks import pages, player
from book.checks.outcome import Check, Context, Depth, Outcome, broken, combined, counted
from book.checks.places import BOOK, PACKAGES, PLAYER
from book.common import process
from book.common.paths import PAGE_COMPILER, ROOT
from book.exercises import page, steps
from book.serving.browsers import chromium, environment
from book.wasm import bundle, failure_page, products

IN_BROWSER = ROOT / "tools" / "site" / "pages_test"


def checks() -> list[Check]:
    in_page = ("exercises/evening", "tools/raftcheck/core", "tools/book/wasm", *PLAYER)
    return [
        Check(
            "failure-page",
            "raftcheck's page is current, and plays traces under Node and in Chromium",
            check_failure_page,
            (
                *("tools/raftcheck/page", "tools/book/wasm", "tools/site/static", *PLAYER),
                *("tools/site/pages_test", "diagrams/traces", "exercises/evening", *PACKAGES),
                "diagrams/lecture",
            ),
            depth=Depth.DEEP,
            quick=False,
            tools="tools",
        ),
        Check(
            "evening-compiled",
            "the page's compiler and raftcheck give each step of the tutorial the right result",
            check_evening_steps,
            (*in_page, "code", *PACKAGES),
            quick=False,
            after=("compiler",),  # which writes the same files
            tools="tools",
        ),
        Check(
            "evening-pages",
            "a reader can do the tutorial in Chromium and in Firefox",
            check_evening_pages,
            BOOK,
            quick=False,
            after=("book", "compiler", "evening-compiled"),  # which write the files that it serves
            tools="firefox",
        ),
    ]


def check_failure_page(context: Context) -> Outcome:
    """The committed page is current, and plays traces under Node and in Chromium."""
    if why := bundle.absent():
        return Outcome(skipped=why)
    if not shutil.which(chromium()):
        return Outcome(skipped=f"{chromium()} is not installed")
    current = failure_page.generate()
    if context.rewrite:
        failure_page.PAGE.write_text(current, encoding="utf-8")
    if failure_page.PAGE.read_text(encoding="utf-8") != current:
        name = failure_page.PAGE.relative_to(ROOT)
        return broken(f"{name} is out of date — run ./book test --only failure-page --rewrite")
    command: list[str | Path] = ["node", IN_BROWSER / "failure_page.mjs"]
    done = process.run(command, cwd=ROOT, timeout=600, env=environment())
    passed, failed = counted(done.output) or (0, 1)
    return _combine_outcomes(_under_node("animation", 300), Outcome(passed, failed, done.output))


def check_evening_steps(_: Context) -> Outcome:
    """Every starter, solution and mistake of the tutorial, with the page's compiler and tester."""
    if why := products.missing_tools("evening"):
        return Outcome(skipped=why)
    for name in ("compiler", "evening"):
        products.make(name)
    cases = [page.data(step) | {"mutants": steps.mutants(step)} for step in steps.all_steps()]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        file = Path(scratch, "steps.json")
        file.write_text(json.dumps(cases), encoding="utf-8")
        return _under_node("evening", 3000, BOOK_CASES=str(file), BOOK_COMPILER=str(PAGE_COMPILER))


def check_evening_pages(_: Context) -> Outcome:
    """Works through the tutorial as a reader would, in Chromium and in Firefox."""
    if why := products.missing_tools("evening"):
        return Outcome(skipped=why)
    pages.ensure_products("scripts", "compiler", "evening")
    return _combine_outcomes(
        pages.driven("workbench.mjs", chromium(), "playwright-core", 1200),
        pages.driven("evening.mjs", chromium(), "playwright-core", 2400),
        pages.driven("firefox.mjs", "firefox-esr", "ws", 2400, "tutorial"),
    )


def _under_node(folder: str, seconds: float, **env: str) -> Outcome:
    files = sorted((player.TESTS / folder).glob("*.test.mjs"))
    command: list[str | Path] = ["node", "--no-warnings", "--test", "--test-reporter=tap", *files]
    return player.judged(process.run(command, cwd=ROOT, timeout=seconds, env=env))


def _combine_outcomes(*outcomes: Outcome) -> Outcome:
    """Adds up outcomes. The total counts as skipped if one was skipped and none failed."""
    total = combined(outcomes)
    if total.ok:
        total.skipped = "; ".join(each.skipped for each in outcomes if each.skipped)
    return total
