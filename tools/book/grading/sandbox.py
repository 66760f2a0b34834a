"""The sandbox in which a submission is compiled and run. It uses bubblewrap where that works, and
otherwise a separate user. If neither is available, the code runs unconfined after a warning."""

import os
import resource
import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.setup import prefixes

# The process limit applies per user, so each sandbox gets its own, otherwise unused user ID.
FIRST_USER = 1_000_000_000
MAX_SANDBOXES = 64  # sandboxes of one command
MAX_USER_THREADS = 8192  # leaves room for the threads of a desktop, but stops a fork bomb
SYSTEM = ("/bin", "/lib", "/lib64", "/sbin")
PATH = "PATH=/usr/local/bin:/usr/bin:/bin"
TMP = 64_000_000  # the size of the sandbox's /tmp, in bytes
REMEDY = "apt-get install bubblewrap"
RISK = "submitted code could read this machine's files and use its network"


@dataclass(frozen=True)
class Limits:
    """The limits of each process. launcher.py limits the processes' total."""

    processes: int = 64
    memory: int = 4_000_000_000  # bytes of address space
    file: int = 500_000_000  # bytes of a file
    seconds: int = 60  # CPU time


RUN_LIMITS = Limits()


@dataclass(frozen=True)
class Mount:
    """A bind mount: `source` is the path outside the sandbox, and `target` the path inside."""

    source: Path
    target: Path
    writable: bool = False


def in_place(folders: Sequence[Path]) -> list[Mount]:
    """Returns the mounts that show folders read-only at their own paths."""
    return [Mount(folder, folder) for folder in folders]


@dataclass(frozen=True)
class Sandbox:
    """A way to confine programs. If the grader is root, the programs run as `user`."""

    uses_bubblewrap: bool
    user: int | None = None

    @property
    def name(self) -> str:
        if self.uses_bubblewrap:
            return "bubblewrap"
        return "no sandbox" if self.user is None else "another user, without bubblewrap"

    def command(
        self,
        mounts: Sequence[Mount],
        cwd: Path | str,
        limits: Limits = RUN_LIMITS,
        has_proc: bool = False,
    ) -> list[str]:
        """Returns the prefix that runs a program in the sandbox. It ends with `env -i`."""
        return [
            *(self._wrapped(mounts, cwd, has_proc) if self.uses_bubblewrap else []),
            *self._as_user(),
            "prlimit",
            "--core=0",
            f"--nproc={self._max_processes(limits)}",
            f"--as={limits.memory}",
            f"--fsize={limits.file}",
            f"--cpu={limits.seconds}",
            "env",
            "-i",
            PATH,
            "HOME=/tmp",
            "LC_ALL=C.UTF-8",
        ]

    def cmake_command(self, mounts: Sequence[Mount], cwd: Path | str, limits: Limits) -> list[str]:
        """Returns the prefix for a build that calls CMake. A CMake outside /usr may find its own
        libraries only through /proc/self/exe."""
        folders = prefixes.of_cmake()
        has_proc = bool(folders) and self.works(has_proc=True)
        return self.command([*in_place(folders), *mounts], cwd, limits, has_proc)

    def _max_processes(self, limits: Limits) -> int:
        """Without a user namespace or a user of its own, a program shares the process limit with
        every thread of the teacher's other programs."""
        if self.uses_bubblewrap or self.user is not None:
            return limits.processes
        current = resource.getrlimit(resource.RLIMIT_NPROC)[0]
        if current == resource.RLIM_INFINITY:
            return MAX_USER_THREADS
        return min(current, MAX_USER_THREADS)

    def _wrapped(self, mounts: Sequence[Mount], cwd: Path | str, has_proc: bool) -> list[str]:
        """Returns the bubblewrap command. The sandbox has no network, and sees only its own
        processes, the system's files, the compilers and `mounts`."""
        mounts = [*in_place(prefixes.of_compilers()), *mounts]
        args = ["bwrap", "--die-with-parent", "--new-session", "--unshare-ipc", "--unshare-pid"]
        args += ["--unshare-net", "--unshare-uts", "--unshare-cgroup-try"]
        args += ["--ro-bind", "/usr", "/usr", "--dev", "/dev"]
        if has_proc:
            # /proc/1/environ would otherwise show the teacher's environment variables.
            args[:1] = ["env", "-i", PATH, shutil.which("bwrap") or "bwrap"]
            args += ["--proc", "/proc", "--remount-ro", "/proc"]
        for top in map(Path, SYSTEM):
            if top.is_symlink():
                args += ["--symlink", str(top.readlink()), str(top)]
            elif top.is_dir():
                args += ["--ro-bind", str(top), str(top)]
        args += ["--perms", "0755", "--dir", "/etc"]
        args += ["--ro-bind-try", "/etc/alternatives", "/etc/alternatives"]
        args += ["--perms", "1777", "--size", str(TMP), "--tmpfs", "/tmp"]
        for folder in dict.fromkeys(
            parent for mount in mounts for parent in reversed(mount.target.parents)
        ):
            if str(folder) not in ("/", "/tmp"):
                args += ["--perms", "0755", "--dir", str(folder)]
        for mount in mounts:
            bind_option = "--bind" if mount.writable else "--ro-bind"
            args += [bind_option, str(mount.source), str(mount.target)]
        if self.user is None:
            args += ["--unshare-user"]
        else:
            for capability in ("SETUID", "SETGID", "SETPCAP"):  # until setpriv has used them
                args += ["--cap-add", f"CAP_{capability}"]
        return [*args, "--remount-ro", "/dev", "--remount-ro", "/", "--chdir", str(cwd), "--"]

    def _as_user(self) -> list[str]:
        if self.user is None:
            return []
        ids = [f"--reuid={self.user}", f"--regid={self.user}", "--clear-groups"]
        return ["setpriv", *ids, "--inh-caps=-all", "--bounding-set=-all", "--no-new-privs"]

    def works(self, has_proc: bool = False) -> bool:
        """Returns whether the sandbox can start a program that reads the files it needs."""
        folder = "/usr" if self.uses_bubblewrap else str(BUILD)
        return process.run([*self.command([], "/", has_proc=has_proc), "ls", folder], timeout=20).ok


def find(number: int = 0) -> Sandbox:
    """Returns the strongest sandbox that works here. Concurrent sandboxes need different
    numbers."""
    user = FIRST_USER + os.getpid() * MAX_SANDBOXES + number if os.geteuid() == 0 else None
    for sandbox in (Sandbox(True, user), Sandbox(False, user)):
        if sandbox.works():
            return sandbox
    return Sandbox(False)


def warning(sandbox: Sandbox) -> str:
    """Returns a one-line warning, or "" if the sandbox uses bubblewrap."""
    if sandbox.uses_bubblewrap:
        return ""
    if not shutil.which("bwrap"):
        remedy = REMEDY
    elif os.geteuid() == 0:
        remedy = "this system refuses bubblewrap; if it is a container, start it with --privileged"
    else:
        remedy = (
            "this system refuses bubblewrap; run the command with sudo, or on Ubuntu load the "
            "AppArmor profile bwrap-userns-restrict (docs/teaching/grading.rst)"
        )
    return f"{sandbox.name}: {RISK} — {remedy}"
