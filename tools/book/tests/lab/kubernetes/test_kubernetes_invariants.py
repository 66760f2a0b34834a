"""The invariants of the check `kubernetes` accept a correct run and report each kind of loss."""

import pytest

from book.lab.kubernetes import invariants
from book.lab.kubernetes.invariants import Version

A1, B, A2 = Version("a", 10, "first"), Version("b", 11, "first"), Version("a", 12, "second")
WRITES = [A1, B, A2]


def objects(*versions: Version) -> dict[str, Version]:
    return {version.name: version for version in versions}


def test_a_correct_run_has_no_problem():
    assert list(invariants.lost_writes([A2, B, A1], objects(A2, B))) == []
    assert list(invariants.lost_events([A2, B, A1], WRITES, objects(A2, B))) == []


def test_a_write_without_a_response_may_have_been_applied():
    assert list(invariants.lost_writes([A1], objects(A2, B))) == []
    assert list(invariants.lost_events([A1], WRITES, objects(A2, B))) == []


@pytest.mark.parametrize(
    "listed, lost",
    [
        (objects(A2), B),
        (objects(A1, B), A2),
        (objects(Version("a", 12, "another value"), B), A2),
    ],
)
def test_a_missing_outdated_or_changed_object_is_a_lost_write(listed, lost):
    assert list(invariants.lost_writes(WRITES, listed)) == [
        f"acknowledged writes that the list lacks: 1, such as {lost}"
    ]


@pytest.mark.parametrize(
    "acknowledged, events, words",
    [
        (WRITES, [B, A2], "without an event: 1"),
        (WRITES, [Version("a", 10, "another value"), B, A2], "without an event: 1"),
        (WRITES, [A1, B, B, A2], "repeated or out of order: 1"),
        (WRITES, [B, A1, A2], "repeated or out of order: 1"),
        ([A1, B], [A1, B], "between the events and the list: 1, such as a"),
        (WRITES, [*WRITES, Version("c", 13, "")], "between the events and the list: 1, such as c"),
    ],
)
def test_each_fault_of_a_watch_is_reported(acknowledged, events, words):
    [problem] = invariants.lost_events(acknowledged, events, objects(A2, B))
    assert words in problem


@pytest.mark.parametrize("ours, etcds, is_worse", [(0, 0, 0), (2, 2, 0), (1, 2, 0), (1, 0, 1)])
def test_a_restart_may_fail_as_many_requests_as_etcds(ours, etcds, is_worse):
    assert len(list(invariants.worse_restart(["500"] * ours, ["500"] * etcds))) == is_worse


def test_a_restore_must_advance_the_revision_and_end_old_watches():
    assert list(invariants.unnoticed_restore(100, 101, 410)) == []
    [problem] = invariants.unnoticed_restore(100, 100, 410)
    assert "revision went back" in problem
    [problem] = invariants.unnoticed_restore(100, 101, 0)
    assert "got no error instead of 410" in problem
