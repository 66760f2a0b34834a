"""Runs a member whose code may be faulty: limits its log, memory and files, and ends it together
with the command."""

import fcntl
import os
import subprocess
import threading
import time
from concurrent.futures import Future
from contextlib import suppress
from pathlib import Path

from book.cluster.members import Member
from book.common import memory, process

MB = 1_000_000
MAX_LOG_BYTES = MB
MAX_MEMORY_BYTES = 500 * MB
MAX_DATA_BYTES = 1000 * MB
POLL_SECONDS = 0.02
# The kernel sends the signal, so it also ends a member that is stuck or paused. The shell checks
# that the command, whose process ID follows as $0, did not die before setpriv ran.
LAUNCHER = ("setpriv", "--pdeathsig", "KILL", "sh", "-c", '[ "$PPID" = "$0" ] && exec "$@"')


class ConfinedMember(Member):
    max_response_bytes = MB
    _supervisor: threading.Thread | None = None

    @property
    def is_up(self) -> bool:
        """Stays true until the process's last output is in the log."""
        return self._supervisor is not None and self._supervisor.is_alive()

    def start(self, *flags: str) -> None:
        if self.is_up:
            return
        self.exceeded = ""
        started: Future[None] = Future()
        self._supervisor = threading.Thread(target=self._run, args=(flags, started), daemon=True)
        self._supervisor.start()
        started.result()

    def wait(self) -> None:
        if self.child and self._supervisor:
            self._supervisor.join()

    def _run(self, flags: tuple[str, ...], started: Future[None]) -> None:
        """This thread must start the process, because the kernel sends the parent-death signal as
        soon as the starting thread ends, and the thread of a page's request ends at once."""
        try:
            self.child = subprocess.Popen(
                [*LAUNCHER, str(os.getpid()), *self.command, *flags],
                env=process.environment(),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        except OSError as error:
            started.set_exception(error)
            return
        started.set_result(None)
        assert self.child.stdout is not None
        with self.child.stdout as output:
            self._supervise(self.child, output.fileno())

    def _supervise(self, child: subprocess.Popen[bytes], pipe: int) -> None:
        os.set_blocking(pipe, False)
        with suppress(OSError):  # a smaller pipe only slows a member that prints much
            fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, MB)
        capacity = fcntl.fcntl(pipe, fcntl.F_GETPIPE_SZ)
        while True:
            has_ended = child.poll() is not None
            with suppress(OSError):  # the pipe is empty, or the disk is full
                _append(self.log, os.read(pipe, capacity))
            if has_ended:
                return
            if limit := self._exceeded_limit(child.pid):
                self.exceeded = limit
                child.kill()
            time.sleep(POLL_SECONDS)

    def _exceeded_limit(self, pid: int) -> str:
        if memory.used_bytes(pid) > MAX_MEMORY_BYTES:
            return f"{MAX_MEMORY_BYTES // MB} MB of memory"
        with suppress(OSError):  # a file has just gone
            if sum(file.stat().st_size for file in self.folder.rglob("*")) > MAX_DATA_BYTES:
                return f"{MAX_DATA_BYTES // MB} MB of disk space"
        return ""


def _append(log: Path, output: bytes) -> None:
    """Appends to a log. A full log is cut to half its limit, and keeps the newest output."""
    log.touch()
    with log.open("r+b") as file:
        if file.seek(0, os.SEEK_END) + len(output) > MAX_LOG_BYTES:
            file.seek(0)
            newest = (file.read() + output)[-MAX_LOG_BYTES // 2 :]
            output = b"(earlier output was removed)\n" + newest
            file.seek(0)
        file.write(output)
        file.truncate()
