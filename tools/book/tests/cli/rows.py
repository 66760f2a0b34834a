"""A row of the table of commands, and how it is run as a process."""

import os
import pty
import re
import signal
import subprocess
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import pytest

SYNTAX_ONLY = Path(__file__).with_name("syntax_only")
MAX_SECONDS = 1800  # only ends a command that hangs


@dataclass(frozen=True)
class Row:
    command: str  # a line for the shell
    prints: str  # a regular expression that the output must contain
    status: int = 0
    # These rows run once the output matches. Then the command receives Ctrl-C.
    meanwhile: tuple[Row, ...] = ()
    on_terminal: bool = False
    syntax_only: bool = False  # see syntax_only/sitecustomize.py
    last_target: str = ""  # with syntax_only: the command ends after this target
    skip_if: str = ""  # a regular expression for the refusal if a download is unavailable


class Command:
    """A running row. A thread collects its output."""

    def __init__(self, row: Row, folder: Path, env: dict[str, str]) -> None:
        if row.syntax_only:
            env = env | {"PYTHONPATH": str(SYNTAX_ONLY), "SYNTAX_LAST_TARGET": row.last_target}
        source, sink = pty.openpty() if row.on_terminal else os.pipe()
        self.child = subprocess.Popen(
            ["sh", "-c", f"exec {row.command}" if row.meanwhile else row.command],
            cwd=folder,
            env=env,
            stdin=sink if row.on_terminal else subprocess.DEVNULL,
            stdout=sink,
            stderr=sink,
        )
        os.close(sink)
        self._output = b""
        self._reader = threading.Thread(target=self._read, args=(source,), daemon=True)
        self._reader.start()

    def _read(self, source: int) -> None:
        with suppress(OSError):  # a terminal reports its end as an error
            while data := os.read(source, 65536):
                self._output += data
        os.close(source)

    @property
    def output(self) -> str:
        return self._output.decode(errors="replace")

    def await_output(self, pattern: str) -> bool:
        """Returns whether the output matches before the command ends."""
        deadline = time.monotonic() + MAX_SECONDS
        while self._reader.is_alive() and time.monotonic() < deadline:
            if re.search(pattern, self.output):
                return True
            self._reader.join(0.1)
        return False

    def wait(self) -> int:
        try:
            self._reader.join(MAX_SECONDS)
            return self.child.wait(60)
        finally:
            self.child.terminate()


def run(row: Row, folder: Path, env: dict[str, str]) -> None:
    """Runs a row in `folder`, and asserts its exit status and its output."""
    command = Command(row, folder, env)
    was_running = False
    try:
        if was_running := bool(row.meanwhile) and command.await_output(row.prints):
            for other in row.meanwhile:
                run(other, folder, env)
    finally:
        if row.meanwhile:
            command.child.send_signal(signal.SIGINT)
        status = command.wait()
    output = command.output
    if status and row.skip_if and re.search(row.skip_if, output):
        pytest.skip(output.splitlines()[-1])
    is_right = status == row.status and re.search(row.prints, output) and "Traceback" not in output
    if not is_right or was_running != bool(row.meanwhile):
        pytest.fail(
            f"$ {row.command}\n{output[-4000:]}\n"
            f"The exit status is {status}; expected {row.status} and the output {row.prints!r}.",
            pytrace=False,
        )
