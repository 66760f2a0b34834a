"""Prints the command's messages. Colours and progress bars are used only on a terminal."""

from __future__ import annotations

import codecs
import io
import locale
import os
import re
import threading
import time
from types import TracebackType
from typing import TextIO

from rich.console import Console
from rich.progress import BarColumn, Progress, SpinnerColumn, TextColumn, TimeElapsedColumn
from rich.text import Text

from book.common.paths import command
from book.common.refusal import Refusal

console = Console(highlight=False)
errors = Console(stderr=True, highlight=False)


def speak(stream: TextIO | None) -> None:
    """Sets a stream to the encoding of the user's locale, with ? for characters that it lacks.
    Python itself runs in UTF-8 mode (see `book`), and UTF-8 is also assumed for the C locale."""
    if not isinstance(stream, io.TextIOWrapper):
        return
    charset = codecs.lookup(locale.getencoding()).name
    if "PYTHONIOENCODING" in os.environ:
        charset = stream.encoding
    elif charset == "ascii":
        charset = "utf-8"
    stream.reconfigure(encoding=charset, errors="replace")


BOOK = re.compile(r"(?<![\w/.])\./book(?= [a-z-])")


def from_here(text: str) -> str:
    """Rewrites `./book` in a message, so that the command works from the current directory."""
    return BOOK.sub(lambda _: command(), text)


def line(text: str = "", style: str | None = None) -> None:
    console.print(Text(from_here(text), style=style or ""), soft_wrap=True)


def good(text: str) -> None:
    line("✓ " + text, "green")


def bad(text: str) -> None:
    line("✗ " + text, "red")


def warn(text: str) -> None:
    errors.print(Text(from_here("book: " + text), style="yellow"), soft_wrap=True)


def refuse(text: str) -> None:
    errors.print(Text(from_here("book: " + text), style="red"), soft_wrap=True)


def seconds(duration: float) -> str:
    if duration < 9.95:
        return f"{duration:.1f} s"
    if duration < 99.5:
        return f"{duration:.0f} s"
    return f"{int(duration + 0.5) // 60} min {int(duration + 0.5) % 60:02d} s"


class Step:
    """One step of a longer job. Shows a progress bar on a terminal, and periodic lines elsewhere.

        with Step("Building the pictures") as step:
            step.at(3, 12, "channel.cpp")

    Set `step.ok = False` to mark a step as failed without raising an exception.
    """

    QUIET = 15.0  # seconds between two lines of a plain log
    console = console

    def __init__(self, title: str) -> None:
        self.title, self.started, self.note, self.ok = title, time.monotonic(), "", True
        self._bar: Progress | None = None
        self._last_printed = self.started
        self._lock = threading.Lock()

    def __enter__(self) -> Step:
        if self.console.is_terminal:
            self._bar = Progress(
                SpinnerColumn(),
                TextColumn("{task.description}"),
                BarColumn(bar_width=24),
                TimeElapsedColumn(),
                TextColumn("{task.fields[note]}", style="dim"),
                console=self.console,
                transient=True,
            )
            self._task = self._bar.add_task(self.title, total=None, note="")
            self._bar.start()
        else:
            self._print(f"{self.title} …")
        return self

    def at(self, done: float, total: float | None, note: str = "") -> None:
        with self._lock:
            if self._bar:
                self._bar.update(self._task, completed=done, total=total, note=note[:40])
                return
            if time.monotonic() - self._last_printed >= self.QUIET:
                self._last_printed = time.monotonic()
                share = f"{100 * done / total:3.0f} %  " if total else ""
                self._print(f"  {share}{note}".rstrip())

    def _print(self, text: str, style: str | None = None) -> None:
        self.console.print(Text(from_here(text), style=style or ""), soft_wrap=True)

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._bar:
            self._bar.stop()
        took = seconds(time.monotonic() - self.started)
        note = f" ({self.note})" if self.note else ""
        if kind is None:
            mark, style = ("✓", "green") if self.ok else ("✗", "red")
            self._print(f"{mark} {self.title}{note}, {took}", style)
        elif issubclass(kind, (Refusal, Exception)):
            self._print(f"✗ {self.title}: failed after {took}", "red")


class Quiet(Step):
    """A step that prints nothing, for use inside a job that displays its own progress."""

    def __enter__(self) -> Quiet:
        return self

    def at(self, done: float, total: float | None, note: str = "") -> None:
        pass

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        pass


class Aside(Step):
    """A step that prints to stderr, because the command's stdout may be piped or redirected."""

    console = errors


def step_before_output() -> type[Step]:
    """Returns a step class that shows progress on a terminal, and keeps it out of log files."""
    return Aside if errors.is_terminal else Quiet
