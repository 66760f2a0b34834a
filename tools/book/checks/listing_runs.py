"""Runs the tests of chapters' packs with the page's scripts, under Node."""

import json
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import PAGE_COMPILER, ROOT
from book.common.refusal import Refusal
from book.serving import browsers
from book.wasm import compiler, objects

SCRIPT = ROOT / "tools" / "site" / "play" / "tests" / "compiler" / "listings.mjs"
SECONDS_PER_RUN = 300


def absent() -> str:
    """Says which program `run` lacks; empty if it lacks none."""
    browser = browsers.chromium()
    return compiler.absent() or ("" if shutil.which(browser) else f"{browser} is not installed")


def run(runs: Sequence[dict[str, Any]], in_page: bool = False) -> list[dict[str, Any]]:
    """Returns the page's result for each run; SCRIPT describes both. A native clang compiles the
    edited files if there is one, unless `in_page` asks for the page's slower compiler."""
    native = None
    if objects.native() and not in_page:
        native = {"clang": objects.native(), "folder": str(objects.unpacked(compiler.SYSROOT))}
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        request, results = Path(scratch, "request.json"), Path(scratch, "results.json")
        asked = {"place": str(PAGE_COMPILER), "native": native, "runs": runs}
        request.write_text(json.dumps(asked), encoding="utf-8")
        done = process.run(
            ["node", "--no-warnings", "--liftoff-only", SCRIPT, request, results],
            cwd=ROOT,
            env=browsers.environment(),
            timeout=SECONDS_PER_RUN * (len(runs) + 1),
        )
        if not done.ok:
            raise Refusal(f"the listings' tests could not run:\n{done.tail(20)}", "fix the script")
        return list(json.loads(results.read_text(encoding="utf-8")))
