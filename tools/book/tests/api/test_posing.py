"""What etcd's suites say to the program called etcd, and what raftetcd hears of it."""

import subprocess

import pytest

from book.api import posing


@pytest.mark.parametrize(
    ("below", "said", "heard"),
    [
        ("", ["--version"], ["etcd Version: 3.7.0"]),
        ("", ["--name", "a b", "--gates=x", "--gates-too=y"], ["--name", "a b", "--gates-too=y"]),
        ("", ["--data-dir", "d", "--data-dir=e"], ["--data-dir", "d", "--data-dir=e"]),
        ("/w", ["--data-dir", "d", "--data-dir=e"], ["--data-dir", "d/w", "--data-dir=e/w"]),
    ],
)
def test_flags_are_passed_on_dropped_or_moved(tmp_path, below, said, heard):
    raftetcd = tmp_path / "our program"
    raftetcd.write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
    raftetcd.chmod(0o755)
    etcd = posing.write(tmp_path, raftetcd, "--gates", below)
    assert subprocess.check_output([etcd, *said], text=True).splitlines() == heard
