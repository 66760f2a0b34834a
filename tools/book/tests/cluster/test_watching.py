"""Tests how the members' events are merged into one trace."""

import time
from pathlib import Path

from book.cluster import members
from book.cluster.watching import Watch


def watch(*events: dict[str, object]) -> Watch:
    """Returns a Watch of two stopped members that reported these events earlier."""
    addresses = [members.Address(2379), members.Address(7379)]
    found = Watch(members.of(Path("raftkv"), addresses, Path("/tmp")))
    found.names = {"a": "member1", "b": "member2"}
    now = time.time_ns() // 1000
    found.events = [{"at": now - 10 + n, "term": 1, **event} for n, event in enumerate(events)]
    return found


def message(kind: str, by: str, **more: object) -> dict[str, object]:
    return {"kind": kind, "by": by, "from": "a", "to": "b", "text": "MsgApp 7", **more}


def test_a_message_is_one_arrow():
    rows = watch(message("send", "member1"), message("arrive", "member2")).trace()["events"]
    assert [row["kind"] for row in rows] == ["send", "arrive"]
    assert rows[0]["to"] == "member2" and rows[0]["id"] == rows[1]["id"]


def test_a_message_that_does_not_arrive_in_time_is_lost():
    found = watch(message("send", "member1"))
    assert [row["kind"] for row in found.trace()["events"]] == ["send"]
    found.events[0]["at"] -= 1_000_000
    assert [row["kind"] for row in found.trace()["events"]] == ["send", "drop"]


def test_a_member_that_was_killed_before_is_down_from_the_beginning():
    found = watch({"kind": "restart", "by": "member1"})
    assert [lane.get("state") for lane in found.trace()["lanes"]] == ["down", "down"]


def test_the_last_rows_contain_no_arrival_without_its_send():
    pair = [message("send", "member1"), message("arrive", "member2")]
    odd = [{"kind": "state", "by": "member1", "state": "StateLeader"}]
    rows = watch(*pair * 20, *odd).trace()["events"]
    assert rows[0]["kind"] == "send" and len(rows) == 23


def test_bursts_of_messages_still_give_whole_arrows():
    burst = [message("send", "member1")] * 50 + [message("arrive", "member2")] * 50
    rows = watch(*burst * 8).trace()["events"]
    assert [row["kind"] for row in rows] == ["send", "arrive"] * 8


def test_a_lost_message_does_not_take_the_arrival_of_its_retry():
    found = watch(*[message("send", "member1")] * 2, message("arrive", "member2"))
    found.events[0]["at"] -= 1_000_000
    assert [row["kind"] for row in found.trace()["events"]] == ["send", "drop", "send", "arrive"]
