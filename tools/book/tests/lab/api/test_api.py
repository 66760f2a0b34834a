"""Tests which differences the comparisons with etcd ignore, and which they report."""

from book.cluster import revisions
from book.lab.api import commands, go_tests, histories
from book.lab.api.requests import Requests


def test_the_member_id_is_ignored_but_the_revision_is_not():
    def response(member, revision):
        inner = {"header": {"member_id": member, "revision": revision}}
        return histories.normalized({"responses": [{"response_put": inner}]})

    assert response("1", "5") == response("2", "5")
    assert response("1", "5") != response("1", "6")


def test_errors_are_compared_by_code_and_message():
    old = {"error": "no", "message": "no", "code": 3}
    assert histories.normalized(old) == histories.normalized({"code": 3, "message": "no"})
    assert histories.normalized(old) != histories.normalized({"code": 11, "message": "no"})


def test_ids_and_times_are_masked_but_keys_and_hashes_are_not():
    line = "http://127.0.0.1:{}, {}, took = {}ms, 1244964143"
    one = commands.masked(line.format(2379, "8e9e05c52164694d", 1.5))
    assert one == commands.masked(line.format(7379, "91bc3c398fb3c146", 20.25))
    assert "1244964143" in one
    assert commands.masked('"revision":3') != commands.masked('"revision":4')


def test_leases_are_compared_by_their_keys_but_not_by_order_or_remaining_time():
    def lease(ttl, *keys):
        response = {"grantedTTL": "60", "TTL": ttl, "keys": list(keys)}
        return histories.comparable("lease/timetolive", {}, response)

    assert lease("59", "a", "b") == lease("58", "b", "a")
    assert lease("59", "a", "b") != lease("59", "a")


def test_the_lease_of_a_key_is_ignored_only_in_a_keys_only_range():
    def txn(keys_only, lease):
        request = {"failure": [{"request_range": {"keys_only": keys_only}}]}
        response = {"responses": [{"response_range": {"kvs": [{"lease": lease}]}}]}
        return histories.comparable("kv/txn", request, response)

    assert txn(True, "7") == txn(True, "8")
    assert txn(False, "7") != txn(False, "8")


def test_a_seed_determines_the_requests_and_covers_every_kind():
    def paths(leases):
        requests = Requests(1, leases)
        return [requests.next() for _ in range(1000)]

    assert paths(True) == paths(True)
    assert len({path for path, _ in paths(True)}) == 10
    assert not [path for path, _ in paths(False) if path.startswith("lease/")]


def test_parent_tests_and_skipped_tests_are_not_cases():
    output = """--- FAIL: TestKVGet (1.00s)
    --- PASS: TestKVGet/NoTLS (0.5s)
        --- PASS: TestKVGet/NoTLS/one_key (0.1s)
    --- FAIL: TestKVGet/PeerTLS (0.5s)
    --- SKIP: TestKVGet/Other (0.0s)
--- PASS: TestAlarm (2.00s)
"""
    assert go_tests.cases(output) == {
        "TestKVGet/NoTLS/one_key": True,
        "TestKVGet/PeerTLS": False,
        "TestAlarm": True,
    }


def test_the_page_shows_empty_long_and_binary_data():
    kvs = [
        {"key": "/w==", "mod_revision": "3", "version": "1"},
        {"key": "YQ==", "value": "eHh4" * 100, "mod_revision": "2", "version": "1"},
    ]
    shown = revisions.shown({"header": {"revision": "3"}, "count": "2", "kvs": kvs})
    assert [(each["key"], each["value"]) for each in shown["keys"]] == [
        ("\\xff", ""),
        ("a", "x" * 80 + "…"),
    ]
    assert revisions.shown({"header": {"revision": "1"}}) == {"revision": 1, "count": 0, "keys": []}
