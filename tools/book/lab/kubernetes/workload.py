"""Clients that write and watch ConfigMaps through kube-apiserver, and remember what they saw."""

import itertools
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from urllib.parse import quote

from book.lab.kubernetes.control_plane import CORE, ControlPlane
from book.lab.kubernetes.https import Json
from book.lab.kubernetes.invariants import Version

CONFIGMAPS = f"{CORE}/configmaps"
SELECTED = f"{CONFIGMAPS}?labelSelector=workload"  # leaves out the ConfigMaps of the controllers
WRITERS = 4
PAUSE_SECONDS = 0.05  # after each request, so that a faster store does not get more requests
PADDING = "x" * 1000
PAGE_SIZE = 200


def _version(configmap: Json) -> Version:
    metadata = configmap["metadata"]
    return Version(metadata["name"], int(metadata["resourceVersion"]), configmap["data"]["value"])


def listed(plane: ControlPlane) -> dict[str, Version]:
    """Lists the workload's objects in pages."""
    found: dict[str, Version] = {}
    token = ""
    while True:
        page = plane.request("GET", f"{SELECTED}&limit={PAGE_SIZE}&continue={quote(token)}")
        found |= {version.name: version for version in map(_version, page["items"])}
        if not (token := page["metadata"].get("continue", "")):
            return found


class Writers:
    """Each writer creates an object, updates it once, and goes on to the next. No request is
    retried, so every failure is counted."""

    def __init__(self, plane: ControlPlane) -> None:
        self.acknowledged: list[Version] = []
        self.failures: list[str] = []
        self._plane = plane
        self._numbers = itertools.count()

    @contextmanager
    def running(self) -> Iterator[None]:
        """Runs the writers during the block, and then waits for the requests in flight."""
        stop = threading.Event()
        threads = [
            threading.Thread(target=self._write, args=(stop,), daemon=True) for _ in range(WRITERS)
        ]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
        for thread in threads:
            thread.join()

    def _write(self, stop: threading.Event) -> None:
        with closing(self._plane.connect()) as api:
            while not stop.is_set():
                name = f"object-{next(self._numbers)}"
                metadata: Json = {"name": name, "labels": {"workload": ""}}
                for method, path in (("POST", CONFIGMAPS), ("PUT", f"{CONFIGMAPS}/{name}")):
                    data = {"value": f"{method} {name}", "padding": PADDING}
                    response = api.request(method, path, {"metadata": metadata, "data": data})
                    time.sleep(PAUSE_SECONDS)
                    if not response.ok:
                        self.failures.append(f"{method} {response}")
                        break
                    metadata = response.body["metadata"]
                    revision = int(metadata["resourceVersion"])
                    self.acknowledged.append(Version(name, revision, data["value"]))


class Watcher:
    """Watches as an informer does: when the stream ends, it resumes after the last event. It never
    lists again, because a list would hide a lost event."""

    def __init__(self, plane: ControlPlane) -> None:
        self.events: list[Version] = []
        self.error = 0  # 410 once kube-apiserver has reported that the watch cannot be resumed
        self.revision = int(plane.request("GET", SELECTED)["metadata"]["resourceVersion"])
        self._plane = plane
        threading.Thread(target=self._watch, daemon=True).start()

    def _watch(self) -> None:
        while self._plane.apiserver.is_up:
            path = f"{SELECTED}&watch=true&resourceVersion={self.revision}"
            for event in self._plane.connect().stream(path):
                if event.get("type") in ("ADDED", "MODIFIED", "DELETED"):
                    self.events.append(_version(event["object"]))
                    self.revision = self.events[-1].revision
                elif event.get("object", event).get("code") == 410:
                    self.error = 410
                    return
            time.sleep(0.2)
