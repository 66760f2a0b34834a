"""The check `reading`: runs `./book read` from a clean state, as a reader and then as an author.

It runs in a copy of the sources, because it edits a chapter. The log has the time of each step. The
times are not asserted, because other checks share the processors.
"""

import re
import shutil
import subprocess
import time
import urllib.error
from collections.abc import Callable
from pathlib import Path

from book.checks import copies
from book.checks.outcome import Context, Outcome, counted
from book.common import local_http, polling, process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.serving.browsers import environment
from book.site.build import ENTRY_PAGES
from book.wasm import products
from weave import story

COPY = BUILD / "reading"
TIMEOUT_SECONDS = 900
EDITED = "chapters/replication"
SENTENCE = "This sentence was added while the book was being served."
LATER = ("docs/reference/api/raft-log", "source/ELECTION", "slides/replication")


def check(_: Context) -> Outcome:
    if why := products.missing_tools("node") or products.missing_tools("compiler"):
        return Outcome(skipped=why)
    copies.copy_sources(COPY)
    (COPY / "node_modules").symlink_to(ROOT / "node_modules")
    session = _Session(COPY)
    steps = (
        session.serves_the_entry_pages_first,
        session.serves_the_text_before_compiling,
        session.previews_an_edit,
        session.plays_in_a_browser,
        session.completes_the_site,
        session.stops_cleanly,
    )
    log = []
    try:
        for step in steps:
            started = time.monotonic()
            details = step()
            log.append(f"ok {step.__name__}, {time.monotonic() - started:.1f} s\n{details}".strip())
    except Refusal as refusal:
        return Outcome(len(log), 1, "\n".join([*log, session.output(), f"FAILED {refusal}"]))
    finally:
        session.stop()
    shutil.rmtree(COPY)
    return Outcome(len(log), 0, "\n".join(log))


def _require(condition: object, problem: str) -> None:
    if not condition:
        raise Refusal(problem)


class _Session:
    """One run of `./book read`. Each step raises Refusal if it fails, and returns lines to log."""

    def __init__(self, root: Path) -> None:
        self.root, self.log, self.address = root, root / "read.log", ""
        self.entry_versions: list[list[str]] = []
        self.server = process.beside([root / "book", "read"], self.log)

    def output(self) -> str:
        return self.log.read_text(encoding="utf-8")

    def page(self, name: str) -> str:
        """Returns the HTML of a page, or an empty string if the server does not have it."""
        try:
            with local_http.urlopen(f"{self.address}/{name}.html", timeout=60) as response:
                return str(response.read().decode())
        except urllib.error.HTTPError:
            return ""

    def wait_for(self, description: str, condition: Callable[[], object]) -> None:
        def watch() -> None:
            _require(self.server.poll() is None, f"./book read ended before {description}")

        polling.until(condition, f"until {description}", TIMEOUT_SECONDS, interval=0.1, watch=watch)

    def serves_the_entry_pages_first(self) -> str:
        self.wait_for("it printed its address", lambda: "Read it at" in self.output())
        self.address = re.findall(r"Read it at (\S+)/", self.output())[0]
        self.entry_versions = self.versions()
        _require(all(self.entry_versions), "an entry page is not served")
        early = [name for name in (EDITED, "docs/glossary", "search") if self.page(name)]
        _require(not early, f"these pages are served before their build: {', '.join(early)}")
        return ""

    def versions(self) -> list[list[str]]:
        """Returns the version of each entry page. An open page reloads when its version changes."""
        return [re.findall(r'data-version="(\d+)"', self.page(name)) for name in ENTRY_PAGES]

    def serves_the_text_before_compiling(self) -> str:
        self.wait_for("it served all chapters", lambda: "All chapters" in self.output())
        _require(not list(self.root.glob("build/play/*.wasm")), "the pages waited for a compiler")
        chapters = [chapter.page.removesuffix(".rst") for chapter in story.load().chapters]
        names = ["index", "docs/glossary", "docs/reference/raftetcd", *chapters]
        missing = [name for name in names if not self.page(name)]
        _require(not missing, f"these pages are not served: {', '.join(missing)}")
        _require(self.versions() == self.entry_versions, "the chapters reloaded an entry page")
        return ""

    def previews_an_edit(self) -> str:
        with (self.root / f"{EDITED}.rst").open("a", encoding="utf-8") as source:
            source.write(f"\n{SENTENCE}\n")
        self.wait_for("it noticed the edit", lambda: f"changed: {EDITED}" in self.output())
        _require(SENTENCE in self.page(EDITED), "the preview did not render the edited page")
        return ""

    def plays_in_a_browser(self) -> str:
        script = ROOT / "tools" / "site" / "pages_test" / "arriving.mjs"
        command: list[str | Path] = ["node", script, self.address]
        done = process.run(command, cwd=ROOT, env=environment(), timeout=TIMEOUT_SECONDS)
        _require(done.ok and counted(done.output), f"in the browser:\n{done.tail(30)}")
        return done.output

    def completes_the_site(self) -> str:
        self.wait_for("it served the later pages", lambda: all(map(self.page, LATER)))
        self.wait_for(
            "the edited chapter linked to the API reference",
            lambda: "../docs/reference/api/raft-raft.html#" in self.page(EDITED),
        )
        _require(SENTENCE in self.page(EDITED), "the full build lost the edit")
        return ""

    def stops_cleanly(self) -> str:
        self.stop()
        _require("Traceback" not in self.output(), "it printed a traceback")
        left = [*self.root.glob("build/preview-*"), *self.root.glob("build/entry-*")]
        _require(not left, "it left temporary files behind")
        return ""

    def stop(self) -> None:
        self.server.terminate()
        try:
            self.server.wait(30)
        except subprocess.TimeoutExpired:
            self.server.kill()
        process.live.discard(self.server)
