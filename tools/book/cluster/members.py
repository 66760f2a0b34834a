"""Configures, starts and stops raftkv and raftetcd processes on this machine."""

import json
import os
import random
import re
import signal
import socket
import subprocess
import time
import urllib.request
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from http.client import HTTPException
from pathlib import Path
from typing import Any, ClassVar

from book.common import local_http, polling, process
from book.common.paths import shown
from book.common.refusal import Refusal
from book.cpp import cmake, programs
from book.cpp.stage_trees import stage_tree

PORT, STEP = 2379, 5000  # the first client port, and the distance between client ports
TIMEOUT_SECONDS = 20.0  # how long `request` and `wait_until` keep trying

# The tools never send these signals, so a process that dies from one has a bug.
CRASHES = (
    signal.SIGSEGV,
    signal.SIGBUS,
    signal.SIGILL,
    signal.SIGABRT,
    signal.SIGTRAP,
    signal.SIGFPE,
)


@dataclass(frozen=True)
class Address:
    """A member's network address. `port` is the client port, and the next port is for peers."""

    port: int
    host: str = "127.0.0.1"
    inside: tuple[str, ...] = ()  # a command prefix that enters the member's namespaces
    scheme: str = "http"

    @property
    def client(self) -> str:
        return f"{self.scheme}://{self.host}:{self.port}"

    @property
    def peer(self) -> str:
        return f"{self.scheme}://{self.host}:{self.port + 1}"


def program(name: str = "raftkv", progress: cmake.Tell | None = None) -> Path:
    """Builds an optimised program of the last stage."""
    tree = stage_tree()
    return programs.build(tree, tree / "t-simulate", name, progress, kind="Release", tests=False)


def unoptimised_program(name: str, progress: cmake.Tell | None = None, stage: str = "") -> Path:
    """Builds a program, by default of the last stage, in the shortest time. Do not use it for
    measurements."""
    tree = stage_tree(stage)
    return programs.build(tree, tree / "t-cluster", name, progress, precompiled=False, tests=False)


@dataclass
class Member:
    name: str
    folder: Path
    client: str  # the client URL
    peer: str
    command: list[str | Path]
    child: subprocess.Popen[bytes] | None = field(default=None)
    crashes: list[str] = field(default_factory=list)  # the exit messages of earlier crashes
    exceeded: str = ""  # the limit for which the process was killed, such as "500 MB of memory"
    max_response_bytes: ClassVar[int | None] = None

    @property
    def log(self) -> Path:
        return self.folder.parent / f"{self.name}.log"

    @property
    def is_up(self) -> bool:
        return self.child is not None and self.child.poll() is None

    def start(self, *flags: str) -> None:
        if not self.is_up:
            if self.child and -self.child.returncode in CRASHES:
                self.crashes.append(exit_message(self))
            self.child = process.beside([*self.command, *flags], self.log)

    def end(self, signal_number: signal.Signals) -> None:
        """Sends the signal and waits for the exit. SIGKILL simulates a crash; after SIGTERM, a
        leader first transfers its leadership."""
        self.send(signal_number)
        self.wait()

    def send(self, signal_number: signal.Signals) -> None:
        if self.child and self.is_up:
            self.child.send_signal(signal_number)

    def wait(self) -> None:
        """Waits until the process has exited."""
        if self.child:
            self.child.wait()
            process.live.discard(self.child)

    def send_request(self, path: str, method: str = "GET", body: str | None = None) -> Any:
        """Returns the JSON response to an HTTP request, or None after any error."""
        if not self.is_up:
            return None
        data = None if body is None else body.encode()
        request = urllib.request.Request(self.client + path, data, method=method)
        with suppress(OSError, ValueError, HTTPException):
            with local_http.urlopen(request, timeout=1) as response:
                return json.loads(response.read(self.max_response_bytes))
        return None


def default_ports(count: int, first: int = PORT) -> list[int]:
    """Returns client ports, starting at etcd's default. All are below Linux's ephemeral port range,
    so that an outgoing connection cannot take the port of a member that is down."""
    return [first + STEP * number for number in range(count)]


# A port that was handed out still looks free until its member has started.
_RECENT_PORTS: deque[int] = deque(maxlen=1000)


def free_ports(count: int) -> list[int]:
    """Returns unused client ports for a temporary cluster. Their peer ports are unused too."""
    found: list[int] = []
    while len(found) < count:
        port = random.randrange(10_000, 32_000, 2)
        if port in _RECENT_PORTS:
            continue
        with suppress(OSError):
            for each in (port, port + 1):
                socket.create_server(("127.0.0.1", each)).close()
            found.append(port)
            _RECENT_PORTS.append(port)
    return found


def free_addresses(count: int) -> list[Address]:
    return [Address(port) for port in free_ports(count)]


def must_be_free(ports: list[int]) -> None:
    """Raises a Refusal if one of these client ports or its peer port is in use. A member stores its
    address at its first start, so no member may start unless all can."""
    for port in [each + offset for each in ports for offset in (0, 1)]:
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError as error:
            raise Refusal(
                f"port {port} can't be used: {os.strerror(error.errno or 0)}",
                "choose other ports with --client-port, for example 2400",
            ) from None


def of(
    program: Path,
    addresses: Sequence[Address],
    folder: Path,
    *flags: str,
    names: Sequence[str] = (),
) -> list[Member]:
    """Configures the members of a cluster whose data directories are in `folder`, without starting
    them. The command lines work for etcd, raftkv and raftetcd."""
    names = names or [f"member{number}" for number in range(1, len(addresses) + 1)]
    initial_cluster = ",".join(
        f"{name}={addr.peer}" for name, addr in zip(names, addresses, strict=True)
    )
    folder.mkdir(parents=True, exist_ok=True)
    return [
        Member(
            name,
            folder / name,
            addr.client,
            addr.peer,
            [
                *addr.inside,
                program,
                *("--name", name, "--data-dir", folder / name),
                *("--listen-client-urls", addr.client, "--listen-peer-urls", addr.peer),
                *("--initial-cluster", initial_cluster),
                *flags,
            ],
        )
        for name, addr in zip(names, addresses, strict=True)
    ]


def begin(members: list[Member]) -> None:
    """Starts all members, and waits for a leader."""
    for member in members:
        member.log.unlink(missing_ok=True)
        member.start()
    await_leader(members)


def await_leader(members: list[Member]) -> None:
    """Waits until every member knows a leader."""
    end = time.monotonic() + 15
    while time.monotonic() < end:
        for member in members:
            if not member.is_up:
                raise Refusal(exit_message(member))
        statuses = [member.send_request("/status") for member in members]
        if all(status and status["lead"] != "0" for status in statuses):
            return
        time.sleep(0.05)
    raise Refusal("no leader was elected within 15 seconds", f"see {shown(members[0].log)}")


def wait_until(condition: Callable[[], object], description: str) -> None:
    """Polls until `condition` is true. `description` names the condition in the error message."""
    polling.until(condition, f"until {description}", TIMEOUT_SECONDS, "see the logs")


def request(member: Member, method: str, path: str, body: bytes | None = None) -> str:
    """Returns the body of the response. Retries after an error, because the leader may change."""
    end = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            attempt = urllib.request.Request(member.client + path, body, method=method)
            with local_http.urlopen(attempt, timeout=10) as response:
                return str(response.read().decode())
        except OSError as error:
            if time.monotonic() > end:
                raise Refusal(f"{method} {path}: {error}", f"see {shown(member.log)}") from None
            time.sleep(0.1)


def exit_message(member: Member) -> str:
    """Describes in one line why the member's process has exited."""
    lines = member.log.read_text(encoding="utf-8", errors="replace").splitlines()
    messages = [found[1] for text in lines if (found := re.search(r"raft(?:kv|etcd): (.*)", text))]
    message = messages[-1] if messages else "the process has exited"
    code = member.child.returncode if member.child else None
    if code == -signal.SIGKILL and not messages:
        message = "the process was killed before it logged anything"
    # A crash leaves no error message in the log.
    elif code and code < 0 and -code != signal.SIGKILL:
        message = f"{signal.Signals(-code).name} after: {''.join(lines[-1:])}"
    message = message.replace(
        "give another --data-dir, or the flags of its first start",
        "use another --dir, or the same --client-port and --nodes as in the first run",
    )
    return f"{member.name}: {message}"


def end(members: list[Member]) -> None:
    """Stops all members at once, because otherwise the last leader would wait to transfer its
    leadership to a stopped peer. Each gets one SIGTERM, since a second would skip the transfer."""
    for member in members:
        member.send(signal.SIGTERM)
    for member in members:
        member.wait()
