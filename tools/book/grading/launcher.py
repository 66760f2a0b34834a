"""Stands between the judge and a submission's program, which it starts in its sandbox.

The judge's scripts start this as if it were the program, with GoogleTest's options, and read a
report.json, as they do with a reader's own program; but here it is this file that writes the
report. What failed is heard from seal.cpp, over a descriptor that is new in every run, and believed
only if the failure that was asked for is among it. A scenario is given without its answers, and
compared here.

It is a file of its own that imports nothing of the book, and little else: it is started for every
single test, and half of its time was once spent on reading modules.
"""

from __future__ import annotations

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

ROOM = "/ROOM"  # stands for the folder with the files of a program that reads some
LOOK = 0.1  # seconds between two looks at what it uses
LATE = "it did not finish"
OVER = 124  # this ends with it then, as timeout(1) does, and program.mjs says it
TICKS = os.sysconf("SC_CLK_TCK")
PAGE = os.sysconf("SC_PAGE_SIZE")
ANSWERS = re.compile(r"^----\n(?!----\n)(?:.+\n)*", re.MULTILINE)


class Ended:
    """How a program ended. `why` is said when it was stopped, `told` came over the descriptor."""

    def __init__(self, code: int, why: str, told: list[str]) -> None:
        self.code, self.why, self.told = code, why, told


class Run:
    """One run of the program, watched. `room` is a folder with files for it, if it reads some;
    `heard` is whether it tells the judge what failed."""

    def __init__(
        self,
        how: dict[str, Any],
        arguments: list[str],
        room: Path | None = None,
        heard: bool = False,
    ) -> None:
        self.how, self.word, self.told, self.size = how, os.urandom(16).hex(), b"", 0
        self.looked, self.seconds, self.spent = time.monotonic(), 0.0, 0.0
        self.most = float(os.environ.get("BOOK_SECONDS", "inf"))
        self.ours, theirs = socket.socketpair()
        number = os.dup2(theirs.fileno(), 100 + int.from_bytes(os.urandom(2), "big") % 800)
        box = how["open" if room else "sealed"]  # it ends with `env`
        before = [str(room) if part == ROOM else part for part in box]
        names = {"BOOK_JUDGE": str(number)} if heard else {}
        if "BOOK_ANSWER" in os.environ:
            names["BOOK_ANSWER"] = os.environ["BOOK_ANSWER"]
        settings = [f"{name}={value}" for name, value in names.items()]
        self.child = subprocess.Popen(
            [*before, *settings, how["program"], *arguments],
            cwd=room or "/tmp",
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            pass_fds=[number] if heard else [],
        )
        os.close(number)
        theirs.close()

    def ended(self) -> Ended:
        """Passes on what the program prints, until it ends or goes beyond a limit."""
        assert self.child.stdout is not None
        why = ""
        with selectors.DefaultSelector() as selector:
            selector.register(self.child.stdout, selectors.EVENT_READ)
            selector.register(self.ours, selectors.EVENT_READ)
            while not why and selector.get_map():
                heard = selector.select(LOOK)
                for key, _ in heard:
                    if not self._hear(key.fileobj):
                        selector.unregister(key.fileobj)
                if not heard and self.child.poll() is not None:
                    break  # somebody that it has left behind has the descriptors
                if time.monotonic() - self.looked > LOOK:
                    why = self._beyond()
        while not why:
            try:
                self.child.wait(LOOK)
                break
            except subprocess.TimeoutExpired:  # it has closed its output, and goes on
                why = self._beyond()
        if why:
            self.child.kill()
        code = self.child.wait()
        if len(self.told) > self.how["output"]:  # what did not fit may have been a failure
            why = why or f"it sent more than {self.how['output'] // 1000} kB of test results"
        told = self.told.decode("utf-8", "replace").split("\0")[1:-1]
        return Ended(code, why, told)

    def _hear(self, source: Any) -> bool:
        if source is self.ours:
            try:
                data = self.ours.recv(65536)
            except ConnectionError:
                return False
            if not self.told and data:
                self.ours.sendall(self.word.encode())
            self.told = (self.told + data)[: self.how["output"] + 1]
            return bool(data)
        data = os.read(source.fileno(), 65536)
        self.size += len(data)
        if self.size <= self.how["output"]:
            sys.stdout.buffer.write(data)
        return bool(data)

    def _beyond(self) -> str:
        """The limit that the program and all that it has started are beyond."""
        if self.size > self.how["output"]:
            return f"it printed more than {self.how['output'] // 1000} kB"
        if time.monotonic() > self.how["until"]:
            return "the time limit for this exercise was exceeded"
        memory, seconds, at_work = used(self.child.pid)
        self._count(seconds, at_work)
        if self.spent > self.most:
            return LATE
        if memory > self.how["memory"]:
            return f"it used more than {self.how['memory'] // 1000000} MB of memory"
        if seconds > self.how["seconds"]:
            return f"it used more than {self.how['seconds']} s of CPU time"
        return ""

    def _count(self, seconds: float, at_work: bool) -> None:
        """The program's own time. It stands still while others have the processors: on a busy
        machine a right answer takes many times as long, and is right all the same."""
        now = time.monotonic()
        passed, had = now - self.looked, max(0.0, seconds - self.seconds)
        self.looked, self.seconds = now, seconds
        self.spent += min(passed, had if at_work else 2 * LOOK)


def used(first: int) -> tuple[int, float, bool]:
    """Bytes and seconds of a process and everybody below it, and whether one of them is at work, or
    would be if it had a processor."""
    below: dict[int, list[int]] = {}
    uses: dict[int, tuple[int, float]] = {}
    for place in Path("/proc").glob("[0-9]*/stat"):
        try:
            words = place.read_text(errors="replace").rpartition(")")[2].split()
        except OSError:
            continue  # it has just ended
        pid = int(place.parent.name)
        below.setdefault(int(words[1]), []).append(pid)
        uses[pid] = (int(words[21]) * PAGE, (int(words[11]) + int(words[12])) / TICKS)
    memory, seconds, at_work, rest = 0, 0.0, False, [first]
    while rest:
        pid = rest.pop()
        rest += below.get(pid, [])
        mine = uses.get(pid, (0, 0.0))
        memory, seconds = memory + mine[0], seconds + mine[1]
        at_work = at_work or works(pid)
    return memory, seconds, at_work


def works(pid: int) -> bool:
    """Whether one of its threads runs, wants to, or reads from a disk."""
    for place in Path(f"/proc/{pid}/task").glob("*/stat"):
        try:
            if place.read_text(errors="replace").rpartition(")")[2].split()[0] in "RD":
                return True
        except OSError:
            continue
    return False


def leave(ended: Ended) -> int:
    """Ends as the program did, so that the judge can say how."""
    sys.stdout.flush()
    if ended.why == LATE:
        return OVER
    if ended.why:
        print(f"\n{ended.why}", flush=True)
        return 1
    number = -ended.code if ended.code < 0 else ended.code - 128
    if number in (signal.SIGABRT, signal.SIGSEGV, signal.SIGFPE, signal.SIGKILL, signal.SIGBUS):
        os.kill(os.getpid(), number)
        time.sleep(1)
    return ended.code


def test(how: dict[str, Any], arguments: list[str]) -> int:
    """One test; its report is written here."""
    report = next(a.partition("json:")[2] for a in arguments if a.startswith("--gtest_output="))
    arguments = [a for a in arguments if not a.startswith("--gtest_output=")]
    run = Run(how, arguments, heard=True)
    ended = run.ended()
    failures = [text for text in ended.told[:-1] if run.word not in text]
    if ended.why or not ended.told or ended.code != 1:
        return leave(ended) or unsaid()
    if not re.fullmatch(r"ran [1-9]\d*", ended.told[-1]) or len(failures) != len(ended.told) - 2:
        return unsaid()
    ran = [{"testsuite": [{"failures": [{"failure": text} for text in failures]}]}]
    Path(report).write_text(json.dumps({"testsuites": ran}), encoding="utf-8")
    return 1 if failures else 0


def unsaid() -> int:
    print("\nit exited without reporting the test's result", flush=True)
    return 1


def scenario(how: dict[str, Any], name: str) -> int:
    """The program has to say the whole conversation by itself."""
    right = Path(name).read_text(encoding="utf-8")
    ended, said = with_file(how, ["--rewrite", name], name, ANSWERS.sub("----\n", right))
    if ended.code or ended.why:
        return leave(ended)
    if said == right:
        return 0
    lines = list(zip([*right.splitlines(), ""], [*said.splitlines(), ""], strict=False))
    at = next((at for at, (old, new) in enumerate(lines, 1) if old != new), len(lines))
    old, new = lines[at - 1]
    print(f"{name}:{at}: expected `{old}`, your node printed `{new}`")
    return 1


def with_file(how: dict[str, Any], arguments: list[str], name: str, text: str) -> tuple[Ended, str]:
    """A run in a folder with this file in it, and what became of the file."""
    import tempfile

    with tempfile.TemporaryDirectory(prefix="book-") as place:
        room, file = Path(place), Path(place, name)
        file.write_text(text, encoding="utf-8")
        if how["user"] is not None:
            os.chown(room, how["user"], how["user"])
            os.chown(file, how["user"], how["user"])
        ended = Run(how, arguments, room).ended()
        if file.is_symlink() or not file.is_file() or file.stat().st_size > how["output"]:
            return ended, ""
        return ended, file.read_text(encoding="utf-8", errors="replace")


def main() -> int:
    how = json.loads(Path(sys.argv[1]).read_text(encoding="utf-8"))
    arguments = sys.argv[2:]
    if time.monotonic() > how["until"]:
        print("the time limit for this exercise was exceeded")
        return 1
    if "--gtest_list_tests" in arguments and how["tests"]:
        for name in how["tests"]:
            print("{}.\n  {}".format(*name.rsplit(".", 1)))
        return 0
    if any(a.startswith("--gtest_output=") for a in arguments):
        return test(how, arguments)
    if arguments[0] == "--quiet":
        return scenario(how, arguments[1])
    file = Path(arguments[-1])
    if not file.is_file():  # it lists its tests
        return leave(Run(how, arguments).ended())
    ended, left = with_file(how, arguments, file.name, file.read_text(encoding="utf-8"))
    file.write_text(left, encoding="utf-8")
    return leave(ended)


if __name__ == "__main__":
    sys.exit(main())
