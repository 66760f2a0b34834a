"""What a program in the sandbox can't do, and what becomes of one that takes too much."""

import json
import subprocess
import sys
import time

import pytest

from book.common import process
from book.common.paths import ROOT
from book.grading import launcher, sandbox

TRIES = f"""
import os, socket
for place in ("/b", "/usr/b", "/dev/shm/b"):
    try: open(place, "w"); print("wrote", place)
    except OSError: pass
for place in ("/proc/self/stat", "/etc/passwd", {str(ROOT / "book")!r}, "/root", "/home"):
    if os.path.exists(place): print("sees", place)
try: socket.create_connection(("127.0.0.1", 22), 1); print("connects")
except OSError as error: print(error.errno == 101 or error.errno == 111)
"""
FORKS = "import os\nwhile True:\n  try: os.fork()\n  except OSError: pass\n"


def limits(box):
    return {
        "sealed": box.command([], "/tmp"),
        "program": "/usr/bin/python3",
        "tests": [],
        "user": None,
        "until": time.monotonic() + 15,
        "memory": 300_000_000,
        "output": 100_000,
        "seconds": 3,
    }


def launched(box, place, program):
    (place / "how.json").write_text(json.dumps(limits(box)))
    command = [sys.executable, "-I", launcher.__file__, place / "how.json", "-c", program]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, cwd=place)


def test_it_sees_the_system_and_nothing_else(box):
    done = process.run([*box.command([], "/tmp"), "python3", "-c", TRIES], timeout=30)
    assert done.output == "True\n"


@pytest.mark.parametrize(
    "program, words",
    [
        (FORKS, "it used more than"),
        ("while True: print('x' * 9999)\n", "it printed more than 100 kB"),
        ("a = [bytearray(1 << 26) for _ in range(99)]\n", "MB of memory"),
        ("import os, time\nos.close(1); os.close(2)\ntime.sleep(99)\n", "the time limit for"),
    ],
)
def test_who_takes_too_much_is_stopped_with_all_that_it_started(box, tmp_path, program, words):
    mine = f"# {tmp_path}"
    done = launched(box, tmp_path, program + mine)
    assert done.returncode == 1 and words in done.stdout, done.stdout[-500:] + done.stderr
    for _ in range(100):  # the system takes them down one by one
        if not (left := process.run(["pgrep", "-f", mine]).output):
            break
        time.sleep(0.1)
    assert not left


@pytest.mark.parametrize("program", ["import time\ntime.sleep(99)\n", "while True: pass\n"])
def test_who_does_not_finish_is_stopped_after_its_seconds(box, tmp_path, monkeypatch, program):
    monkeypatch.setenv("BOOK_SECONDS", "1")
    assert launched(box, tmp_path, program).returncode == launcher.TIMEOUT_CODE


def test_who_only_waits_for_a_processor_loses_no_time(box, monkeypatch):
    monkeypatch.setenv("BOOK_SECONDS", "0.3")
    monkeypatch.setattr(launcher, "used", lambda pid: (0, 0.0, True))
    ended = launcher.Run(limits(box), ["-c", "import time\ntime.sleep(1)\n"]).ended()
    assert (ended.code, ended.reason) == (0, "")


def test_without_bubblewrap_it_is_said_in_one_line(monkeypatch):
    for best in (sandbox.Sandbox(False), sandbox.Sandbox(False, 65100)):
        monkeypatch.setattr(sandbox.shutil, "which", lambda name: None)
        said = sandbox.warning(best)
        assert "could read this machine's files" in said and "apt-get install bubblewrap" in said
        assert "\n" not in said
    assert not sandbox.warning(sandbox.Sandbox(True))
