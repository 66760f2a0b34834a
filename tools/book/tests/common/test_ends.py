"""Tests that no child process outlives a command after a signal, a closed terminal or a kill."""

import os
import pty
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import pytest

from book.common import process

COMMAND = """
import sys
from pathlib import Path
from book.common import process
from weave.locks import exclusive
process.heed_signals()
mark = Path(sys.argv[1])
try:
    with exclusive(mark.with_suffix(".lock")):
        process.run(["sh", "-c", f"sleep {sys.argv[2]} & echo $$ >'{mark}.new'; "
                     f"mv '{mark}.new' '{mark}'; wait"])
except KeyboardInterrupt as stop:
    sys.exit(getattr(stop, "code", 130))
finally:
    process.end_all()
"""


def start(pid_file, seconds=600, **options):
    environment = dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path))
    command = [sys.executable, "-c", COMMAND, str(pid_file), str(seconds)]
    return subprocess.Popen(command, env=environment, **options)


def await_group(pid_file):
    """Waits until the command has started its child, and returns the child's process group."""
    while not pid_file.exists():
        time.sleep(0.02)
    return int(pid_file.read_text())


def wait_for_exit(group):
    for _ in range(1000):
        if not any(alive(stat, group) for stat in Path("/proc").glob("[0-9]*/stat")):
            return True
        time.sleep(0.02)
    return False


def alive(stat, group):
    """Whether the process belongs to the group and is not a zombie."""
    try:
        state, _, process_group = stat.read_text().rpartition(")")[2].split()[:3]
    except FileNotFoundError, ProcessLookupError:
        return False
    return int(process_group) == group and state != "Z"


@pytest.mark.parametrize("signum", [signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGINT])
def test_children_exit_when_the_command_gets_a_signal(tmp_path, signum):
    command = start(tmp_path / "pid")
    pgid = await_group(tmp_path / "pid")
    command.send_signal(signum)
    assert command.wait(30) == 128 + signum and wait_for_exit(pgid)


def test_the_same_signal_twice_changes_nothing(tmp_path):
    command = start(tmp_path / "pid")
    pgid = await_group(tmp_path / "pid")
    command.send_signal(signal.SIGTERM)
    with suppress(ProcessLookupError):
        command.send_signal(signal.SIGTERM)
    assert command.wait(30) == 128 + signal.SIGTERM and wait_for_exit(pgid)


def test_children_exit_when_the_terminal_closes(tmp_path):
    child, terminal = pty.fork()
    if child == 0:
        os.environ["PYTHONPATH"] = os.pathsep.join(sys.path)
        os.execv(sys.executable, [sys.executable, "-c", COMMAND, str(tmp_path / "pid"), "600"])
    pgid = await_group(tmp_path / "pid")
    os.close(terminal)
    _, status = os.waitpid(child, 0)
    assert os.waitstatus_to_exitcode(status) == 128 + signal.SIGHUP and wait_for_exit(pgid)


def test_sighup_is_ignored_under_nohup(tmp_path):
    command = start(
        tmp_path / "pid", 1, preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_IGN)
    )
    await_group(tmp_path / "pid")
    command.send_signal(signal.SIGHUP)
    assert command.wait(30) == 0


def test_a_killed_commands_lock_is_held_until_its_children_exit(tmp_path):
    first, second = tmp_path / "a.pid", tmp_path / "a2.pid"
    command = start(first, 1)
    pgid = await_group(first)
    command.kill()
    command.wait()
    second.with_suffix(".lock").symlink_to(first.with_suffix(".lock"))
    other = start(second, 0)
    await_group(second)  # the second command now holds the lock
    assert wait_for_exit(pgid) and other.wait(30) == 0


def test_a_child_is_killed_if_ctrl_c_arrives_while_it_starts(monkeypatch):
    """The signal arrives before `process.run` has recorded the child."""
    children = []
    popen = subprocess.Popen

    def interrupted(*args, **options):
        children.append(popen(*args, **options))
        os.kill(os.getpid(), signal.SIGINT)
        return children[0]

    monkeypatch.setattr(subprocess, "Popen", interrupted)
    # A background job ignores SIGINT, so install the default handler.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    with pytest.raises(KeyboardInterrupt):
        process.run(["sleep", "60"])
    signal.signal(signal.SIGINT, before)
    process.end_all()
    assert children[0].wait(30) != 0
    process.live.clear()
