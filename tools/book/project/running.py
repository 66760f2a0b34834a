"""Runs a program that contains a student's code in the sandbox, and summarizes a failure in one
line."""

import os
import re
import signal
import tempfile
import textwrap
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.grading.sandbox import Limits, Mount, Sandbox
from book.own.failures import ERRORS, with_error_names

SECONDS = 20  # CPU seconds for one test or seed
WALL_CLOCK_FACTOR = 4  # the wall-clock limit is this multiple, because a deadlock uses no CPU time
TASKS = 256  # threads count as processes
MEMORY = 2_000_000_000  # bytes of address space
WIDTH = 240  # the maximum length of a failure's reason
PASSED = re.compile(r"^\[  PASSED  \] 1 test\.$", re.MULTILINE)
FAILURE = re.compile(r"^(\S+:\d+: Failure\n(?:(?!\[ |\S+:\d+: Failure).*\n)*)", re.MULTILINE)
STOPPED = re.compile(r"^(?:yours to write: |\S+ broken invariant: ).*", re.MULTILINE)
UNEQUAL = re.compile(
    r"Expected equality of these values:\n  (?P<code>.*)\n    Which is: (?P<actual>.*)\n"
    r"  (?:.*\n    Which is: )?(?P<expected>.*)"
)
# The simulator prints this for any child process that was killed, even by the time limit.
CHILD_KILLED = "the Raft core violated one of its internal invariants"
SIGNALS = {
    signal.SIGABRT: "it aborted",
    signal.SIGFPE: "it divided by zero",
    signal.SIGSEGV: "it accessed invalid memory",
}


@dataclass(frozen=True)
class RunResult:
    """`reason` is the reason for the failure, or empty if the run passed."""

    reason: str
    output: str
    seconds: float
    timed_out: bool = False


@dataclass(frozen=True)
class Runner:
    """Runs programs from the folder `programs`. The sandbox can read `tree`, because some tests
    read scripts from it."""

    box: Sandbox
    tree: Path
    programs: Path
    seconds: int

    def test(self, program: str, name: str, **settings: str) -> RunResult:
        """Runs one test in its own process, so that a crash does not fail other tests."""
        flags = [f"--gtest_filter={name}", "--gtest_color=no"]
        return self.run(program, flags, PASSED, FAILURE, **settings)

    def run(
        self,
        program: str,
        arguments: Sequence[str],
        passed: re.Pattern[str],
        failure: re.Pattern[str],
        **settings: str,
    ) -> RunResult:
        """Runs a program in the sandbox. A run passes only if its output matches `passed`, because
        a program can exit with status 0 before its test has finished."""
        capped = Limits(processes=TASKS, memory=MEMORY, seconds=self.seconds)
        prefix = self.box.command([Mount(self.tree, self.tree)], "/tmp", capped)
        settings["MALLOC_ARENA_MAX"] = "2"  # one arena per thread would exhaust the address space
        env = [f"{name}={value}" for name, value in settings.items()]
        with tempfile.TemporaryDirectory(prefix="book-") as scratch:
            if self.box.user is not None:
                os.chown(scratch, self.box.user, self.box.user)
            command = [*prefix, *env, str(self.programs / program), *arguments]
            done = process.run(command, cwd=scratch, timeout=WALL_CLOCK_FACTOR * self.seconds)
        output = done.output.replace(f"{self.tree}/", "")
        if (header := self.tree / ERRORS).is_file():
            output = with_error_names(output, header.read_text(encoding="utf-8"))
        if done.ok and passed.search(output):
            return RunResult("", output, done.seconds)
        killed = _signal(done) in (signal.SIGKILL, signal.SIGXCPU)
        child_timed_out = (
            CHILD_KILLED in output and not STOPPED.search(output) and done.seconds >= self.seconds
        )
        if done.timed_out or killed or child_timed_out:
            reason = (
                f"it did not finish in {self.seconds} s — look for an endless loop or a deadlock"
            )
            return RunResult(reason, output, done.seconds, timed_out=True)
        return RunResult(_reason(done, output, failure), output, done.seconds)


def _signal(done: process.Done) -> int:
    """Returns the signal that killed the program. Like a shell, bubblewrap reports it as 128 plus
    its number."""
    return -done.code if done.code < 0 else done.code - 128


def _reason(done: process.Done, output: str, failure: re.Pattern[str]) -> str:
    if stopped := STOPPED.search(output):
        return line(stopped[0])
    if failed := failure.search(output):
        return reworded(failed[1])
    if "std::bad_alloc" in output:
        return f"it used more than {MEMORY // 1000000} MB of memory — look for an endless loop"
    for number, description in SIGNALS.items():
        if _signal(done) == number:
            return description
    return f"it exited early with exit code {done.code}"


def reworded(failure: str) -> str:
    """Returns a failed expectation in one line, shortening the code so that the actual and the
    expected value fit."""

    def unequal(found: re.Match[str]) -> str:
        code = textwrap.shorten(found["code"], WIDTH // 6, placeholder=" …")
        return f"`{code}` is {found['actual']}, but should be {found['expected']}"

    return line(UNEQUAL.sub(unequal, failure.replace(": Failure\n", ": ", 1)))


def line(text: str) -> str:
    """Flattens the text to one line. A long text is cut in the middle, because the source location
    comes first and the test's message last."""
    flat = "".join(character for character in " ".join(text.split()) if character.isprintable())
    return flat if len(flat) <= WIDTH else f"{flat[: WIDTH // 2]} … {flat[-WIDTH // 2 :]}"
