"""Removes every process and file of a shell, however the shell ends.

A process cannot clean up after its own SIGKILL. So the launcher forks, the child runs the shell,
and each of the two cleans up if the other dies.
"""

import ctypes
import os
import shutil
import signal
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NoReturn

from book.common import polling, process
from weave import processes

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36  # orphaned descendants become the caller's children


@contextmanager
def scratch() -> Iterator[Path]:
    """Yields a new directory, in a child process. Afterwards kills all processes that were started
    meanwhile. The calling process does not return, but exits with the child's status."""
    launcher, earlier = os.getpid(), processes.descendants(os.getpid())
    folder = Path(tempfile.mkdtemp(prefix="book-shell-"))
    try:
        try:
            _prctl(PR_SET_CHILD_SUBREAPER, 1)
            sys.stdout.flush()
            if child := os.fork():
                _exit_with(child)
            _prctl(PR_SET_CHILD_SUBREAPER, 1)
            _prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
            if os.getppid() != launcher:  # it has died before the previous line
                sys.exit(1)
            yield folder
        finally:
            _ignore_signals()  # the first signal may still interrupt this block, but not the next
    finally:
        _kill_descendants(set(earlier))
        polling.until(lambda: _delete(folder), f"to delete {folder}", 5, "delete it yourself")


def _exit_with(child: int) -> NoReturn:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C also reaches the child
    try:
        os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
    finally:
        os.kill(child, signal.SIGTERM)  # passes on a signal that has ended the wait
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    sys.exit(status if status >= 0 else 128 - status)


def _prctl(option: int, value: int) -> None:
    ctypes.CDLL(None).prctl(option, int(value), 0, 0, 0)


def _ignore_signals() -> None:
    for number in (*process.ENDS, signal.SIGINT):
        signal.signal(number, signal.SIG_IGN)


def _kill_descendants(spared: set[int]) -> None:
    while left := processes.descendants(os.getpid(), spared):
        for pid in left:
            try:
                os.kill(pid, signal.SIGKILL)
            except OSError:  # it has exited, or belongs to another user after sudo
                spared.add(pid)


def _delete(folder: Path) -> bool:
    """Can fail at first, because a thread may still be writing a member's last log lines."""
    shutil.rmtree(folder, ignore_errors=True)
    return not folder.exists()
