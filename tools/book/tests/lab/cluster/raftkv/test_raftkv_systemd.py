"""What a member reports at NOTIFY_SOCKET, as it would under a unit with Type=notify."""

import os
import signal
import socket
from collections.abc import Callable
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import Member

NewMembers = Callable[..., list[Member]]


@pytest.mark.parametrize("is_abstract", [False, True])
def test_new_members_can_be_started_one_after_another(
    new_members: NewMembers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_abstract: bool
) -> None:
    monkeypatch.chdir(tmp_path)  # the path of a socket must be short
    name = f"@raftkv-test-{os.getpid()}" if is_abstract else "notify"
    cluster = new_members(3)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(name.replace("@", "\0"))
        systemd.settimeout(60)
        for member in cluster:
            member.command = ["env", f"NOTIFY_SOCKET={name}", *member.command]
            member.start()
            assert systemd.recv(100) == b"READY=1"
        for member in cluster:
            members.request(member, "PUT", "/kv/colour", b"blue")
        for member in cluster:
            member.end(signal.SIGTERM)
            assert systemd.recv(100) == b"STOPPING=1"
        cluster[0].start()  # a restart without a quorum
        assert systemd.recv(100) == b"READY=1"
        assert "name" in cluster[0].send_request("/status")


def test_a_missing_socket_is_only_logged(new_members: NewMembers, tmp_path: Path) -> None:
    [member] = new_members(1)
    member.command = ["env", f"NOTIFY_SOCKET={tmp_path / 'absent'}", *member.command]
    members.begin([member])
    member.end(signal.SIGTERM)
    assert member.child and member.child.returncode == 0
    assert "cannot send STOPPING=1 to NOTIFY_SOCKET" in member.log.read_text(encoding="utf-8")
