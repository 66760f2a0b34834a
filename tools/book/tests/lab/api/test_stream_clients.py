"""Tests that the watch and lease clients report violations, and accept correct responses."""

import random

import pytest

from book.cluster.revisions import lease_shown
from book.lab.api.robustness import Report
from book.lab.cluster.stream_clients import Findings, LeaseHolder, Watcher


def events(*revisions, key="YQ=="):
    found = [{"kv": {"key": key, "mod_revision": str(each)}} for each in revisions]
    return {"header": {"revision": str(revisions[-1])}, "events": found}


def progress(revision):
    return {"header": {"revision": str(revision)}}


def test_a_watcher_resumes_after_a_compaction():
    findings = Findings()
    watcher = Watcher(findings)
    compacted = progress(9) | {"canceled": True, "compact_revision": "8"}
    for response in (progress(5) | {"created": True}, events(2, 3, 3), progress(3), compacted):
        watcher.on_response(response)
    watcher.on_response(events(8))
    assert findings.violations == []
    assert findings.counts["events"] == 4


@pytest.mark.parametrize(
    ("responses", "problem"),
    [
        (events(4), "received revision 4 after revision 2"),
        (events(2), "received revision 2 after revision 2"),
        (progress(3), "at revision 2 received a progress notification for revision 3"),
    ],
)
def test_a_gap_a_duplicate_and_an_early_progress_notification_are_reported(responses, problem):
    findings = Findings()
    watcher = Watcher(findings)
    watcher.on_response(events(2))
    watcher.on_response(responses)
    assert findings.violations == [f"a watcher {problem}"]


def test_two_watchers_have_to_agree():
    findings = Findings()
    Watcher(findings).on_response(events(2))
    Watcher(findings).on_response(events(2, key="Yg=="))
    assert findings.violations == ["two watchers disagree about revision 2"]


@pytest.mark.parametrize(("received", "violations"), [(11.5, 1), (12.0, 0)])
def test_a_lease_ttl_counts_from_when_the_keep_alive_was_sent(received, violations):
    findings = Findings()
    holder = LeaseHolder(findings, random.Random(1), "7")
    holder.on_response(2, sent=10, received=11)
    holder.on_response(-1, sent=11, received=received)
    assert len(findings.violations) == violations


def test_robustness_cases_are_counted_by_failpoint_and_no_output_is_a_failure():
    report = Report()
    report.add("--- FAIL: T (1s)\n  --- PASS: T/One/Kill (1s)\n  --- FAIL: T/Three/Kill (1s)\n")
    report.add("panic")
    assert report.line() == "1 clusters (Kill 1)"
    assert report.failures == ["T/Three/Kill", "no case has run"]


def test_a_lease_in_its_last_second_is_shown():
    shown = lease_shown({"ID": "255", "grantedTTL": "30", "keys": ["YQ==", "Yg=="]})
    assert shown == {"id": "00000000000000ff", "keys": "a, b", "left": 0, "granted": 30}
