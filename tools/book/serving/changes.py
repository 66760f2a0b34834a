"""Notifies the pages that are open in a browser when they have to reload."""

import threading
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

MISSING = "missing"  # stands for every address that shows the notice or the 404 page


class Changes:
    """Keeps a version number for each page. A page reloads when its number changes.

    Pages are named by their path in the site, such as `chapters/elections.html`. All methods may be
    called from any thread.
    """

    def __init__(self) -> None:
        self.closed = False
        self._changed = threading.Condition()
        # Starting from the clock makes pages reload after the server has been restarted.
        self._latest = self._site_version = time.time_ns() // 1_000_000
        self._page_versions: dict[str, int] = {}
        self._open: Counter[str] = Counter()

    def version(self, page: str) -> int:
        with self._changed:
            return max(self._site_version, self._page_versions.get(page, 0))

    def announce(self, pages: Iterable[str]) -> None:
        """Reloads these pages wherever they are open."""
        with self._changed:
            self._latest += 1
            self._page_versions |= dict.fromkeys(pages, self._latest)
            self._changed.notify_all()

    def announce_all(self) -> None:
        """Reloads every page, for example because a style sheet has changed."""
        with self._changed:
            self._site_version = self._latest = self._latest + 1
            self._changed.notify_all()

    def wait(self, page: str, version: int, seconds: float) -> None:
        """Blocks until the page has another version, `close` is called, or the time is up."""
        with self._changed:
            self._changed.wait_for(lambda: self.closed or self.version(page) != version, seconds)

    @contextmanager
    def watching(self, page: str) -> Iterator[None]:
        """Counts the page as open in a browser for the duration of the block."""
        with self._changed:
            self._open[page] += 1
        try:
            yield
        finally:
            with self._changed:
                self._open -= Counter([page])

    def open_pages(self) -> list[str]:
        with self._changed:
            return list(self._open)

    def close(self) -> None:
        with self._changed:
            self.closed = True
            self._changed.notify_all()
