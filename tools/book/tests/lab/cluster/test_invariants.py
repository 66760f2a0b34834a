"""Each verification of a mixed cluster accepts correct data and reports wrong data."""

import pytest

from book.lab.cluster import invariants
from book.lab.cluster.gateway import encode
from book.lab.cluster.invariants import Write
from book.lab.cluster.stream_clients import Findings

WRITES = [Write("a", "1", 2), Write("b", "2", 3)]
USERS = {"auth": {b"authRevision": b"\5"}, "authUsers": {b"ann": b"hash", b"root": b"other"}}


def pair(key, value, revision):
    return {"key": encode(key), "value": encode(value), "mod_revision": str(revision)}


def watched(*pairs):
    return Findings(revisions={int(each["mod_revision"]): [{"kv": each}] for each in pairs})


def test_an_unacknowledged_write_may_be_stored():
    stored = [pair("a", "1", 2), pair("b", "2", 3), pair("c", "3", 4)]
    assert invariants.lost_writes("m", WRITES, stored) == []
    assert invariants.watch_gaps(WRITES, watched(*stored)) == []


@pytest.mark.parametrize("second", [pair("c", "2", 3), pair("b", "9", 3), pair("b", "2", 4)])
def test_a_write_with_another_key_value_or_revision_is_lost(second):
    stored = [pair("a", "1", 2), second]
    assert invariants.lost_writes("m", WRITES, stored) == [
        f"m has lost the acknowledged {WRITES[1]}"
    ]
    assert invariants.watch_gaps(WRITES, watched(*stored)) == [f"no watcher received {WRITES[1]}"]


def test_a_compacted_watch_is_a_gap():
    findings = watched()
    findings.counts["watches compacted"] += 1
    assert "compacted" in invariants.watch_gaps([], findings)[0]


@pytest.mark.parametrize(
    ("value", "version", "violation_count"), [(5, 5, 0), (6, 6, 0), (4, 4, 1), (5, 6, 1), (6, 5, 1)]
)
def test_the_counter_has_each_increment_once(value, version, violation_count):
    counter = {"value": encode(str(value)), "version": str(version)}
    assert len(invariants.wrong_counter("m", 5, counter)) == violation_count


def test_a_missing_counter_is_reported():
    assert invariants.wrong_counter("m", 5, None)


def test_an_abandoned_lease_must_expire_but_not_early():
    assert invariants.wrong_expiry(3, 3.0) == []
    assert invariants.wrong_expiry(3, 2.9) == ["a lease of 3 seconds expired after 2.90 seconds"]
    assert invariants.wrong_expiry(3, None) == ["an abandoned lease of 3 seconds did not expire"]


@pytest.mark.parametrize(
    ("change", "violation_count"), [({}, 0), ({"hash": 8}, 1), ({"compact_revision": 4}, 1)]
)
def test_every_member_must_have_the_same_hash(change, violation_count):
    usual = {"hash": 7, "compact_revision": 3}
    assert (
        len(invariants.unequal_hashes({"a": usual, "b": usual, "c": usual | change}))
        == violation_count
    )


def test_an_alarm_is_reported_with_its_member():
    assert invariants.raised_alarms("") == []
    alarms = "memberID:255 alarm:CORRUPT \n"
    assert invariants.raised_alarms(alarms) == ["member ff has the alarm CORRUPT"]


def test_a_corruption_check_that_skipped_a_peer_does_not_count():
    line = '{"msg":"finished peer corruption check","number-of-peers-checked":2}'
    assert invariants.has_checked_peers(line, 2)
    assert not invariants.has_checked_peers(line, 3)
    assert not invariants.has_checked_peers("", 2)


@pytest.mark.parametrize(
    ("change", "location"),
    [
        ({"auth": {b"authRevision": b"\4"}}, "auth at authRevision"),
        ({"authUsers": {b"root": b"other"}}, "authUsers at ann"),
        ({"authUsers": {b"ann": b"wrong", b"root": b"other"}}, "authUsers at ann"),
    ],
)
def test_auth_buckets_are_compared_row_by_row(change, location):
    databases = {"a": USERS, "b": USERS, "c": USERS | change}
    assert invariants.unequal_buckets(databases, list(USERS)) == [
        f"b and c differ in the bucket {location}"
    ]


def test_buckets_that_are_missing_everywhere_do_not_pass_as_equal():
    assert len(invariants.unequal_buckets({"a": {}, "b": {}}, ["auth"])) == 2


def test_a_snapshot_in_one_direction_is_not_enough():
    forward, back = ("etcd", "raftetcd"), ("raftetcd", "etcd")
    assert invariants.missing_snapshots({forward, back}, forward, back) == []
    assert invariants.missing_snapshots({forward}, forward, back) == [
        "no etcd caught up by a snapshot from raftetcd"
    ]


def test_downtime_is_the_longest_interval_between_acknowledgements():
    assert invariants.downtime([1.0, 9.0, 2.0, 9.5]) == 7.0
