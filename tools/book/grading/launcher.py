"""Runs a submission's program in its sandbox on behalf of the checker, and enforces the limits.

The checker starts this script as if it were the program, with GoogleTest's options, and then reads
a report.json. This script writes that report, so that the submission cannot forge it. seal.cpp
sends the failures over a descriptor that is new in every run, and they are trusted only if they
include a failure with this run's random token. A scenario is passed on without its expected output,
which is compared here.

The script starts once for every test, so it imports as little as possible."""

import json
import os
import re
import selectors
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

INPUT_FOLDER = "/ROOM"  # a placeholder for the folder with the program's input files
POLL_SECONDS = 0.1  # seconds between two checks of the resource usage
TIMEOUT_REASON = "it did not finish"
TIMEOUT_CODE = 124  # the exit code after a timeout, as with timeout(1); program.mjs reads it
TICKS = os.sysconf("SC_CLK_TCK")
PAGE = os.sysconf("SC_PAGE_SIZE")
ANSWERS = re.compile(r"^----\n(?!----\n)(?:.+\n)*", re.MULTILINE)


class RunResult:
    """The result of a run. `reason` names the limit that stopped the program, if any, and
    `received` has the messages that arrived over the descriptor."""

    def __init__(self, code: int, reason: str, received: list[str]) -> None:
        self.code, self.reason, self.received = code, reason, received


class Run:
    """One monitored run of the program. `folder` is a folder with its input files, if it has any.
    With `reports_failures`, the program reports its failures over a descriptor."""

    def __init__(
        self,
        settings: dict[str, Any],
        arguments: list[str],
        folder: Path | None = None,
        reports_failures: bool = False,
    ) -> None:
        self.settings, self.token, self.received, self.size = settings, os.urandom(16).hex(), b"", 0
        self.polled, self.seconds, self.spent = time.monotonic(), 0.0, 0.0
        self.max_seconds = float(os.environ.get("BOOK_SECONDS", "inf"))
        self.ours, child_end = socket.socketpair()
        number = os.dup2(child_end.fileno(), 100 + int.from_bytes(os.urandom(2), "big") % 800)
        sandbox = settings["open" if folder else "sealed"]  # a prefix that ends with `env`
        prefix = [str(folder) if part == INPUT_FOLDER else part for part in sandbox]
        names = {"BOOK_JUDGE": str(number)} if reports_failures else {}
        if "BOOK_ANSWER" in os.environ:
            names["BOOK_ANSWER"] = os.environ["BOOK_ANSWER"]
        variables = [f"{name}={value}" for name, value in names.items()]
        self.child = subprocess.Popen(
            [*prefix, *variables, settings["program"], *arguments],
            cwd=folder or "/tmp",
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            pass_fds=[number] if reports_failures else [],
        )
        os.close(number)
        child_end.close()

    def wait(self) -> RunResult:
        """Forwards the program's output until the program exits or exceeds a limit."""
        assert self.child.stdout is not None
        reason = ""
        with selectors.DefaultSelector() as selector:
            selector.register(self.child.stdout, selectors.EVENT_READ)
            selector.register(self.ours, selectors.EVENT_READ)
            while not reason and selector.get_map():
                readable = selector.select(POLL_SECONDS)
                for key, _ in readable:
                    if not self._receive(key.fileobj):
                        selector.unregister(key.fileobj)
                if not readable and self.child.poll() is not None:
                    break  # an orphaned child still holds the descriptors
                if time.monotonic() - self.polled > POLL_SECONDS:
                    reason = self._exceeded_limit()
        while not reason:
            try:
                self.child.wait(POLL_SECONDS)
                break
            except subprocess.TimeoutExpired:  # the program closed its output but still runs
                reason = self._exceeded_limit()
        if reason:
            self.child.kill()
        code = self.child.wait()
        if len(self.received) > self.settings["output"]:  # the discarded data may contain a failure
            reason = (
                reason or f"it sent more than {self.settings['output'] // 1000} kB of test results"
            )
        received = self.received.decode("utf-8", "replace").split("\0")[1:-1]
        return RunResult(code, reason, received)

    def _receive(self, source: Any) -> bool:
        if source is self.ours:
            try:
                data = self.ours.recv(65536)
            except ConnectionError:
                return False
            if not self.received and data:
                self.ours.sendall(self.token.encode())
            self.received = (self.received + data)[: self.settings["output"] + 1]
            return bool(data)
        data = os.read(source.fileno(), 65536)
        self.size += len(data)
        if self.size <= self.settings["output"]:
            sys.stdout.buffer.write(data)
        return bool(data)

    def _exceeded_limit(self) -> str:
        """Describes the limit that the program and its children have exceeded, or returns ""."""
        if self.size > self.settings["output"]:
            return f"it printed more than {self.settings['output'] // 1000} kB"
        if time.monotonic() > self.settings["until"]:
            return "the time limit for this exercise was exceeded"
        memory, seconds, is_runnable = used(self.child.pid)
        self._count(seconds, is_runnable)
        if self.spent > self.max_seconds:
            return TIMEOUT_REASON
        if memory > self.settings["memory"]:
            return f"it used more than {self.settings['memory'] // 1000000} MB of memory"
        if seconds > self.settings["seconds"]:
            return f"it used more than {self.settings['seconds']} s of CPU time"
        return ""

    def _count(self, seconds: float, is_runnable: bool) -> None:
        """Adds to the program's elapsed time, except for time spent waiting for a processor. A
        correct answer must not time out because the machine is busy."""
        now = time.monotonic()
        elapsed, used_seconds = now - self.polled, max(0.0, seconds - self.seconds)
        self.polled, self.seconds = now, seconds
        self.spent += min(elapsed, used_seconds if is_runnable else 2 * POLL_SECONDS)


def used(first: int) -> tuple[int, float, bool]:
    """Returns the memory in bytes and the CPU seconds of a process and its descendants, and whether
    any of them is runnable."""
    children: dict[int, list[int]] = {}
    usages: dict[int, tuple[int, float]] = {}
    for stat_file in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat_file.read_text(errors="replace").rpartition(")")[2].split()
        except OSError:
            continue  # the process has just exited
        pid = int(stat_file.parent.name)
        children.setdefault(int(fields[1]), []).append(pid)
        usages[pid] = (int(fields[21]) * PAGE, (int(fields[11]) + int(fields[12])) / TICKS)
    memory, seconds, is_runnable, pending = 0, 0.0, False, [first]
    while pending:
        pid = pending.pop()
        pending += children.get(pid, [])
        usage = usages.get(pid, (0, 0.0))
        memory, seconds = memory + usage[0], seconds + usage[1]
        is_runnable = is_runnable or has_runnable_thread(pid)
    return memory, seconds, is_runnable


def has_runnable_thread(pid: int) -> bool:
    """Returns whether a thread of the process is runnable or is waiting for the disk."""
    for stat_file in Path(f"/proc/{pid}/task").glob("*/stat"):
        try:
            if stat_file.read_text(errors="replace").rpartition(")")[2].split()[0] in "RD":
                return True
        except OSError:
            continue
    return False


def exit_like(ended: RunResult) -> int:
    """Exits with the program's code or signal, so that the checker can report it."""
    sys.stdout.flush()
    if ended.reason == TIMEOUT_REASON:
        return TIMEOUT_CODE
    if ended.reason:
        print(f"\n{ended.reason}", flush=True)
        return 1
    number = -ended.code if ended.code < 0 else ended.code - 128
    if number in (signal.SIGABRT, signal.SIGSEGV, signal.SIGFPE, signal.SIGKILL, signal.SIGBUS):
        os.kill(os.getpid(), number)
        time.sleep(1)
    return ended.code


def test(settings: dict[str, Any], arguments: list[str]) -> int:
    """Runs one test, and writes its report."""
    report = next(a.partition("json:")[2] for a in arguments if a.startswith("--gtest_output="))
    arguments = [a for a in arguments if not a.startswith("--gtest_output=")]
    run = Run(settings, arguments, reports_failures=True)
    ended = run.wait()
    failures = [text for text in ended.received[:-1] if run.token not in text]
    if ended.reason or not ended.received or ended.code != 1:
        return exit_like(ended) or report_missing_result()
    if (
        not re.fullmatch(r"ran [1-9]\d*", ended.received[-1])
        or len(failures) != len(ended.received) - 2
    ):
        return report_missing_result()
    ran = [{"testsuite": [{"failures": [{"failure": text} for text in failures]}]}]
    Path(report).write_text(json.dumps({"testsuites": ran}), encoding="utf-8")
    return 1 if failures else 0


def report_missing_result() -> int:
    print("\nit exited without reporting the test's result", flush=True)
    return 1


def scenario(settings: dict[str, Any], name: str) -> int:
    """Plays a scenario without its expected output, and compares what the program writes."""
    expected = Path(name).read_text(encoding="utf-8")
    ended, actual = with_file(settings, ["--rewrite", name], name, ANSWERS.sub("----\n", expected))
    if ended.code or ended.reason:
        return exit_like(ended)
    if actual == expected:
        return 0
    lines = list(zip([*expected.splitlines(), ""], [*actual.splitlines(), ""], strict=False))
    at = next((at for at, (old, new) in enumerate(lines, 1) if old != new), len(lines))
    old, new = lines[at - 1]
    print(f"{name}:{at}: expected `{old}`, your node printed `{new}`")
    return 1


def with_file(
    settings: dict[str, Any], arguments: list[str], name: str, text: str
) -> tuple[RunResult, str]:
    """Runs the program in a folder with this file. Also returns the file's text afterwards."""
    import tempfile

    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        folder, file = Path(scratch), Path(scratch, name)
        file.write_text(text, encoding="utf-8")
        if settings["user"] is not None:
            os.chown(folder, settings["user"], settings["user"])
            os.chown(file, settings["user"], settings["user"])
        ended = Run(settings, arguments, folder).wait()
        if file.is_symlink() or not file.is_file() or file.stat().st_size > settings["output"]:
            return ended, ""
        return ended, file.read_text(encoding="utf-8", errors="replace")


def main() -> int:
    settings = json.loads(Path(sys.argv[1]).read_text(encoding="utf-8"))
    arguments = sys.argv[2:]
    if time.monotonic() > settings["until"]:
        print("the time limit for this exercise was exceeded")
        return 1
    if "--gtest_list_tests" in arguments and settings["tests"]:
        for name in settings["tests"]:
            print("{}.\n  {}".format(*name.rsplit(".", 1)))
        return 0
    if any(a.startswith("--gtest_output=") for a in arguments):
        return test(settings, arguments)
    if arguments[0] == "--quiet":
        return scenario(settings, arguments[1])
    file = Path(arguments[-1])
    if not file.is_file():  # the program is only asked to list its tests
        return exit_like(Run(settings, arguments).wait())
    ended, output = with_file(settings, arguments, file.name, file.read_text(encoding="utf-8"))
    file.write_text(output, encoding="utf-8")
    return exit_like(ended)


if __name__ == "__main__":
    sys.exit(main())
