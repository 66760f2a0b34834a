"""Runs subprocesses with a time limit, and kills each one's process group when it has finished."""

from __future__ import annotations

import json
import os
import re
import selectors
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from weave.locks import held, spawn_lock


class Ended(KeyboardInterrupt):
    """Raised on SIGTERM, SIGHUP or SIGQUIT. It is handled like Ctrl-C, with another exit code."""

    def __init__(self, signum: int) -> None:
        super().__init__()
        self.code = 128 + signum


TERMINATION_SIGNALS = (signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT)


def heed_signals() -> None:
    """Turns termination signals into `Ended`, so that the command stops its subprocesses."""

    def end(signum: int, _: object) -> None:
        for other in TERMINATION_SIGNALS:
            signal.signal(other, signal.SIG_IGN)  # ignore further signals during cleanup
        if signum == signal.SIGHUP:  # the terminal is gone, so discard further output
            nowhere = os.open(os.devnull, os.O_WRONLY)
            for stream in (1, 2):
                if os.isatty(stream):
                    os.dup2(nowhere, stream)
        raise Ended(signum)

    for signum in TERMINATION_SIGNALS:
        if signal.getsignal(signum) is not signal.SIG_IGN:  # as after nohup
            signal.signal(signum, end)


@contextmanager
def _signals_deferred() -> Iterator[None]:
    """Defers termination signals until the block ends. By then a newly started subprocess is in
    `live`, so the cleanup stops it too."""
    if threading.current_thread() is not threading.main_thread():  # only it handles signals
        yield
        return
    deferred: list[int] = []
    handlers = {
        signum: signal.getsignal(signum) for signum in (*TERMINATION_SIGNALS, signal.SIGINT)
    }
    for signum, handler in handlers.items():
        if callable(handler):
            signal.signal(signum, lambda signum, _: deferred.append(signum))
    try:
        yield
    finally:
        for signum, handler in handlers.items():
            if callable(handler):
                signal.signal(signum, handler)
        for one in deferred:
            os.kill(os.getpid(), one)


live: set[subprocess.Popen[bytes]] = set()
LIMIT = 10_000_000  # bytes of output kept; a program that prints for ever must not fill the memory


@dataclass(frozen=True)
class Done:
    code: int
    output: str
    seconds: float
    timed_out: bool = False

    @property
    def ok(self) -> bool:
        return self.code == 0 and not self.timed_out

    def tail(self, lines: int = 15) -> str:
        return "\n".join(self.output.rstrip().splitlines()[-lines:])


def environment(extra: Mapping[str, str] | None = None) -> dict[str, str]:
    """Returns our environment with an English locale, because tools parse and quote the output."""
    env = dict(os.environ, LC_ALL="C.UTF-8", LANG="C.UTF-8")
    env.pop("MAKEFLAGS", None)
    return env | dict(extra or {})


def run(
    command: Sequence[str | os.PathLike[str]],
    *,
    cwd: Path | str | None = None,
    env: Mapping[str, str] | None = None,
    timeout: float | None = None,
    on_line: Callable[[str], None] | None = None,
    errors_too: bool = True,
    patient: Callable[[], None] | None = None,
) -> Done:
    """Runs a program, and returns its stdout and stderr as one text. A missing program gives exit
    code 127.

    With `patient`, the program is never killed. If the command is interrupted, `run` calls
    `patient` once, sends SIGINT to the program, and waits for it to exit."""
    started = time.monotonic()
    try:
        with spawn_lock, _signals_deferred():
            child = subprocess.Popen(
                [str(part) for part in command],
                cwd=cwd,
                env=environment(env),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT if errors_too else subprocess.DEVNULL,
                start_new_session=not patient,
                # Ctrl-C reaches us only; sudo keeps its terminal.
                process_group=0 if patient else None,
                pass_fds=tuple(held),
            )
            if not patient:
                live.add(child)
    except (FileNotFoundError, PermissionError) as error:
        return Done(127, f"{command[0]}: {error.strerror}", 0.0)
    chunks: list[bytes] = []
    size, rest, timed_out = 0, b"", False
    assert child.stdout is not None
    try:
        with selectors.DefaultSelector() as selector:
            selector.register(child.stdout, selectors.EVENT_READ)
            while True:
                left = None if timeout is None else started + timeout - time.monotonic()
                if left is not None and left <= 0:
                    timed_out = True
                    break
                if not selector.select(left):
                    continue
                data = os.read(child.stdout.fileno(), 65536)
                if not data:
                    break
                size += len(data)
                if size <= LIMIT:
                    chunks.append(data)
                if on_line:
                    *whole, rest = (rest + data).split(b"\n")
                    for text in whole:
                        on_line(text.decode("utf-8", "replace"))
        if not timed_out:
            left = None if timeout is None else max(0.1, started + timeout - time.monotonic())
            try:
                child.wait(left)
            except subprocess.TimeoutExpired:
                timed_out = True
    finally:
        if patient:
            _wait_for_exit(child, patient)
        else:
            _end(child)
    if on_line and rest:  # the last line may lack a newline
        on_line(rest.decode("utf-8", "replace"))
    output = b"".join(chunks).decode("utf-8", "replace")
    if size > LIMIT:
        output += f"\n… {size - LIMIT} more bytes of output are left out"
    return Done(child.returncode, output, time.monotonic() - started, timed_out)


def hand_over(
    command: Sequence[str | os.PathLike[str]], cwd: Path | str, env: Mapping[str, str]
) -> int:
    """Runs an interactive program, which has the terminal and receives Ctrl-C until it exits."""
    child = subprocess.Popen([str(part) for part in command], cwd=cwd, env=dict(os.environ) | env)
    before = signal.signal(signal.SIGINT, signal.SIG_IGN)
    try:
        return child.wait()
    finally:
        child.terminate()  # in case this command received a termination signal
        child.wait()
        signal.signal(signal.SIGINT, before)


class Talk:
    """Exchanges requests and responses with a running program, as one line of JSON each."""

    def __init__(self, child: subprocess.Popen[bytes], errors: IO[bytes]) -> None:
        self._child, self._errors = child, errors

    def ask(self, what: Any) -> Any:
        """Sends a request. Returns the response, or None if there is no valid response."""
        assert self._child.stdin is not None and self._child.stdout is not None
        try:
            self._child.stdin.write(json.dumps(what).encode() + b"\n")
            self._child.stdin.flush()
            return json.loads(self._child.stdout.readline() or b"null")
        except (BrokenPipeError, ValueError):
            return None

    def complaint(self) -> str:
        """Returns the first error message on the program's stderr."""
        self._errors.seek(0)
        lines = self._errors.read().decode("utf-8", "replace").splitlines()
        return next((text for text in lines if re.match(r"\w*Error\b", text)), "no output")


@contextmanager
def talk(command: Sequence[str | os.PathLike[str]]) -> Iterator[Talk]:
    """Starts a program for a `Talk`. The program must stop its own children when its stdin
    closes."""
    with tempfile.TemporaryFile() as errors:
        with _signals_deferred():
            child = subprocess.Popen(
                [str(part) for part in command],
                env=environment(),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                start_new_session=True,
            )
            live.add(child)
        try:
            yield Talk(child, errors)
        finally:
            assert child.stdin is not None
            with suppress(BrokenPipeError):
                child.stdin.close()
            with suppress(subprocess.TimeoutExpired):
                child.wait(5)
            _end(child)


def beside(command: Sequence[str | os.PathLike[str]], log: Path) -> subprocess.Popen[bytes]:
    """Starts a background program, which runs until the caller stops it or the command exits."""
    with log.open("ab") as out, _signals_deferred():
        child = subprocess.Popen(
            [str(part) for part in command],
            env=environment(),
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        live.add(child)
    return child


def end_all() -> None:
    """Kills all remaining subprocesses, such as after Ctrl-C, without waiting for their threads."""
    if not live:
        return
    for signum in (signal.SIGTERM, signal.SIGKILL):  # SIGTERM lets them stop their own children
        for child in list(live):
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(child.pid, signum)
        time.sleep(0.2)


def _wait_for_exit(child: subprocess.Popen[bytes], notify: Callable[[], None]) -> None:
    """Waits for the child to exit, because killing a package manager leaves broken packages."""
    if child.poll() is None:
        notify()
    while child.poll() is None:
        with suppress(KeyboardInterrupt):
            with suppress(PermissionError):  # we may not signal a process under sudo
                child.send_signal(signal.SIGINT)
            child.communicate()  # drain the output, so that the child cannot block on a write
    if child.stdout:
        child.stdout.close()


def _end(child: subprocess.Popen[bytes]) -> None:
    """Kills the child's whole process group, so that no descendant outlives the call."""
    with suppress(ProcessLookupError, PermissionError):
        if child.poll() is None:  # timed out; let it stop its own children first
            os.killpg(child.pid, signal.SIGTERM)
            with suppress(subprocess.TimeoutExpired):
                child.wait(0.2)
        os.killpg(child.pid, signal.SIGKILL)
    child.wait()
    live.discard(child)
    if child.stdout:
        child.stdout.close()
