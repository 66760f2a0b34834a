"""Builds the compiled parts of the site while it is being served, and reports their progress.

wasm/products.py names the products. Each build runs in a process of its own (make_product.py), so
it sees the sources as they are now and does not slow down the server's threads.
"""

import json
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any

from book.common import process
from book.common.paths import ROOT

Event = dict[str, Any]  # {"done", "total", "what"}, and at the end {"ready"} or {"error"}
Report = Callable[[Event], None]
INSTALLING: Event = {"done": 0, "total": 0, "what": "Installing the WebAssembly toolchain"}
STARTING: Event = {"done": 0, "total": 0, "what": "Preparing the build"}
REPEAT_SECONDS = 10  # an unchanged event is sent again, so that no proxy closes the connection


def is_last(event: Event) -> bool:
    return "ready" in event or "error" in event


def in_subprocess(name: str, report: Report) -> str:
    """Builds one product. Returns the error message, or an empty string on success."""

    def forward(line: str) -> None:
        if line.startswith('{"done"'):
            report(json.loads(line))

    command = [sys.executable, "-B", "-m", "book.serving.make_product", name]
    done = process.run(command, cwd=ROOT / "tools", on_line=forward, timeout=1800)
    messages = [line for line in done.output.splitlines() if not line.startswith('{"done"')]
    return (
        "" if done.ok else "\n".join(messages[-40:]) or f"the build ended with status {done.code}"
    )


class _Job:
    """One build, and its most recent event."""

    def __init__(self, event: Event) -> None:
        self.event = event
        self._changed = threading.Condition()

    def report(self, event: Event) -> None:
        with self._changed:
            self.event = event
            self._changed.notify_all()

    def events(self) -> Iterator[Event]:
        sent: Event = {}
        while not is_last(sent):
            with self._changed:
                if self.event is sent:
                    self._changed.wait(REPEAT_SECONDS)
                sent = self.event
            yield sent


class Maker:
    """Runs at most one build per product at a time. All methods may be called from any thread."""

    def __init__(
        self, publish: Callable[[], None], build: Callable[[str, Report], str] = in_subprocess
    ) -> None:
        """`publish` is called after each successful build, before its clients are notified."""
        self._publish, self._build = publish, build
        self._installed = threading.Event()
        self._unavailable = ""
        self._jobs: dict[str, _Job] = {}
        self._lock = threading.Lock()

    @property
    def available(self) -> bool:
        """False once it is known that this machine cannot build the products."""
        return not self._unavailable

    def start(self, unavailable: str = "") -> None:
        """Lets the builds begin, because the installation has ended. `unavailable` is the reason
        why it failed, if it did."""
        self._unavailable = unavailable
        self._installed.set()

    def request(self, name: str) -> Iterator[Event]:
        """Starts the build, or joins the one that is running. The build continues even if the
        caller stops reading the events."""
        with self._lock:
            job = self._jobs.get(name)
            if job is None or is_last(job.event):
                job = self._jobs[name] = _Job(STARTING if self._installed.is_set() else INSTALLING)
                threading.Thread(target=self._run, args=(name, job), daemon=True).start()
        return job.events()

    def _run(self, name: str, job: _Job) -> None:
        error = "the build stopped unexpectedly; see the terminal"
        try:
            self._installed.wait()
            job.report(STARTING)
            failure = self._unavailable or self._build(name, job.report)
            if not failure:
                self._publish()
            error = failure
        finally:
            job.report({"error": error} if error else {"ready": True})
