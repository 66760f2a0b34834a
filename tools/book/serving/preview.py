"""Renders an edited page within seconds, with a Sphinx process that has the book in memory."""

import shutil
import sys
import tempfile
import threading
from collections.abc import Callable, Collection
from contextlib import ExitStack
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, ROOT
from book.site import build


class Preview:
    """One worker process, which works on its own copy of the last build's doctrees."""

    def __init__(self, doctrees: Path, closing: Callable[[], bool]) -> None:
        """`closing` returns whether the command is ending, which also ends the worker."""
        self._closing = closing
        self._resources, self._lock = ExitStack(), threading.Lock()
        self._working = True
        scratch = tempfile.TemporaryDirectory(dir=BUILD, prefix="preview-")
        folder = Path(self._resources.enter_context(scratch))
        self.out = folder / "html"
        shutil.copytree(doctrees, folder / "doctrees")
        # Text-only mode keeps the worker away from Doxygen's output, which the full build rewrites.
        command = ["env", "-C", str(ROOT / "tools"), f"{build.TEXT_ONLY}=yes", sys.executable, "-B"]
        command += ["-m", "book.serving.preview_worker", str(folder / "doctrees"), str(self.out)]
        self._worker = self._resources.enter_context(process.talk(command))

    def wait_until_loaded(self) -> None:
        self.render([], [])

    def render(self, changed: Collection[str], open_pages: Collection[str]) -> list[str]:
        """Renders the pages that the `changed` files affect into `out`, and returns their document
        names. If the worker fails, the result is empty, and the next full build shows the edit."""
        with self._lock:
            if not self._working:
                return []
            answer = self._worker.ask({"changed": list(changed), "open": list(open_pages)})
            if answer is None:
                if self._working and not self._closing():
                    reason = self._worker.complaint()
                    terminal.warn(f"the preview stopped ({reason}); edits wait for the full build")
                self._working = False
                return []
        for warning in answer["warnings"][:10]:
            terminal.warn(warning)
        return list(answer["pages"])

    def close(self) -> None:
        self._working = False
        self._resources.close()
