"""Keeps the served site up to date with the sources while `./book read` runs.

An edit takes two paths. The `watch` thread renders the edited page at once with a preview worker.
The `rebuild` thread runs a normal incremental Sphinx build when the editing pauses, which updates
everything else: other pages, the navigation and the search index.

A build that merely adds to the site reloads no page, because a reload would interrupt the reader's
scene or exercise. Only the addresses that were missing reload.
"""

import os
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

from book.common import process, sources, terminal
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.serving import mirror
from book.serving.changes import MISSING, Changes
from book.serving.edits import SECONDS_WITHOUT_NOTIFICATIONS, Edits
from book.serving.maker import Maker
from book.serving.preview import Preview
from book.site import build, editions, player
from book.site.build import Level
from weave.etcd.links import LICENCE_ADDRESS
from weave.files import GENERATED

SERVED = BUILD / "served"
PAUSE_SECONDS = 3.0  # without an edit, before a full build starts
LATER_PAGES = (f"{GENERATED}/", "source/", "slides/")  # missing from a text-only build
PLAYER_SOURCES = (
    *("tools/site/play/", "tools/site/prompt/js/", "tools/drawing/", "tools/judge/", "diagrams/"),
    "examples/",
)


def snapshot() -> dict[str, int]:
    """Returns the modification time of every source file, and of the directory of printed volumes,
    which `./book pdf` may fill while the site is being served."""
    found = {}
    for name in (*sources.names(), str(build.VOLUMES)):
        with suppress(FileNotFoundError):
            found[name] = os.stat(name).st_mtime_ns  # noqa: PTH116  (Path is too slow to poll)
    return found


class LiveSite:
    """The state that the HTTP server shares with the threads that build the site."""

    def __init__(self, folder: Path = SERVED) -> None:
        self.folder, self.changes = folder, Changes()
        self.maker = Maker(self.place_player)
        self.opened = False  # whether the chapters and docs have been published
        self.complete = False  # whether the pages of Level.PAGES have been published
        self._preview: Preview | None = None
        self._previewed: set[str] = set()  # pages rendered since the running build began
        self._lock = threading.Lock()  # guards the two fields above, and the pages in `folder`
        self._workers: set[Preview] = set()  # includes a preview that is still loading
        self._starting = threading.Lock()  # guards `_workers`
        self._placing = threading.Lock()
        self._outdated = threading.Event()
        self._last_edit = 0.0
        self._last_build = 0.0  # when the latest successful full build of this run began
        self._first_snapshot: dict[str, int] = {}

    def is_being_built(self, page: str) -> bool:
        """Returns whether a page that does not exist yet is being built in the background."""
        if not self.opened:
            return True
        edition = os.environ.get(editions.LANGUAGE_VARIABLE)
        if edition and page.startswith(f"{edition}/"):
            return not (self.folder / edition / "index.html").exists()
        return not self.complete and page.startswith(LATER_PAGES)

    def place_player(self) -> None:
        with self._placing:
            player.install(self.folder)

    def parse_ahead(self) -> None:
        """Before a first build, parses the chapters on whichever core is idle, until `close`."""
        if build.stamp().level == Level.NOTHING:
            command = ["env", "-C", str(ROOT / "tools"), *build.LOWEST_PRIORITY, sys.executable]
            process.beside([*command, "-B", "-m", "book.site.parse_ahead"], Path(os.devnull))

    def open(self) -> None:
        """Publishes the last build. If there is none, builds and publishes the entry pages, unless
        an interrupted run has left them in `folder`."""
        self._first_snapshot = snapshot()
        self.place_player()
        if build.stamp().level >= Level.PAGES or build.up_to_date(Level.TEXT):
            self._open_text(reload=True)
        elif not all((self.folder / f"{page}.html").exists() for page in build.ENTRY_PAGES):
            with build.entry_pages() as pages:
                mirror.update(pages, self.folder)
            self.changes.announce([MISSING])

    def build_text(self) -> None:
        """Blocks until all chapters and docs are published. After a failed build, the entry pages
        stay, and the next saved file starts another attempt."""
        while not self.opened:
            attempted = snapshot()
            try:
                build.build_site(level=Level.TEXT)
            except Refusal as error:
                terminal.refuse(str(error))
                terminal.line("The build starts again when you save a file.")
                while snapshot() == attempted:
                    time.sleep(SECONDS_WITHOUT_NOTIFICATIONS)
            else:
                self._open_text(reload=False)

    def _open_text(self, reload: bool) -> None:
        """Publishes build/site, and starts to watch the sources."""
        self._publish(reload)
        self.complete = build.stamp().level >= Level.PAGES
        self.opened = True
        self.changes.announce([MISSING])
        self._preview = self._start_preview()
        self._outdated.set()
        threading.Thread(target=self._watch, args=(self._first_snapshot,), daemon=True).start()

    def start_rebuilding(self) -> None:
        """Allows full builds. They wait for this call because the slides need npm's packages."""
        threading.Thread(target=self._rebuild_when_outdated, daemon=True).start()

    def download_etcd_source(self) -> None:
        """Blocks until the download ends, and schedules a full build if the source has arrived."""
        try:
            checkouts.download_for_site(terminal.Quiet, lambda: self.changes.closed)
        except Refusal as error:
            terminal.refuse(str(error))
        if checkouts.for_site():
            self._outdated.set()

    def close(self) -> None:
        """Ends all child processes and deletes their temporary files."""
        self.changes.close()
        with self._starting:
            process.end_all()
            while self._workers:
                self._workers.pop().close()

    def _start_preview(self) -> Preview | None:
        """Starts a worker that `close` will end. Returns None if the site is already closed."""
        with self._starting:
            if self.changes.closed:
                return None
            preview = Preview(build.DOCTREES, lambda: self.changes.closed)
            self._workers.add(preview)
            return preview

    def _watch(self, before: dict[str, int]) -> None:
        edits = Edits()
        while not self.changes.closed:
            if snapshot() == before:
                edits.wait()
                continue
            time.sleep(0.1)  # editors save a file in several steps
            now = snapshot()
            changed = {name for name, _ in before.items() ^ now.items() if build.is_input(name)}
            before = now
            try:
                if changed:
                    self.show_edit(sorted(changed))
            except OSError as error:
                terminal.refuse(f"the edit could not be shown: {error}")

    def show_edit(self, changed: list[str]) -> None:
        """Renders and reloads the pages that these files affect, and schedules a full build."""
        started = self._last_edit = time.monotonic()
        names = [Path(name).relative_to(ROOT).as_posix() for name in changed]
        open_pages = [page.removesuffix(".html") for page in self.changes.open_pages()]
        with self._lock:
            pages = []
            if self._preview:
                pages = self._preview.render(changed, open_pages)
                for page in pages:
                    mirror.replace(self._preview.out / f"{page}.html", self.folder / f"{page}.html")
            self._previewed.update(pages)
        self.changes.announce(f"{page}.html" for page in pages)
        self._last_edit = time.monotonic()
        self._outdated.set()
        shown = f", shown after {terminal.seconds(self._last_edit - started)}" if pages else ""
        terminal.line(f"changed: {names[0]}{shown}")
        if any(name.startswith(PLAYER_SOURCES) for name in names):
            self.place_player()
            self.changes.announce_all()
        if any(name.startswith(("code/", "tools/site/play/")) for name in names):
            self.maker.request("node")
            self.maker.request("scripts")

    def _rebuild_when_outdated(self) -> None:
        while not self.changes.closed:
            self._outdated.wait()
            while (left := self._last_edit + PAUSE_SECONDS - time.monotonic()) > 0:
                time.sleep(left)
            self._outdated.clear()
            try:
                self.rebuild()
            except (Refusal, OSError) as error:
                if not self.changes.closed:
                    terminal.refuse(str(error))

    def rebuild(self) -> None:
        """Runs a full build and publishes it. If the build fails, the served pages stay."""
        started = time.monotonic()
        with self._lock:
            edited, self._previewed = self._previewed, set()
        build.mark_outdated(edited)
        needed = not build.up_to_date(Level.PAGES)
        if needed:
            build.build_site(terminal.Quiet, Level.PAGES, background=True)
        # The comparison is also true at first, because files may have changed since the last run.
        self._publish(reload=self.complete and self._last_edit >= self._last_build)
        self._last_build = started
        if not self.complete:
            self.complete = True
            terminal.good("The API reference, the source browser and the slides: ready")
        self.changes.announce([MISSING])
        if needed:
            self._replace_preview()

    def _publish(self, reload: bool) -> None:
        with self._lock:
            # The preview of a page that was edited during the build is newer than the build.
            newer = {f"{page}.html" for page in self._previewed}
            added, replaced = mirror.update(SITE, self.folder, keep=newer)
        if LICENCE_ADDRESS in added and not reload:
            terminal.good("etcd's source: ready; reload an open page to see it")
        if reload:
            self.changes.announce(replaced)
            if any(
                name.startswith("_static/") and name.endswith((".css", ".js")) for name in replaced
            ):
                self.changes.announce_all()

    def _replace_preview(self) -> None:
        """Starts a worker for the new build. The old worker serves until the new one is ready."""
        fresh = self._start_preview()
        if not fresh:
            return
        fresh.wait_until_loaded()
        with self._lock:
            old, self._preview = self._preview, fresh
        with self._starting:
            if old and old in self._workers:
                self._workers.remove(old)
                old.close()
