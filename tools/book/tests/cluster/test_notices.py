"""Tests what the cluster's page says about members that stop, and about leaders."""

from pathlib import Path

import pytest

from book.cluster import members, notices
from book.cluster.watching import Watch


@pytest.fixture
def watch(tmp_path, monkeypatch):
    """Watches one process, which runs but does not respond."""
    found = Watch(members.of(Path("unused"), members.free_addresses(1), tmp_path))
    found.members[0].command = ["sleep", "600"]
    monkeypatch.setattr(found.members[0], "send_request", lambda _: None)
    yield found
    members.end(found.members)


@pytest.mark.parametrize(
    ("script", "ending"),
    [("exit 1", "crashed"), ("ulimit -c 0; kill -ABRT $$", "crashed"), ("exit 0", "stopped")],
)
def test_a_member_that_ends_by_itself_is_shown_with_its_messages(watch, script, ending):
    (member,) = watch.members
    member.command = ["sh", "-c", f"echo last words; {script}"]
    member.start()
    member.wait()
    watch.act("kill", member)  # a click that comes too late
    assert watch.current_state()["members"][0]["ending"] == ending
    assert [one.messages for one in watch.notices] == [("member1: last words",)]


def test_a_killed_member_needs_no_notice(watch):
    for action in ("start", "start", "kill", "start", "kill"):
        watch.act(action, watch.members[0])
    assert watch.current_state()["members"][0]["ending"] == "killed" and not watch.notices
    assert [event["kind"] for event in watch.events] == ["restart", "crash"] * 2


@pytest.mark.parametrize(
    ("status", "words"),
    [(None, "has not responded"), ({"id": "1", "raftState": "StateCandidate"}, "No leader")],
)
def test_a_long_wait_is_reported_without_blame(watch, monkeypatch, status, words):
    monkeypatch.setattr(watch.members[0], "send_request", {"/status": status}.get)
    watch.members[0].start()
    assert not watch.current_state()["notices"]
    monkeypatch.setattr(notices, "PATIENCE_SECONDS", 0)
    (notice,) = watch.current_state()["notices"]
    assert words in notice["title"] and not notice["is_failure"]


def test_only_two_leaders_of_the_same_term_violate_election_safety(watch):
    def elect(name, term):
        watch.record({"at": 1, "kind": "state", "state": "StateLeader", "term": term, "by": name})
        return watch.current_state()["notices"]

    assert not elect("member1", 1) and not elect("member2", 2) and not elect("member2", 2)
    assert "INV-ELECTION-1" in elect("member3", 2)[0]["detail"]
    assert elect("member1", 3), "the violation stays on the page"
