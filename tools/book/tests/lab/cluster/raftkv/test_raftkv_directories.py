"""Data directories that were lost, copied or rolled back: no member takes the place of another,
and no acknowledged write is lost."""

import json
import shutil
import signal
from collections.abc import Callable

import pytest

from book.cluster import members
from book.cluster.members import TIMEOUT_SECONDS, Member, request, wait_until
from book.common import process
from book.common.paths import ROOT
from book.lab.cluster import endurance, replacing
from book.lab.cluster.replacing import JOINS

NewMembers = Callable[..., list[Member]]


@pytest.fixture
def cluster(new_members: NewMembers) -> list[Member]:
    """Three running members that know each other's client URLs."""
    three = new_members(3, *endurance.FAST_FLAGS)
    members.begin(three)
    await_client_urls(three)
    return three


def await_client_urls(cluster: list[Member]) -> None:
    """A member's client URL in the log is the evidence that the member has run."""

    def are_known() -> bool:
        statuses = [member.send_request("/status") or {"members": [{}]} for member in cluster]
        return all("clientURLs" in each for status in statuses for each in status["members"])

    wait_until(are_known, "all members have published their client URLs")


def kill(*cluster: Member) -> None:
    for member in cluster:
        member.end(signal.SIGKILL)


def log_of(member: Member) -> str:
    return member.log.read_text(encoding="utf-8") if member.log.exists() else ""


def add(member: Member, through: Member) -> None:
    request(through, "POST", "/members", json.dumps({"peerURLs": [member.peer]}).encode())


def remove(member: Member, through: Member) -> None:
    listed = json.loads(request(through, "GET", "/status"))["members"]
    [number] = [each["id"] for each in listed if each.get("name") == member.name]
    request(through, "DELETE", f"/members/{number:x}")


def remove_and_add_again(member: Member, others: list[Member]) -> None:
    """Follows the remedy that the error messages give."""
    members.await_leader(others)
    remove(member, others[0])
    add(member, others[0])
    shutil.rmtree(member.folder)
    member.command += JOINS
    member.start()
    members.await_leader([member, *others])


def assert_systemd_does_not_restart(code: int | None) -> None:
    unit = (ROOT / "tools/package/member.service.in").read_text(encoding="utf-8")
    assert f"\nRestartPreventExitStatus={code}\n" in unit


def test_a_copy_of_another_members_directory_is_rejected(cluster: list[Member]) -> None:
    _, two, three = cluster
    kill(*cluster)
    shutil.rmtree(three.folder)
    shutil.copytree(two.folder, three.folder)
    output = process.run([*three.command, *JOINS], timeout=TIMEOUT_SECONDS).output
    assert "belongs to another member" in output and "peer URL has changed" in output


def test_a_wiped_member_does_not_elect_a_lagging_one(cluster: list[Member]) -> None:
    one, wiped, lagging = cluster
    kill(lagging)
    request(one, "PUT", "/kv/colour", b"blue")
    kill(one, wiped)
    shutil.rmtree(wiped.folder)
    wiped.log.unlink()
    lagging.start()
    wiped.start()
    # The lagging member's log may already prove that the wiped member has run.
    wait_until(
        lambda: "is waiting for" in log_of(wiped) or not wiped.is_up,
        "the wiped member waits or exits",
    )
    assert (lagging.send_request("/status") or {}).get("lead", "0") == "0"
    one.start()
    wait_until(lambda: not wiped.is_up, "the wiped member exits")
    assert "remove the member and add it again" in log_of(wiped)
    remove_and_add_again(wiped, [one, lagging])
    assert request(wiped, "GET", "/kv/colour") == "blue"


def test_an_older_copy_of_a_directory_is_rejected_at_every_start(cluster: list[Member]) -> None:
    one, two, three = cluster

    def leader_knows_all_logs() -> bool:
        statuses = [member.send_request("/status") or {} for member in (one, three)]
        matches = [{peer["match"] for peer in s.get("progress", {}).values()} for s in statuses]
        return any(len(each) == 1 for each in matches)

    two.end(signal.SIGTERM)  # so that another member leads from now on
    old = shutil.copytree(two.folder, two.folder.with_name("old"))
    members.await_leader([one, three])
    two.start()
    for key in ("colour", "size"):
        request(two, "PUT", f"/kv/{key}", b"blue")
    wait_until(leader_knows_all_logs, "all members have acknowledged the leader's log")
    kill(two)
    shutil.rmtree(two.folder)
    old.rename(two.folder)
    for source in ("has stopped", "/lost-entries"):  # the second start finds the marker file
        done = process.run(two.command, timeout=TIMEOUT_SECONDS)
        assert f"{source}: the log has lost committed entries" in done.tail(1)
        assert "remove the member and add it again" in done.tail(1)
        assert_systemd_does_not_restart(done.code)
    remove_and_add_again(two, [one, three])
    assert request(two, "GET", "/kv/colour") == "blue"


def test_a_member_exits_when_it_is_removed_after_two_replacements(cluster: list[Member]) -> None:
    one, two, three = cluster
    for _ in range(2):
        kill(two)
        remove_and_add_again(two, [one, three])
        await_client_urls(cluster)
    remove(two, one)
    wait_until(lambda: not two.is_up, "the removed member exits")
    assert two.child
    assert_systemd_does_not_restart(two.child.returncode)


def test_a_single_member_without_its_log_does_not_start_empty(new_members: NewMembers) -> None:
    [member] = new_members(1)
    members.begin([member])
    kill(member)
    for file in member.folder.glob("*.wal"):
        file.unlink()
    assert "has lost its log" in process.run(member.command, timeout=TIMEOUT_SECONDS).output


def test_an_added_member_must_join_and_with_its_own_directory(new_members: NewMembers) -> None:
    addresses = members.free_addresses(2)
    [first] = new_members(addresses[:1], folder="first")
    _, added = new_members(addresses, folder="added")
    [unrelated] = new_members(addresses[1:], folder="unrelated")
    members.begin([first])
    add(added, first)
    done = process.run(added.command, timeout=TIMEOUT_SECONDS)
    assert "pass --initial-cluster-state existing" in done.output
    members.begin([unrelated])
    kill(unrelated)
    done = process.run(
        [*added.command, *JOINS, "--data-dir", unrelated.folder], timeout=TIMEOUT_SECONDS
    )
    assert "belongs to another member, or to another cluster" in done.output


def test_a_replaced_member_starts_although_a_lagging_peer_knows_only_its_old_id(
    new_members: NewMembers,
) -> None:
    five = new_members(5)
    members.begin(five)
    # A starting member asks the peer with the lowest ID first.
    lagging, replaced, three, *lost = sorted(
        five, key=lambda m: int(m.send_request("/status")["id"], 16)
    )
    request(three, "PUT", "/kv/colour", b"blue")
    await_client_urls([three])
    kill(lagging)
    replacing.replace(replaced, replaced.folder, [three, *lost])
    request(replaced, "PUT", "/kv/colour", b"red")  # now it knows that it is a voter
    kill(*five)
    lagging.start()
    three.start()
    wait_until(lambda: lagging.send_request("/members"), "the lagging member responds")
    replaced.start()
    members.await_leader([lagging, replaced, three])
    assert request(lagging, "GET", "/kv/colour") == "red"
