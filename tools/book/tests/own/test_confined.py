"""Tests the limits on the members of `./book own run`, with scripts in place of a reader's code."""

import os
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path

import pytest

from book.cluster import notices
from book.common import polling
from book.own import confined

MAX_SECONDS = 120
# Starts three stuck members as `own run` does, and prints their process IDs.
COMMAND = """
import pathlib, sys
from book.cluster import members
from book.own import cluster, folder
from weave import story
path = pathlib.Path(sys.argv[1])
members.must_be_free = lambda _: None
watch = cluster.watch_of(folder.Folder(path, story.load().stage(sys.argv[2])))
with cluster.started(watch, path / "stuck", members.default_ports(3), path / "data"):
    print(*(member.child.pid for member in watch.members), flush=True)
    input()
"""


@pytest.fixture
def member(tmp_path):
    found = confined.ConfinedMember("member1", tmp_path / "member1", "", "", ["sh", "-c"])
    yield found
    found.end(signal.SIGKILL)


def await_end(member):
    polling.until(lambda: not member.is_up, "for the member's end", MAX_SECONDS)
    return notices.exited(member)


@pytest.mark.parametrize("output", ["yes", "yes | tr -d '\\n'"])
def test_a_log_keeps_its_newest_output_through_repeated_crashes(member, output):
    for crash in range(3):
        member.start(f"{output} | head -c 1500000; echo crash {crash}; exit 1")
        last = await_end(member).messages[-1]
        assert last.endswith(f"crash {crash}") and len(last) < 500
        assert member.log.stat().st_size <= confined.MAX_LOG_BYTES


@pytest.mark.parametrize(
    ("limit", "words"), [("MAX_MEMORY_BYTES", "of memory"), ("MAX_DATA_BYTES", "of disk space")]
)
def test_a_member_above_a_limit_is_killed_with_a_notice(member, monkeypatch, limit, words):
    monkeypatch.setattr(confined, limit, 1)
    member.folder.mkdir()
    (member.folder / "wal").write_text("entries")
    member.start("exec sleep 600")
    notice = await_end(member)
    assert notice.is_failure and words in notice.detail
    monkeypatch.undo()
    member.start("exit 0")
    assert not await_end(member).is_failure


def test_a_member_outlives_the_request_that_started_it(member, tmp_path):
    def request():
        member.start(f"echo up; until [ -e '{tmp_path}/go' ]; do sleep 0.1; done; sleep 0.2")
        polling.until(member.log.exists, "for the member's start", MAX_SECONDS)

    thread = threading.Thread(target=request)
    thread.start()
    thread.join()
    (tmp_path / "go").touch()
    assert await_end(member).title == "member1 has stopped."


def program_of(pid):
    """Returns the command line of a process, which is empty after its end."""
    with suppress(OSError):
        return Path(f"/proc/{pid}/cmdline").read_bytes()
    return b""


@pytest.mark.parametrize("stage", ["COMMIT", "THREE_PROCESSES"])
def test_stuck_and_paused_members_end_when_the_command_is_killed(tmp_path, stage):
    (tmp_path / "stuck").write_text("#!/bin/sh\ntrap '' TERM HUP PIPE\nexec sleep 600\n")
    (tmp_path / "stuck").chmod(0o755)
    with subprocess.Popen(
        [sys.executable, "-c", COMMAND, tmp_path, stage],
        env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    ) as command:
        pids = [int(word) for word in command.stdout.readline().split()]

        def stuck():
            return [pid for pid in pids if program_of(pid).startswith(b"sleep")]

        try:
            polling.until(lambda: len(stuck()) == 3, "for the members' start", MAX_SECONDS)
            os.kill(pids[0], signal.SIGSTOP)
            command.kill()
            polling.until(lambda: not stuck(), "for the members' end", MAX_SECONDS)
        finally:
            for pid in stuck():
                os.kill(pid, signal.SIGKILL)
