"""Tests that the report of etcd's e2e suite separates unexpected failures from known ones."""

from book.lab.api import e2e


def test_a_failure_without_a_reason_is_listed_first(monkeypatch):
    monkeypatch.setattr(e2e, "UNSERVED", {"no users": [".*Auth.*"], "too slow": ["Watch.*/TLS"]})
    cases = {"TestLock": True, "TestPut": False, "TestWatchDelay/TLS": False}
    lines = e2e.table(cases, ["TestCtlV3AuthSnapshot"], 2)
    assert "1 cases pass, 2 tests skip themselves, 3 are listed" in lines[0]
    assert lines[2:7] == [
        "FAILED WITHOUT A KNOWN REASON: 1",
        "  Put",
        "",
        "no users: 1",
        "  CtlV3AuthSnapshot",
    ]
    assert lines[-1] == "  WatchDelay/TLS"


def test_the_tests_of_authentication_must_pass():
    assert not e2e.failure_reason("TestCtlV3AuthSnapshot")
    assert not e2e.failure_reason("TestEtcdPeerCNAuth")
    assert not e2e.failure_reason("TestWatchDelayForEvent")
