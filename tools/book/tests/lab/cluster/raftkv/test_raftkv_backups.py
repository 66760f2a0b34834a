"""Tests restoring a cluster from a backup or a surviving data directory, as the operators' manual
describes."""

import signal
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import TIMEOUT_SECONDS, Address, Member, request
from book.common import process
from book.lab.cluster import endurance
from book.lab.cluster.replacing import JOINS

NewMembers = Callable[..., list[Member]]


@dataclass
class Original:
    """A running cluster. Its backup has the colour blue, and the cluster has since stored red."""

    addresses: list[Address]
    members: list[Member]
    backup: Path


@pytest.fixture
def original(new_members: NewMembers, tmp_path: Path) -> Original:
    addresses = members.free_addresses(3)
    cluster = new_members(addresses, *endurance.FAST_FLAGS, folder="original")
    members.begin(cluster)
    request(cluster[0], "PUT", "/kv/colour", b"blue")
    with urllib.request.urlopen(cluster[1].client + "/snapshot", timeout=10) as response:
        (tmp_path / "backup").write_bytes(response.read())
    request(cluster[0], "PUT", "/kv/colour", b"red")
    return Original(addresses, cluster, tmp_path / "backup")


@pytest.fixture
def restored(original: Original, new_members: NewMembers) -> list[Member]:
    """Running members that were restored from the backup, at the original's addresses."""
    kill(original.members)
    cluster = new_members(original.addresses, *endurance.FAST_FLAGS, folder="restored")
    for member in cluster:
        restore(original.backup, member)
        member.command += JOINS
    members.begin(cluster)
    return cluster


def kill(cluster: list[Member]) -> None:
    for member in cluster:
        member.end(signal.SIGKILL)


def snapshot(raftkv: str | Path, *arguments: str | Path) -> str:
    return process.run([raftkv, "snapshot", *arguments], timeout=TIMEOUT_SECONDS).output


def restore(source: Path, member: Member) -> str:
    return snapshot(member.command[0], "restore", source, *member.command[1:])


def test_status_counts_the_keys_and_detects_damage(raftkv: Path, original: Original) -> None:
    assert "backup: 1 keys" in snapshot(raftkv, "status", original.backup)
    original.backup.write_bytes(original.backup.read_bytes()[:-1])
    assert "use another backup" in snapshot(raftkv, "status", original.backup)


def test_each_mistake_in_a_restore_is_explained(
    raftkv: Path, original: Original, new_members: NewMembers
) -> None:
    assert "raftkv snapshot restore --help" in snapshot(raftkv, "restore", "--name", "one")
    first, second, _ = new_members(original.addresses, folder="new")
    assert "stop the member first" in restore(original.members[2].folder, first)
    kill(original.members)
    output = restore(original.backup, second)
    assert "with the same flags" in output
    assert "another --initial-cluster-token" in output
    assert "is not empty" in restore(original.backup, second)


def test_a_restored_cluster_has_the_backups_data_and_excludes_an_original_member(
    original: Original, restored: list[Member]
) -> None:
    assert request(restored[2], "GET", "/kv/colour") == "blue"
    restored[0].end(signal.SIGTERM)
    request(restored[1], "PUT", "/kv/colour", b"green")
    original.members[0].start()
    assert request(restored[1], "GET", "/kv/colour") == "green"
    assert (original.members[0].send_request("/status") or {}).get("lead", "0") == "0"


def test_the_last_surviving_directory_starts_a_new_cluster(
    restored: list[Member], new_members: NewMembers
) -> None:
    request(restored[2], "PUT", "/kv/colour", b"green")
    assert request(restored[2], "GET", "/kv/colour") == "green"
    kill(restored)
    [last] = new_members(1, folder="last")
    restore(restored[2].folder, last)
    [address] = members.free_addresses(1)  # as if the restore had been run without flags
    last.command += ["--name", "b", "--listen-peer-urls", address.peer, "--initial-cluster", ""]
    members.begin([last])
    assert request(last, "GET", "/kv/colour") == "green"


def test_a_second_restore_with_another_token_excludes_members_of_the_first(
    original: Original, restored: list[Member], new_members: NewMembers
) -> None:
    kill(restored)
    flags = (*endurance.FAST_FLAGS, "--initial-cluster-token", "second")
    one, two, _ = new_members(original.addresses, *flags, folder="second")
    for member in (one, two):
        restore(original.backup, member)
        member.command += JOINS
        member.start()
    request(one, "PUT", "/kv/colour", b"black")
    done = process.run(restored[2].command, timeout=TIMEOUT_SECONDS)
    assert "belongs to another member" in done.output
