"""Waits for source files to change, without using the processor while nothing is edited."""

import threading
from pathlib import Path
from typing import Any

from watchdog.observers import Observer

from book.common import sources
from book.common.paths import ROOT

# Comparing all files' times takes about 35 ms. The rare comparison beside the notifications covers
# file systems that send none, such as a Windows drive under WSL.
SECONDS_WITH_NOTIFICATIONS = 10.0
SECONDS_WITHOUT_NOTIFICATIONS = 0.5
WRITES = {"created", "deleted", "modified", "moved"}


class Edits:
    """Listens to the operating system's notifications."""

    def __init__(self, root: Path = ROOT) -> None:
        self._noticed = threading.Event()
        self.seconds = SECONDS_WITHOUT_NOTIFICATIONS
        try:
            observer = Observer()
            observer.schedule(self, str(root))
            for folder in filter(Path.is_dir, (root / name for name in sources.SOURCES)):
                observer.schedule(self, str(folder), recursive=True)
            observer.start()
        except OSError:  # the system's limit of watched folders
            return
        self.seconds = SECONDS_WITH_NOTIFICATIONS

    def dispatch(self, event: Any) -> None:
        """Called by watchdog's thread."""
        if event.event_type in WRITES:
            self._noticed.set()

    def wait(self) -> bool:
        """Blocks until a file may have changed. Returns whether a notification said so."""
        noticed = self._noticed.wait(self.seconds)
        self._noticed.clear()
        return noticed
