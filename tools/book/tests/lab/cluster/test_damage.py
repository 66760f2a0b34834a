"""The fault `damage`: what it does to files, and which outcomes it accepts."""

import random
from dataclasses import replace
from pathlib import Path

import pytest

from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster import damage, data_files
from book.lab.cluster.data_files import ENTRY, STATE, Content, DiskFault


def record(kind: int) -> bytes:
    """Returns a frame of 256 bytes."""
    return (248).to_bytes(8, "little") + bytes([8, kind]) + b"x" * 246


def snapshot(index: int) -> str:
    return f"{1:016x}-{index:016x}.snap"


SEGMENT = f"{0:016x}-{0:016x}.wal"
LOG = Content((record(ENTRY) + record(STATE)) * 8, 8192)
SHORT = Content(LOG.used[:512], 512)
BEFORE = {SEGMENT: LOG, snapshot(10): Content(b"ten", 3), snapshot(20): Content(b"twenty", 6)}
EXPECTED = damage.State(term=2, vote="1", commit=25, hash="abc")


def test_files_are_read_as_they_were_written(tmp_path: Path) -> None:
    files = {**BEFORE, "hole": Content(bytes(data_files.BLOCK) + b"x", 3 * data_files.BLOCK)}
    data_files.write(tmp_path, files)
    assert data_files.read(tmp_path) == files


def test_the_last_write_of_a_log_is_not_protected() -> None:
    assert data_files.protected_bytes(LOG.used) == 6 * 512
    assert data_files.protected_bytes(record(ENTRY) * 15 + record(STATE)) == 0


def test_every_kind_of_fault_is_chosen_and_changes_its_file() -> None:
    rng = random.Random(1)
    attempts = [data_files.choose(BEFORE, {SEGMENT: SHORT}, rng) for _ in range(100)]
    faults = [fault for fault in attempts if fault]
    assert {fault.kind for fault in faults} == set(data_files.KINDS)
    assert all(fault.content != BEFORE[fault.name] for fault in faults)


def test_a_refusal_must_leave_the_directory_unchanged() -> None:
    fault = DiskFault("truncate", SEGMENT, SHORT)
    assert (
        damage.classify(fault, BEFORE, {**BEFORE, SEGMENT: SHORT}, EXPECTED, None) == damage.REFUSED
    )
    with pytest.raises(Refusal, match="changes its directory"):
        damage.classify(fault, BEFORE, {SEGMENT: SHORT}, EXPECTED, None)


def test_a_start_with_the_same_state_and_log_is_complete() -> None:
    fault = DiskFault("delete", snapshot(10), None)
    assert damage.classify(fault, BEFORE, BEFORE, EXPECTED, EXPECTED) == damage.COMPLETE


@pytest.mark.parametrize(
    ("kind", "commit"), [("zero", 15), ("flip", 25), ("truncate", 5), ("delete", 15)]
)
def test_a_start_without_acknowledged_writes_is_a_violation(kind: str, commit: int) -> None:
    fault, found = DiskFault(kind, SEGMENT, SHORT), replace(EXPECTED, commit=commit)
    with pytest.raises(Refusal, match="without acknowledged writes"):
        damage.classify(fault, BEFORE, {**BEFORE, SEGMENT: SHORT}, EXPECTED, found)


def test_a_lost_end_with_one_later_snapshot_is_undetectable() -> None:
    fault, found = DiskFault("truncate", SEGMENT, SHORT), replace(EXPECTED, commit=15)
    outcome = damage.classify(fault, BEFORE, {**BEFORE, SEGMENT: SHORT}, EXPECTED, found)
    assert outcome == damage.UNDETECTABLE


@pytest.mark.parametrize(
    ("script", "problem"),
    [("exit 7", "undamaged directory is refused"), ("kill $$", "without an error status")],
)
def test_an_undamaged_member_must_start(tmp_path: Path, script: str, problem: str) -> None:
    member = Member("one", tmp_path / "one", "http://127.0.0.1:1", "", ["sh", "-c", script])
    with pytest.raises(Refusal, match=problem):
        damage.must_start(member)
