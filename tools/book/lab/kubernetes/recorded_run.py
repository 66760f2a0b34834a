"""Uses a control plane as a user would, and records what kube-apiserver sends to the members."""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote

from book.cluster import members
from book.common.refusal import Refusal
from book.lab.kubernetes import control_plane, proxy
from book.lab.kubernetes.binaries import Binaries
from book.lab.kubernetes.control_plane import CORE, DEPLOYMENT, DEPLOYMENTS, WEB, ControlPlane
from book.lab.kubernetes.https import Json
from book.lab.kubernetes.messages import Message
from book.lab.kubernetes.store import SIZE, SLOW_TIMERS, Store, wait_for

# Both are far shorter than the defaults, so that the run sees an expiry and a compaction.
EVENT_TTL, COMPACTION_INTERVAL = "--event-ttl=20s", "--etcd-compaction-interval=15s"
WEB_KEY, EVENT_KEYS = "/registry/deployments/default/web", "/registry/events/default/"
QUIET_SECONDS = 2  # the controllers count as finished after this long without a write
RACES = 20  # attempts to make two updates collide


@dataclass
class Recording:
    """All messages in order, the part of them that each step caused, and the HTTP statuses."""

    version: str
    log: list[Message]
    steps: dict[str, slice] = field(default_factory=dict)
    statuses: dict[str, list[int]] = field(default_factory=dict)

    def during(self, step: str) -> list[Message]:
        return self.log[self.steps[step]]


def record(binaries: Binaries, program: Path, folder: Path) -> Recording:
    apiserver_port, *ports = members.free_ports(1 + SIZE)
    store = Store(program, folder, ports, *SLOW_TIMERS)
    with ExitStack() as stack:
        stack.callback(store.kill)
        store.start()
        recorder = stack.enter_context(proxy.recording(store))
        flags = (EVENT_TTL, COMPACTION_INTERVAL, control_plane.UNCACHED_CONFIGMAPS)
        plane = ControlPlane(
            binaries, store, folder, apiserver_port, *flags, store_urls=recorder.urls
        )
        stack.callback(plane.kill)
        plane.start_apiserver()
        plane.start_controllers()
        recording = Recording(plane.request("GET", "/version")["gitVersion"], recorder.log)
        _Script(plane, recording).run()
        recording.log = recorder.log.copy()  # without the errors of the shutdown
    return recording


class _Script:
    def __init__(self, plane: ControlPlane, recording: Recording) -> None:
        self._plane, self._recording = plane, recording

    def run(self) -> None:
        self._await_quiet()
        expired = self._watch_events()
        with self._step("create"):
            self._send("create", "POST", DEPLOYMENTS, DEPLOYMENT)
            self._plane.await_pods(2)
            self._await_quiet()
        self._update()
        self._race()
        second_page = self._list_in_pages()
        with self._step("cached list"):
            self._send("cached list", "GET", f"{CORE}/pods")
        wait_for(expired.is_set, "the expiry of an Event", self._plane.components)
        self._continue_after_compaction(second_page)
        self._await_quiet()

    @contextmanager
    def _step(self, name: str) -> Iterator[None]:
        first = len(self._recording.log)
        self._recording.statuses[name] = []
        yield
        self._recording.steps[name] = slice(first, len(self._recording.log))

    def _send(self, step: str, method: str, path: str, body: Json | str | None = None) -> Json:
        with closing(self._plane.connect()) as api:
            response = api.request(method, path, body)
        if not response.ok and response.status not in (409, 410):
            raise Refusal(f"kube-apiserver answered {method} {path} with {response}")
        self._recording.statuses[step].append(response.status)
        return response.body

    def _count(self, matches: Callable[[Message], bool]) -> int:
        return sum(map(matches, self._recording.log))

    def _await_quiet(self) -> None:
        def is_quiet() -> bool:
            before = self._count(lambda message: message.method == "Txn")
            time.sleep(QUIET_SECONDS)
            return self._count(lambda message: message.method == "Txn") == before

        wait_for(is_quiet, "the controllers to finish", self._plane.components)

    def _watch_events(self) -> threading.Event:
        """Events have no watch cache, so only a client's watch makes their expiry visible."""
        expired = threading.Event()

        def watch() -> None:
            for event in self._plane.connect().stream(f"{CORE}/events?watch=true"):
                if event.get("type") == "DELETED":
                    expired.set()

        threading.Thread(target=watch, daemon=True).start()
        wait_for(
            lambda: self._count(lambda m: m.key == EVENT_KEYS and m.method == "Watch"), "a watch"
        )
        return expired

    def _update(self) -> None:
        """Scales the Deployment, and then sends the same, now outdated, object again."""
        deployment = self._plane.request("GET", WEB)
        deployment["spec"]["replicas"] = 3
        with self._step("update"):
            self._send("update", "PUT", WEB, deployment)
        self._plane.await_pods(3)
        self._await_quiet()
        with self._step("stale update"):
            self._send("stale update", "PUT", WEB, deployment)

    def _race(self) -> None:
        """Sends two patches at once, until the compare of one of their transactions fails."""
        for attempt in range(RACES):
            with self._step("race"), ThreadPoolExecutor() as pool:
                patches = [{"metadata": {"labels": {name: str(attempt)}}} for name in "ab"]
                list(pool.map(lambda patch: self._send("race", "PATCH", WEB, patch), patches))
            messages = self._recording.during("race")
            if sum(m.method == "Txn" and m.key == WEB_KEY for m in messages) > len(patches):
                return
        raise Refusal(f"no two updates collided in {RACES} attempts", "run the command again")

    def _list_in_pages(self) -> str:
        """Creates one more ConfigMap after the first page. Returns the second page's URL."""
        path = "/api/v1/namespaces/shop/configmaps"
        self._plane.request("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        for name in "abcd":
            self._plane.request("POST", path, {"metadata": {"name": name}})
        self._await_quiet()
        with self._step("pages"):
            first = token = self._send("pages", "GET", f"{path}?limit=2")["metadata"]["continue"]
            self._plane.request("POST", path, {"metadata": {"name": "e"}})
            while token:
                page = self._send("pages", "GET", f"{path}?limit=2&continue={quote(token)}")
                token = page["metadata"].get("continue")
        return f"{path}?limit=2&continue={quote(first)}"

    def _continue_after_compaction(self, next_page: str) -> None:
        def is_compacted() -> bool:
            with self._step("expired page"):
                self._send("expired page", "GET", next_page)
            return self._recording.statuses["expired page"] == [410]

        def compactions() -> int:
            since_the_list = self._recording.log[self._recording.steps["pages"].stop :]
            return sum(message.title == "Compact response" for message in since_the_list)

        # A compaction discards only the history that is older than the previous compaction.
        wait_for(lambda: compactions() >= 2, "two compactions", self._plane.components)
        wait_for(is_compacted, "the continue token to expire", self._plane.components)
