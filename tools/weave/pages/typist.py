"""Types a session of `./book shell` into a pseudo-terminal, and compares each command's output."""

import os
import pty
import re
import select
import shlex
import subprocess
import tempfile
import termios
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from weave import processes
from weave.errors import WeaveError
from weave.pages import shell
from weave.pages.terminal import Command
from weave.story import ROOT

MAX_SECONDS = 90.0  # for one wait; it only ends a session that has already failed
COLUMNS = 1000  # so that no line wraps
IDLE_POLLS = 5
JOB_NOTICE = re.compile(r"\[\d+\][-+ ] +[A-Z]")


class Terminal:
    """A running `./book shell`. Leaving the `with` block closes its terminal."""

    def __init__(self, command: Sequence[str | Path], env: Mapping[str, str], prompt: str) -> None:
        self.prompt, self._bytes = prompt, b""
        self.keyboard, device = pty.openpty()
        termios.tcsetwinsize(device, (50, COLUMNS))
        self.child = subprocess.Popen(
            ["setsid", "--ctty", *command],
            env={**env, "TERM": "dumb"},
            stdin=device,
            stdout=device,
            stderr=device,
        )
        os.close(device)

    def __enter__(self) -> Terminal:
        return self

    def __exit__(self, *_: object) -> None:
        os.close(self.keyboard)
        self.child.wait(MAX_SECONDS)

    @property
    def screen(self) -> str:
        """What has appeared since the last command was typed."""
        text = self._bytes.decode(errors="replace").replace(" " * COLUMNS + "\r", "\n")
        return text.replace("\r", "")

    def press(self, keys: str) -> None:
        os.write(self.keyboard, keys.encode())

    def wait(self, condition: Callable[[], object]) -> bool:
        """Reads the terminal until `condition` holds. Returns False if it never does."""
        deadline = time.monotonic() + MAX_SECONDS
        with suppress(OSError):  # the shell has exited
            while not condition() and time.monotonic() < deadline:
                if select.select([self.keyboard], [], [], 0.02)[0]:
                    self._bytes += os.read(self.keyboard, 65536)
        return bool(condition())

    def has_prompt(self) -> bool:
        return self.prompt in self.screen

    def wait_until_idle(self) -> None:
        """Waits until the jobs and members have nothing to do, as a slower human typist would."""
        pids, polls = processes.descendants(self.child.pid), 0

        def is_idle() -> bool:
            nonlocal pids, polls
            if polls < IDLE_POLLS:
                is_unread = select.select([self.keyboard], [], [], 0)[0]
                polls = 0 if is_unread or any(map(processes.is_busy, pids)) else polls + 1
                pids = pids if polls else processes.descendants(self.child.pid)
            return polls == IDLE_POLLS

        self.wait(is_idle)

    def enter(self, command: Command, has_jobs: bool = False) -> list[str]:
        """Types a command and its input. Returns the lines that appear under it."""

        def printed() -> list[str]:
            lines = self.screen.replace(self.prompt, "").split("\n")
            after_echo = lines[command.text.count("\n") + 1 :]
            return [line for line in after_echo if not JOB_NOTICE.match(line)]

        def shows(end: int | None = None) -> bool:
            return shell.matches(command.output[:end], printed(), has_jobs)

        self._bytes = b""
        self.press(command.text + "\n")
        for index in shell.typed(command.output):
            self.wait(lambda index=index: shows(index) or self.has_prompt())  # type: ignore[misc]
            if self.has_prompt():
                break
            if command.output[index] == shell.INTERRUPT:
                self.wait_until_idle()
                self.press("\x03")
            else:
                self.press(command.output[index] + "\n")
        if not self.wait(self.has_prompt):
            return [*printed(), "(the prompt did not return)"]
        if has_jobs:
            self.wait(shows)
            self.wait_until_idle()
        return "\n".join(printed()).strip("\n").splitlines()


@contextmanager
def _environment(etcdctl: str) -> Iterator[dict[str, str]]:
    """Puts the client on the PATH without its neighbours, one of which may be named etcd."""
    with tempfile.TemporaryDirectory(prefix="book-") as folder:
        if etcdctl:
            Path(folder, "etcdctl").symlink_to(etcdctl)
        yield os.environ | {"PATH": folder + os.pathsep + os.environ["PATH"]}


def check(session: shell.Session, program: Path, etcdctl: str = "") -> list[WeaveError]:
    """Types a session at `program`, up to its first difference. `etcdctl` is the client's path."""
    first = session.blocks[0]
    launcher = [str(ROOT / "book"), "shell", f"--program={program}"]
    launcher += shlex.split(first.argument)[2:]
    with _environment(etcdctl) as env, Terminal(launcher, env, session.launch.prompt) as terminal:
        if not terminal.wait(terminal.has_prompt) or session.launch.banner not in terminal.screen:
            message = f"the launcher prints {terminal.screen!r}"
            return [WeaveError(first.file, first.line, message, "correct the launcher")]
        has_jobs = False
        for command in session.commands:
            has_jobs |= command.text.endswith("&")
            printed = terminal.enter(command, has_jobs)
            if not shell.matches(command.output, printed, has_jobs):
                message = f"with {etcdctl or 'etcdctl'}, the command prints {printed!r}"
                return [command.error(message, "correct the command or its output")]
    return []
