"""Measures the CPU time of each check, although checks run concurrently in one process.

The kernel reports a child's CPU time, including that of the descendants it waited for, to the
thread that reaps the child. While `metering` is active, that time is charged to the reaping
thread's account, and every new thread inherits the account of the thread that starts it. A check's
thread pools and long-lived children are therefore counted without the check's cooperation.
"""

from __future__ import annotations

import os
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any
from unittest.mock import patch

_thread = threading.local()
_start = threading.Thread.start


class Account:
    def __init__(self) -> None:
        self._charges: list[float] = []  # appending to a list is thread-safe

    def charge(self, seconds: float) -> None:
        self._charges.append(seconds)

    @property
    def seconds(self) -> float:
        return sum(self._charges)


@contextmanager
def charged_to(account: Account) -> Iterator[None]:
    """Charges the calling thread's CPU time, and that of what it starts, to `account`."""
    before, started = _account(), time.thread_time()
    _thread.account = account
    try:
        yield
    finally:
        _thread.account = before
        account.charge(time.thread_time() - started)


@contextmanager
def metering() -> Iterator[None]:
    """Hooks the three places where the standard library starts a thread or reaps a child."""
    with (
        patch.object(threading.Thread, "start", _start_with_account),
        patch.object(os, "waitpid", _waitpid),
        patch.object(subprocess.Popen, "poll", _poll),
    ):
        yield


def _account() -> Account | None:
    return getattr(_thread, "account", None)


def _start_with_account(thread: threading.Thread) -> None:
    if account := _account():
        thread.run = charged_to(account)(thread.run)  # type: ignore[assignment]
    _start(thread)


def _waitpid(pid: int, options: int) -> tuple[int, int]:
    reaped, status, usage = os.wait4(pid, options)
    if reaped and (account := _account()):
        account.charge(usage.ru_utime + usage.ru_stime)
    return reaped, status


def _poll(child: subprocess.Popen[Any]) -> int | None:
    """`Popen.poll` keeps its own reference to `os.waitpid`, whereas `Popen.wait` looks it up."""
    with suppress(subprocess.TimeoutExpired):
        child.wait(0)
    return child.returncode
