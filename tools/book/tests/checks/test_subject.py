"""Tests of the commit-msg hook."""

import subprocess
import sys
from pathlib import Path

import pytest

from book.checks import subject

FORM = 'must have the form "area: imperative summary"'


@pytest.mark.parametrize(
    "message",
    [
        subject.EXAMPLE,
        "tools: check the names of stages\n\nA misspelt name built nothing, without an error.\n",
        "tools/weave: fix the index",
        "read-index: add a scene",
        "site: embed the fonts",
        "raft: address a response to its sender",
        "wal: use fdatasync",
        "wal: fix ".ljust(72, "x"),
        "wal: fix the index\n# Please enter the commit message.\n",
        f"wal: fix the index\n{subject.SCISSORS}\ndiff --git a/wal.cpp b/wal.cpp\n",
        "Merge branch '" + "x" * 72 + "'",
        'Revert "wal: fix the index"',
        "fixup! wal: fix the index",
    ],
)
def test_valid_message_is_accepted(message: str) -> None:
    assert subject.judge(message) == []


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("The relay and the excuse have tests", FORM),
        ("Fix the index: it was off by one", FORM),
        ("fix the index: it was off by one", FORM),
        ("WAL: fix the index", FORM),
        ("wal:fix the index", FORM),
        ("wal: ", FORM),
        (": fix the index", FORM),
        ("# only a comment by git\n", FORM),
        ("wal: the index is right", 'starts with "the"'),
        ("wal: A record has a checksum", 'starts with "A"'),
        ("wal: fixed the index", 'starts with "fixed"'),
        ("wal: adds a checksum", 'starts with "adds"'),
        ("wal: removing the index", 'starts with "removing"'),
        ("wal: fix ".ljust(73, "x"), "has 73 characters"),
        ("wal: fix the index.", "ends with a full stop"),
        ("wal: fix\nthe index", "second line is not empty"),
    ],
)
def test_invalid_message_gets_one_error_that_names_the_rule(message: str, expected: str) -> None:
    (error,) = subject.judge(message)
    assert expected in error


@pytest.mark.parametrize(
    ("message", "status", "errors"), [(subject.EXAMPLE, 0, 0), ("Fixes.\nAnd more", 1, 3)]
)
def test_hook_prints_every_error_and_sets_its_exit_status(
    tmp_path: Path, message: str, status: int, errors: int
) -> None:
    file = tmp_path / "COMMIT_EDITMSG"
    file.write_text(message, encoding="utf-8")
    done = subprocess.run([sys.executable, subject.__file__, file], capture_output=True, text=True)
    assert (done.returncode, len(done.stderr.splitlines())) == (status, errors)
