"""The --initial-* flags at later starts, several peer URLs, and unix sockets."""

import json
import signal
import urllib.request
from collections.abc import Callable
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import TIMEOUT_SECONDS, Member, request, wait_until
from book.common import process
from book.lab.cluster import endurance
from book.lab.cluster.replacing import JOINS

NewMembers = Callable[..., list[Member]]


def begin_with_data(cluster: list[Member]) -> None:
    members.begin(cluster)
    request(cluster[0], "PUT", "/kv/colour", b"blue")
    for member in cluster:
        assert request(member, "GET", "/kv/colour") == "blue"

    def have_published() -> bool:
        statuses = [member.send_request("/status") or {"members": [{}]} for member in cluster]
        return all("clientURLs" in each for status in statuses for each in status["members"])

    wait_until(have_published, "all members have published their client URLs")


def restart(cluster: list[Member]) -> None:
    for member in cluster:
        member.end(signal.SIGKILL)
    members.begin(cluster)
    assert request(cluster[0], "GET", "/kv/colour") == "blue"


def rejection(member: Member, *flags: str | Path) -> str:
    done = process.run([*member.command, *flags], timeout=TIMEOUT_SECONDS)
    assert done.code == 1, done.output
    return done.tail(1)


def test_initial_flags_are_ignored_once_there_is_data(new_members: NewMembers) -> None:
    cluster = one, two, three = new_members(3, *endurance.FAST_FLAGS)
    begin_with_data(cluster)
    one.command += ["--initial-cluster-token", "another"]
    two.command += ["--initial-cluster", f"{two.name}={two.peer}"]
    three.command += ["--initial-cluster", "nonsense"]
    three.command += ["--listen-peer-urls", three.peer.replace("127.0.0.1", "0.0.0.0")]
    restart(cluster)
    assert len(two.send_request("/status")["members"]) == 3


def test_a_joined_member_restarts_with_only_itself_listed(new_members: NewMembers) -> None:
    addresses = members.free_addresses(2)
    [first] = new_members(addresses[:1], *endurance.FAST_FLAGS)
    _, added = new_members(addresses, *endurance.FAST_FLAGS, *JOINS)
    begin_with_data([first])
    request(first, "POST", "/members", json.dumps({"peerURLs": [added.peer]}).encode())
    added.start()
    request(added, "PUT", "/kv/size", b"large")
    added.command += ["--initial-cluster", "", "--initial-cluster-state", "new"]
    restart([added, first])


def test_the_only_member_may_move_but_not_take_another_name(new_members: NewMembers) -> None:
    [member] = new_members(1, *endurance.FAST_FLAGS)
    begin_with_data([member])
    [address] = members.free_addresses(1)
    member.command += ["--listen-peer-urls", address.peer, "--initial-cluster", ""]
    restart([member])
    assert f"update it to {address.peer}" in member.log.read_text(encoding="utf-8")
    member.end(signal.SIGKILL)
    assert f"it is the directory of member1 at {member.peer}" in rejection(member, "--name", "b")


def test_wrong_directories_are_rejected_although_the_flags_are_ignored(
    new_members: NewMembers,
) -> None:
    addresses = members.free_addresses(3)
    foreign = new_members(
        addresses, *endurance.FAST_FLAGS, "--initial-cluster-token", "b", folder="b"
    )
    begin_with_data(foreign)
    for member in foreign:
        member.end(signal.SIGKILL)
    cluster = one, two, three = new_members(addresses, *endurance.FAST_FLAGS)
    begin_with_data(cluster)
    one.end(signal.SIGKILL)
    for flags in ((), ("--initial-cluster", "")):  # only the peers can tell
        assert "another cluster" in rejection(one, "--data-dir", foreign[0].folder, *flags)
    for member in (two, three):
        member.end(signal.SIGKILL)
    for flags in ((), ("--initial-cluster", ""), ("--name", two.name, "--initial-cluster", "")):
        assert "directory of member2" in rejection(one, "--data-dir", two.folder, *flags)
    restart(cluster)


def test_members_with_two_peer_urls_work_when_the_first_is_closed(new_members: NewMembers) -> None:
    cluster = new_members(2, *endurance.FAST_FLAGS)
    urls = [sorted([each.peer, members.free_addresses(1)[0].peer]) for each in cluster]
    listed = [f"{each.name}={url}" for each, own in zip(cluster, urls, strict=True) for url in own]
    for member, own in zip(cluster, urls, strict=True):
        listed.reverse()
        member.command += ["--initial-cluster", ",".join(listed)]
        member.command += ["--initial-advertise-peer-urls", ",".join(own)]
        member.command += ["--listen-peer-urls", own[1]]
    begin_with_data(cluster)
    cluster[0].command += ["--listen-peer-urls", ",".join(urls[0])]
    restart(cluster)
    for url in urls[0]:
        with urllib.request.urlopen(f"{url}/members", timeout=TIMEOUT_SECONDS) as response:
            assert sorted(each["peerURLs"] for each in json.load(response)) == sorted(urls)


def test_socket_files_survive_a_crash_and_are_removed_at_a_shutdown(
    new_members: NewMembers, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = tmp_path_factory.mktemp("s")  # the path of a socket must be short
    cluster = one, two = new_members(2, *endurance.FAST_FLAGS)
    listed = ",".join(f"{each.name}=unix://{folder}/{each.name}" for each in cluster)
    for each in cluster:
        each.command += ["--listen-peer-urls", f"unix://{folder}/{each.name}"]
        each.command += ["--initial-cluster", listed]
    one.command += ["--listen-client-urls", f"{one.client},{one.client},unix:{folder}/client"]
    begin_with_data(cluster)
    restart(cluster)
    assert (folder / "client").is_socket()
    for each in (one, two):
        each.end(signal.SIGTERM)
    assert not list(folder.iterdir())
    (folder / "client").write_text("data", encoding="utf-8")
    assert "is not a socket" in rejection(one)
    assert (folder / "client").read_text(encoding="utf-8") == "data"
