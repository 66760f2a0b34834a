"""Tests the sandbox's isolation and its resource limits."""

import json
import socket
import subprocess
import sys
import time

import pytest

from book.common import process
from book.common.paths import ROOT
from book.grading import launcher, sandbox

ESCAPE_ATTEMPTS = f"""
import os, socket, sys
for place in ("/b", "/usr/b", "/dev/shm/b"):
    try: open(place, "w"); print("wrote", place)
    except OSError: pass
for place in ("/proc/self/stat", "/etc/passwd", {str(ROOT / "book")!r}, "/root", "/home"):
    if os.path.exists(place): print("sees", place)
try: socket.create_connection(("127.0.0.1", int(sys.argv[1])), 1); print("connects")
except OSError as error: print(error.errno == 101 or error.errno == 111)
"""
FORK_BOMB = "import os\nwhile True:\n  try: os.fork()\n  except OSError: pass\n"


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


def launch(box, path, program):
    (path / "how.json").write_text(json.dumps(limits(box)))
    command = [sys.executable, "-I", launcher.__file__, path / "how.json", "-c", program]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, cwd=path)


def test_a_program_sees_only_the_system_directories(box):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        program = ["python3", "-c", ESCAPE_ATTEMPTS, str(listener.getsockname()[1])]
        done = process.run([*box.command([], "/tmp"), *program], timeout=30)
    assert done.output == "True\n"


def test_the_proc_of_a_build_shows_no_other_process_and_no_variable(box):
    if not box.works(has_proc=True):
        pytest.skip("this system does not let a sandbox mount /proc")
    script = f"echo /proc/[0-9]*; cat /proc/*/environ; test -e /proc/1/root{ROOT}/book && echo sees"
    for each in (box, sandbox.Sandbox(True)):  # as root, and as an ordinary user
        if each.works():
            command = [*each.command([], "/", has_proc=True), "sh", "-c", script]
            output = process.run(command, env={"SEEDS": "90210"}).output
            assert output.startswith("/proc/1 /proc/2\n")
            assert "90210" not in output and "sees" not in output


@pytest.mark.parametrize(
    "program, message",
    [
        (FORK_BOMB, "it used more than"),
        ("while True: print('x' * 9999)\n", "it printed more than 100 kB"),
        ("a = [bytearray(1 << 26) for _ in range(99)]\n", "MB of memory"),
        ("import os, time\nos.close(1); os.close(2)\ntime.sleep(99)\n", "the time limit for"),
    ],
)
def test_a_program_over_a_limit_is_killed_with_its_children(box, tmp_path, program, message):
    marker = f"# {tmp_path}"
    done = launch(box, tmp_path, program + marker)
    assert done.returncode == 1 and message in done.stdout, done.stdout[-500:] + done.stderr
    for _ in range(100):  # the processes exit one by one
        if not (left := process.run(["pgrep", "-f", marker]).output):
            break
        time.sleep(0.1)
    assert not left


@pytest.mark.parametrize("program", ["import time\ntime.sleep(99)\n", "while True: pass\n"])
def test_a_program_is_killed_at_its_timeout(box, tmp_path, monkeypatch, program):
    monkeypatch.setenv("BOOK_SECONDS", "1")
    assert launch(box, tmp_path, program).returncode == launcher.TIMEOUT_CODE


def test_waiting_for_a_processor_does_not_count_towards_the_timeout(box, monkeypatch):
    monkeypatch.setenv("BOOK_SECONDS", "0.3")
    monkeypatch.setattr(launcher, "used", lambda pid: (0, 0.0, True))
    result = launcher.Run(limits(box), ["-c", "import time\ntime.sleep(1)\n"]).wait()
    assert (result.code, result.reason) == (0, "")


def test_a_missing_bubblewrap_gives_a_one_line_warning(monkeypatch):
    for best in (sandbox.Sandbox(False), sandbox.Sandbox(False, 65100)):
        monkeypatch.setattr(sandbox.shutil, "which", lambda name: None)
        warning = sandbox.warning(best)
        assert (
            "could read this machine's files" in warning and "apt-get install bubblewrap" in warning
        )
        assert "\n" not in warning
    assert not sandbox.warning(sandbox.Sandbox(True))


@pytest.mark.parametrize("user, remedy", [(1000, "bwrap-userns-restrict"), (0, "--privileged")])
def test_a_refused_bubblewrap_names_the_remedy(monkeypatch, user, remedy):
    monkeypatch.setattr(sandbox.shutil, "which", lambda name: name)
    monkeypatch.setattr(sandbox.os, "geteuid", lambda: user)
    assert remedy in sandbox.warning(sandbox.Sandbox(False))


def test_only_an_unconfined_program_gets_room_for_the_threads_of_a_desktop():
    done = process.run([*sandbox.Sandbox(False).command([], "/"), "bash", "-c", "ulimit -u"])
    assert 1000 < int(done.output) <= sandbox.MAX_USER_THREADS
    for confined in (sandbox.Sandbox(True), sandbox.Sandbox(False, 65100)):
        assert "--nproc=64" in confined.command([], "/")
