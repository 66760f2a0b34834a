"""The directory through which `./book kubernetes` and its subcommands communicate.

The running command holds the lock and owns all processes. A subcommand asks it to kill a member by
creating the file MEMBER.down, and to start the member again by deleting that file.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from book.cluster.members import Member
from book.common.paths import PRACTICE, shown, typed
from book.common.refusal import Refusal
from book.lab.kubernetes.store import SIZE
from weave.locks import try_lock

DEFAULT = PRACTICE / "kubernetes"
DEFAULT_PORT = 16443
PORTS = 1 + 2 * SIZE  # the API server's, then a client port and a peer port for each member


def member_ports(first: int) -> list[int]:
    return list(range(first + 1, first + PORTS, 2))


class Directory:
    def __init__(self, path: Path | None) -> None:
        self.path = (path or DEFAULT).resolve()
        self.deployment = self.path / "deployment.yaml"
        self.ready_marker = self.path / "ready"
        self._lock = self.path / "kubernetes.lock"
        self._port = self.path / "port"

    @property
    def command(self) -> str:
        """The command line that refers to this directory."""
        option = "" if self.path == DEFAULT.resolve() else f" --dir {typed(self.path)}"
        return f"./book kubernetes{option}"

    def down_marker(self, member: Member) -> Path:
        return self.path / f"{member.name}.down"

    def port(self) -> int | None:
        """The first port of the cluster, if one has been created here."""
        if not self._port.exists():
            return None
        text = self._port.read_text(encoding="utf-8", errors="replace").strip()
        if not text.isdecimal() or not 0 < int(text) <= 65536 - PORTS:
            raise Refusal(
                f"{shown(self._port)} does not contain a port",
                "delete that file, and give --port the value of the first start",
            )
        return int(text)

    def save_port(self, port: int) -> None:
        self._port.write_text(f"{port}\n", encoding="utf-8")

    @contextmanager
    def locked(self) -> Iterator[None]:
        if self.path.exists() and not self._lock.exists():
            if not self.path.is_dir() or any(self.path.iterdir()):
                raise Refusal(
                    f"{shown(self.path)} is neither empty nor a directory of ./book kubernetes",
                    "name a new directory with --dir",
                )
        self.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        with self._lock.open("a") as lock:
            if not try_lock(lock):
                raise Refusal(
                    f"a cluster is already running in {shown(self.path)}",
                    "stop it with Ctrl-C, or start a second one with --dir and --port",
                )
            self.ready_marker.unlink(missing_ok=True)
            yield

    def running_port(self) -> int:
        """Returns the first port. Fails unless the cluster is running and has finished starting."""
        if not self._is_locked():
            raise Refusal(
                f"no cluster is running in {shown(self.path)}",
                f"run {self.command} in another terminal first",
            )
        port = self.port()
        if not port or not self.ready_marker.exists():
            raise Refusal("the cluster is still starting", "wait until it prints its address")
        return port

    def _is_locked(self) -> bool:
        if not self._lock.is_file():
            return False
        with self._lock.open() as lock:
            return not try_lock(lock, shared=True)
