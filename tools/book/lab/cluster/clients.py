"""Clients that write and read while faults are injected, and record a history of the results."""

import http.client
import random
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from urllib.parse import urlsplit

from book.cluster.members import Member

DROPPED = "raft proposal dropped"


@dataclass(frozen=True)
class Reply:
    """The value that a read returned or a write stored. None means that the key is absent."""

    value: str | None


class KvConnection:
    """An HTTP connection to one raftkv member."""

    was_dropped = False  # whether the last response said that the write is in no log

    def __init__(self, client: str, timeout: float = 3) -> None:
        self.link = http.client.HTTPConnection(urlsplit(client).netloc, timeout=timeout)

    def send_request(self, key: str, value: str | None) -> Reply | None:
        """Writes `value`, or reads the key if `value` is None. Returns None after an error, in
        which case a write may still have been applied, unless `was_dropped` is set."""
        self.link.request("GET" if value is None else "PUT", f"/kv/{key}", body=value)
        response = self.link.getresponse()
        body = response.read().decode()
        self.was_dropped = body.strip() == DROPPED
        if response.status in (200, 204, 404):
            return Reply(value or (body if response.status == 200 else None))
        return None


Opener = Callable[[str, float], KvConnection]  # takes a client URL and a timeout in seconds


class Client(threading.Thread):
    """Writes and reads a few keys that all clients share. `history` is in the input format of the
    program `linearizable`."""

    def __init__(
        self, name: str, cluster: Sequence[Member], opener: Opener, keys: list[str], seed: int
    ) -> None:
        super().__init__(daemon=True)
        self.label, self.keys, self.rng = name, keys, random.Random(seed)
        self.urls, self.opener = [member.client for member in cluster], opener
        self.history: list[str] = []
        self.acknowledged = 0
        self.dropped = 0  # the writes that are not in the history, so that no read may return them
        self.over = threading.Event()

    def run(self) -> None:
        while not self.over.is_set():
            connection = self.opener(self.rng.choice(self.urls), 1)
            succeeded = True
            while succeeded and not self.over.is_set():
                number = len(self.history) + self.dropped
                value = f"{self.label}-{number}" if self.rng.random() < 0.6 else None
                succeeded = self.request(connection, self.rng.choice(self.keys), value)
            connection.link.close()

    def request(self, connection: KvConnection, key: str, value: str | None = None) -> bool:
        """Sends one request and records it. Returns whether the request succeeded."""
        operation, call, response = "put" if value else "get", time.monotonic_ns(), None
        if connection.link.sock is None:
            try:
                connection.link.connect()
            except OSError:
                time.sleep(0.01)
                return False  # the request was never sent
        # ValueError means a malformed response.
        with suppress(OSError, http.client.HTTPException, ValueError):
            response = connection.send_request(key, value)
            if connection.was_dropped:
                self.dropped += 1
                return False
        end = str(time.monotonic_ns()) if response else "-"
        seen = response.value if response else value
        self.acknowledged += bool(response and value)
        self.history.append(f"{call} {end} {operation} {key} {seen or '-'}")
        return response is not None
