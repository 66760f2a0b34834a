"""Where a submission is compiled and run: bubblewrap where it works, else another user, else, said
loudly, nothing."""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.paths import BUILD

# Processes are counted by user, so each sandbox has one of its own, of numbers that nobody has.
FIRST_USER = 1_000_000_000
AT_ONCE = 64  # sandboxes of one command
SYSTEM = ("/bin", "/lib", "/lib64", "/sbin")
TMP = 64_000_000  # bytes
MEND = "apt-get install bubblewrap"
OPEN = "submitted code could read this machine's files and use its network"


@dataclass(frozen=True)
class Limits:
    """Of each process; launcher.py watches over all of them together."""

    processes: int = 64
    memory: int = 4_000_000_000  # bytes of addresses
    file: int = 500_000_000  # bytes of a file
    seconds: int = 60  # of a processor


RUNNING = Limits()


@dataclass(frozen=True)
class Place:
    """A folder or a file of ours, and what it is in the sandbox."""

    ours: Path
    theirs: Path
    writable: bool = False


@dataclass(frozen=True)
class Sandbox:
    """`user` is who the programs run as, where root starts them."""

    wraps: bool
    user: int | None = None

    @property
    def name(self) -> str:
        if self.wraps:
            return "bubblewrap"
        return "no sandbox" if self.user is None else "another user, without bubblewrap"

    def command(
        self, places: Sequence[Place], where: Path | str, limits: Limits = RUNNING
    ) -> list[str]:
        """What stands before a program, and ends with `env -i`."""
        return [
            *(self._wrapped(places, where) if self.wraps else []),
            *self._as_user(),
            "prlimit",
            "--core=0",
            f"--nproc={limits.processes}",
            f"--as={limits.memory}",
            f"--fsize={limits.file}",
            f"--cpu={limits.seconds}",
            "env",
            "-i",
            "PATH=/usr/local/bin:/usr/bin:/bin",
            "HOME=/tmp",
            "LC_ALL=C.UTF-8",
        ]

    def _wrapped(self, places: Sequence[Place], where: Path | str) -> list[str]:
        """No network, no processes but its own, no /proc, and of the files only the system's and
        those that are named."""
        given = ["bwrap", "--die-with-parent", "--new-session", "--unshare-ipc", "--unshare-pid"]
        given += ["--unshare-net", "--unshare-uts", "--unshare-cgroup-try"]
        given += ["--ro-bind", "/usr", "/usr", "--dev", "/dev"]
        for top in map(Path, SYSTEM):
            if top.is_symlink():
                given += ["--symlink", str(top.readlink()), str(top)]
            elif top.is_dir():
                given += ["--ro-bind", str(top), str(top)]
        given += ["--perms", "0755", "--dir", "/etc"]
        given += ["--ro-bind-try", "/etc/alternatives", "/etc/alternatives"]
        given += ["--perms", "1777", "--size", str(TMP), "--tmpfs", "/tmp"]
        for folder in dict.fromkeys(
            parent for place in places for parent in reversed(place.theirs.parents)
        ):
            if str(folder) not in ("/", "/tmp"):
                given += ["--perms", "0755", "--dir", str(folder)]
        for place in places:
            how = "--bind" if place.writable else "--ro-bind"
            given += [how, str(place.ours), str(place.theirs)]
        if self.user is None:
            given += ["--unshare-user"]
        else:
            for right in ("SETUID", "SETGID", "SETPCAP"):  # until setpriv has used them
                given += ["--cap-add", f"CAP_{right}"]
        return [*given, "--remount-ro", "/dev", "--remount-ro", "/", "--chdir", str(where), "--"]

    def _as_user(self) -> list[str]:
        if self.user is None:
            return []
        who = [f"--reuid={self.user}", f"--regid={self.user}", "--clear-groups"]
        return ["setpriv", *who, "--inh-caps=-all", "--bounding-set=-all", "--no-new-privs"]

    def works(self) -> bool:
        """Can it start a program that sees what it has to?"""
        seen = "/usr" if self.wraps else str(BUILD)
        return process.run([*self.command([], "/"), "ls", seen], timeout=20).ok


def find(number: int = 0) -> Sandbox:
    """The best that this machine has; each that is used at the same time has a number."""
    user = FIRST_USER + os.getpid() * AT_ONCE + number if os.geteuid() == 0 else None
    for sandbox in (Sandbox(True, user), Sandbox(False, user)):
        if sandbox.works():
            return sandbox
    return Sandbox(False)


def warning(sandbox: Sandbox) -> str:
    """One line, if it is not the best."""
    if sandbox.wraps:
        return ""
    mend = (
        "this system does not allow bubblewrap to create a sandbox"
        if shutil.which("bwrap")
        else MEND
    )
    return f"{sandbox.name}: {OPEN} — {mend}"
